import { clientOptions, clusterOptions, propertyOptions } from './options.ts'
import { family, oneOf, repeatable, required, verb, wholeNumber, withDefault } from './verb.ts'

export const brokers = family('brokers|broker', 'the brokers of any cluster, and what they hold', [
  verb('list|ls', {
    description: 'show each broker with its address, its rack, and how many partitions it has',
    options: clientOptions,
    examples: ['trimaran brokers list -b kafka-1:9092'],
    load: async () => (await import('../commands/brokers.ts')).list,
  }),
])

export const configs = family(
  'configs|config',
  'show and change the settings of topics, brokers and groups',
  [
    verb('describe', {
      description: 'show the settings of a topic, a broker or a group',
      arguments: ['<topic|broker|group>', ['<name>', 'topic name, broker id or group id']],
      options: { '--all': 'defaults too, not only what was set', ...clientOptions },
      examples: [
        'trimaran configs describe topic orders',
        'trimaran configs describe broker 1 --all',
      ],
      load: async () => (await import('../commands/configs.ts')).describe,
    }),
    verb('alter', {
      description: 'change settings of a topic, a group, a broker, or all brokers',
      arguments: [
        '<topic|broker|group>',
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
      ],
      load: async () => (await import('../commands/configs.ts')).alter,
    }),
  ],
)

export const elect = verb('elect', {
  description:
    'elect leaders: preferred ones again, or any replica where none of the ISR is alive (may lose records)',
  options: {
    '--type <type>': oneOf(['preferred', 'unclean']),
    '-t, --topic <topic>': 'all its partitions; every topic without it',
    '-p, --partition <number>': wholeNumber('one partition of --topic', 0),
    '-y, --yes': 'do not ask at a terminal before records may be lost',
    ...clientOptions,
  },
  examples: ['trimaran elect', 'trimaran elect --type unclean --topic orders --partition 3'],
  load: async () => (await import('../commands/elect.ts')).elect,
})

export const quorum = family('quorum', 'show the metadata quorum, change its voters, recover it', [
  verb('status', {
    description: 'show leader, epoch, high watermark, and voters and observers with their lag',
    options: clientOptions,
    examples: ['trimaran quorum status', 'trimaran quorum status --json'],
    load: async () => (await import('../commands/quorum.ts')).status,
  }),
  verb('add', {
    description: 'make a running node a voter, once it has caught up',
    options: {
      '--id <number>': required(wholeNumber('node id', 0)),
      '--directory-id <uuid>': "id of the node's metadata directory; by default its current one",
      '--controller <host:port>': 'where the other voters reach it; by default what it advertises',
      '--timeout <ms>': withDefault(
        30_000,
        wholeNumber('how long to wait for it to catch up, and for the change', 1),
      ),
      ...clientOptions,
    },
    examples: [
      'trimaran start -c node-4.properties   # with controller.quorum.bootstrap.servers=host1:9093,host2:9093',
      'trimaran quorum add --id 4',
    ],
    load: async () => (await import('../commands/quorum-voters.ts')).add,
  }),
  verb('remove', {
    description: 'remove a voter, alive or not; it is an observer until it is added again',
    options: {
      '--id <number>': required(wholeNumber('node id', 0)),
      '--directory-id <uuid>': 'by default the one that quorum status shows',
      ...clientOptions,
    },
    examples: ['trimaran quorum remove --id 3', 'trimaran quorum remove --id 3 --json'],
    load: async () => (await import('../commands/quorum-voters.ts')).remove,
  }),
  verb('recover', {
    description: 'found the quorum anew from a survivor, when its majority is gone for good',
    arguments: [
      [
        '[directory]',
        'data directory of the survivor; by default the best node of the local cluster',
      ],
    ],
    options: {
      '-c, --config <file>': "the survivor's server.properties, in the place of its directory",
      '-o, --override <key=value>': repeatable('a setting that wins over the file'),
      '--id <number>': wholeNumber('this node of the local cluster, and not the best', 0),
      '--from <directory>': "take the metadata from a copy of another node's directory",
      '--force': 'also if other voters have a leader; their quorum ends',
      '--dry-run': 'only say what is kept and lost',
      '-y, --yes': 'do not ask',
      ...propertyOptions,
      ...clusterOptions,
    },
    noEffect: ({ config, override }, operands) => ({
      dir:
        (config !== undefined || override.length + operands.length > 0) &&
        'beside a directory, --config or --override',
    }),
    examples: [
      'trimaran quorum recover --dry-run',
      'trimaran quorum recover /var/lib/trimaran',
      'trimaran quorum recover -c controller.properties --from ./copy-of-broker-4',
    ],
    load: async () => (await import('../commands/quorum-recover.ts')).recover,
  }),
])
