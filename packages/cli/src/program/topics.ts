import { clientOptions } from './options.ts'
import { family, repeatable, required, verb, wholeNumber, wholeNumbers } from './verb.ts'

export const topics = family(
  'topics|topic',
  'create, list, describe, change, empty and delete topics',
  [
    verb('create', {
      description: 'create topics',
      arguments: ['<name...>'],
      options: {
        '-p, --partitions <count>': wholeNumber("how many partitions (default: the cluster's)", 1),
        '-r, --replication-factor <count>': wholeNumber(
          "copies of each (default: the cluster's)",
          1,
        ),
        '--replica-assignment <1:2,2:3>': 'brokers of each partition, the preferred leader first',
        '-c, --config <key=value>': repeatable('a setting of the topic'),
        '--if-not-exists': 'no error if the topic exists',
        ...clientOptions,
      },
      examples: [
        'trimaran topics create orders --partitions 6 --replication-factor 3',
        'trimaran topics create log -p 3 -r 3 -c retention.ms=3600000',
      ],
      load: async () => (await import('../commands/topics.ts')).create,
    }),
    verb('list|ls', {
      description: 'show the names of the topics',
      options: {
        '--exclude-internal': 'leave out topics such as __consumer_offsets',
        '--size': 'show their sizes, and how full the disks are',
        ...clientOptions,
      },
      load: async () => (await import('../commands/topics.ts')).list,
    }),
    verb('describe', {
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
    verb('alter', {
      description: 'add partitions; settings are changed with `configs alter`',
      arguments: ['<topic>'],
      options: {
        '-p, --partitions <count>': required(wholeNumber('the new total; it can only grow', 1)),
        ...clientOptions,
      },
      load: async () => (await import('../commands/topics.ts')).alter,
    }),
    verb('truncate|empty', {
      description: 'delete all records; the topic, its settings and the offsets of groups stay',
      arguments: ['<topic...>'],
      options: {
        '-p, --partition <number>': wholeNumbers('only this partition', 0),
        '--dry-run': 'only say what would be deleted',
        '-y, --yes': 'do not ask',
        ...clientOptions,
      },
      examples: ['trimaran topics truncate orders', 'trimaran topics truncate orders -p 0 --yes'],
      load: async () => (await import('../commands/topics-truncate.ts')).truncate,
    }),
    verb('delete|rm', {
      description: 'delete topics with their records',
      arguments: ['<topic...>'],
      options: { '--if-exists': 'no error if the topic does not exist', ...clientOptions },
      load: async () => (await import('../commands/topics.ts')).remove,
    }),
  ],
)
