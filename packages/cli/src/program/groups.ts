import { clientOptions } from './options.ts'
import {
  commandGroup,
  withSuggestions,
  defineCommand,
  wholeNumber,
  withDefault,
} from './define-command.ts'

export const groups = commandGroup(
  'groups|group',
  'consumer, share and streams groups: members, offsets, lag',
  [
    defineCommand('list|ls', {
      description: 'show the groups with their states',
      options: { '--lag': "also show each group's lag", ...clientOptions },
      load: async () => (await import('../commands/groups.ts')).list,
    }),
    defineCommand('describe', {
      description: "show a group's offsets, lag and members, and why it last rebalanced",
      arguments: ['<group>'],
      options: clientOptions,
      examples: ['trimaran groups describe billing'],
      load: async () => (await import('../commands/groups.ts')).describe,
    }),
    defineCommand('reset', {
      description: 'reset the committed offsets of an empty group',
      arguments: ['<group>'],
      options: {
        '-t, --topic <topic>': 'the topic whose offsets to reset',
        '-p, --partition <number>': wholeNumber('one partition of --topic', 0),
        '--all-topics': 'all topics for which the group has committed offsets',
        '--to <position>': withDefault(
          'earliest',
          withSuggestions(
            ['earliest', 'latest'],
            'earliest, latest, an offset, or a time such as 2026-12-01T10:00',
          ),
        ),
        '--by <records>': wholeNumber(
          'shift the offsets by this many records; negative values rewind',
        ),
        '--execute': 'apply the reset (default: dry run)',
        ...clientOptions,
      },
      ignoredOptions: ({ by }) => ({ to: by !== undefined && 'with --by' }),
      examples: [
        'trimaran groups reset billing --topic orders --to earliest --execute',
        'trimaran groups reset billing --all-topics --to 2026-12-01T10:00',
        'trimaran groups reset billing --topic orders --by -100',
      ],
      load: async () => (await import('../commands/groups-reset.ts')).reset,
    }),
    defineCommand('delete|rm', {
      description: 'delete empty groups and their offsets',
      arguments: ['<group...>'],
      options: clientOptions,
      load: async () => (await import('../commands/groups.ts')).remove,
    }),
  ],
)
