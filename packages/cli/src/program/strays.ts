import { bootstrapBesideDirOption, clusterOptions } from './options.ts'
import { family, verb } from './verb.ts'

const paths = [
  '[path...]',
  'folders …-stray, or data directories; by default those of the local cluster',
] as const
const topicOption = { '-t, --topic <topic>': 'only the folders of this topic' }
const confirmOptions = {
  '--dry-run': 'only say what would happen',
  '-y, --yes': 'do not ask',
}

const besidePaths = (_: unknown, operands: readonly string[]) => ({
  dir: operands.length > 0 && 'beside a path',
})

export const strays = family(
  'strays',
  'records that nodes have set aside, and how to take them back',
  [
    verb('list|ls', {
      description: 'show the folders …-stray: what they hold, and why',
      arguments: [paths],
      options: { ...topicOption, ...clusterOptions },
      noEffect: besidePaths,
      examples: ['trimaran strays list', 'trimaran strays list /var/lib/trimaran'],
      load: async () => (await import('../commands/strays.ts')).list,
    }),
    verb('restore', {
      description: 'produce again the records that their partitions lack; they get new offsets',
      arguments: [paths],
      options: {
        ...topicOption,
        '--all': 'also folders that are not known as a loss, such as the tails of fail-overs',
        '--to <topic>': 'write to this topic instead',
        '--with-open-transactions': 'also records of transactions whose outcome the folder lacks',
        '--with-deleted': "also records below the partition's log start",
        ...confirmOptions,
        ...bootstrapBesideDirOption,
        ...clusterOptions,
      },
      examples: [
        'trimaran strays restore --dry-run',
        'trimaran strays restore --topic orders --to orders-recovered',
        'trimaran strays restore /var/lib/trimaran -b node1:9092',
      ],
      load: async () => (await import('../commands/strays-restore.ts')).restore,
    }),
    verb('delete|rm', {
      description: 'remove folders …-stray for good',
      arguments: [paths],
      options: {
        ...topicOption,
        '--all': 'every folder of the data directories',
        ...confirmOptions,
        ...clusterOptions,
      },
      noEffect: besidePaths,
      examples: ['trimaran strays delete --topic orders', 'trimaran strays delete --all --dry-run'],
      load: async () => (await import('../commands/strays.ts')).remove,
    }),
  ],
)
