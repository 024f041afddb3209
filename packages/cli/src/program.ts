import type { Command } from 'commander'
import { brokers, configs, elect, quorum } from './program/admin.ts'
import { chaos } from './program/chaos.ts'
import { clients } from './program/clients.ts'
import { cluster } from './program/cluster.ts'
import { consoleCommand } from './program/console.ts'
import { contexts } from './program/contexts.ts'
import { consume, produce } from './program/data.ts'
import { apply, diff, exportCommand } from './program/declarative.ts'
import { dumpLog } from './program/dump-log.ts'
import { emptyProgram, execute } from './program/execute.ts'
import { type HelpSection, topLevelHelp } from './program/top-level-help.ts'
import { groups } from './program/groups.ts'
import { importCommand } from './program/import.ts'
import { lab } from './program/lab.ts'
import { mirror } from './program/mirror.ts'
import { perf } from './program/perf.ts'
import { logDirs, reassign, rebalance } from './program/reassign.ts'
import { restore } from './program/restore.ts'
import { schemas } from './program/schemas.ts'
import { completion, script, scripts } from './program/scripts.ts'
import { acls, quotas, security, users } from './program/security.ts'
import { start } from './program/start.ts'
import { strays } from './program/strays.ts'
import { test } from './program/test.ts'
import { testServer } from './program/test-server.ts'
import { tier } from './program/tier.ts'
import { topics } from './program/topics.ts'
import { transactions } from './program/transactions.ts'
import { verify } from './program/verify.ts'
import { why } from './program/why.ts'
import { firstCommand, moveCommandFirst } from './program/argument-order.ts'
import { bootstrapServerEnvVar, resolveBrokerConnection } from './program/cluster-selection.ts'
import type { CommandLine } from '@trimaran/container/image/command-line'

/** The help lists the commands under these headings, in this order. */
const sections: readonly HelpSection[] = [
  { heading: 'Run a cluster', commands: [cluster, start, consoleCommand] },
  {
    heading: 'Work with data',
    commands: [topics, produce, consume, groups, schemas, transactions],
  },
  {
    heading: 'Administer',
    commands: [brokers, configs, quorum, elect, rebalance, reassign, logDirs, tier],
  },
  { heading: 'Secure', commands: [security, acls, users, quotas] },
  { heading: 'Manage as a file', commands: [exportCommand, diff, apply] },
  {
    heading: 'Diagnose and recover',
    commands: [why, clients, verify, dumpLog, strays, restore],
  },
  { heading: 'Test', commands: [test, lab, chaos, perf, testServer] },
  { heading: 'Move from Kafka', commands: [mirror, importCommand, scripts, script] },
  { heading: 'Configure this tool', commands: [contexts, completion] },
]
const commands = sections.flatMap(section => section.commands)

/**
 * Builds the command parser. If `commandName` names a command, only that command is registered,
 * because registering all of them takes longer than some commands take to run.
 */
export function buildProgram(commandName = ''): Command {
  const program = emptyProgram()
  program.helpInformation = () => topLevelHelp(program, sections)
  if (commandName === '--version') return program
  const definition = commands.find(({ names }) => names.includes(commandName))
  for (const each of definition === undefined ? commands : [definition]) each.addTo(program)
  return program
}

/** Lets the container image's entry point run CLI commands without importing this package. */
const commandLine: CommandLine = {
  run: args => run(['node', 'trimaran', ...args]),
  hasCommand: name => buildProgram().commands.some(command => command.name() === name),
  async connection() {
    const { security } = await resolveBrokerConnection({})
    return { bootstrapServer: process.env[bootstrapServerEnvVar] ?? '', security }
  },
}

/** Runs one command line and returns the exit code. */
export async function run(argv: readonly string[]): Promise<number> {
  // The options after `script` are Kafka's; commander would read them as its own.
  if (argv[2] === 'script') {
    const { runScript } = await import('@trimaran/kafka-scripts/run')
    return runScript(argv[3] ?? '', argv.slice(4))
  }
  return execute(async () => {
    if (argv[2] === 'container') {
      const { runContainer } = await import('@trimaran/container/image/container')
      return runContainer(argv.slice(3), process.env, commandLine)
    }
    if (argv[2] === '__complete') {
      const { complete } = await import('./completion/complete.ts')
      return complete(buildProgram(), argv.slice(3))
    }
    const words = argv.slice(2)
    const program = buildProgram(firstCommand(words))
    return program.parseAsync(moveCommandFirst(program, words), { from: 'user' })
  })
}
