import { clientOptions } from './options.ts'
import { family, verb, wholeNumber } from './verb.ts'

export const transactions = family(
  'transactions',
  'transactions: which are open, which hang, and how to end them',
  [
    verb('list|ls', {
      description: 'show transactional ids, or what holds read_committed consumers back',
      options: {
        '--open': 'only ids whose transaction is not over',
        '-t, --topic <topic>':
          'instead of ids: the open transactions in the partitions of this topic',
        '--hanging': 'instead of ids: transactions in partitions that no coordinator will end',
        ...clientOptions,
      },
      examples: [
        'trimaran transactions list --open',
        'trimaran transactions list --topic orders',
        'trimaran transactions list --hanging',
      ],
      load: async () => (await import('../commands/transactions.ts')).list,
    }),
    verb('describe', {
      description: 'show the state, the producer and the partitions of a transactional id',
      arguments: ['<id>'],
      options: clientOptions,
      examples: ['trimaran transactions describe billing-1'],
      load: async () => (await import('../commands/transactions.ts')).describe,
    }),
    verb('abort', {
      description: 'abort the open transaction of an id, or the hanging ones of a partition',
      arguments: [['[id]', 'a transactional id; its producer is fenced and has to start again']],
      options: {
        '-t, --topic <topic>': 'instead of an id: the topic in which a transaction hangs',
        '-p, --partition <number>': wholeNumber('its partition', 0),
        '--start-offset <offset>': wholeNumber('only the transaction that begins there', 0),
        ...clientOptions,
      },
      examples: [
        'trimaran transactions abort billing-1',
        'trimaran transactions abort --topic orders --partition 2',
      ],
      load: async () => (await import('../commands/transactions.ts')).abort,
    }),
  ],
)
