/** Declares the `mirror` commands that move applications between the clusters. */
import { defineCommand, repeatable } from './define-command.ts'
import { mirrorOptions, schemaOptions } from './mirror-options.ts'

const cutoverOptions = {
  '-t, --topic <name>': repeatable('a topic, or a prefix that ends in *; without it, all topics'),
  '-y, --yes': 'consent to the changes on the source; required without a terminal',
  '--allow-split-groups': 'accept groups that also have offsets for topics that do not move',
}

function ignoredWhenCancelling(cancel: boolean | undefined) {
  const condition = cancel === true && 'with --cancel'
  return {
    allowSplitGroups: condition,
    sourceRegistry: condition,
    registry: condition,
    skipSchemas: condition,
  }
}

export const cutoverCommands = [
  defineCommand('promote', {
    description: 'fence the source, finish the copy, move the groups and make the topics writable',
    options: {
      ...cutoverOptions,
      '--source-fenced': 'do not change the source, because you have blocked its producers',
      '--cancel': 'abandon an unfinished promotion, and lift its fence',
      ...mirrorOptions,
      ...schemaOptions,
    },
    ignoredOptions: ({ cancel }) => ({
      ...ignoredWhenCancelling(cancel),
      sourceFenced: cancel === true && 'with --cancel',
    }),
    examples: [
      'trimaran mirror promote --source old:9092 -b new:9092',
      'trimaran mirror promote --source old:9092 -b new:9092 --cancel',
    ],
    load: async () => (await import('../commands/mirror/promote.ts')).promoteTopics,
  }),
  defineCommand('back', {
    description: 'return promoted topics to the source, with their newer records and group offsets',
    options: {
      ...cutoverOptions,
      '--cancel': 'abandon an unfinished return: fence the source, and make the topics writable',
      '--source-fenced': 'with --cancel: do not contact the source, which is down or blocked',
      ...mirrorOptions,
      ...schemaOptions,
    },
    ignoredOptions: ({ cancel }) => ({
      ...ignoredWhenCancelling(cancel),
      sourceFenced: cancel !== true && 'without --cancel',
    }),
    examples: ['trimaran mirror back --source old:9092 -b new:9092 --topic orders'],
    load: async () => (await import('../commands/mirror/back.ts')).returnTopics,
  }),
]
