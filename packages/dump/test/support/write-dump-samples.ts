/**
 * Writes the files that the tests of `dump-log` read, and what Apache's own tool says of them;
 * SCRIPT runs it as `SCRIPT tool kafka-dump-log ARGS`:
 *
 *   TRIMARAN_APACHE_KAFKA=SCRIPT node packages/dump/test/support/write-dump-samples.ts
 *
 * The files are committed, since other versions of the codecs compress the same records to other
 * bytes. The files of Kafka's internal topics in `testdata/dump-of-kafka` are from a node of Kafka
 * 4.3.1, with its first batch of each kind.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Prng, writeThrough } from '@trimaran/common'
import { defaultLogConfig } from '@trimaran/log/testing'
import { systemClock, NodeDisk } from '@trimaran/server/testing'
import { LogDirectory, type LogConfig, type PartitionLog } from '@trimaran/log'
import {
  compressions,
  encodeBatch,
  encodeConsumerAssignment,
  encodeConsumerSubscription,
  encodeGroupMetadataKey,
  encodeGroupMetadataValue,
  encodeOffsetCommitKey,
  encodeOffsetCommitValue,
  setInt16,
  setInt32,
  type BatchToEncode,
  type RecordToEncode,
} from '@trimaran/protocol'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { formatResults, testdata, type ApacheResult } from './apache-dumps.ts'

const samples = join(testdata, 'dump')
const startMs = 1_767_225_600_000

const text = (value: string): Uint8Array => new TextEncoder().encode(value)

function append(log: PartitionLog, batch: BatchToEncode): void {
  // The leader changes now and then.
  const result = log.appendAsLeader(encodeBatch(batch), 3 + Math.floor(log.logEndOffset / 30))
  if (result.kind === 'rejected') throw new Error(result.errorMessage)
}

const sales = (count: number, atMs: number): RecordToEncode[] =>
  Array.from({ length: count }, (_, number) => ({
    key: text(`customer-${number % 4}`),
    value: text(`${number} boxes of "tea" for ${'€'.repeat(number % 3)} 12`),
    timestampMs: atMs + number,
  }))

function marker(committed: boolean): Pick<BatchToEncode, 'records'> {
  const key = new Uint8Array(4)
  setInt16(key, 2, committed ? 1 : 0)
  const value = new Uint8Array(6)
  setInt32(value, 2, 5)
  return { records: [{ timestampMs: startMs + 5000, key, value }] }
}

/** Writes every kind of batch that a producer can make. */
function writeOrders(log: PartitionLog): void {
  for (const [number, compression] of compressions.entries()) {
    append(log, { records: sales(3 + number, startMs + number * 1000), compression })
  }
  const producer = { producerId: 1000, producerEpoch: 0 }
  append(log, { records: sales(5, startMs + 6000), baseSequence: 0, ...producer })
  append(log, { records: sales(1, startMs + 7000), baseSequence: 5, ...producer })
  const headers = [
    { key: 'trace', value: text('a1b2') },
    { key: 'größe', value: null },
  ]
  append(log, {
    records: [
      { value: text('has headers'), headers, timestampMs: startMs + 8000 },
      { key: text('only a key'), timestampMs: startMs + 7500 },
      { timestampMs: -1 },
      { key: text(''), value: Uint8Array.of(0xff, 0x41, 0xc3, 0x28), timestampMs: startMs + 8001 },
    ],
  })
  for (const [producerId, committed] of [
    [2000, true],
    [2001, false],
  ] as const) {
    const transaction = { producerId, producerEpoch: 1, isTransactional: true }
    append(log, { ...transaction, records: sales(2, startMs + 9000), baseSequence: 0 })
    append(log, { ...transaction, ...marker(committed), isControl: true })
  }
  log.roll()
  for (let number = 0; number < 40; number++) {
    append(log, { records: sales(2, startMs + 10_000 + number * 10) })
  }
}

/**
 * Writes offset gaps, tombstones with a delete horizon, and an empty batch that preserves the end
 * offset.
 */
function writeCompacted(log: PartitionLog): void {
  for (let number = 0; number < 12; number++) {
    const records = sales(4, startMs + number * 100)
    if (number === 11) records[1] = { key: text('customer-1'), timestampMs: startMs + 1200 }
    append(log, { records, compression: number % 2 === 0 ? 'none' : 'gzip' })
  }
  append(log, { records: [{ value: text('no key'), timestampMs: startMs + 3000 }] })
  log.roll()
  append(log, { records: sales(1, startMs + 5000) })
  const pass = log.startCompaction(log.logEndOffset, startMs + 10_000)
  while (pass?.step()) continue
}

const member = (number: number, subscription: Uint8Array, assignment: Uint8Array) => ({
  memberId: `reader-${number}`,
  groupInstanceId: number === 1 ? 'static-1' : null,
  clientId: 'reader',
  clientHost: '/127.0.0.1',
  rebalanceTimeout: 60_000,
  sessionTimeout: 45_000,
  subscription,
  assignment,
})

function writeGroups(log: PartitionLog): void {
  const commit = { offset: 7, leaderEpoch: 3, metadata: 'say "hi"\u001f', commitTimestamp: startMs }
  const group = {
    protocolType: 'consumer',
    generation: 2,
    protocol: 'range',
    leader: 'reader-1',
    currentStateTimestamp: startMs,
    members: [
      member(
        1,
        encodeConsumerSubscription({ topics: ['orders'], userData: null, rackId: 'r1' }),
        encodeConsumerAssignment({
          assignedPartitions: [{ topic: 'orders', partitions: [0, 1] }],
          userData: text('u'),
        }),
      ),
      member(
        2,
        encodeConsumerSubscription({ topics: ['a', 'b'], userData: text('x') }, 1),
        text(''),
      ),
    ],
  }
  const values: [Uint8Array, Uint8Array | null][] = [
    [encodeOffsetCommitKey('billing', 'orders', 0), encodeOffsetCommitValue(commit)],
    [encodeOffsetCommitKey('billing', 'orders', 1), null],
    [encodeGroupMetadataKey('billing'), encodeGroupMetadataValue(group)],
    [
      encodeGroupMetadataKey('connect'),
      encodeGroupMetadataValue({ ...group, protocolType: 'connect', protocol: null, leader: null }),
    ],
    [encodeGroupMetadataKey('gone'), null],
    [Uint8Array.of(0, 99, 1), text('of a kind that nobody knows')],
  ]
  for (const [key, value] of values)
    append(log, { records: [{ key, value, timestampMs: startMs }] })
}

async function write(
  topicName: string,
  config: Partial<LogConfig>,
  fill: (log: PartitionLog) => void,
) {
  const all = { ...defaultLogConfig, retentionMs: -1, indexIntervalBytes: 512, ...config }
  const directory = LogDirectory.open({
    random: new Prng(1),
    disk: writeThrough(new NodeDisk(samples)),
    directory: '.',
    clock: systemClock,
    configFor: () => all,
    logEvent: () => {},
  })
  const topicId = Buffer.from(topicName.padEnd(16).slice(0, 16)).toString('base64url')
  const log = directory.create({ topicId, topicName, partition: 0, config: all })
  fill(log)
  await directory.close({ brokerEpoch: 1 })
}

rmSync(samples, { recursive: true, force: true })
mkdirSync(samples, { recursive: true })
await write('orders', {}, writeOrders)
await write('compacted', { cleanupCompact: true, cleanupDelete: false }, writeCompacted)
await write('__consumer_offsets', {}, writeGroups)

const first = `${'0'.repeat(20)}`

/** Copies the first segment of `orders`, and changes some of its bytes. */
function corrupt(name: string, changes: Readonly<Record<string, (bytes: Buffer) => Buffer>>): void {
  for (const kind of ['log', 'index', 'timeindex']) {
    const bytes = readFileSync(join(samples, 'orders-0', `${first}.${kind}`))
    mkdirSync(join(samples, name), { recursive: true })
    writeFileSync(join(samples, name, `${first}.${kind}`), changes[kind]?.(bytes) ?? bytes)
  }
}

const withByte =
  (at: number, value: number) =>
  (bytes: Buffer): Buffer => {
    bytes[at] = value
    return bytes
  }

corrupt('torn-0', { log: bytes => bytes.subarray(0, 1900) })
corrupt('flipped-0', {
  log: withByte(80, 0x55),
  index: withByte(3, 0x12),
  timeindex: withByte(7, 1),
})

const log = (directory: string, offset = 0): string =>
  `--files ${directory}/${String(offset).padStart(20, '0')}.log`
const segments = [
  log('dump/orders-0'),
  log('dump/orders-0', 41),
  log('dump/compacted-0'),
  log('dump/compacted-0', 49),
]
const commands = [
  ...segments.flatMap(files => [files, `${files} --print-data-log`]),
  `${segments[0]} --deep-iteration`,
  `${segments[0]} --print-data-log --skip-record-metadata`,
  `${segments[0]} --max-bytes 600`,
  `${segments[0]} --value-decoder-class org.apache.kafka.tools.api.IntegerDecoder --max-bytes 200`,
  ...['index', 'timeindex', 'txnindex'].map(kind => `--files dump/orders-0/${first}.${kind}`),
  `--files dump/orders-0/${first}.index,dump/orders-0/${first}.timeindex --index-sanity-check`,
  `--files dump/orders-0/${'41'.padStart(20, '0')}.snapshot`,
  `--files dump/compacted-0/${first}.index`,
  '--files dump/orders-0/partition.metadata',
  log('dump/torn-0'),
  `${log('dump/flipped-0')} --deep-iteration`,
  `--files dump/flipped-0/${first}.index,dump/flipped-0/${first}.timeindex`,
  `--files dump/flipped-0/${first}.index,dump/flipped-0/${first}.timeindex --verify-index-only`,
  `${log('dump/__consumer_offsets-0')} --offsets-decoder`,
  `${log('dump-of-kafka/__consumer_offsets-0')} --offsets-decoder`,
  `${log('dump-of-kafka/__transaction_state-0')} --transaction-log-decoder`,
  `${log('dump-of-kafka/__share_group_state-0')} --share-group-state-decoder`,
  `${log('dump-of-kafka/__cluster_metadata-0')} --cluster-metadata-decoder`,
  `--files dump-of-kafka/__cluster_metadata-0/${'45'.padStart(20, '0')}-0000000001.checkpoint --cluster-metadata-decoder`,
]

function request(command: string): ApacheResult {
  const { status, stdout, stderr } = spawnSync(
    process.env['TRIMARAN_APACHE_KAFKA'] ?? '',
    ['tool', 'kafka-dump-log', ...command.split(' ')],
    {
      cwd: testdata,
      encoding: 'utf8',
      env: { ...process.env, KAFKA_VERSION: kafkaVersion, LC_ALL: 'C.UTF-8' },
    },
  )
  return { command, stdout, stderr, exitCode: status ?? 1 }
}

writeFileSync(join(testdata, 'kafka-dump-log-4.4.0.txt'), formatResults(commands.map(request)))
