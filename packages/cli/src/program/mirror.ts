import { commandGroup, defineCommand, repeatable, wholeNumber } from './define-command.ts'
import { cutoverCommands } from './mirror-cutover.ts'
import { mirrorOptions, schemaOptions, selectionOptions, sourceOptions } from './mirror-options.ts'

export const mirror = commandGroup('mirror', 'copy a running Kafka cluster, keeping its offsets', [
  defineCommand('plan', {
    description: 'check both clusters and show what would be copied; changes nothing',
    options: { ...selectionOptions, ...mirrorOptions, ...schemaOptions },
    examples: [
      'trimaran mirror plan --source old:9092 -b new:9092',
      "trimaran mirror plan --source old:9093 --source-config old.properties --topic 'shop.*'",
    ],
    load: async () => (await import('../commands/mirror/plan.ts')).plan,
  }),
  defineCommand('run', {
    description: 'create the topics and copy their records until they are promoted; resumable',
    options: {
      ...selectionOptions,
      '--throttle <bytes>': wholeNumber('limit for reading the source, in bytes per second', 1),
      '--until-caught-up': 'exit once the records that the source had at the start are copied',
      '--accept-gap <name[:partition]>': repeatable(
        'continue a topic or partition that has stopped because the source deleted uncopied records',
      ),
      ...mirrorOptions,
      ...schemaOptions,
    },
    examples: [
      'trimaran mirror run --source old:9092 -b new:9092',
      'trimaran mirror run --source old:9092 --throttle 50000000 --until-caught-up',
    ],
    load: async () => (await import('../commands/mirror/run.ts')).run,
  }),
  defineCommand('status', {
    description: 'show the lag, stopped partitions, and writes to the source after the promotion',
    options: {
      '-t, --topic <name>': repeatable('a topic; without it, all mirrors'),
      ...mirrorOptions,
    },
    examples: ['trimaran mirror status --source old:9092 -b new:9092'],
    load: async () => (await import('../commands/mirror/status.ts')).status,
  }),
  ...cutoverCommands,
  defineCommand('export-access', {
    description: "print the source's ACLs and quotas as a shell script, for review",
    options: {
      ...sourceOptions,
      '--principal-map <file>': 'a JSON object that renames principals: {"User:old": "User:new"}',
      '--json': 'print JSON instead of a script',
    },
    examples: ['trimaran mirror export-access --source old:9092 --principal-map users.json'],
    load: async () => (await import('../commands/mirror/access.ts')).exportAccess,
  }),
])
