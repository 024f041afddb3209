import { must, Prng } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { batchesWithin, type FetchLimits, type PartitionLog } from '../src/index.ts'
import { SimDisk } from '../src/testing/index.ts'
import {
  batch,
  Bench,
  errorWith,
  headersIn,
  marker,
  topicId,
  topicName,
} from '@trimaran/test-support/log/fixtures'

const limits: FetchLimits = {
  maxBytes: 10_000,
  endOffset: Infinity,
  minOneBatch: true,
  reader: 'replica',
}
const firstMs = 1_700_000_000_000

/** Records the reads that would have blocked the event loop. */
class WatchedDisk extends SimDisk {
  waits: string[] = []

  override open(...args: Parameters<SimDisk['open']>): ReturnType<SimDisk['open']> {
    const file = super.open(...args)
    const read = file.read.bind(file)
    file.read = (position, lengthBytes) => {
      this.waits.push(file.path)
      return read(position, lengthBytes)
    }
    return file
  }

  override readFile(path: string): Uint8Array {
    this.waits.push(path)
    return super.readFile(path)
  }

  async readFileAsync(path: string): Promise<Uint8Array> {
    return this.content(path)
  }
}

/**
 * A reopened log of one producer, with four batches per segment. Only its active segment is loaded.
 */
async function filled(options: ConstructorParameters<typeof Bench>[0] = {}) {
  const disk = new WatchedDisk({ random: new Prng(1) })
  const bench = new Bench({ ...options, config: { segmentBytes: 500, ...options.config }, disk })
  for (let at = 0; at < 50; at++) {
    const producer = { producerId: 1, producerEpoch: 0, baseSequence: at }
    bench.append({ valueBytes: 50, timestampMs: firstMs + at, ...producer })
  }
  await bench.restart()
  disk.waits = []
  return { bench, disk, log: bench.log }
}

const offsetsOf = (bytes: Uint8Array): number[] => headersIn(bytes).map(each => each.baseOffset)

async function prepared(prepare: () => Promise<void> | null): Promise<void> {
  for (let reading = prepare(); reading !== null; reading = prepare()) await reading
}

test('the first fetch from an old segment loads its indexes and its records off the loop', async () => {
  const { log, disk } = await filled()
  expect(log.isInMemory(5, 'replica')).toBe(false)
  expect(offsetsOf((await log.fetchAsync(5, limits)).records)).toEqual([5, 6, 7])
  expect(disk.waits).toEqual([])
})

test('a lost index is rebuilt off the loop, once for all who wait for it', async () => {
  const { bench, log, disk } = await filled()
  disk.removeFile(bench.path(4, 'timeindex'))
  disk.removeFile(bench.path(8, 'snapshot'))
  const fetched = await Promise.all([5, 6, 7].map(offset => log.fetchAsync(offset, limits)))
  expect(fetched.map(({ records }) => offsetsOf(records))).toEqual([[5, 6, 7], [6, 7], [7]])
  expect(bench.events.filter(({ phrase }) => phrase === 'segment indexes rebuilt')).toHaveLength(1)
  expect(disk.waits).toEqual([])
})

test('lookups by time read off the loop', async () => {
  const { log, disk } = await filled()
  expect(await log.offsetForTimestampAsync(firstMs + 22)).toMatchObject({ offset: 22 })
  expect(await log.offsetForTimestampAsync('largest')).toMatchObject({ offset: 49 })
  expect(disk.waits).toEqual([])
})

test('aborted transactions are looked up off the loop, with the records that they belong to', async () => {
  const { bench, disk } = await filled()
  bench.append({ producerId: 2, producerEpoch: 0, baseSequence: 0, isTransactional: true })
  bench.appendMany(10, { valueBytes: 50 })
  bench.appendBytes(marker({ producerId: 2, committed: false }), 0)
  bench.log.roll()
  await bench.restart()
  disk.waits = []
  const fetched = await bench.log.fetchAsync(50, { ...limits, reader: 'readCommitted' })
  expect(fetched.abortedTransactions).toEqual([{ producerId: 2, firstOffset: 50 }])
  expect(disk.waits).toEqual([])
})

test('an append after a clean start reads nothing', async () => {
  const { bench, disk } = await filled()
  bench.appendMany(10, { valueBytes: 50 })
  bench.log.maybeRollByAge(firstMs)
  expect(disk.waits).toEqual([])
})

test('a prepared truncation reads nothing, and neither does the append after it', async () => {
  const { bench, log, disk } = await filled()
  await prepared(() => log.prepareTruncation(22))
  expect(log.logEndOffset).toBe(50)
  log.truncateTo(22)
  expect(log.producer(1)?.batches.at(-1)?.lastSequence).toBe(21)
  expect(bench.append({ producerId: 1, producerEpoch: 0, baseSequence: 22 })).toBe(22)
  expect(disk.waits).toEqual([])
})

test('a truncation that was prepared before an append is prepared again', async () => {
  const { bench, log } = await filled()
  bench.append()
  await prepared(() => log.prepareTruncation(50))
  bench.append({ producerId: 1, producerEpoch: 0, baseSequence: 50 })
  expect(log.prepareTruncation(50)).not.toBe(null)
  await prepared(() => log.prepareTruncation(50))
  log.truncateTo(50)
  expect(log.producer(1)?.batches.at(-1)?.lastSequence).toBe(49)
})

test('prepared retention reads nothing', async () => {
  const { log, disk } = await filled({ config: { retentionMs: 100 } })
  await prepared(() => log.prepareRetention(50, firstMs + 120))
  expect(log.enforceRetention(50, firstMs + 120)).toBe(5)
  expect(disk.waits).toEqual([])
})

test('compaction is planned and done off the loop', async () => {
  const config = { cleanupCompact: true, minCompactionLagMs: 10, maxCompactionLagMs: 1000 }
  const { log, disk } = await filled({ config })
  await prepared(() => log.prepareCompaction(50, firstMs + 5000))
  const pass = must(log.startCompaction(50, firstMs + 5000), 'the whole log is dirty')
  while (await pass.stepAsync());
  expect(log.firstDirtyOffset).toBe(48)
  expect(disk.waits).toEqual([])
})

test('a compaction step resolves only when its writes have completed', async () => {
  const { log, bench } = await filled({ config: { cleanupCompact: true } })
  const { promise: writing, resolve: endWrite } = Promise.withResolvers<void>()
  Object.assign(bench.servingDisk, { settled: () => writing })
  const pass = must(log.startCompaction(50, firstMs), 'the whole log is dirty')
  let hasEnded = false
  const step = pass.stepAsync().then(() => (hasEnded = true))
  await new Promise(resolve => setImmediate(resolve))
  expect(hasEnded).toBe(false)
  endWrite()
  await step
})

test('a superseded pass does not remove the file of the next one', async () => {
  const { bench, log, disk } = await filled({ config: { cleanupCompact: true } })
  const isCopying = (): boolean => disk.exists(`${bench.path()}.cleaned`)
  const first = must(log.startCompaction(50, firstMs), 'the whole log is dirty')
  while (!isCopying()) first.step()
  const second = must(log.startCompaction(50, firstMs), 'it still is')
  expect(isCopying()).toBe(false)
  while (!isCopying()) second.step()
  expect(await first.stepAsync()).toBe(false)
  while (await second.stepAsync());
  expect(log.firstDirtyOffset).toBe(48)
})

test.each<[string, (log: PartitionLog) => void]>([
  ['cut', log => log.truncateTo(5)],
  ['emptied', log => log.truncateFullyAndStartAt(5)],
  ['shortened by retention', log => void log.enforceRetention(50, 3e12)],
])('a fetch gives nothing if the log is %s during its read', async (_, change) => {
  const { log } = await filled()
  log.read(5, limits)
  const fetching = log.fetchAsync(5, limits)
  change(log)
  if (log.logEndOffset === 5) log.appendAsFollower(batch({ baseOffset: 5, leaderEpoch: 1 }))
  expect((await fetching).records).toHaveLength(0)
})

test('a lookup by time restarts if retention deletes the segment that it is reading', async () => {
  const { log } = await filled({ config: { retentionMs: 100 } })
  const looking = log.offsetForTimestampAsync(firstMs)
  log.enforceRetention(50, firstMs + 120)
  expect(await looking).toMatchObject({ offset: 20 })
})

test('a read of a log that is closed meanwhile ends with an error', async () => {
  const { log } = await filled()
  const fetching = log.fetchAsync(5, limits)
  log.abandon()
  await expect(fetching).rejects.toEqual(errorWith('STOPPING'))
})

test('a log whose active indexes exceed the budget is rolled, so that no append has to load them (bound: indexes in memory)', async () => {
  const { bench, log, disk } = await filled({
    indexBytesMax: 100,
    config: { indexIntervalBytes: 1 },
  })
  const other = bench.directory.create({ topicId, topicName, partition: 1, config: bench.config })
  const segmentCount = log.segmentCount
  for (let count = 0; count < 3; count++) other.appendAsLeader(batch(), 0)
  bench.clock.advance(0)
  await flushMicrotasks()
  expect(log.segmentCount).toBe(segmentCount + 1)
  bench.append()
  expect(disk.waits).toEqual([])
})

test('a log that cannot be opened leaves no index that is written later', async () => {
  const { bench, disk } = await filled({ indexBytesMax: 1000, config: { indexIntervalBytes: 1 } })
  bench.appendMany(10, { valueBytes: 50 })
  bench.checkpointHighWatermark(60)
  const corrupted = disk.content(bench.path(56)).map((byte, at) => (at === 100 ? byte ^ 1 : byte))
  disk.writeFileAtomic(bench.path(56), corrupted)
  bench.kill('process')
  expect(bench.directory.log(topicId, 0)).toBeUndefined()
  const written: string[] = []
  disk.fault = (operation, path) => {
    if (operation === 'open' && path.startsWith(`${bench.logDirectory}/`)) written.push(path)
    return null
  }
  const other = bench.directory.create({ topicId, topicName, partition: 1, config: bench.config })
  for (let count = 0; count < 100; count++) other.appendAsLeader(batch({ valueBytes: 50 }), 0)
  expect(written).toEqual([])
})

test('only offsets far from the end count as cold', async () => {
  const { log } = await filled({ pageCacheBytes: 1000 })
  expect([0, 38, 45, 49].map(offset => log.isCold(offset))).toEqual([true, true, false, false])
})

test('batches that were read with a larger limit are trimmed at a batch boundary', async () => {
  const { log } = await filled()
  const { records } = await log.fetchAsync(4, limits)
  const within = (maxBytes: number, minOneBatch = false): number[] =>
    offsetsOf(batchesWithin(records, { maxBytes, minOneBatch }))
  expect([within(1000), within(300), within(10), within(10, true)]).toEqual([
    [4, 5, 6, 7],
    [4, 5],
    [],
    [4],
  ])
})
