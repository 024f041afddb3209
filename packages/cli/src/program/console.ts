import { clientOptions } from './options.ts'
import { envOption, repeatable, defineCommand, wholeNumber } from './define-command.ts'

export const consoleCommand = defineCommand('console', {
  summary: 'print a login link for the web console, or run it standalone',
  description:
    'print a login link for the web console of the local cluster; with a connection or server option, run a standalone console for any Kafka cluster',
  options: {
    '-c, --config <file>': 'print a login link for the node that uses this server.properties',
    '--url <url>': envOption(
      'TRIMARAN_CONSOLE_URL',
      'the external URL of the console, as seen by the browser',
    ),
    '--port <port>': wholeNumber('port to listen on (default: 9000)', 0),
    '--host <host>': 'address to listen on (default: 127.0.0.1)',
    '--allowed-host <name>': repeatable('an additional hostname to accept in the Host header'),
    '--login': 'require users to log in with Kafka credentials (PLAIN or SCRAM)',
    '--read-only': 'disable all changes',
    '--always-on': 'collect chart data from startup instead of from the first visit',
    '--schema-registry-url <url>': 'decode records using this schema registry',
    '--schema-dir <directory>':
      'decode records using the Avro schemas and Protobuf descriptor sets in this directory',
    ...clientOptions,
  },
  examples: [
    'trimaran console',
    'docker exec trimaran-1 trimaran console',
    'trimaran console -b kafka:9092 --read-only',
  ],
  load: async () => (await import('../commands/console.ts')).openConsole,
})
