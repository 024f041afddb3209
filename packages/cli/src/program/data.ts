import { bootstrapOption, clientOptions, registryOption } from './options.ts'
import {
  oneOf,
  repeatable,
  withSuggestions,
  defineCommand,
  wholeNumber,
  withDefault,
} from './define-command.ts'

const encodings = ['text', 'hex', 'base64'] as const

export const produce = defineCommand('produce', {
  description: 'write one record per line of standard input',
  arguments: ['<topic>'],
  options: {
    '--key <text>': 'the key of every record',
    '-k, --key-separator <text>': 'the text between key and value in each line',
    '-H, --header <key=value>': repeatable('a header of every record'),
    '--key-encoding <encoding>': oneOf(encodings, 'encoding of keys in the input'),
    '--value-encoding <encoding>': oneOf(encodings, 'encoding of values in the input'),
    '-Z, --tombstone': 'send an empty value as null, which deletes its key in a compacted topic',
    '-f, --format <format>': oneOf(
      ['lines', 'json', 'raw'],
      'input format; json reads the output of consume -f json, and raw sends the whole input as one value',
    ),
    '--keep-partitions': 'with -f json: write each record to its original partition',
    '--keep-timestamps': "with -f json: keep each record's original timestamp",
    '-p, --partition <number>': wholeNumber('write all records to this partition', 0),
    '--no-create': 'fail if the topic does not exist',
    '--acks <acks>': oneOf(['all', '0', '1'], 'how many replicas must acknowledge a record'),
    '-z, --compression <codec>': oneOf(['none', 'gzip', 'snappy', 'lz4', 'zstd']),
    '--value-schema <schema>': withSuggestions(
      ['latest'],
      'encode JSON values with a registered schema: latest, a version number, or id:ID',
    ),
    '--value-subject <subject>': 'the subject of the value schema; defaults to TOPIC-value',
    '--value-message <name>': 'the Protobuf message type of values; defaults to the first',
    '--key-schema <schema>': withSuggestions(['latest'], 'like --value-schema, for keys'),
    '--key-subject <subject>': 'the subject of the key schema; defaults to TOPIC-key',
    '--key-message <name>': 'the Protobuf message type of keys; defaults to the first',
    ...registryOption,
    ...clientOptions,
  },
  examples: [
    'echo hello | trimaran produce orders --key alice -H source=shop',
    'trimaran produce orders --key-separator : < pairs.txt',
    'echo 00ff10 | trimaran produce orders --value-encoding hex',
    'trimaran produce orders --value-schema latest < orders.jsonl',
    'trimaran produce pictures -f raw < cat.png',
    'trimaran consume orders --from-beginning -e -f json | trimaran produce copy -f json',
  ],
  load: async () => (await import('../commands/produce.ts')).produce,
})

const withoutDecoding = 'without --decode-values or --decode-keys'

export const consume = defineCommand('consume', {
  description: 'consume and print records from topics',
  arguments: ['<topic...>'],
  options: {
    '--from-beginning':
      'start at the oldest record (with --group: only for partitions without a committed offset)',
    '-o, --offset <offset>': withSuggestions(
      ['earliest', 'latest'],
      'start at this offset of --partition; -5 is five before the end of each partition',
    ),
    '--since <time>': 'start at a time: 2026-12-01T10:00, 15m (ago), or epoch milliseconds',
    '--tail <count>': wholeNumber('print this many of the newest records, then exit', 1),
    '--follow': 'with --tail: keep printing new records',
    '-g, --group <group>':
      'consume as a member of this group, and commit the offsets of printed records',
    '--group-protocol <protocol>': oneOf(
      ['classic', 'consumer', 'share'],
      'group protocol; consumer is KIP-848, and share consumes as a queue and accepts printed records',
    ),
    '-p, --partition <number>': wholeNumber('read only this partition', 0),
    '-n, --max-messages <count>': wholeNumber('exit after this many records', 1),
    '-e, --exit-at-end': 'exit after reaching the end of every partition',
    '--timeout-ms <ms>': wholeNumber('exit if no record arrives for this long', 1),
    '-f, --format <format>': withDefault(
      'value',
      withSuggestions(
        ['value', 'key-value', 'json'],
        'value, key-value, json, or a template with %t %p %o %T %k %v %h %K %S \\n \\t',
      ),
    ),
    '--json': 'the same as --format json',
    '--key-encoding <encoding>': oneOf(encodings, 'encoding of keys in the output'),
    '--value-encoding <encoding>': oneOf(encodings, 'encoding of values in the output'),
    '--isolation <level>': oneOf(
      ['read_uncommitted', 'read_committed'],
      'read_committed skips aborted transactions and waits for open ones',
    ),
    '--decode-values': 'decode values to JSON with their registered schemas',
    '--decode-keys': 'decode keys to JSON with their registered schemas',
    '--skip-undecodable': 'report records that cannot be decoded and continue, then exit with 4',
    ...registryOption,
    ...bootstrapOption,
  },
  ignoredOptions: ({ offset, tail, group, decodeKeys, decodeValues }) => ({
    registry: !decodeKeys && !decodeValues && withoutDecoding,
    skipUndecodable: !decodeKeys && !decodeValues && withoutDecoding,
    fromBeginning: offset !== undefined && 'with --offset',
    groupProtocol: group === undefined && 'without --group',
    follow: tail === undefined && 'without --tail',
  }),
  examples: [
    'trimaran consume orders --from-beginning',
    'trimaran consume orders --from-beginning --decode-values',
    'trimaran consume orders --tail 5 -f json',
    "trimaran consume orders --since 15m -e -f '%k %h %v\\n' --value-encoding hex",
    'trimaran consume orders --group billing --isolation read_committed',
    'trimaran consume jobs --group workers --group-protocol share',
    "trimaran consume orders --partition 2 --offset 1000 -n 10 --format '%p %o %v\\n'",
  ],
  load: async () => (await import('../commands/consume.ts')).consume,
})
