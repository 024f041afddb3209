import { clientOptions, yesOption } from './options.ts'
import {
  commandGroup,
  repeatable,
  required,
  defineCommand,
  wholeNumber,
  wholeNumbers,
} from './define-command.ts'

export const topics = commandGroup(
  'topics|topic',
  'create, list, describe, alter, truncate and delete topics',
  [
    defineCommand('create', {
      description: 'create topics',
      arguments: ['<name...>'],
      options: {
        '-p, --partitions <count>': wholeNumber(
          'number of partitions (default: num.partitions)',
          1,
        ),
        '-r, --replication-factor <count>': wholeNumber(
          'replicas per partition (default: default.replication.factor)',
          1,
        ),
        '--replica-assignment <1:2,2:3>': 'broker ids for each partition, preferred leader first',
        '-c, --config <key=value>': repeatable('a topic config'),
        '--if-not-exists': 'succeed if the topic already exists',
        ...clientOptions,
      },
      examples: [
        'trimaran topics create orders --partitions 6 --replication-factor 3',
        'trimaran topics create log -p 3 -r 3 -c retention.ms=3600000',
      ],
      load: async () => (await import('../commands/topics.ts')).create,
    }),
    defineCommand('list|ls', {
      description: 'list topic names',
      options: {
        '--exclude-internal': 'hide internal topics such as __consumer_offsets',
        '--size': 'show topic sizes and disk usage',
        ...clientOptions,
      },
      load: async () => (await import('../commands/topics.ts')).list,
    }),
    defineCommand('describe', {
      description: 'show the partitions with their leaders and replicas',
      arguments: ['[topic...]'],
      options: {
        '--unavailable-partitions': 'only partitions without a leader',
        '--under-replicated-partitions': 'only partitions with a replica out of the ISR',
        ...clientOptions,
      },
      examples: [
        'trimaran topics describe orders',
        'trimaran topics describe --under-replicated-partitions',
      ],
      load: async () => (await import('../commands/topics.ts')).describe,
    }),
    defineCommand('alter', {
      description: 'add partitions; to change configs, use `configs alter`',
      arguments: ['<topic>'],
      options: {
        '-p, --partitions <count>': required(
          wholeNumber('the new partition count, which can only increase', 1),
        ),
        ...clientOptions,
      },
      load: async () => (await import('../commands/topics.ts')).alter,
    }),
    defineCommand('truncate|empty', {
      description: 'delete all records but keep the topic, its configs and group offsets',
      arguments: ['<topic...>'],
      options: {
        '-p, --partition <number>': wholeNumbers('only this partition', 0),
        '--before <offset>': wholeNumber('only the records before this offset; needs -p', 0),
        '--dry-run': 'show what would be deleted without deleting it',
        ...yesOption,
        ...clientOptions,
      },
      examples: ['trimaran topics truncate orders', 'trimaran topics truncate orders -p 0 --yes'],
      load: async () => (await import('../commands/topics-truncate.ts')).truncate,
    }),
    defineCommand('delete|rm', {
      description: 'delete topics with their records',
      arguments: ['<topic...>'],
      options: { '--if-exists': 'succeed if the topic does not exist', ...clientOptions },
      load: async () => (await import('../commands/topics.ts')).remove,
    }),
  ],
)
