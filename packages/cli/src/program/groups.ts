import { clientOptions } from './options.ts'
import { family, verb, wholeNumber, withDefault } from './verb.ts'

export const groups = family('groups', 'consumer groups: members, offsets, lag', [
  verb('list', {
    options: { '--lag': 'also show how many records each group is behind', ...clientOptions },
    load: async () => (await import('../commands/groups.ts')).list,
  }),
  verb('describe', {
    arguments: ['<group>'],
    options: clientOptions,
    examples: ['trimaran groups describe billing'],
    load: async () => (await import('../commands/groups.ts')).describe,
  }),
  verb('reset', {
    description: 'set the committed offsets of a group that has no members',
    arguments: ['<group>'],
    options: {
      '--topic <topic>': 'the topic whose offsets are set',
      '--all-topics': 'every topic of which the group has committed offsets',
      '--to <position>': withDefault(
        'earliest',
        'earliest, latest, an offset, or a time as in 2026-12-01T10:00',
      ),
      '--by <records>': wholeNumber('move so many records forward, or back if it is negative'),
      '--execute': 'set the offsets; without it they are only shown',
      ...clientOptions,
    },
    examples: [
      'trimaran groups reset billing --topic orders --to earliest --execute',
      'trimaran groups reset billing --all-topics --to 2026-12-01T10:00',
      'trimaran groups reset billing --topic orders --by -100',
    ],
    load: async () => (await import('../commands/groups-reset.ts')).reset,
  }),
  verb('delete', {
    arguments: ['<group...>'],
    options: clientOptions,
    load: async () => (await import('../commands/groups.ts')).remove,
  }),
])
