import { jsonOption, propertyOptions } from './options.ts'
import { commandGroup, defineCommand } from './define-command.ts'

const connectionOptions = {
  '-b, --bootstrap-server <host:port,…>':
    'bootstrap servers (default: bootstrap.servers from the client properties)',
  ...propertyOptions,
}

export const contexts = commandGroup(
  'contexts|context',
  'manage named cluster connections and select the default',
  [
    defineCommand('create|add', {
      description: 'save a cluster connection under a name',
      arguments: ['<name>'],
      options: { ...connectionOptions, '--use': 'also make it the current context' },
      examples: [
        'trimaran contexts create staging -b kafka-1:9092,kafka-2:9092',
        'trimaran contexts create production -b kafka-1:9093 --command-config client.properties',
        'trimaran topics list --context staging',
      ],
      load: async () => (await import('../commands/contexts.ts')).create,
    }),
    defineCommand('alter|set', {
      description: 'change a context; --command-config replaces its properties, -X sets one',
      arguments: ['<context>'],
      options: connectionOptions,
      load: async () => (await import('../commands/contexts.ts')).alter,
    }),
    defineCommand('use', {
      description: 'set the default context for commands that do not specify a cluster',
      arguments: ['[context]'],
      options: {
        '--none': 'clear the default, so that commands use the cluster in the working directory',
      },
      examples: ['trimaran contexts use staging', 'trimaran contexts use --none'],
      load: async () => (await import('../commands/contexts.ts')).use,
    }),
    defineCommand('list|ls', {
      description: 'list the contexts, marking the current one with *',
      options: jsonOption,
      load: async () => (await import('../commands/contexts.ts')).list,
    }),
    defineCommand('delete|rm', {
      description: 'delete a context; the cluster is not affected',
      arguments: ['<context>'],
      load: async () => (await import('../commands/contexts.ts')).remove,
    }),
  ],
)
