import { bootstrapOptionWithoutDir, localOptions } from './options.ts'
import {
  decimal,
  commandGroup,
  repeatable,
  defineCommand,
  wholeNumber,
  withDefault,
  type ExplicitOptions,
} from './define-command.ts'

const loadOptions = {
  '--duration <seconds>': wholeNumber('stop after this many seconds', 1),
  '--profile <directory>': "write CPU profiles of a local cluster's nodes to this directory",
  ...bootstrapOptionWithoutDir,
  ...localOptions,
}
const ignoredPerfOptions = (
  { profile }: { readonly profile?: string },
  _: unknown,
  explicit: ExplicitOptions,
) => ({
  dir:
    profile === undefined &&
    ('bootstrapServer' in explicit || 'context' in explicit) &&
    'with -b or --context unless --profile is set',
})
const producerOptions = {
  '--producer-property <key=value>': repeatable(
    'acks, batch.size, linger.ms, compression.type, enable.idempotence, …',
  ),
  '--warm-up <seconds>': withDefault(
    0,
    wholeNumber('exclude this initial period from the results', 0),
  ),
}
const workers = withDefault(1, wholeNumber('number of worker threads', 1))

export const perf = commandGroup(
  'perf',
  'measure the throughput and latency of any Kafka cluster',
  [
    defineCommand('produce', {
      description: 'produce records and report rate and latency, as kafka-producer-perf-test does',
      arguments: ['<topic>'],
      options: {
        '-n, --num-records <count>': wholeNumber('stop after this many records', 1),
        '-t, --throughput <records/s>': withDefault(
          -1,
          decimal(
            'target rate, with latency measured from the scheduled send time; -1 for unlimited',
          ),
        ),
        '-s, --record-size <bytes>': wholeNumber(
          'size of each value, filled with random letters (default: 1024)',
          1,
        ),
        '--payload-file <file>': 'read values from this file, one per line, round-robin',
        '--producers <count>': withDefault(
          1,
          wholeNumber('number of producers, each with its own connections and producer id', 1),
        ),
        '--workers <count>': workers,
        ...producerOptions,
        ...loadOptions,
      },
      ignoredOptions: ignoredPerfOptions,
      examples: [
        'trimaran perf produce orders --num-records 1000000 --record-size 1024',
        'trimaran perf produce orders --duration 30 --throughput 1000 --producer-property linger.ms=5',
        'trimaran perf produce orders --duration 10 --producer-property compression.type=lz4 --profile /tmp/profiles',
      ],
      load: async () => (await import('../commands/perf.ts')).perfProduce,
    }),
    defineCommand('consume', {
      description: 'read records and report the rate, as kafka-consumer-perf-test does',
      arguments: ['<topic...>'],
      options: {
        '-n, --messages <count>': wholeNumber('stop after this many records', 1),
        '-g, --group <group>': 'consume in this group (default: one consumer reads all partitions)',
        '--members <count>': withDefault(1, wholeNumber('number of group members', 1)),
        '--workers <count>': workers,
        '--from-beginning':
          'start at the oldest record; without --messages or --duration, stop at the end of every partition',
        ...loadOptions,
      },
      ignoredOptions: ignoredPerfOptions,
      examples: [
        'trimaran perf consume orders --from-beginning',
        'trimaran perf consume orders --group billing --members 3 --messages 1000000 --from-beginning',
      ],
      load: async () => (await import('../commands/perf.ts')).perfConsume,
    }),
    defineCommand('e2e', {
      description:
        'produce at a fixed rate, consume the records, and report produce and end-to-end latency',
      arguments: ['<topic>'],
      options: {
        '-t, --throughput <records/s>': withDefault(100, wholeNumber('target rate', 1)),
        '-n, --num-records <count>': wholeNumber(
          'stop after this many records (default: stop after 10 seconds)',
          1,
        ),
        '-s, --record-size <bytes>': withDefault(100, wholeNumber('size of the values', 16)),
        ...producerOptions,
        ...loadOptions,
      },
      ignoredOptions: ignoredPerfOptions,
      examples: [
        'trimaran perf e2e orders',
        'trimaran perf e2e orders --throughput 10000 --num-records 100000 --record-size 1024 --warm-up 5',
      ],
      load: async () => (await import('../commands/perf.ts')).perfEndToEnd,
    }),
  ],
)
