/**
 * Declares `trimaran tier`. A tier is one cluster's prefix in the tiered storage bucket, named
 * after its tier ID. A restored, recovered or cloned cluster inherits the tier of its source, and
 * can only read it.
 */
import { commandGroup, defineCommand } from './define-command.ts'
import { clientOptions, yesOption } from './options.ts'

const ownershipOptions = {
  '--dry-run': 'show what would change without changing it',
  ...yesOption,
  ...clientOptions,
}

export const tier = commandGroup('tier', 'inspect and manage tiered storage', [
  defineCommand('status', {
    description: 'show local and remote sizes, the upload lag, the recovery point and failures',
    arguments: [['[topic...]', 'list the partitions of these topics']],
    options: clientOptions,
    examples: ['trimaran tier status', 'trimaran tier status orders'],
    load: async () => (await import('../commands/tier-status.ts')).status,
  }),
  defineCommand('take-over', {
    description:
      'own the remote data inherited from an earlier cluster, so that retention can delete it',
    options: {
      '--force': 'take over even if the earlier cluster may still be running',
      ...ownershipOptions,
    },
    examples: ['trimaran tier take-over --dry-run'],
    load: async () => (await import('../commands/tier-ownership.ts')).takeOver,
  }),
  defineCommand('confirm-move', {
    description: 'resume deletions from the bucket after the cluster has moved to new disks',
    options: ownershipOptions,
    load: async () => (await import('../commands/tier-ownership.ts')).confirmMove,
  }),
  defineCommand('fork', {
    description:
      'give a cloned cluster its own prefix in the bucket; the original keeps the existing data',
    options: ownershipOptions,
    load: async () => (await import('../commands/tier-ownership.ts')).fork,
  }),
])
