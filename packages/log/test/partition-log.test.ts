import { freeBuffer } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { BATCH_OVERHEAD, encodeBatch, readBatchHeader, updateCrc } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { collectGarbage } from '@trimaran/test-support/collect-garbage'
import { batch, Bench, headersIn, rejected } from '@trimaran/test-support/log/fixtures'

const offsetsIn = (bytes: Uint8Array) => headersIn(bytes).map(header => header.baseOffset)

test('a leader gives each batch the next offset and its epoch, in place', () => {
  const bench = new Bench()
  const bytes = batch({ count: 3 })
  expect(bench.log.appendAsLeader(batch({ count: 2 }), 4)).toEqual({
    kind: 'appended',
    baseOffset: 0,
    lastOffset: 1,
    logAppendTimeMs: -1,
  })
  expect(bench.log.appendAsLeader(bytes, 5)).toMatchObject({ baseOffset: 2, lastOffset: 4 })
  expect(readBatchHeader(bytes, 0)).toMatchObject({ baseOffset: 2, partitionLeaderEpoch: 5 })
  expect(bench.log).toMatchObject({ logStartOffset: 0, logEndOffset: 5, latestEpoch: 5 })
  expect(bench.log.sizeBytes).toBe(bench.disk.content(bench.path()).length)
})

test('a topic with append time gets the clock of the leader, and a checksum that fits', () => {
  const bench = new Bench({ config: { timestampType: 'LogAppendTime' } })
  const result = bench.log.appendAsLeader(batch({ count: 2, timestampMs: 5 }), 0)
  expect(result).toMatchObject({ logAppendTimeMs: 1_700_000_000_000 })
  const header = readBatchHeader(bench.read(0), 0)
  expect(header).toMatchObject({
    timestampType: 'logAppendTime',
    maxTimestampMs: 1_700_000_000_000,
  })
  expect(bench.log.offsetForTimestamp(1_700_000_000_000)).toMatchObject({ offset: 0 })
})

test('a batch larger than a segment is rejected, and nothing is appended', () => {
  const bench = new Bench({ config: { segmentBytes: 200 } })
  expect(bench.log.appendAsLeader(batch({ valueBytes: 500 }), 0)).toMatchObject(
    rejected('RECORD_LIST_TOO_LARGE'),
  )
  expect(bench.log.logEndOffset).toBe(0)
})

test('an append in an old epoch fails an assertion', () => {
  const bench = new Bench()
  bench.append({}, 3)
  expect(() => bench.append({}, 2)).toThrow('cannot append in leader epoch 2 after epoch 3')
})

test('a read begins with the batch that holds the offset and ends before the bound', () => {
  const bench = new Bench()
  bench.appendMany(4, { count: 3 })
  expect(offsetsIn(bench.read(4))).toEqual([3, 6, 9])
  expect(offsetsIn(bench.read(0, { endOffset: 9 }))).toEqual([0, 3, 6])
  expect(offsetsIn(bench.read(0, { endOffset: 8 }))).toEqual([0, 3])
  expect(bench.read(9, { endOffset: 9 })).toHaveLength(0)
  expect(bench.read(12)).toHaveLength(0)
  expect(() => bench.read(13)).toThrow('read offset out of range')
})

test('a read returns a first batch larger than the limit only on request', () => {
  const bench = new Bench()
  bench.append({ valueBytes: 500 })
  expect(bench.read(0, { maxBytes: 100 })).toHaveLength(0)
  expect(offsetsIn(bench.read(0, { maxBytes: 100, minOneBatch: true }))).toEqual([0])
  expect(bench.read(0, { maxBytes: 100, minOneBatch: true, endOffset: 0 })).toHaveLength(0)
})

test('reads at the end are served from memory, and match the file', () => {
  const bench = new Bench()
  for (let number = 0; number < 20; number++) bench.append({ valueBytes: number * 10 })
  const fromMemory = bench.read(5)
  const reads = bench.count('read')
  expect(bench.read(5)).toEqual(fromMemory)
  expect(reads()).toBe(0)
  bench.kill('process')
  expect(Buffer.compare(bench.read(5), fromMemory)).toBe(0)
  expect(reads()).toBeGreaterThan(0)
})

test('a full tail cache evicts its oldest batches, which are then read from the file', () => {
  const bench = new Bench()
  bench.appendMany(80, { valueBytes: 20_000 })
  const reads = bench.count('read')
  expect(offsetsIn(bench.read(79))).toEqual([79])
  expect(offsetsIn(bench.read(55, { maxBytes: 50_000 }))).toEqual([55, 56])
  expect(reads()).toBe(0)
  expect(offsetsIn(bench.read(0, { maxBytes: 50_000 }))).toEqual([0, 1])
  expect(reads()).toBeGreaterThan(0)
})

test('the tail cache grows for lagging readers, until the log is idle', () => {
  const bench = new Bench()
  const fill = (count: number) => bench.appendMany(count, { valueBytes: 100_000 })
  fill(60)
  const reads = bench.count('read')
  const readsBehind = (count: number): number => {
    const before = reads()
    bench.read(bench.log.logEndOffset - count, { maxBytes: 150_000 })
    return reads() - before
  }
  expect(readsBehind(40), 'four megabytes behind').toBeGreaterThan(0)
  fill(60)
  expect(readsBehind(40)).toBe(0)
  bench.clock.advance(10_000)
  bench.clock.advance(10_000)
  expect(readsBehind(5)).toBe(0)
  expect(readsBehind(40)).toBeGreaterThan(0)
})

test('the tail cache retains nothing of an evicted batch', async () => {
  const bench = new Bench()
  bench.appendMany(30, { valueBytes: 20_000 })
  const block = (() => new WeakRef(bench.read(15).buffer))()
  bench.appendMany(50, { valueBytes: 20_000 })
  await collectGarbage()
  expect(block.deref()).toBeUndefined()
})

test('reads from the tail return the appended bytes, whatever the sizes of the batches', () => {
  const bench = new Bench()
  const sizes = [1, 900, 70_000, 10, 200_000, 300_000, 5, 140_000, 40, 40_000, 255_000, 7]
  const appended: Buffer[] = []
  for (let number = 0; number < 60; number++) {
    const bytes = batch({ valueBytes: sizes[number % sizes.length] as number })
    bench.log.appendAsLeader(bytes, 1)
    appended.push(Buffer.from(bytes))
  }
  const reads = bench.count('read')
  for (const maxBytes of [1, 1000, 100_000, 1_000_000]) {
    let offset = 55
    while (offset < 60) {
      const bytes = bench.read(offset, { maxBytes, minOneBatch: true })
      const offsets = offsetsIn(bytes)
      expect(offsets[0]).toBe(offset)
      expect(Buffer.concat(appended.slice(offset, offset + offsets.length)).equals(bytes)).toBe(
        true,
      )
      offset += offsets.length
    }
  }
  expect(reads()).toBe(0)
})

test('a view from the tail stays as it was while batches follow', () => {
  const bench = new Bench()
  bench.append({ valueBytes: 500 })
  const view = bench.read(0)
  const before = Buffer.from(view)
  bench.appendMany(100, { valueBytes: 50_000 })
  expect(before.equals(view)).toBe(true)
})

test('a block that has left the tail is freed as soon as its last reader is done', () => {
  const bench = new Bench()
  bench.append({ valueBytes: 300_000 })
  const read = () => bench.read(0, { minOneBatch: true })
  const [first, second] = [read(), read()]
  const before = Buffer.from(second)
  freeBuffer(first)
  for (let number = 0; number < 5; number++) bench.append({ valueBytes: 300_000 })
  expect(second.length).toBeGreaterThan(300_000)
  expect(before.equals(second)).toBe(true)
  freeBuffer(second)
  expect(second.buffer.byteLength).toBe(0)
})

test('the tail keeps a few thousand batches at most, however small they are', () => {
  const bench = new Bench()
  bench.appendMany(3300)
  const reads = bench.count('read')
  expect(offsetsIn(bench.read(3299))).toEqual([3299])
  expect(offsetsIn(bench.read(2300, { maxBytes: 200 }))[0]).toBe(2300)
  expect(reads()).toBe(0)
  expect(offsetsIn(bench.read(50, { maxBytes: 200 }))[0]).toBe(50)
  expect(reads()).toBeGreaterThan(0)
})

test('a sequential reader needs one file read per response', () => {
  const bench = new Bench({ config: { indexIntervalBytes: 100 } })
  bench.appendMany(200, { valueBytes: 100 })
  bench.kill('process')
  bench.read(0, { maxBytes: 2000 })
  const reads = bench.count('read')
  let offset = 0
  let responses = 0
  while (offset < 150) {
    const bytes = bench.read(offset, { maxBytes: 2000 })
    offset = (offsetsIn(bytes).at(-1) as number) + 1
    responses++
  }
  expect(reads()).toBe(responses)
})

test('a segment is rolled before it would grow too large', () => {
  const bench = new Bench({ config: { segmentBytes: 300 } })
  bench.appendMany(5, { valueBytes: 60 })
  const sizes = bench.disk
    .list(bench.logDirectory)
    .filter(name => name.endsWith('.log'))
    .map(name => [name, bench.disk.content(`${bench.logDirectory}/${name}`).length])
  expect(sizes).toEqual([
    ['00000000000000000000.log', 258],
    ['00000000000000000002.log', 258],
    ['00000000000000000004.log', 129],
  ])
})

test('a segment is rolled by the time span of its records, minus the jitter', () => {
  for (const segmentJitterMs of [0, 900]) {
    const bench = new Bench({ config: { segmentMs: 1000, segmentJitterMs } })
    bench.append({ timestampMs: 5000 })
    bench.append({ timestampMs: 5000 })
    expect(bench.log.segmentCount).toBe(1)
    bench.append({ timestampMs: 6001 })
    expect(bench.log.segmentCount).toBe(2)
  }
  const jittered = new Bench({ config: { segmentMs: 1000, segmentJitterMs: 1000 } })
  const startMs = jittered.clock.wallMs()
  jittered.append({ timestampMs: startMs })
  const rolledAt = Array.from({ length: 1001 }, (_, ms) => ms).find(ms => {
    jittered.log.maybeRollByAge(startMs + ms)
    return jittered.log.segmentCount === 2
  })
  expect(rolledAt).toBeLessThan(1000)
})

test('a segment is rolled when its index is full', () => {
  const bench = new Bench({ config: { indexIntervalBytes: 0, segmentIndexBytes: 48 } })
  for (let number = 0; number < 12; number++) bench.append({ timestampMs: 1000 + number })
  expect(bench.log.segmentCount).toBeGreaterThan(2)
  bench.kill('process')
  expect(offsetsIn(bench.read(0)).length).toBeLessThan(12)
  expect(bench.readAll().length).toBe(bench.log.sizeBytes)
})

test('a segment is rolled when an offset would not fit its index', () => {
  const bench = new Bench()
  bench.log.appendAsFollower(batch({ leaderEpoch: 0 }))
  bench.log.appendAsFollower(batch({ baseOffset: 2 ** 31, leaderEpoch: 0 }))
  expect(bench.log.segmentCount).toBe(2)
  expect(bench.log.logEndOffset).toBe(2 ** 31 + 1)
})

test('a follower accepts complete batches in order and rejects everything else', () => {
  const bench = new Bench()
  const good = batch({ count: 2, leaderEpoch: 3 })
  expect(bench.log.appendAsFollower(good)).toEqual({ firstOffset: 0, endOffset: 2 })
  const flipped = batch({ baseOffset: 2, leaderEpoch: 3 })
  flipped[70] = (flipped[70] ?? 0) ^ 1
  const invalid = [
    ['checksum mismatch', flipped],
    ['offset out of order', batch({ baseOffset: 1, leaderEpoch: 3 })],
    ['leader epoch 2 after 3', batch({ baseOffset: 2, leaderEpoch: 2 })],
    ['incomplete batch', batch({ baseOffset: 2, leaderEpoch: 3 }).subarray(0, 65)],
    ['incomplete batch header', new Uint8Array(30)],
    ['offset out of order', Buffer.concat([batch({ baseOffset: 2, leaderEpoch: 3 }), good])],
  ] as const
  for (const [why, records] of invalid) {
    expect(() => bench.log.appendAsFollower(records)).toThrow(
      expect.objectContaining({ code: 'CORRUPT', message: expect.stringContaining(why) }),
    )
  }
  expect(bench.log.logEndOffset).toBe(2)
  expect(bench.log.appendAsFollower(new Uint8Array(0))).toEqual({ firstOffset: 2, endOffset: 2 })
})

test('a follower reset to start inside a batch appends that entire batch', () => {
  const bench = new Bench()
  bench.append({ count: 3 })
  bench.log.truncateFullyAndStartAt(12)
  bench.log.appendAsFollower(batch({ count: 5, baseOffset: 10, leaderEpoch: 1 }))
  expect(bench.log).toMatchObject({ logStartOffset: 12, logEndOffset: 15 })
  expect(offsetsIn(bench.read(12))).toEqual([10])
  bench.directory.checkpointRecoveryPoints()
  bench.kill('process')
  expect(bench.log).toMatchObject({ logStartOffset: 12, logEndOffset: 15 })
})

test('truncation inside a batch drops the entire batch, and appends continue at its base offset', () => {
  const bench = new Bench()
  bench.append({ count: 3 }, 1)
  bench.append({ count: 3 }, 2)
  bench.log.truncateTo(4)
  expect([bench.log.logEndOffset, bench.log.latestEpoch]).toEqual([3, 1])
  expect(bench.append({ count: 1 }, 3)).toBe(3)
  expect(bench.log.endOffsetForEpoch(2)).toEqual({ epoch: 1, endOffset: 3 })
  bench.log.truncateTo(100)
  expect(bench.log.logEndOffset).toBe(4)
})

test('truncation to the end of an emptied log drops the epoch of the records that were deleted', () => {
  const bench = new Bench()
  bench.append({ count: 3 }, 4)
  bench.log.incrementLogStartOffset(3)
  expect(bench.log.latestEpoch).toBe(4)
  bench.log.truncateTo(3)
  expect(bench.log).toMatchObject({ logEndOffset: 3, latestEpoch: -1 })
  expect(bench.append({ count: 1 }, 2)).toBe(3)
  expect(bench.log.endOffsetForEpoch(2)).toEqual({ epoch: 2, endOffset: 4 })
})

test('truncation never goes below the start of the log', () => {
  const bench = new Bench()
  bench.appendMany(5, { count: 2 })
  bench.log.incrementLogStartOffset(5)
  expect(() => bench.log.truncateTo(4)).toThrow('below the log')
  bench.log.truncateTo(5)
  expect(bench.log).toMatchObject({ logStartOffset: 5, logEndOffset: 5 })
  expect(bench.append()).toBe(5)
})

test('a flush makes earlier appends durable, and concurrent callers share the next one', async () => {
  const bench = new Bench()
  bench.append()
  const syncs = bench.count('sync')
  // The first flush also syncs the new `partition.metadata` and header journal.
  await bench.log.flush()
  expect(syncs()).toBe(3)
  bench.append()
  const startSync = vi.spyOn(bench.disk, 'afterSync')
  const first = bench.log.flush()
  while (startSync.mock.calls.length === 0) await Promise.resolve()
  bench.append()
  const others = [bench.log.flush(), bench.log.flush(), bench.log.flush()]
  expect(others[1]).toBe(others[0])
  await first
  expect(bench.log.recoveryPoint).toBe(2)
  await Promise.all(others)
  expect(bench.log.recoveryPoint).toBe(3)
  expect(syncs()).toBe(5)
  await bench.log.flush()
  bench.kill('lose-all')
  expect(bench.log.logEndOffset).toBe(3)
})

test('the duration of each fsync is reported, and a flush without new records makes no fsync', async () => {
  const bench = new Bench()
  bench.append()
  bench.disk.fault = operation => {
    if (operation === 'sync') bench.clock.advance(7)
    return null
  }
  await bench.log.flush()
  await bench.log.flush()
  expect(bench.flushesMs).toEqual([7])
})

test('a truncation during a flush limits the recovery point that the flush sets', async () => {
  const bench = new Bench()
  bench.appendMany(4)
  const flushed = bench.log.flush()
  bench.log.truncateTo(2)
  bench.append({}, 1)
  bench.append({}, 1)
  await flushed
  expect(bench.log.recoveryPoint).toBe(2)
})

test('a flush is due after flush.messages or flush.ms', async () => {
  const bench = new Bench({ config: { flushMessages: 3, flushMs: 100 } })
  const due = () => bench.log.isFlushRequired(bench.clock.monotonicMs())
  expect(due()).toBe(false)
  bench.append({ count: 2 })
  expect(due()).toBe(false)
  bench.clock.advance(100)
  expect(due()).toBe(true)
  await bench.log.flush()
  expect(due()).toBe(false)
  bench.append({ count: 3 })
  expect(due()).toBe(true)
})

test('a sealed segment is flushed in the background', async () => {
  const bench = new Bench()
  bench.append()
  bench.log.roll()
  await flushMicrotasks()
  expect(bench.log.recoveryPoint).toBe(1)
})

test('the offset of a timestamp is the first record at or after it, within the log', () => {
  const bench = new Bench({ config: { segmentBytes: 400, indexIntervalBytes: 0 } })
  for (const timestampMs of [100, 300, 200, 500, 400]) bench.append({ count: 2, timestampMs }, 2)
  const at = (timestampMs: number) => bench.log.offsetForTimestamp(timestampMs)
  expect(at(0)).toEqual({ offset: 0, timestampMs: 100, leaderEpoch: 2 })
  expect(at(101)).toEqual({ offset: 1, timestampMs: 101, leaderEpoch: 2 })
  expect(at(102)).toMatchObject({ offset: 2 })
  expect(at(302)).toMatchObject({ offset: 6 })
  expect(at(502)).toBe(null)
  expect(bench.log.maxTimestamp()).toEqual({ offset: 7, timestampMs: 501, leaderEpoch: 2 })
  bench.log.incrementLogStartOffset(3)
  expect(at(0)).toMatchObject({ offset: 3 })
  expect(new Bench().log.maxTimestamp()).toBe(null)
})

test('the largest timestamp is that of a record that is there, not of one below the start of the log', () => {
  const bench = new Bench({ config: { segmentBytes: 400, indexIntervalBytes: 0 } })
  for (const timestampMs of [100, 900, 200, 500, 400]) bench.append({ count: 2, timestampMs })
  const largestFrom = (offset: number) => {
    bench.log.incrementLogStartOffset(offset)
    return bench.log.maxTimestamp()
  }
  expect(largestFrom(2)).toMatchObject({ offset: 3, timestampMs: 901 })
  expect(largestFrom(3)).toMatchObject({ offset: 3, timestampMs: 901 })
  expect(largestFrom(4)).toMatchObject({ offset: 7, timestampMs: 501 })
  expect(largestFrom(8)).toMatchObject({ offset: 9, timestampMs: 401 })
  expect(largestFrom(10)).toBe(null)
})

test('a search by timestamp uses the header of a batch that cannot be decompressed', () => {
  const bench = new Bench()
  bench.append({ timestampMs: 100 })
  const broken = encodeBatch({
    records: [{ key: null, value: null, timestampMs: 200 }],
    compression: 'lz4',
  })
  broken.fill(0xee, BATCH_OVERHEAD)
  updateCrc(broken, 0, broken.length)
  bench.log.appendAsLeader(broken, 0)
  bench.append({ timestampMs: 300 })
  expect(bench.log.offsetForTimestamp(150)).toMatchObject({ offset: 1, timestampMs: 200 })
  expect(bench.log.offsetForTimestamp(250)).toMatchObject({ offset: 2 })
})

test('a read returns the valid batches before a corrupt one, and the next read fails', async () => {
  const bench = new Bench()
  bench.appendMany(4, { valueBytes: 32 })
  await bench.restart()
  bench.disk.corruptFile(bench.path(), content => content.with(280, (content[280] ?? 0) ^ 4))
  expect(offsetsIn(bench.read(0))).toEqual([0, 1])
  for (const limits of [{}, { maxBytes: 1, minOneBatch: true }]) {
    expect(() => bench.read(2, limits)).toThrow('checksum mismatch')
  }
  expect(offsetsIn(bench.read(3))).toEqual([3])
  const emitted = bench.events.filter(({ phrase }) => phrase === 'corrupt records cannot be served')
  expect(emitted).toHaveLength(1)
})
