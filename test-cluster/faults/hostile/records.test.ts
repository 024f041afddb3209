import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { createGzip } from 'node:zlib'
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest'
import { apis, BATCH_OVERHEAD, encodeBatch, errorCodes, updateCrc } from '@trimaran/protocol'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'
import { type FetchOptions, RawClient, requestBytes } from './support/raw-client.ts'
import { Scene } from './support/scene.ts'

let scene: Scene
beforeAll(async () => {
  // The harder case: corruption in a compressed batch is detected only when its records are needed.
  const settings = { 'log.cleaner.backoff.ms': '500', 'compressed.batches.inspect': 'false' }
  scene = await Scene.open({ port: await allocatePorts(), settings })
  await scene.createTopic('target')
  await scene.createTopic('compacted', { configs: { 'cleanup.policy': 'compact' } })
})
afterEach(() => scene.expectHealthy())
afterAll(() => scene.close())

async function connectToLeader(topic: string): Promise<RawClient> {
  const client = await RawClient.connect((await scene.leaderOf(topic)).ports.client)
  onTestFinished(() => client.destroy())
  return client
}

const nowMs = Date.now()
const record = (
  value: string,
  timestampMs = nowMs,
): Parameters<typeof encodeBatch>[0]['records'][0] => ({
  key: null,
  value: Buffer.from(value),
  timestampMs,
})
const records = [record('one'), record('two'), record('three')]
const good = (): Buffer => Buffer.from(encodeBatch({ records }))

// These are positions in a batch, as in protocol/src/records/batch.ts.
const [LENGTH, MAGIC, CRC, ATTRIBUTES] = [8, 16, 17, 21]
const [LAST_DELTA, PRODUCER_ID, COUNT] = [23, 43, 57]

/** Returns a modified batch with a valid checksum. */
function changed(change: (batch: Buffer) => void): Buffer {
  const batch = raw(change)
  updateCrc(batch, 0, batch.length)
  return batch
}
const withInt32 = (at: number, value: number): Buffer =>
  changed(batch => batch.writeInt32BE(value, at))
const withAttributes = (bits: number): Buffer =>
  changed(batch => batch.writeInt16BE(bits, ATTRIBUTES))
const withBaseOffset = (offset: bigint): Buffer =>
  changed(batch => batch.writeBigInt64BE(offset, 0))
/**
 * Returns a good batch with a change and its old checksum. Lengths and magic are checked before the
 * checksum.
 */
function raw(change: (batch: Buffer) => void): Buffer {
  const batch = good()
  change(batch)
  return batch
}

/** Returns a compressed batch whose compressed part is `content`. */
function compressed(codec: number, content: Uint8Array): Buffer {
  const batch = Buffer.concat([good().subarray(0, BATCH_OVERHEAD), content])
  batch.writeInt32BE(batch.length - 12, LENGTH)
  batch.writeInt16BE(codec, ATTRIBUTES)
  updateCrc(batch, 0, batch.length)
  return batch
}

function gzipZeros(mebibytes: number): Promise<Buffer> {
  const chunks = Array.from({ length: mebibytes }).fill(Buffer.alloc(1024 * 1024))
  return buffer(Readable.from(chunks).pipe(createGzip()))
}

const { CORRUPT_MESSAGE, INVALID_RECORD, INVALID_TIMESTAMP, MESSAGE_TOO_LARGE } = errorCodes
const { OUT_OF_ORDER_SEQUENCE_NUMBER, UNSUPPORTED_COMPRESSION_TYPE } = errorCodes

const rejections: readonly [what: string, records: () => Uint8Array | null, errorCode: number][] = [
  ['no records', () => null, INVALID_RECORD],
  ['an empty batch', () => Buffer.alloc(0), INVALID_RECORD],
  ['ten bytes', () => good().subarray(0, 10), INVALID_RECORD],
  ['half a batch', () => good().subarray(0, 70), INVALID_RECORD],
  ['two batches', () => Buffer.concat([good(), good()]), INVALID_RECORD],
  [
    'a flipped bit in a value',
    () => raw(b => (b[b.length - 3] = (b[b.length - 3] as number) ^ 1)),
    CORRUPT_MESSAGE,
  ],
  ['a wrong checksum', () => raw(b => b.writeInt32BE(0, CRC)), CORRUPT_MESSAGE],
  ['magic 0', () => raw(b => (b[MAGIC] = 0)), INVALID_RECORD],
  ['magic 1', () => raw(b => (b[MAGIC] = 1)), INVALID_RECORD],
  ['magic 3', () => raw(b => (b[MAGIC] = 3)), CORRUPT_MESSAGE],
  ['a negative length', () => raw(b => b.writeInt32BE(-1, LENGTH)), CORRUPT_MESSAGE],
  ['a length below the header', () => raw(b => b.writeInt32BE(48, LENGTH)), CORRUPT_MESSAGE],
  [
    'a length beyond the bytes',
    () => raw(b => b.writeInt32BE(2 ** 31 - 1, LENGTH)),
    INVALID_RECORD,
  ],
  ['no record in it', () => withInt32(COUNT, 0), INVALID_RECORD],
  ['a negative count', () => withInt32(COUNT, -1), INVALID_RECORD],
  ['one record too few', () => withInt32(COUNT, 2), INVALID_RECORD],
  ['one record too many', () => withInt32(COUNT, 4), INVALID_RECORD],
  ['two thousand million records', () => withInt32(COUNT, 2 ** 31 - 1), INVALID_RECORD],
  [
    'a count and an end that agree on nonsense',
    () =>
      changed(b => {
        b.writeInt32BE(2 ** 31 - 1, COUNT)
        b.writeInt32BE(2 ** 31 - 2, LAST_DELTA)
      }),
    INVALID_RECORD,
  ],
  ['a negative last offset', () => withInt32(LAST_DELTA, -1), INVALID_RECORD],
  ['a last offset far away', () => withInt32(LAST_DELTA, 2 ** 31 - 1), INVALID_RECORD],
  ['a base offset', () => withBaseOffset(5n), INVALID_RECORD],
  ['a negative base offset', () => withBaseOffset(-1n), INVALID_RECORD],
  ['the largest base offset', () => withBaseOffset(2n ** 63n - 1n), INVALID_RECORD],
  ['the control bit', () => withAttributes(0x20), INVALID_RECORD],
  ['a codec that is none', () => withAttributes(7), UNSUPPORTED_COMPRESSION_TYPE],
  ['LogAppendTime', () => withAttributes(0x08), INVALID_TIMESTAMP],
  [
    'a timestamp in the year 5138',
    () => encodeBatch({ records: [record('late', 10 ** 14)] }),
    INVALID_TIMESTAMP,
  ],
  [
    'a producer without a sequence',
    () => changed(b => b.writeBigInt64BE(4711n, PRODUCER_ID)),
    INVALID_RECORD,
  ],
  [
    'more than max.message.bytes',
    () => encodeBatch({ records: [record('x'.repeat(1_100_000))] }),
    MESSAGE_TOO_LARGE,
  ],
]

test.each(rejections)(
  '%s is rejected with its own error, and nothing of it is stored (K29–K40)',
  async (_what, bytes, errorCode) => {
    const client = await connectToLeader('target')
    const rejected = await client.produce({ topic: 'target', partition: 0 }, bytes())
    expect(rejected).toMatchObject({ errorCode, baseOffset: -1 })
    // The connection stays usable, and the log is as long as before.
    const accepted = await client.produce({ topic: 'target', partition: 0 }, good())
    expect(accepted).toMatchObject({ errorCode: errorCodes.NONE })
    expect(accepted.baseOffset % records.length).toBe(0)
  },
)

/** One corrupt block in a valid frame, because every topic rejects invalid LZ4 framing. */
const corruptLz4 = Buffer.from(`04224d1860408228000000${'ff'.repeat(40)}00000000`, 'hex')
/** Batches that cannot be decompressed. This is detected only if the topic inspects records. */
const unreadable: readonly [codec: string, records: () => Uint8Array][] = [
  ['gzip', () => compressed(1, Buffer.from('no gzip'))],
  ['snappy', () => compressed(2, Buffer.alloc(40, 0xff))],
  ['lz4', () => compressed(3, corruptLz4)],
  ['zstd', () => compressed(4, Buffer.alloc(40, 0xff))],
]

test.each(unreadable)(
  'invalid %s is rejected by a topic whose records are inspected (K35)',
  async (_codec, bytes) => {
    const client = await connectToLeader('compacted')
    const rejected = await client.produce({ topic: 'compacted', partition: 0 }, bytes())
    expect(rejected).toMatchObject({ errorCode: INVALID_RECORD, baseOffset: -1 })
  },
)

test('a stored batch that cannot be decompressed breaks neither lookups nor the cleaner', async () => {
  const configs = { 'min.cleanable.dirty.ratio': '0', 'segment.ms': '1000' }
  await scene.createTopic('unseen', { configs })
  const leader = await scene.leaderOf('unseen')
  const client = await connectToLeader('unseen')
  const bomb = compressed(1, await gzipZeros(512))
  const place = { topic: 'unseen', partition: 0 }
  const before = leader.rssBytes()
  for (const bytes of [...unreadable.map(([, make]) => make()), bomb, good()])
    expect(await client.produce(place, bytes)).toMatchObject({ errorCode: errorCodes.NONE })
  // A timestamp lookup decompresses the first batch that may match: here the bomb and its
  // neighbors.
  const listed = await client.request(apis.listOffsets, 5, {
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name: 'unseen', partitions: [{ partitionIndex: 0, timestamp: nowMs }] }],
  })
  expect(listed.topics[0]?.partitions[0]).toMatchObject({ errorCode: errorCodes.NONE, offset: 0 })
  await client.request(apis.incrementalAlterConfigs, 0, {
    validateOnly: false,
    resources: [
      {
        resourceType: 2,
        resourceName: 'unseen',
        configs: [{ name: 'cleanup.policy', configOperation: 0, value: 'compact' }],
      },
    ],
  })
  // Its timestamp is later, so that it begins a new segment and those before may be compacted.
  const keyed = encodeBatch({
    records: [{ ...record('new', nowMs + 5_000), key: Buffer.from('k') }],
  })
  expect((await client.produce(place, keyed)).errorCode).toBe(errorCodes.NONE)
  await until('the cleaner says what it does not clean', () =>
    scene.cluster.nodes.every(node => node.logged('cannot compact corrupt log').length > 0),
  )
  expect(leader.rssBytes() - before).toBeLessThan(200 * 1024 * 1024)
})

test('a gap in the sequence of a producer is rejected, and its retry gets its offset (K38)', async () => {
  const client = await connectToLeader('target')
  const place = { topic: 'target', partition: 0 }
  const numbered = (baseSequence: number, producerEpoch = 0): Uint8Array =>
    encodeBatch({ records, producerId: 4711, producerEpoch, baseSequence })
  const first = await client.produce(place, numbered(0))
  expect(first.errorCode).toBe(errorCodes.NONE)
  expect(await client.produce(place, numbered(0))).toMatchObject({ baseOffset: first.baseOffset })
  for (const sequence of [1, 4, 2 ** 31 - 1]) {
    const { errorCode } = await client.produce(place, numbered(sequence))
    expect(errorCode).toBe(OUT_OF_ORDER_SEQUENCE_NUMBER)
  }
  expect(await client.produce(place, numbered(3, 1))).toMatchObject({
    errorCode: OUT_OF_ORDER_SEQUENCE_NUMBER,
  })
  expect((await client.produce(place, numbered(3))).errorCode).toBe(errorCodes.NONE)
})

test('records with incorrect lengths are rejected (K32)', async () => {
  const client = await connectToLeader('target')
  const values = [0x00, 0x01, 0x7e, 0x7f, 0x80, 0xfe, 0xff]
  const outcomeOf = async (at: number, value: number): Promise<number> => {
    const batch = changed(b => (b[at] = value))
    return (await client.produce({ topic: 'target', partition: 0 }, batch)).errorCode
  }
  // The first byte is the length of the first record. With some of the values the bytes behind it
  // are still valid.
  for (const value of values) {
    expect(await outcomeOf(BATCH_OVERHEAD, value)).toBe(INVALID_RECORD)
    for (let at = BATCH_OVERHEAD + 1; at < BATCH_OVERHEAD + 8; at++) {
      expect([0, INVALID_RECORD, INVALID_TIMESTAMP]).toContain(await outcomeOf(at, value))
    }
  }
})

test('a 512 MiB decompression bomb is rejected before its end is reached (K33)', async () => {
  const client = await connectToLeader('compacted')
  const produce = async (batch: Buffer): Promise<number> =>
    (await client.produce({ topic: 'compacted', partition: 0 }, batch)).errorCode
  // The gzip checksum is wrong, which the broker notices only if it decompresses everything.
  const zeros = async (mebibytes: number): Promise<Buffer> => {
    const content = await gzipZeros(mebibytes)
    content[content.length - 8] ^= 1
    return compressed(1, content)
  }
  const bomb = await zeros(512)
  // Too large to check on the event loop, so it starts the worker thread before the measurement.
  expect(await produce(await zeros(16))).toBe(INVALID_RECORD)
  const startMs = performance.now()
  expect(await produce(bomb)).toBe(MESSAGE_TOO_LARGE)
  expect(performance.now() - startMs).toBeLessThan(1_000)
})

test('a record without a key is rejected by a compacted topic, and named (K40)', async () => {
  const client = await connectToLeader('compacted')
  const batch = encodeBatch({ records: [{ ...record('a'), key: Buffer.from('k') }, record('b')] })
  const { responses } = await client.request(apis.produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 1_000,
    topicData: [{ name: 'compacted', partitionData: [{ index: 0, records: batch }] }],
  })
  const [response] = responses[0]?.partitionResponses ?? []
  expect(response?.errorCode).toBe(INVALID_RECORD)
  expect(response?.recordErrors.map(({ batchIndex }) => batchIndex)).toEqual([1])
})

test('invalid acks, an internal topic and an unknown partition are rejected (K41, K44)', async () => {
  const client = await connectToLeader('target')
  const outcome = async (topic: string, partition: number, acks = -1): Promise<number> =>
    (await client.produce({ topic, partition }, good(), { acks })).errorCode
  expect(await outcome('target', 0, 2)).toBe(errorCodes.INVALID_REQUIRED_ACKS)
  expect(await outcome('target', 0, -2)).toBe(errorCodes.INVALID_REQUIRED_ACKS)
  expect(await outcome('target', -1)).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  expect(await outcome('target', 2 ** 31 - 1)).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  expect(await outcome('../../etc/passwd', 0)).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  expect(await outcome('__cluster_metadata', 0)).not.toBe(0)
})

test('a failed acks=0 produce closes the connection, since there is no response for the error (K22)', async () => {
  const client = await connectToLeader('target')
  const request = requestBytes(apis.produce, 9, {
    transactionalId: null,
    acks: 0,
    timeoutMs: 1_000,
    topicData: [{ name: 'target', partitionData: [{ index: 0, records: withInt32(COUNT, -1) }] }],
  })
  client.send(request)
  expect(await client.frame()).toBe(null)
})

test('fetches of impossible offsets and sizes get responses, and move nothing (K45, K46)', async () => {
  const client = await connectToLeader('target')
  const fetch = (change: FetchOptions = {}) =>
    client.fetch('target', { maxWaitMs: 2 ** 31 - 1, minBytes: -1, ...change })
  const { highWatermark } = await fetch()
  for (const fetchOffset of [-1, -2, highWatermark + 1, Number.MAX_SAFE_INTEGER]) {
    expect((await fetch({ fetchOffset })).errorCode).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
  }
  for (const maxBytes of [0, -1, 2 ** 31 - 1])
    expect((await fetch({ maxBytes })).errorCode).toBe(errorCodes.NONE)
  for (const partition of [-1, 1, 2 ** 31 - 1]) {
    expect((await fetch({ partition })).errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  }
  // A client that pretends to be a replica must not make records count as replicated.
  for (const replicaId of [1, 2, 3, 4711]) {
    const { errorCode } = await fetch({ replicaId, fetchOffset: highWatermark })
    expect(errorCode).not.toBe(0)
  }
  expect((await fetch()).highWatermark).toBe(highWatermark)
})
