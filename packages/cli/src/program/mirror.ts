import { commandGroup, defineCommand } from './define-command.ts'
import { mirrorOptions, schemaOptions, selectionOptions, sourceOptions } from './mirror-options.ts'
import { clientOptions } from './options.ts'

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
  defineCommand('export-access', {
    description: "print the source's ACLs and quotas as JSON, for review",
    options: {
      ...sourceOptions,
      '--principal-map <file>': 'a JSON object that renames principals: {"User:old": "User:new"}',
      '--json': 'the output is always JSON',
    },
    examples: ['trimaran mirror export-access --source old:9092 --principal-map users.json'],
    load: async () => (await import('../commands/mirror/access.ts')).exportAccess,
  }),
  defineCommand('apply-access', {
    description: 'add the ACLs and set the quotas of an exported file on the target',
    arguments: ['<file>'],
    options: {
      '--dry-run': 'only check the file and that the target has an authorizer',
      ...clientOptions,
    },
    examples: ['trimaran mirror apply-access access.json -b new:9092'],
    load: async () => (await import('../commands/mirror/access.ts')).applyAccess,
  }),
])
