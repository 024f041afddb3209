import { bootstrapBesideDirOption, localOptions } from './options.ts'
import {
  decimal,
  family,
  repeatable,
  verb,
  wholeNumber,
  withDefault,
  type TypedOptions,
} from './verb.ts'

const loadOptions = {
  '--duration <seconds>': wholeNumber('stop after so long', 1),
  '--profile <directory>': 'write CPU profiles of the nodes of a local cluster there',
  ...bootstrapBesideDirOption,
  ...localOptions,
}
const besideBrokers = (
  { profile }: { readonly profile?: string },
  _: unknown,
  typed: TypedOptions,
) => ({
  dir:
    profile === undefined &&
    ('bootstrapServer' in typed || 'context' in typed) &&
    'beside -b or --context, without --profile',
})
const producerOptions = {
  '--producer-property <key=value>': repeatable(
    'acks, batch.size, linger.ms, compression.type, enable.idempotence, …',
  ),
  '--warm-up <seconds>': withDefault(0, wholeNumber('leave this time out of the result', 0)),
}
const workers = withDefault(1, wholeNumber('threads that carry the load', 1))

export const perf = family('perf', 'load this or any Kafka cluster, and measure it', [
  verb('produce', {
    description: 'produce records and report rate and latency, as kafka-producer-perf-test does',
    arguments: ['<topic>'],
    options: {
      '-n, --num-records <count>': wholeNumber('stop after so many', 1),
      '-t, --throughput <records/s>': withDefault(
        -1,
        decimal('send by a schedule, and count latency from when a record was due; -1: no limit'),
      ),
      '-s, --record-size <bytes>': wholeNumber('random letters (default: 1024)', 1),
      '--payload-file <file>': 'a value per line, taken in turn',
      '--producers <count>': withDefault(1, wholeNumber('each has its own connections and id', 1)),
      '--workers <count>': workers,
      ...producerOptions,
      ...loadOptions,
    },
    noEffect: besideBrokers,
    examples: [
      'trimaran perf produce orders --num-records 1000000 --record-size 1024',
      'trimaran perf produce orders --duration 30 --throughput 1000 --producer-property linger.ms=5',
      'trimaran perf produce orders --duration 10 --producer-property compression.type=lz4 --profile /tmp/profiles',
    ],
    load: async () => (await import('../commands/perf.ts')).perfProduce,
  }),
  verb('consume', {
    description: 'read records and report the rate, as kafka-consumer-perf-test does',
    arguments: ['<topic...>'],
    options: {
      '-n, --messages <count>': wholeNumber('stop after so many', 1),
      '-g, --group <group>': 'read as a group; without it one consumer reads all partitions',
      '--members <count>': withDefault(1, wholeNumber('members of the group', 1)),
      '--workers <count>': workers,
      '--from-beginning':
        'start at the oldest record; without --messages and --duration, to the end of every partition',
      ...loadOptions,
    },
    noEffect: besideBrokers,
    examples: [
      'trimaran perf consume orders --from-beginning',
      'trimaran perf consume orders --group billing --members 3 --messages 1000000 --from-beginning',
    ],
    load: async () => (await import('../commands/perf.ts')).perfConsume,
  }),
  verb('e2e', {
    description: 'produce by a schedule, read the records back, and report both latencies',
    arguments: ['<topic>'],
    options: {
      '-t, --throughput <records/s>': withDefault(100, wholeNumber('records due each second', 1)),
      '-n, --num-records <count>': wholeNumber('stop after so many (default: after 10 seconds)', 1),
      '-s, --record-size <bytes>': withDefault(100, wholeNumber('size of the values', 16)),
      ...producerOptions,
      ...loadOptions,
    },
    noEffect: besideBrokers,
    examples: [
      'trimaran perf e2e orders',
      'trimaran perf e2e orders --throughput 10000 --num-records 100000 --record-size 1024 --warm-up 5',
    ],
    load: async () => (await import('../commands/perf.ts')).perfEndToEnd,
  }),
])
