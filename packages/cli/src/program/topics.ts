import { clientOptions } from './options.ts'
import { family, repeatable, required, verb, wholeNumber } from './verb.ts'

export const topics = family('topics', 'create, list, describe, change and delete topics', [
  verb('create', {
    arguments: ['<name...>'],
    options: {
      '--partitions <count>': wholeNumber("how many partitions (default: the cluster's)", 1),
      '--replication-factor <count>': wholeNumber("copies of each (default: the cluster's)", 1),
      '--replica-assignment <1:2,2:3>': 'brokers of each partition, the preferred leader first',
      '--config <key=value>': repeatable('a setting of the topic'),
      '--if-not-exists': 'no error if the topic exists',
      ...clientOptions,
    },
    examples: [
      'trimaran topics create orders --partitions 6 --replication-factor 3',
      'trimaran topics create log --config retention.ms=3600000',
    ],
    load: async () => (await import('../commands/topics.ts')).create,
  }),
  verb('list', {
    options: {
      '--exclude-internal': 'leave out topics such as __consumer_offsets',
      '--size': 'show their sizes, and how full the disks are',
      ...clientOptions,
    },
    load: async () => (await import('../commands/topics.ts')).list,
  }),
  verb('describe', {
    arguments: ['[name...]'],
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
    arguments: ['<name>'],
    options: {
      '--partitions <count>': required(wholeNumber('the new total; it can only grow', 1)),
      ...clientOptions,
    },
    load: async () => (await import('../commands/topics.ts')).alter,
  }),
  verb('delete', {
    arguments: ['<name...>'],
    options: { '--if-exists': 'no error if the topic does not exist', ...clientOptions },
    load: async () => (await import('../commands/topics.ts')).remove,
  }),
])
