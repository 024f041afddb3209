import { defineCommand, oneOf, wholeNumber, withDefault } from './define-command.ts'
import { clientOptions } from './options.ts'

export const clients = defineCommand('clients', {
  description:
    'show the current produce and fetch rates by client ID, principal and address; exit code 4 if a node does not report them',
  summary: 'show which clients load a topic or partition',
  options: {
    '-t, --topic <topic>': 'only this topic',
    '-p, --partition <number>': wholeNumber('only this partition of the topic', 0),
    '--group-by <field>': oneOf(
      ['none', 'client-id', 'principal', 'address'],
      'add up the rows that agree in this field',
    ),
    '--sort <rate>': oneOf(['bytes', 'requests'], 'the rate to sort by'),
    '--limit <count>': withDefault(50, wholeNumber('the most rows to show', 1)),
    ...clientOptions,
  },
  examples: [
    'trimaran clients',
    'trimaran clients --topic orders --partition 2',
    'trimaran clients --group-by principal --sort requests',
  ],
  load: async () => (await import('../commands/clients.ts')).listClients,
})
