import { Command, CommanderError } from 'commander'
import { CliError, exitCodes, productVersion } from '@trimaran/common/tool'
import { addAdmin } from './program/admin.ts'
import { addChaos } from './program/chaos.ts'
import { addCluster } from './program/cluster.ts'
import { addConsume, addProduce } from './program/data.ts'
import { addDumpLog } from './program/dump-log.ts'
import { addGroups } from './program/groups.ts'
import { addPerf } from './program/perf.ts'
import { addReassign } from './program/reassign.ts'
import { addScripts } from './program/scripts.ts'
import { addStart } from './program/start.ts'
import { addTopics } from './program/topics.ts'

/**
 * The whole interface. Each command's code is loaded when it runs: listing topics must not pay for gRPC.
 */
export function buildProgram(): Command {
  const program = new Command('trimaran')
    .description(
      'A Kafka-compatible, Raft-replicated cluster, and the tools for it (and for any Kafka cluster).',
    )
    .version(productVersion)
    .showHelpAfterError('(add --help for what is possible)')
    .exitOverride()
  for (const add of [
    addStart,
    addCluster,
    addTopics,
    addProduce,
    addConsume,
    addPerf,
    addChaos,
    addGroups,
    addAdmin,
    addReassign,
    addDumpLog,
    addScripts,
  ])
    add(program)
  const inherit = (command: Command): void => {
    command.exitOverride()
    command.commands.forEach(inherit)
  }
  inherit(program)
  return program
}

/** Runs one command line; the result is the exit code. */
export async function run(argv: readonly string[]): Promise<number> {
  // The options after `script` are Kafka's; commander would read them as its own.
  if (argv[2] === 'script') {
    const { runScript } = await import('./scripts/run.ts')
    return runScript(argv[3] ?? '', argv.slice(4))
  }
  try {
    if (argv[2] === 'container') {
      const { runContainer } = await import('./image/container.ts')
      return await runContainer(argv.slice(3), process.env)
    }
    await buildProgram().parseAsync([...argv])
    return typeof process.exitCode === 'number' ? process.exitCode : exitCodes.done
  } catch (error) {
    if (error instanceof CommanderError)
      return error.exitCode === 0 ? exitCodes.done : exitCodes.usage
    const { messageOf, printStack, red } = await import('./output.ts')
    process.stderr.write(`${red('error:')} ${messageOf(error)}\n`)
    printStack(error)
    return error instanceof CliError ? error.exitCode : exitCodes.failed
  }
}
