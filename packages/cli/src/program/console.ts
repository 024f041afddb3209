import { clientOptions } from './options.ts'
import { orVariable, repeatable, verb, wholeNumber } from './verb.ts'

export const consoleVerb = verb('console', {
  summary: 'the page that says what is wrong, and why',
  description:
    'print a link that logs a browser in to the console of the nodes that run here; with an option that names brokers or says how to serve, run the console apart from the nodes, for any Kafka cluster',
  options: {
    '-c, --config <file>': 'print the link of the node that has this server.properties',
    '--url <url>': orVariable(
      'TRIMARAN_CONSOLE_URL',
      'the address under which the browser reaches the console',
    ),
    '--port <port>': wholeNumber('serve on this port; by default 9000', 0),
    '--host <host>': 'serve on this address; by default 127.0.0.1',
    '--allowed-host <name>': repeatable('a further name under which the console is asked'),
    '--login': 'let each visitor log in as a Kafka user, with PLAIN or SCRAM',
    '--read-only': 'let nobody change anything',
    '--always-on': 'take the samples for the curves from the start, and not from the first visit',
    '--schema-registry-url <url>': 'decode records by the schemas of this registry',
    '--schema-dir <directory>':
      'decode records by the Avro schemas and Protobuf descriptor sets in this directory',
    ...clientOptions,
  },
  examples: [
    'trimaran console',
    'docker exec trimaran-1 trimaran console',
    'trimaran console -b kafka:9092 --read-only',
  ],
  load: async () => (await import('../commands/console.ts')).openConsole,
})
