import { createRequire } from 'node:module'
import { jsonOption, propertyOptions } from './options.ts'
import { family, oneOf, repeatable, verb, wholeNumber, withDefault } from './verb.ts'

/** Loads the scenarios for the help only: other commands need none. In the package they are in `trimaran/chaos`. */
function scenarioList(): string {
  const isSource = import.meta.filename.endsWith('.ts')
  const { scenarios } = createRequire(import.meta.url)(
    isSource ? '@trimaran/chaos/scenarios' : './chaos.js',
  ) as typeof import('@trimaran/chaos/scenarios')
  return scenarios.map(({ name, words }) => `  ${name.padEnd(21)} ${words}`).join('\n')
}
const whichCluster = `Without --scenario, the cluster that runs in this directory is tested, or a
temporary one if none runs. With --scenario it is a temporary one, unless
--here, --dir or -b names another.`
const verdictCodes = 'Exit code: 0 every promise was kept, 1 one was broken or nothing can be said'

export const chaos = family('chaos', 'inject faults into a cluster, and check its guarantees', [
  verb('run', {
    description: 'load a cluster, inject faults again and again, then report what was lost',
    options: {
      '-s, --scenario <name>':
        'one of the list below, or a file of your own (default: leader-kill, without compaction)',
      '--duration <seconds>': wholeNumber(
        'how long faults are injected (default: 20, with --scenario 60)',
        1,
      ),
      '--rate <records/s>': withDefault(1000, wholeNumber('rate of all producers together', 1)),
      '--seed <number>': wholeNumber('decides which nodes fail, and when (default: random)', 0),
      '--acks <acks>': oneOf(
        ['all', '1'],
        'with 1 records may be lost, and the verdict says which',
      ),
      '-z, --compression <codec>': oneOf(
        ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
        'the codec of all producers',
      ),
      '--transactions':
        'write half of the records in transactions, and look for torn, aborted and hanging ones',
      '--groups':
        'also read in a classic, a consumer and a share group, and judge owners, commits and locks',
      '--partitions <count>': withDefault(6, wholeNumber('partitions of the topic under test', 1)),
      '--producers <count>': withDefault(2, wholeNumber('each writes to every partition', 1)),
      '--consumers <count>': withDefault(1, wholeNumber('each reads during the run', 0)),
      '--here': 'test the cluster of docker-compose up or `cluster up` in this directory',
      '--nodes <count>': wholeNumber('nodes of a temporary cluster (default: 3)', 1),
      '-p, --port <port>': wholeNumber('its port, as in `cluster up` (default: 29092)', 1),
      '--override <key=value>': repeatable('a setting of its nodes'),
      '--dir <directory>': 'test this cluster of `cluster up` instead',
      '-b, --bootstrap-server <host:port,…>': 'test this Kafka cluster instead, by your commands',
      ...propertyOptions,
      '--hooks <file>':
        'a program of yours: "can" prints the faults it knows, "<fault> <node>" and "<remedy> <node>" do it (see deploy/chaos-hooks.sh)',
      '--kill-command <command>':
        'instead of --hooks: takes a node away; {} is its id (leader-kill, controller-kill, all-kill)',
      '--heal-command <command>': 'brings the node back',
      '--history <file>': 'where the history goes (default: chaos-<scenario>-<seed>.jsonl)',
      '--report <file>': 'where the HTML report goes (default: beside the history)',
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
      'trimaran chaos run --scenario stranded-leader --acks 1 --duration 10   # this one must lose',
      'trimaran chaos run --scenario unclean-election --duration 10           # this one too',
      'trimaran chaos run --scenario blackout --override log.flush.interval.messages=9223372036854775807   # and this',
    ],
    notes: () =>
      `${whichCluster}\n\nScenarios:\n${scenarioList()}\n\n${verdictCodes}, 2 wrong usage.\n`,
    load: async () => (await import('../commands/chaos-run.ts')).runVerb,
  }),
  verb('check', {
    description: 'judge a history of what clients did and were told (JSON Lines)',
    arguments: [['<file>', 'as `chaos run` writes it, or any other client']],
    options: {
      '--count-acks-1':
        'also count lost records that only a leader acknowledged, as `chaos run --acks 1` does; no cluster promises to keep them',
      ...jsonOption,
    },
    examples: [
      'trimaran chaos check history.jsonl',
      'trimaran chaos check chaos-stranded-leader-7.jsonl --count-acks-1',
      'trimaran chaos check history.jsonl --json | jq .lost',
    ],
    notes: () => `${verdictCodes}, 2 the file is not a history.\n`,
    load: async () => (await import('../commands/chaos-check.ts')).check,
  }),
])
