import { Command, CommanderError } from 'commander'
import { CliError, exitCodes, productVersion } from '@trimaran/common/tool'
import { configs, elect, quorum } from './program/admin.ts'
import { chaos } from './program/chaos.ts'
import { cluster, start } from './program/cluster.ts'
import { consume, produce } from './program/data.ts'
import { dumpLog } from './program/dump-log.ts'
import { groups } from './program/groups.ts'
import { perf } from './program/perf.ts'
import { reassign } from './program/reassign.ts'
import { script, scripts } from './program/scripts.ts'
import { strays } from './program/strays.ts'
import { topics } from './program/topics.ts'
import { transactions } from './program/transactions.ts'
import type { Verb } from './program/verb.ts'

/** The help lists the verbs in this order. */
const verbs: readonly Verb[] = [
  start,
  cluster,
  topics,
  produce,
  consume,
  perf,
  chaos,
  groups,
  transactions,
  configs,
  quorum,
  elect,
  reassign,
  strays,
  dumpLog,
  scripts,
  script,
]

export function buildProgram(): Command {
  const program = new Command('trimaran')
    .description(
      'A Kafka-compatible, Raft-replicated cluster, and the tools for it (and for any Kafka cluster).',
    )
    .version(productVersion)
    .showHelpAfterError('(add --help for what is possible)')
    .exitOverride()
  for (const add of verbs) add(program)
  return program
}

/** Runs one command line; the result is the exit code. */
export async function run(argv: readonly string[]): Promise<number> {
  // The options after `script` are Kafka's; commander would read them as its own.
  if (argv[2] === 'script') {
    const { runScript } = await import('@trimaran/scripts/run')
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
    const { messageOf, printStack, red } = await import('@trimaran/terminal/output')
    process.stderr.write(`${red('error:')} ${messageOf(error)}\n`)
    printStack(error)
    return error instanceof CliError ? error.exitCode : exitCodes.failed
  }
}
