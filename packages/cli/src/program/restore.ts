/**
 * Declares `trimaran restore`. A tier is one cluster's prefix in the tiered storage bucket, named
 * after its tier ID.
 */
import { defineCommand, repeatable, wholeNumber } from './define-command.ts'
import { clientOptions, yesOption } from './options.ts'

export const restore = defineCommand('restore', {
  description: 'restore a lost cluster from its tiered storage bucket into a new, empty cluster',
  summary: 'restore a lost cluster from its tiered storage bucket',
  options: {
    '--dry-run': 'show the offsets that would be restored, and which topics would have no records',
    '--tier <id>':
      "tier ID (the cluster's prefix in the bucket), if several clusters share the bucket",
    '--exclude-topic <name>': repeatable('create this topic without its records'),
    '--exclude-partition <name:number>': repeatable('create this partition without its records'),
    '--allow-incomplete': 'use the previous upload where the newest one is incomplete',
    '--latest-offsets': 'do not rewind groups, which may then skip input whose output was lost',
    '--keep-user <name>': repeatable("keep this user's credentials in the new cluster"),
    '--max-replication-factor <count>': wholeNumber('use fewer replicas in a smaller cluster', 1),
    '--allow-no-authorizer': 'restore a cluster that enforced ACLs into one that does not',
    ...yesOption,
    ...clientOptions,
  },
  examples: ['trimaran restore --dry-run', 'trimaran restore'],
  load: async () => (await import('../commands/restore.ts')).restore,
})
