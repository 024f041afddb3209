import { bootstrapOption, clientOptions } from './options.ts'
import { oneOf, verb, wholeNumber, withDefault } from './verb.ts'

export const produce = verb('produce', {
  description: 'write one record per line of standard input',
  arguments: ['<topic>'],
  options: {
    '-k, --key-separator <text>': 'the text between key and value',
    '-p, --partition <number>': wholeNumber('write all records to this partition', 0),
    '--acks <acks>': oneOf(['all', '0', '1'], 'how many replicas must acknowledge a record'),
    '--compression <codec>': oneOf(['none', 'gzip', 'snappy', 'lz4', 'zstd']),
    ...clientOptions,
  },
  examples: [
    'echo hello | trimaran produce orders',
    'trimaran produce orders --key-separator : < pairs.txt',
  ],
  load: async () => (await import('../commands/produce.ts')).produce,
})

export const consume = verb('consume', {
  description: 'print records as they come, until Ctrl-C or --max-messages',
  arguments: ['<topic...>'],
  options: {
    '--from-beginning':
      'start at the oldest record (with a group: only where it has committed nothing)',
    '-g, --group <id>': 'read as a member of a consumer group, and commit what was printed',
    '-p, --partition <number>': wholeNumber('read only this partition', 0),
    '--offset <number>': wholeNumber('start there (with --partition)', 0),
    '-n, --max-messages <count>': wholeNumber('stop after so many', 1),
    '-e, --exit-at-end': 'stop at the end of every partition',
    '--timeout-ms <ms>': wholeNumber('stop when nothing came for so long', 1),
    '-f, --format <format>': withDefault(
      'value',
      'value, key-value, json, or text with %t %p %o %T %k %v \\n \\t',
    ),
    '--isolation <level>': oneOf(
      ['read_uncommitted', 'read_committed'],
      'read_committed leaves out aborted transactions, and waits for open ones',
    ),
    ...bootstrapOption,
  },
  examples: [
    'trimaran consume orders --from-beginning',
    'trimaran consume orders --group billing',
    'trimaran consume orders --from-beginning --isolation read_committed',
    "trimaran consume orders --partition 2 --offset 1000 -n 10 --format '%p %o %v\\n'",
  ],
  load: async () => (await import('../commands/consume.ts')).consume,
})
