/**
 * Declares `trimaran strays`. Quarantined records are those that a node moved to a `*-stray`
 * directory instead of deleting them.
 */
import { bootstrapOptionWithoutDir, clusterOptions, yesOption } from './options.ts'
import { commandGroup, defineCommand } from './define-command.ts'

const paths = [
  '[path...]',
  'stray directories (*-stray) or data directories (default: those of the local cluster)',
] as const
const topicOption = { '-t, --topic <topic>': 'only the directories of this topic' }
const confirmOptions = {
  '--dry-run': 'show what would happen without changing anything',
  ...yesOption,
}

const ignoredWithPaths = (_: unknown, operands: readonly string[]) => ({
  dir: operands.length > 0 && 'with a path',
})

export const strays = commandGroup('strays', 'list, restore and delete quarantined records', [
  defineCommand('list|ls', {
    description: 'list stray directories with their offsets and the reason for the quarantine',
    arguments: [paths],
    options: { ...topicOption, ...clusterOptions },
    ignoredOptions: ignoredWithPaths,
    examples: ['trimaran strays list', 'trimaran strays list /var/lib/trimaran'],
    isOfflineTool: true,
    load: async () => (await import('../commands/strays.ts')).list,
  }),
  defineCommand('restore', {
    description:
      'produce quarantined records that are missing from their partitions; they get new offsets',
    arguments: [paths],
    options: {
      ...topicOption,
      '--all':
        'include directories not known to hold lost committed records, such as log tails truncated after a failover',
      '--to <topic>': 'write to this topic instead',
      '--with-open-transactions':
        'include records of transactions with no commit or abort marker in the stray directory',
      '--with-deleted': "include records below the partition's log start offset",
      ...confirmOptions,
      ...bootstrapOptionWithoutDir,
      ...clusterOptions,
    },
    examples: [
      'trimaran strays restore --dry-run',
      'trimaran strays restore --topic orders --to orders-recovered',
      'trimaran strays restore /var/lib/trimaran -b node1:9092',
    ],
    isOfflineTool: true,
    load: async () => (await import('../commands/strays-restore.ts')).restore,
  }),
  defineCommand('delete|rm', {
    description: 'permanently delete stray directories',
    arguments: [paths],
    options: {
      ...topicOption,
      '--all': 'delete all stray directories in the data directories',
      ...confirmOptions,
      ...clusterOptions,
    },
    ignoredOptions: ignoredWithPaths,
    examples: ['trimaran strays delete --topic orders', 'trimaran strays delete --all --dry-run'],
    isOfflineTool: true,
    load: async () => (await import('../commands/strays.ts')).remove,
  }),
])
