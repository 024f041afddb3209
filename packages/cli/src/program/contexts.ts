import { jsonOption, propertyOptions } from './options.ts'
import { family, verb } from './verb.ts'

const connectionOptions = {
  '-b, --bootstrap-server <host:port,…>':
    'brokers to ask first; by default bootstrap.servers of the properties',
  ...propertyOptions,
}

export const contexts = family(
  'contexts|context',
  'names for clusters, and the one that commands ask',
  [
    verb('create|add', {
      description: 'give a cluster a name',
      arguments: ['<name>'],
      options: { ...connectionOptions, '--use': 'also make it the current context' },
      examples: [
        'trimaran contexts create staging -b kafka-1:9092,kafka-2:9092',
        'trimaran contexts create production -b kafka-1:9093 --command-config client.properties',
        'trimaran topics list --context staging',
      ],
      load: async () => (await import('../commands/contexts.ts')).create,
    }),
    verb('alter|set', {
      description: 'change a context; --command-config replaces its properties, -X sets one',
      arguments: ['<context>'],
      options: connectionOptions,
      load: async () => (await import('../commands/contexts.ts')).alter,
    }),
    verb('use', {
      description: 'choose the context that commands ask if they name no cluster',
      arguments: ['[context]'],
      options: { '--none': 'no context: commands ask the cluster that runs in their directory' },
      examples: ['trimaran contexts use staging', 'trimaran contexts use --none'],
      load: async () => (await import('../commands/contexts.ts')).use,
    }),
    verb('list|ls', {
      description: 'show the contexts; the current one has a star',
      options: jsonOption,
      load: async () => (await import('../commands/contexts.ts')).list,
    }),
    verb('delete|rm', {
      description: 'forget a context; nothing happens to its cluster',
      arguments: ['<context>'],
      load: async () => (await import('../commands/contexts.ts')).remove,
    }),
  ],
)
