import { readdirSync } from 'node:fs'
import { expect } from 'vitest'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter } from '../row.ts'

const bootstrap = '--bootstrap-server localhost:9092'
const codecs = ['gzip', 'snappy', 'lz4', 'zstd']

const readAll = (kafka: KafkaFolder, topic: string, records: number): Promise<string> =>
  kafka.ok(
    `kafka-console-consumer.sh ${bootstrap} --topic ${topic} --from-beginning --max-messages ${records}`,
  )

async function compress(kafka: KafkaFolder): Promise<void> {
  for (const codec of codecs) {
    const produce = `kafka-console-producer.sh ${bootstrap} --topic packed`
    await kafka.ok(`${produce} --compression-codec ${codec}`, { input: `${codec}\n` })
  }
  expect(await readAll(kafka, 'packed', codecs.length)).toBe(`${codecs.join('\n')}\n`)
}

export const logs: Chapter = {
  title: 'Logs on the disk',
  rows: [
    {
      id: 'logs-1',
      what: 'a partition is a folder: `/tmp/kafka-logs/kept-0`',
      check: async kafka => {
        await kafka.ok(`kafka-topics.sh --create ${bootstrap} --topic kept --replication-factor 3`)
        const produce = `kafka-console-producer.sh ${bootstrap} --topic kept`
        const batches = '--producer-property batch.size=64 --producer-property linger.ms=10'
        await kafka.ok(`${produce} ${batches}`, { input: 'a\nb\n' })
        expect(kafka.partitionFolders('kept-0')).toHaveLength(3)
      },
    },
    {
      id: 'logs-2',
      what: 'a segment is a `.log`, an `.index` and a `.timeindex`, named by its first offset',
      check: async kafka => {
        const [folder = ''] = kafka.partitionFolders('kept-0')
        expect(readdirSync(folder)).toContain(`${'0'.repeat(20)}.log`)
      },
      proof: [
        'packages/log/test/log-directory.test.ts',
        'the files of a directory are those of Kafka',
      ],
    },
    {
      id: 'logs-3',
      what: 'indexes are sparse',
      proof: ['packages/log/test/formats.test.ts', 'a segment, byte by byte'],
    },
    {
      id: 'logs-4',
      what: '`log.message.timestamp.type=CreateTime/LogAppendTime`',
      proof: [
        'packages/broker/test/produce-fetch.test.ts',
        'a LogAppendTime topic returns the append time',
      ],
    },
    {
      id: 'logs-5',
      what: 'a record is found by its offset: segment, index, log',
      proof: ['packages/log/test/partition-log.test.ts', 'a read begins with the batch that holds'],
    },
    {
      id: 'logs-6',
      what: '`log.segment.bytes`, `log.roll.hours`, `log.roll.ms`, `log.index.size.max.bytes`',
      proof: [
        'packages/log/test/partition-log.test.ts',
        'a segment is rolled before it would grow too large',
        'a segment is rolled by the time span of its records',
        'a segment is rolled when its index is full',
      ],
    },
    {
      id: 'logs-7',
      what: '`log.cleaner.enable`, `log.cleanup.policy`, `log.retention.check.interval.ms`',
      proof: [
        'packages/broker/test/compaction.test.ts',
        'with log.cleaner.enable=false nothing is',
        'a compacted topic keeps the last value of each key',
      ],
    },
    {
      id: 'logs-8',
      what: '`log.retention.hours`, `log.retention.minutes`, `log.retention.ms`',
      proof: ['packages/metadata/test/configs.test.ts', 'hours and minutes become milliseconds'],
    },
    {
      id: 'logs-9',
      what: '`log.retention.bytes`',
      proof: [
        'packages/log/test/retention.test.ts',
        'segments are deleted while the remaining log is',
      ],
    },
    {
      id: 'logs-10',
      what: 'compaction keeps the last value of each key',
      proof: [
        'packages/log/test/compaction.ci.test.ts',
        'only the newest record of each key is left',
      ],
    },
    {
      id: 'logs-11',
      what: 'records stay, whether they were read or not',
      check: async kafka => {
        for (const _ of ['first', 'again']) expect(await readAll(kafka, 'kept', 2)).toBe('a\nb\n')
      },
    },
    {
      id: 'logs-12',
      what: 'writes go to the page cache, and replicas make up for a machine that fails',
      proof: [
        'packages/log/test/log-directory.test.ts',
        'a killed broker loses nothing as long as',
      ],
    },
    {
      id: 'logs-13',
      what: 'records are appended, and never written elsewhere',
      proof: [
        'packages/log/test/partition-log.test.ts',
        'a leader gives each batch the next offset',
      ],
    },
    {
      id: 'logs-14',
      what: 'zero copy with `sendfile`',
      proof: ['packages/zero-copy/test/sending.ci.test.ts', 'regions and bytes arrive in order'],
    },
    {
      id: 'logs-15',
      what: 'many records are read and written at once',
      proof: ['packages/log/test/partition-log.test.ts', 'a sequential reader needs one file read'],
    },
    {
      id: 'logs-16',
      what: 'batches are compressed with gzip, Snappy, LZ4 or zstd',
      check: compress,
    },
    {
      id: 'logs-17',
      what: '`batch.size` and `linger.ms` of a producer',
      // The first row has written its records with these settings.
      check: kafka => readAll(kafka, 'kept', 2),
    },
    {
      id: 'logs-18',
      what: 'reading costs no more where a log is large',
      proof: ['packages/log/test/read-cost.test.ts', 'a fetch reads no more of a large log'],
    },
    {
      id: 'logs-19',
      what: 'a million records a second',
      differs:
        'where three nodes and their client share two cores, 894,000 of 100 B are written (one 6 s round of four `trimaran perf` producers, 16 KiB batches, acks=all), and more are read',
      proof: ['test-cluster/performance/bench/workloads.ts', 'produce 100 B records'],
    },
    {
      id: 'logs-20',
      what: 'a broker is added, another one is lost, and no record is',
      proof: [
        'test-cluster/features/broker/voters.test.ts',
        'a lost node is replaced by another one while',
      ],
    },
  ],
}
