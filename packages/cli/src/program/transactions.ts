import { clientOptions } from './options.ts'
import { commandGroup, defineCommand, wholeNumber } from './define-command.ts'

export const transactions = commandGroup('transactions', 'list, describe and abort transactions', [
  defineCommand('list|ls', {
    description: 'list transactional ids, or the transactions that block read_committed consumers',
    options: {
      '--open': 'only ids with an open transaction',
      '-t, --topic <topic>': "list the open transactions in this topic's partitions instead",
      '--hanging': 'list hanging transactions, which no coordinator will complete, instead',
      ...clientOptions,
    },
    examples: [
      'trimaran transactions list --open',
      'trimaran transactions list --topic orders',
      'trimaran transactions list --hanging',
    ],
    load: async () => (await import('../commands/transactions.ts')).list,
  }),
  defineCommand('describe', {
    description: 'show the state, the producer and the partitions of a transactional id',
    arguments: ['<id>'],
    options: clientOptions,
    examples: ['trimaran transactions describe billing-1'],
    load: async () => (await import('../commands/transactions.ts')).describe,
  }),
  defineCommand('abort', {
    description: 'abort the open transaction of an id, or the hanging transactions of a partition',
    arguments: [['[id]', 'a transactional id; its producer is fenced and must be restarted']],
    options: {
      '-t, --topic <topic>': 'instead of an id: the topic of the hanging transaction',
      '-p, --partition <number>': wholeNumber('the partition of the hanging transaction', 0),
      '--start-offset <offset>': wholeNumber('only the transaction that starts at this offset', 0),
      ...clientOptions,
    },
    examples: [
      'trimaran transactions abort billing-1',
      'trimaran transactions abort --topic orders --partition 2',
    ],
    load: async () => (await import('../commands/transactions.ts')).abort,
  }),
])
