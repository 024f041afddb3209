import { clientOptions, clusterOptions, propertyOptions, yesOption } from './options.ts'
import {
  commandGroup,
  oneOf,
  repeatable,
  required,
  defineCommand,
  wholeNumber,
  withDefault,
} from './define-command.ts'

export const brokers = commandGroup('brokers|broker', 'list the brokers of any cluster', [
  defineCommand('list|ls', {
    description: 'show each broker with its address, rack and partition counts',
    options: clientOptions,
    examples: ['trimaran brokers list -b kafka-1:9092'],
    load: async () => (await import('../commands/brokers.ts')).list,
  }),
])

export const configs = commandGroup(
  'configs|config',
  'show and change topic, broker and group configs, and log levels',
  [
    defineCommand('describe', {
      description: "show the configs of a topic, broker or group, or a node's log levels",
      arguments: ['<topic|broker|group|logger>', ['<name>', 'topic name, broker id or group id']],
      options: { '--all': 'include default and static values', ...clientOptions },
      examples: [
        'trimaran configs describe topic orders',
        'trimaran configs describe broker 1 --all',
        'trimaran configs describe logger 1',
      ],
      load: async () => (await import('../commands/configs.ts')).describe,
    }),
    defineCommand('alter', {
      description:
        "change the configs of a topic, a group, a broker or all brokers, or a node's log levels",
      arguments: [
        '<topic|broker|group|logger>',
        ['<name>', 'topic name, group id, broker id, or "default" for all brokers'],
      ],
      options: {
        '--set <key=value>': repeatable('set a value'),
        '--delete <key>': repeatable('restore the default'),
        ...clientOptions,
      },
      examples: [
        'trimaran configs alter topic orders --set retention.ms=86400000 --delete max.message.bytes',
        'trimaran configs alter group workers --set share.auto.offset.reset=earliest',
        'trimaran configs alter logger 1 --set root=DEBUG   # until node 1 restarts',
      ],
      load: async () => (await import('../commands/configs.ts')).alter,
    }),
  ],
)

export const elect = defineCommand('elect', {
  description:
    'run a preferred leader election, or an unclean election for partitions with no live in-sync replica (may lose records)',
  summary: 'run a preferred or an unclean leader election',
  options: {
    '--type <type>': oneOf(['preferred', 'unclean']),
    '-t, --topic <topic>': 'only partitions of this topic (default: all topics)',
    '-p, --partition <number>': wholeNumber('one partition of --topic', 0),
    ...yesOption,
    ...clientOptions,
  },
  examples: ['trimaran elect', 'trimaran elect --type unclean --topic orders --partition 3'],
  load: async () => (await import('../commands/elect.ts')).elect,
})

export const quorum = commandGroup('quorum', 'inspect, resize and recover the metadata quorum', [
  defineCommand('status', {
    description: 'show leader, epoch, high watermark, and voters and observers with their lag',
    options: clientOptions,
    examples: ['trimaran quorum status', 'trimaran quorum status --json'],
    load: async () => (await import('../commands/quorum.ts')).status,
  }),
  defineCommand('add', {
    description: 'add a running node as a voter after it has caught up',
    options: {
      '--id <number>': required(wholeNumber('node id', 0)),
      '--directory-id <uuid>': "id of the node's metadata directory (default: its current one)",
      '--controller <host:port>':
        "the node's controller listener (default: its advertised address)",
      '--timeout <ms>': withDefault(
        30_000,
        wholeNumber('how long to wait for the node to catch up and the change to commit', 1),
      ),
      ...clientOptions,
    },
    examples: [
      'trimaran start -c node-4.properties   # with controller.quorum.bootstrap.servers=host1:9093,host2:9093',
      'trimaran quorum add --id 4',
    ],
    load: async () => (await import('../commands/quorum-voters.ts')).add,
  }),
  defineCommand('remove', {
    description: 'remove a voter, running or not; the node becomes an observer',
    options: {
      '--id <number>': required(wholeNumber('node id', 0)),
      '--directory-id <uuid>':
        "id of the voter's metadata directory (default: as shown by quorum status)",
      ...clientOptions,
    },
    examples: ['trimaran quorum remove --id 3', 'trimaran quorum remove --id 3 --json'],
    load: async () => (await import('../commands/quorum-voters.ts')).remove,
  }),
  defineCommand('recover', {
    description: 'recover from permanent quorum loss, using the metadata of a surviving node',
    arguments: [
      [
        '[directory]',
        'data directory of the surviving node (default: the most up-to-date node of the local cluster)',
      ],
    ],
    options: {
      '-c, --config <file>': "the surviving node's server.properties, instead of its directory",
      '-o, --override <key=value>': repeatable('override a setting from the file'),
      '--id <number>': wholeNumber(
        'recover from this node of the local cluster instead of the most up-to-date one',
        0,
      ),
      '--from <directory>': "read the metadata from a copy of another node's directory",
      '--force': 'recover even if other voters have a leader, abandoning their quorum',
      '--dry-run': 'show what would be kept and lost, without changing anything',
      ...yesOption,
      ...propertyOptions,
      ...clusterOptions,
    },
    ignoredOptions: ({ config, override }, operands) => ({
      dir:
        (config !== undefined || override.length + operands.length > 0) &&
        'with a directory, --config or --override',
    }),
    examples: [
      'trimaran quorum recover --dry-run',
      'trimaran quorum recover /var/lib/trimaran',
      'trimaran quorum recover -c controller.properties --from ./copy-of-broker-4',
    ],
    isOfflineTool: true,
    load: async () => (await import('../commands/quorum-recover.ts')).recover,
  }),
])
