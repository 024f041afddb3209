import { defineCommand } from './define-command.ts'
import { clientOptions } from './options.ts'

export const verify = defineCommand('verify', {
  description:
    'check the files of all replicas and compare the replicas; exit code 4 if anything is corrupt, and 1 if anything could not be checked',
  summary: 'check all replicas for corruption',
  arguments: [['[topic...]', 'only these topics']],
  options: clientOptions,
  examples: ['trimaran verify', 'trimaran verify orders --json'],
  load: async () => (await import('../commands/verify.ts')).verify,
})
