import { defineCommand, repeatable } from './define-command.ts'

export const importCommand = defineCommand('import', {
  description: "copy a stopped Kafka node's data into this node's empty log.dirs",
  summary: "copy a stopped Kafka node's data into this node",
  arguments: [
    ['<directory...>', "all of Kafka's log.dirs and its metadata.log.dir; they are not modified"],
  ],
  options: {
    '-c, --config <file>': 'the server.properties that the node will start with',
    '-o, --override <key=value>': repeatable('override a setting from the file'),
    '--kafka-config <file>': "Kafka's server.properties, to report changed durability settings",
    '--skip-verification': 'do not check the segments for corruption',
    '--allow-no-authorizer':
      'import a cluster that has ACLs into a node that does not enforce them',
    '--dry-run': 'run all checks and show what would be imported, without writing anything',
    '--json': 'print the result as JSON',
  },
  examples: [
    'trimaran import /var/lib/kafka -c server.properties -o log.dirs=/var/lib/trimaran --dry-run',
    'trimaran import /disk1/kafka,/disk2/kafka -c trimaran.properties --kafka-config server.properties',
  ],
  isOfflineTool: true,
  load: async () => (await import('../commands/import.ts')).importNode,
})
