import { defineCommand, repeatable } from './define-command.ts'

export const start = defineCommand('start', {
  description: 'run one node in this process, from a server.properties file and the environment',
  summary: 'run one node in this process',
  options: {
    '-c, --config <file>':
      'server.properties (default: a single node that is both broker and controller)',
    '-o, --override <key=value>': repeatable('override a setting from the file'),
    '--add-scram <credential>': repeatable(
      'an initial SCRAM user: SCRAM-SHA-512=[name=admin,password=…]',
    ),
    '--check': 'only report whether this configuration would start; binds and writes nothing',
  },
  examples: [
    'trimaran start',
    'trimaran start --config config/server.properties',
    'trimaran start --check --config config/server.properties',
    'KAFKA_NODE_ID=2 trimaran start -o log.dirs=/var/lib/trimaran',
  ],
  load: async () => (await import('../commands/start.ts')).start,
})
