import {
  defineCommand,
  envOption,
  oneOf,
  repeatable,
  wholeNumber,
  withDefault,
} from './define-command.ts'

export const testServer = defineCommand('test-server', {
  description: 'run an in-memory test cluster with an HTTP API for faults and assertions',
  summary: 'run an in-memory test cluster with an HTTP API for faults',
  options: {
    '--nodes <count>': withDefault(3, wholeNumber('number of nodes', 1)),
    '--host <host>': oneOf(['127.0.0.1', '0.0.0.0'], 'address to listen on'),
    '--port <port>': wholeNumber('first of the consecutive Kafka ports (default: free ports)', 1),
    '--control-port <port>': wholeNumber('HTTP port (default: a free port)', 0),
    '--token <token>': envOption('TRIMARAN_TEST_TOKEN', 'bearer token (default: random)'),
    '--timing <timing>': oneOf(['fast', 'kafka'], 'failover timing'),
    '--log-dirs <count>': withDefault(1, wholeNumber('log directories per node', 1)),
    '--registry': 'serve the schema registry on loopback',
    '--exit-with-parent': 'exit when the parent process exits or a piped standard input closes',
    '-o, --override <key=value>': repeatable('a setting for every node'),
  },
  examples: ['trimaran test-server --exit-with-parent'],
  load: async () => (await import('../commands/test-server.ts')).runTestServer,
})
