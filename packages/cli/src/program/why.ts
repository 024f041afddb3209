/**
 * Declares `trimaran why`, which diagnoses a cluster from the event journal that each node keeps on
 * disk.
 */
import { findRunningBootstrapServers } from '@trimaran/local-cluster/processes/local-bootstrap'
import { clientOptions } from './options.ts'
import { defineCommand, type ExplicitOptions } from './define-command.ts'

const brokerFlags = '-b, --bootstrap-server <host:port,…>'
const brokers = clientOptions[brokerFlags]

/**
 * If no node is running in `--dir`, the journals are read from disk and broker discovery is
 * skipped.
 */
const readsFromDisk = ({ dir, bootstrapServer, context }: ExplicitOptions): boolean =>
  typeof dir === 'string' &&
  (bootstrapServer ?? context) === undefined &&
  findRunningBootstrapServers(dir) === null

export const why = defineCommand('why', {
  description: 'diagnose cluster problems: show the chain of causes and a suggested fix',
  summary: 'diagnose problems: show their causes and a suggested fix',
  arguments: [['[topic...]', 'only the events of TOPIC, TOPIC-PARTITION, node ID or group NAME']],
  options: {
    '--since <time>': 'show all incidents since this time: 15m, 2h, 7d or 2026-12-01T10:00',
    '--event <id>': 'explain one event, including its cause, data loss and impact',
    '-w, --watch': 'print new events until Ctrl-C',
    '--check':
      'exit code 4 if the cluster is unhealthy, or if missing permissions or responses hide its health; 5 if its health is unknown for another reason',
    ...clientOptions,
    [brokerFlags]: {
      ...brokers,
      discover: (explicit: ExplicitOptions) =>
        readsFromDisk(explicit) ? Promise.resolve(null) : brokers.discover(explicit),
    },
    '--dir <directory>':
      "a `cluster up` directory (running or not), a node's data directory, or a directory containing several of those",
  },
  ignoredOptions: ({ watch, event }) => ({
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
  isOfflineTool: true,
  load: async () => (await import('../commands/why.ts')).why,
})
