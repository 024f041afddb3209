import { commandGroup, defineCommand } from './define-command.ts'
import { clientOptions } from './options.ts'

export const tier = commandGroup('tier', 'inspect and manage tiered storage', [
  defineCommand('status', {
    description: 'show local and remote sizes, the upload lag, the recovery point and failures',
    arguments: [['[topic...]', 'list the partitions of these topics']],
    options: clientOptions,
    examples: ['trimaran tier status', 'trimaran tier status orders'],
    load: async () => (await import('../commands/tier-status.ts')).status,
  }),
])
