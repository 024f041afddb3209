/**
 * Declares `trimaran chaos`. A run injects the faults of a scenario and records the clients'
 * operations in a history file. Checking that history yields the verdict.
 */
import { createRequire } from 'node:module'
import { jsonOption, propertyOptions } from './options.ts'
import {
  commandGroup,
  oneOf,
  repeatable,
  defineCommand,
  wholeNumber,
  withDefault,
} from './define-command.ts'

/**
 * Loads the scenarios lazily, because only the help needs them. The published package has an entry
 * for them (scripts/package/entries.ts).
 */
function scenarioList(): string {
  const isSource = import.meta.filename.endsWith('.ts')
  const { scenarios } = createRequire(import.meta.url)(
    isSource ? '@trimaran/chaos/scenarios' : './chaos-scenarios.js',
  ) as typeof import('@trimaran/chaos/scenarios')
  return scenarios.map(({ name, words }) => `  ${name.padEnd(21)} ${words}`).join('\n')
}
const clusterSelectionHelp = `Without --scenario, the cluster running in this directory is tested, or a
temporary cluster if there is none. With --scenario, a temporary cluster is
used unless you specify --here, --dir or -b.`
const exitCodeHelp =
  'Exit codes: 0 all guarantees held, 1 a guarantee was violated or the result is\ninconclusive'

export const chaos = commandGroup(
  'chaos',
  'inject faults into a cluster, and check its guarantees',
  [
    defineCommand('run', {
      description:
        'inject faults into a cluster under load, and report lost, duplicated or reordered records',
      options: {
        '-s, --scenario <name>':
          'a scenario from the list below, or a scenario file (default: leader-kill, without compaction)',
        '--duration <seconds>': wholeNumber(
          'how long to inject faults (default: 20, or 60 with --scenario)',
          1,
        ),
        '--rate <records/s>': withDefault(1000, wholeNumber('total rate of all producers', 1)),
        '--seed <number>': wholeNumber(
          'random seed that determines which nodes fail and when (default: random)',
          0,
        ),
        '--acks <acks>': oneOf(
          ['all', '1'],
          'producer acks; a lost record fails the run with either',
        ),
        '-z, --compression <codec>': oneOf(
          ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
          'compression codec of all producers',
        ),
        '--transactions':
          'write half of the records in transactions, and check for partial commits, aborted reads and hanging transactions',
        '--groups':
          'also consume in classic, consumer and share groups, and check partition ownership, commits and record locks',
        '--partitions <count>': withDefault(
          6,
          wholeNumber('partitions of the topic under test', 1),
        ),
        '--producers <count>': withDefault(
          2,
          wholeNumber('number of producers, each writing to every partition', 1),
        ),
        '--consumers <count>': withDefault(
          1,
          wholeNumber('number of consumers that read during the run', 0),
        ),
        '--here': 'test the cluster of docker-compose up or `cluster up` in this directory',
        '--nodes <count>': wholeNumber('number of nodes in the temporary cluster (default: 3)', 1),
        '--log-dirs <count>': wholeNumber(
          'log directories per node of the temporary cluster (default: 1, or 2 for log-dirs)',
          1,
        ),
        '-p, --port <port>': wholeNumber(
          'first port of the temporary cluster, as in `cluster up` (default: 29092)',
          1,
        ),
        '--override <key=value>': repeatable('a setting for the nodes of the temporary cluster'),
        '--dir <directory>': 'test the `cluster up` cluster in this directory',
        '-b, --bootstrap-server <host:port,…>':
          'test this Kafka cluster, injecting faults with --hooks or --kill-command',
        ...propertyOptions,
        '--hooks <file>':
          'fault injection program: "can" lists the supported faults, "<fault> <node>" injects one, and "<remedy> <node>" undoes it (see deploy/chaos-hooks.sh)',
        '--kill-command <command>':
          'instead of --hooks: a command that kills a node, with {} as its id (leader-kill, controller-kill, all-kill)',
        '--heal-command <command>': 'a command that restarts the killed node',
        '--history <file>': 'output file for the history (default: chaos-<scenario>-<seed>.jsonl)',
        '--report <file>': 'output file for the HTML report (default: next to the history)',
        ...jsonOption,
      },
      examples: [
        'trimaran chaos run',
        'trimaran chaos run --scenario pause --here',
        'trimaran chaos run --scenario mix --duration 600 --seed 7',
        'trimaran chaos run --scenario power-loss --transactions',
        'trimaran chaos run --scenario mix --groups',
        'trimaran chaos run --scenario operator --transactions --duration 300',
        'trimaran chaos run --scenario rolling-restart --dir .trimaran/cluster',
        'trimaran chaos run --scenario partition -b localhost:9092 --hooks deploy/chaos-hooks.sh',
        "trimaran chaos run --scenario leader-kill -b localhost:9092 --kill-command 'docker kill trimaran-{}' --heal-command 'docker start trimaran-{}'",
        'trimaran chaos run --scenario stranded-leader --acks 1 --duration 10   # expected to lose records',
        'trimaran chaos run --scenario unclean-election --duration 10           # expected to lose records',
        'trimaran chaos run --scenario blackout --override log.flush.interval.messages=9223372036854775807   # expected to lose records',
      ],
      notes: () =>
        `${clusterSelectionHelp}\n\nScenarios:\n${scenarioList()}\n\n${exitCodeHelp}, 2 usage error.\n`,
      load: async () => (await import('../commands/chaos-run.ts')).runChaosCommand,
    }),
    defineCommand('check', {
      description: 'check a history of client operations (JSON Lines) for violated guarantees',
      arguments: [['<file>', 'a history written by `chaos run` or any other client']],
      options: {
        '--count-acks-1':
          'also count lost records that were acknowledged with acks=1, as `chaos run --acks 1` does; Trimaran keeps these, but Apache Kafka does not promise to',
        ...jsonOption,
      },
      examples: [
        'trimaran chaos check history.jsonl',
        'trimaran chaos check chaos-stranded-leader-7.jsonl --count-acks-1',
        'trimaran chaos check history.jsonl --json | jq .lost',
      ],
      notes: () => `${exitCodeHelp}, 2 the file is not a history.\n`,
      load: async () => (await import('../commands/chaos-check.ts')).check,
    }),
  ],
)
