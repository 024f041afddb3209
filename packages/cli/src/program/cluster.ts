import type { NodeAction } from '@trimaran/local-cluster/processes/managed-cluster'
import {
  anyClusterOptions,
  clusterOptions,
  jsonOption,
  localOptions,
  throttleOptions,
} from './options.ts'
import { family, parseWholeNumber, repeatable, verb, wholeNumber, withDefault } from './verb.ts'

const nodeId = (text: string): number => parseWholeNumber('the node id', text, 0)

const nodeVerb = (name: NodeAction, description: string) =>
  verb(name, {
    description,
    arguments: [['<id>', 'node id', nodeId]],
    options: clusterOptions,
    examples: [`trimaran cluster ${name} 1`],
    load: async () => (await import('../commands/cluster-node.ts')).actOnNode.bind(null, name),
  })

export const start = verb('start', {
  description: 'run one node in this process, from a server.properties file and the environment',
  summary: 'run one node in this process',
  options: {
    '-c, --config <file>': 'server.properties; without it a single combined node',
    '-o, --override <key=value>': repeatable('a setting that wins over the file'),
    '--add-scram <credential>': repeatable(
      'a user that the cluster begins with: SCRAM-SHA-512=[name=admin,password=…]',
    ),
  },
  examples: [
    'trimaran start',
    'trimaran start --config config/server.properties',
    'KAFKA_NODE_ID=2 trimaran start -o log.dirs=/var/lib/trimaran',
  ],
  load: async () => (await import('../commands/start.ts')).start,
})

export const cluster = family('cluster', 'a local cluster: processes, or containers of compose', [
  verb('up', {
    description: 'start the nodes and say how to connect; Ctrl-C stops them cleanly',
    options: {
      '-n, --nodes <count>': withDefault(3, wholeNumber('how many nodes a new cluster gets', 1)),
      '-p, --port <port>': withDefault(
        9092,
        wholeNumber('node i listens on port + i − 1, for nodes on + 1000, for HTTP on + 2000', 1),
      ),
      '--secure': 'a new cluster gets TLS, ACLs, and the users admin, alice and bob',
      '-d, --detach': 'leave the nodes running and return',
      '-o, --override <key=value>': repeatable(
        'a setting for every node, kept for later starts; a key alone restores its default',
      ),
      ...localOptions,
    },
    examples: [
      'trimaran cluster up',
      'trimaran cluster up --secure',
      'trimaran cluster up --nodes 5 --port 19092 --dir /tmp/five --detach',
      'trimaran cluster up --override num.io.threads=4    # kept for the next starts',
      'trimaran cluster up --override num.io.threads      # back to its default',
    ],
    load: async () => (await import('../commands/cluster.ts')).up,
  }),
  verb('add', {
    description: 'start one more node; it holds replicas, and votes once it is added to the quorum',
    options: {
      '-o, --override <key=value>': repeatable('a setting for this node'),
      ...clusterOptions,
    },
    examples: ['trimaran cluster add', 'trimaran quorum add --id 4'],
    load: async () => (await import('../commands/cluster.ts')).add,
  }),
  verb('remove', {
    description:
      "move nodes' partitions to the others, then remove their votes and registrations; in a local cluster also their processes and data",
    summary: "move nodes' partitions to the others, and take the nodes out; also with -b",
    arguments: [['[id...]', 'node ids', nodeId]],
    options: {
      '--above <id>': wholeNumber('every broker with a higher id', 0),
      '--dry-run': 'show the plan, and change nothing',
      '--check': 'the same, with exit code 4 while the nodes have a replica or a vote',
      '--drain-only': 'take replicas and votes away, and leave the nodes registered and cordoned',
      '--wait <seconds>': wholeNumber('wait for the nodes to be stopped; then exit code 4', 0),
      '--fewer-copies': 'where every other node has a copy already, keep fewer',
      ...throttleOptions,
      '--cancel': 'call a removal off: cancel its moves, and uncordon the nodes',
      ...anyClusterOptions,
    },
    noEffect: ({ cancel, dryRun, check, drainOnly, unthrottled }) => {
      const cancels = cancel === true && 'with --cancel'
      const changesNothing = cancels || ((dryRun ?? check) === true && 'with --dry-run or --check')
      return {
        drainOnly: changesNothing,
        wait: changesNothing || (drainOnly === true && 'with --drain-only'),
        fewerCopies: cancels,
        throttle: cancels || (unthrottled === true && 'with --unthrottled'),
        unthrottled: cancels,
      }
    },
    examples: [
      'trimaran cluster remove 4',
      'trimaran cluster remove 4 5 -b kafka-1:9092 --dry-run',
      'trimaran cluster remove --above 3 -b kafka-1:9092 --wait 120',
    ],
    load: async () => (await import('../commands/cluster-remove.ts')).removeNodes,
  }),
  verb('status', {
    description: 'nodes, controller, partitions with leader, ISR, HW and LEO, and what is offline',
    options: {
      '-w, --watch [seconds]': 'draw it again every second, or at this interval',
      '--exclude-internal': 'leave out topics such as __consumer_offsets',
      '--check': 'exit code 4 if the cluster is unhealthy or a node does not respond',
      ...anyClusterOptions,
    },
    noEffect: ({ watch }) => ({ check: watch !== undefined && 'with --watch' }),
    examples: [
      'trimaran cluster status',
      'trimaran cluster status --watch',
      'trimaran cluster status -b kafka-1:9092 --check',
      'trimaran cluster status --json | jq .controller',
    ],
    load: async () => (await import('../commands/cluster-status.ts')).status,
  }),
  verb('logs', {
    description: 'show the logs of the nodes as one, in the order of time',
    arguments: [['[id...]', 'node ids; all nodes without them', nodeId]],
    options: {
      '-n, --tail <lines>': withDefault(100, wholeNumber('how many of the last lines', 1)),
      '-f, --follow': 'go on with new lines, until Ctrl-C',
      ...clusterOptions,
      '--json': 'print one JSON object a line, as the nodes wrote them',
    },
    examples: ['trimaran cluster logs', 'trimaran cluster logs 2 --follow'],
    load: async () => (await import('../commands/cluster-logs.ts')).logs,
  }),
  verb('kill', {
    description: 'SIGKILL: the node dies at once',
    arguments: [['[id]', 'node id', nodeId]],
    options: {
      '--leader-of <topic[:partition]>':
        'instead of an id: the leader of this partition, or of the one that holds most records of the topic',
      ...clusterOptions,
    },
    examples: [
      'trimaran cluster kill 1',
      'trimaran cluster kill --leader-of orders',
      'trimaran cluster kill --leader-of orders:0',
    ],
    load: async () => (await import('../commands/cluster-node.ts')).killNode,
  }),
  nodeVerb('pause', 'SIGSTOP: the node hangs with its connections open'),
  nodeVerb('resume', 'SIGCONT: the paused node goes on'),
  nodeVerb('stop', 'SIGTERM: controlled shutdown of one node'),
  verb('restart', {
    description:
      'start the node again on its data (stops it cleanly first if it runs), and wait until it has every record',
    arguments: [['[id]', 'node id', nodeId]],
    options: {
      '--rolling': 'every node in turn, each once the one before it has every record',
      '--no-wait': 'return as soon as the node serves',
      ...clusterOptions,
    },
    noEffect: ({ rolling }) => ({ wait: rolling === true && 'with --rolling' }),
    examples: ['trimaran cluster restart 1', 'trimaran cluster restart --rolling'],
    load: async () => (await import('../commands/cluster-node.ts')).restartNodes,
  }),
  verb('down', {
    description: 'stop every node cleanly; the data stays',
    options: { '--wipe': 'remove the data as well', ...clusterOptions },
    examples: ['trimaran cluster down', 'trimaran cluster down --dir /tmp/five --wipe'],
    load: async () => (await import('../commands/cluster.ts')).down,
  }),
  verb('secrets', {
    description: 'make throw-away certificates and SCRAM users for nodes that you start yourself',
    arguments: [['<directory>', 'where they go; those that are there already stay']],
    options: {
      '--host <name>': repeatable("a name or address in the nodes' certificate, beside localhost"),
      '--user <name>': repeatable('a user, in the place of admin, alice and bob'),
      ...jsonOption,
    },
    examples: ['trimaran cluster secrets ./secrets --host kafka-1 --user admin --user shop'],
    load: async () => (await import('../commands/cluster-secrets.ts')).secrets,
  }),
  verb('bundle', {
    description: 'pack logs, status, metrics and settings of all nodes for a bug report',
    arguments: [['[file]', 'the archive to write (default: trimaran-bundle.tar.gz)']],
    options: clusterOptions,
    load: async () => (await import('../commands/cluster-bundle.ts')).bundle,
  }),
])
