import { defineCommand } from './define-command.ts'
import { clientOptions, yesOption } from './options.ts'

const file = ['<file>', 'a cluster file in YAML or JSON, as export writes it'] as const

export const exportCommand = defineCommand('export', {
  description: 'describe the topics, ACLs, quotas and users of a cluster as a YAML file',
  summary: 'write topics, ACLs, quotas and users to a file',
  options: {
    '-o, --output <file>': 'write to this file instead of standard output',
    '--only <kinds>': 'comma-separated list: topics, acls, quotas, users; defaults to all',
    '--schema': 'write the JSON Schema of such files instead, for editors',
    ...clientOptions,
  },
  ignoredOptions: ({ schema }) => ({ only: schema === true && 'with --schema' }),
  examples: ['trimaran export -o cluster.yaml', 'trimaran export --only topics,acls'],
  load: async () => (await import('../commands/declarative/export.ts')).exportFile,
})

export const diff = defineCommand('diff', {
  description: 'compare a cluster with a file; exit code 4 if they differ',
  summary: 'compare a cluster with such a file',
  arguments: [file],
  options: clientOptions,
  examples: ['trimaran diff cluster.yaml', 'trimaran diff cluster.yaml --json'],
  load: async () => (await import('../commands/declarative/diff.ts')).diff,
})

export const apply = defineCommand('apply', {
  description: 'change the topics, ACLs, quotas and users of a cluster to match a file',
  summary: 'make a cluster match such a file',
  arguments: [file],
  options: {
    '--prune': "also delete the items in the file's scope that the file does not list",
    '--reset-passwords': 'also set the passwords of users that exist already',
    '--caller <user>': 'your own user, if you authenticate with a certificate or a token',
    '--dry-run': 'show and validate the plan without applying it',
    ...yesOption,
    ...clientOptions,
  },
  examples: ['trimaran apply cluster.yaml', 'trimaran apply cluster.yaml --prune --yes'],
  load: async () => (await import('../commands/declarative/apply.ts')).apply,
})
