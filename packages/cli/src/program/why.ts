import { runningBootstrapOf } from '@trimaran/local-cluster/processes/local-bootstrap'
import { clientOptions } from './options.ts'
import { verb, type TypedOptions } from './verb.ts'

const brokerFlags = '-b, --bootstrap-server <host:port,…>'
const brokers = clientOptions[brokerFlags]

/** A directory in which no node runs is read, so no broker is looked for. */
const isOfFiles = ({ dir, bootstrapServer, context }: TypedOptions): boolean =>
  typeof dir === 'string' &&
  (bootstrapServer ?? context) === undefined &&
  runningBootstrapOf(dir) === null

export const why = verb('why', {
  description: 'say what is wrong, its chain of causes, and the command that ends it',
  summary: 'what is wrong, why, and what ends it',
  arguments: [['[topic...]', 'only the events of TOPIC, TOPIC-PARTITION, node ID or group NAME']],
  options: {
    '--since <time>': 'all that happened since then: 15m, 2h, 7d or 2026-12-01T10:00',
    '--event <id>': 'one event with its rule, loss and cost',
    '-w, --watch': 'go on with new events, until Ctrl-C',
    '--check': 'exit code 4 if the cluster is unhealthy or a node does not respond',
    ...clientOptions,
    [brokerFlags]: {
      ...brokers,
      discover: (typed: TypedOptions) =>
        isOfFiles(typed) ? Promise.resolve(null) : brokers.discover(typed),
    },
    '--dir <directory>':
      'a cluster of `cluster up`, running or not; or the data directory of a node, or a folder with several',
  },
  noEffect: ({ watch, event }) => ({
    check: watch === true && event === undefined && 'with --watch',
    since: event !== undefined && 'with --event',
    watch: event !== undefined && 'with --event',
  }),
  examples: [
    'trimaran why',
    'trimaran why orders-3 --since 1d',
    'trimaran why group billing',
    'trimaran why --event m48211.1',
    'trimaran why --dir /var/lib/trimaran    # from the files of a dead node',
  ],
  load: async () => (await import('../commands/why.ts')).why,
})
