import type { NodeAction } from '@trimaran/local-cluster/processes/managed-cluster'
import {
  anyClusterOptions,
  clusterOptions,
  jsonOption,
  localOptions,
  throttleOptions,
} from './options.ts'
import {
  commandGroup,
  parseWholeNumber,
  repeatable,
  defineCommand,
  wholeNumber,
  withDefault,
} from './define-command.ts'

const nodeId = (text: string): number => parseWholeNumber('the node id', text, 0)

const nodeCommand = (name: NodeAction, description: string) =>
  defineCommand(name, {
    description,
    arguments: [['<id>', 'node id', nodeId]],
    options: clusterOptions,
    examples: [`trimaran cluster ${name} 1`],
    load: async () => (await import('../commands/cluster-node.ts')).actOnNode.bind(null, name),
  })

export const cluster = commandGroup(
  'cluster',
  'manage a local cluster of processes or Compose containers',
  [
    defineCommand('up', {
      description: 'start the nodes and print connection details; Ctrl-C stops them',
      options: {
        '-n, --nodes <count>': withDefault(3, wholeNumber('number of nodes in a new cluster', 1)),
        '-p, --port <port>': withDefault(
          9092,
          wholeNumber(
            'client port of the first node; later nodes count up, and each adds 1000 for its inter-node port and 2000 for HTTP',
            1,
          ),
        ),
        '--log-dirs <count>': withDefault(
          1,
          wholeNumber('log directories per node in a new cluster', 1),
        ),
        '--secure': 'create the cluster with TLS, ACLs, and the users admin, alice and bob',
        '--tiered-storage <directory>':
          'enable tiered storage in this directory, kept across restarts',
        '--registry': 'serve the schema registry on every node, kept across restarts',
        '--no-registry': 'turn the schema registry off again',
        '--registry-port <port>': wholeNumber(
          'registry port of the first node; implies --registry (default: 8081, shifted with --port)',
          1,
        ),
        '-d, --detach': 'run the nodes in the background',
        '-o, --override <key=value>': repeatable(
          'a setting for every node, kept across restarts; a key without a value resets it',
        ),
        ...localOptions,
      },
      examples: [
        'trimaran cluster up',
        'trimaran cluster up --secure',
        'trimaran cluster up --registry',
        'trimaran cluster up --nodes 5 --port 19092 --dir /tmp/five --detach',
        'trimaran cluster up --override num.io.threads=4    # kept across restarts',
        'trimaran cluster up --override num.io.threads      # reset to the default',
      ],
      load: async () => (await import('../commands/cluster.ts')).up,
    }),
    defineCommand('add', {
      description: 'start an additional broker; use quorum add to make it a voter',
      options: {
        '-o, --override <key=value>': repeatable('a setting for this node'),
        ...clusterOptions,
      },
      examples: ['trimaran cluster add', 'trimaran quorum add --id 4'],
      load: async () => (await import('../commands/cluster.ts')).add,
    }),
    defineCommand('remove', {
      description:
        'decommission nodes: reassign their partitions, remove them from the quorum and unregister them; in a local cluster, also stop them and delete their data',
      summary: 'decommission nodes of a local cluster, or of any cluster with -b',
      arguments: [['[id...]', 'node ids', nodeId]],
      options: {
        '--above <id>': wholeNumber('remove every broker with a higher id', 0),
        '--dry-run': 'show the plan without changing anything',
        '--check':
          'like --dry-run, but exit with code 4 if a node still has replicas or is a voter',
        '--drain-only':
          'reassign replicas and remove voters, but leave the nodes registered and cordoned',
        '--wait <seconds>': wholeNumber(
          'wait this long for the nodes to be stopped; exit with code 4 on timeout',
          0,
        ),
        '--reduce-replication-factor':
          'reduce the replication factor where every remaining node already has a replica',
        ...throttleOptions,
        '--cancel': 'cancel a removal: cancel its reassignments and uncordon the nodes',
        ...anyClusterOptions,
      },
      ignoredOptions: ({ cancel, dryRun, check, drainOnly, unthrottled }) => {
        const cancels = cancel === true && 'with --cancel'
        const changesNothing =
          cancels || ((dryRun ?? check) === true && 'with --dry-run or --check')
        return {
          drainOnly: changesNothing,
          wait: changesNothing || (drainOnly === true && 'with --drain-only'),
          reduceReplicationFactor: cancels,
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
    defineCommand('status', {
      description:
        'show cluster health, nodes, and partitions with their leader, ISR, high watermark and log end offset',
      options: {
        '-w, --watch [seconds]': 'refresh every second, or at this interval',
        '--exclude-internal': 'hide internal topics such as __consumer_offsets',
        '--check':
          'exit code 4 if the cluster is unhealthy, or if missing permissions or responses hide its health; 5 if its health is unknown for another reason',
        ...anyClusterOptions,
      },
      ignoredOptions: ({ watch }) => ({ check: watch !== undefined && 'with --watch' }),
      examples: [
        'trimaran cluster status',
        'trimaran cluster status --watch',
        'trimaran cluster status -b kafka-1:9092 --check',
        'trimaran cluster status --json | jq .controller',
      ],
      load: async () => (await import('../commands/cluster-status.ts')).status,
    }),
    defineCommand('logs', {
      description: "show the nodes' logs, merged in timestamp order",
      arguments: [['[id...]', 'node ids (default: all nodes)', nodeId]],
      options: {
        '-n, --tail <lines>': withDefault(100, wholeNumber('number of recent lines to show', 1)),
        '-f, --follow': 'print new lines until Ctrl-C',
        ...clusterOptions,
        '--json': 'print the raw log entries, one JSON object per line',
      },
      examples: ['trimaran cluster logs', 'trimaran cluster logs 2 --follow'],
      load: async () => (await import('../commands/cluster-logs.ts')).logs,
    }),
    defineCommand('kill', {
      description: 'kill a node immediately (SIGKILL)',
      arguments: [['[id]', 'node id', nodeId]],
      options: {
        '--leader-of <topic[:partition]>':
          "instead of an id: kill the leader of this partition, or of the topic's largest partition",
        ...clusterOptions,
      },
      examples: [
        'trimaran cluster kill 1',
        'trimaran cluster kill --leader-of orders',
        'trimaran cluster kill --leader-of orders:0',
      ],
      load: async () => (await import('../commands/cluster-node.ts')).killNode,
    }),
    nodeCommand('pause', 'freeze a node, leaving its connections open (SIGSTOP)'),
    nodeCommand('resume', 'resume a paused node (SIGCONT)'),
    nodeCommand('stop', 'perform a controlled shutdown of a node (SIGTERM)'),
    defineCommand('restart', {
      description:
        'restart a running or stopped node with its existing data, and wait until its replicas are in sync',
      arguments: [['[id]', 'node id', nodeId]],
      options: {
        '--rolling': 'restart all nodes one at a time, waiting for each to be in sync',
        '--no-wait': 'do not wait for the replicas to catch up',
        ...clusterOptions,
      },
      ignoredOptions: ({ rolling }) => ({ wait: rolling === true && 'with --rolling' }),
      examples: ['trimaran cluster restart 1', 'trimaran cluster restart --rolling'],
      load: async () => (await import('../commands/cluster-node.ts')).restartNodes,
    }),
    defineCommand('down', {
      description: 'shut down all nodes and keep their data',
      options: { '--wipe': 'also delete the data', ...clusterOptions },
      examples: ['trimaran cluster down', 'trimaran cluster down --dir /tmp/five --wipe'],
      load: async () => (await import('../commands/cluster.ts')).down,
    }),
    defineCommand('secrets', {
      description: 'generate test certificates and SCRAM users for nodes that you start yourself',
      arguments: [['<directory>', 'output directory; existing secrets are kept']],
      options: {
        '--host <name>': repeatable(
          "a hostname or IP address for the nodes' certificate, in addition to localhost",
        ),
        '--user <name>': repeatable('a user to create instead of admin, alice and bob'),
        ...jsonOption,
      },
      examples: ['trimaran cluster secrets ./secrets --host kafka-1 --user admin --user shop'],
      load: async () => (await import('../commands/cluster-secrets.ts')).secrets,
    }),
    defineCommand('bundle', {
      description: 'collect logs, status, metrics and settings of all nodes for a bug report',
      arguments: [['[file]', 'the archive to write (default: trimaran-bundle.tar.gz)']],
      options: clusterOptions,
      load: async () => (await import('../commands/cluster-bundle.ts')).bundle,
    }),
  ],
)
