import { isBytes } from '@trimaran/common'
import { startedCluster, topicId } from '@trimaran/test-support/replication/replica-cluster'
import { expect, test } from 'vitest'

const KiB = 1024
const partitionBytes = 200 * KiB

/**
 * Starts a leader whose first partition has a backlog on disk. A fetch names it 500 times. A read
 * returns a file region if `isRegion` accepts its number.
 */
async function withBacklog(isRegion: (readCount: number) => boolean, readMs = 0) {
  const cluster = await startedCluster()
  const log = cluster.log(1)
  while (log.sizeBytes < 3 * partitionBytes) await cluster.appendWithin(10, 1, { records: 1000 })
  const work = {
    located: 0,
    reads: 0,
    readaheads: 0,
    memoryBytes: 0,
    running: 0,
    runningMax: 0,
    keptBytes: 0,
  }
  log.isInMemory = () => ++work.located < 0
  log.fetchAsync = async (offset, limits) => {
    const number = limits.isReadahead ? ++work.readaheads : ++work.reads
    work.runningMax = Math.max(work.runningMax, ++work.running)
    await new Promise(resolve => cluster.clock.after(readMs, resolve))
    work.running--
    const region = {
      length: limits.maxBytes,
      nextOffset: 1,
      isValid: true,
      prefix: bytes => (bytes < region.length ? null : region),
    }
    if (limits.isReadahead || isRegion(number))
      return { records: region, abortedTransactions: null }
    const fetched = log.fetch(offset, { ...limits, maxBytes: limits.reserveMemory() })
    work.memoryBytes += fetched.records.length
    return fetched
  }
  const recordRoom = { reserve: bytes => bytes, keep: bytes => (work.keptBytes = bytes) }
  const requester = { closed: false, onClose: () => () => {}, recordRoom }
  const fetch = async (overrides, fetchOffset = 0, runMs = 1000) => {
    const part = { topicId, partition: 0, currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
    const partitions = Array.from({ length: 500 }, () => ({
      ...part,
      fetchOffset,
      maxBytes: partitionBytes,
    }))
    const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 2 * partitionBytes, ...overrides }
    const results = cluster.node(1).manager.reads.fetch(
      {
        ...limits,
        isolation: 'readUncommitted',
        allowsRegions: true,
        usesVerificationWindow: true,
        partitions,
      },
      requester,
    )
    await cluster.clock.run(runMs)
    return (await results).map(({ records }) => records).filter(({ length }) => length > 0)
  }
  return { log, work, fetch }
}

test('idle partitions are not located, even when their delayed fetch is retried', async () => {
  const { log, work, fetch } = await withBacklog(() => true)
  expect(await fetch({ maxWaitMs: 100 }, log.logEndOffset)).toEqual([])
  expect(work).toMatchObject({ located: 0, reads: 0 })
})

test.each([true, false])(
  'partitions beyond the limit are not located (regions: %s)',
  async isRegion => {
    const { work, fetch } = await withBacklog(() => isRegion)
    await fetch({})
    expect(work.reads).toBeLessThanOrEqual(3)
    expect(work.located).toBeLessThan(30)
  },
)

test('file regions fill the total limit without more memory, and the next ones are read ahead', async () => {
  const { work, fetch } = await withBacklog(() => true)
  expect(await fetch({ totalBytesMax: 40 * partitionBytes })).toHaveLength(40)
  expect(work).toMatchObject({
    reads: 40,
    readaheads: 40,
    runningMax: 16,
    keptBytes: 2 * partitionBytes,
  })
})

// In a compacted topic, a range with empty batches turns out to need the normal path.
test('reads that were expected to be regions stay within the memory limit', async () => {
  const { work, fetch } = await withBacklog(number => number === 1)
  const records = await fetch({ totalBytesMax: 100 * partitionBytes })
  expect(records.some(isBytes)).toBe(true)
  expect(work.memoryBytes).toBeLessThanOrEqual(2 * partitionBytes)
  expect(work.reads).toBeLessThan(20)
})

test('a slow disk makes a response smaller instead of late', async () => {
  const { fetch } = await withBacklog(() => true, 200)
  expect(await fetch({ totalBytesMax: 200 * partitionBytes })).toHaveLength(17)
})

test('a consumer of old records has all its partitions located only now and then', async () => {
  const { log, work, fetch } = await withBacklog(() => true)
  await fetch({}, log.logEndOffset)
  log.isCold = () => true
  for (let count = 0; count < 5; count++) await fetch({}, 0, 10)
  expect(work.located).toBeGreaterThan(500)
  expect(work.located).toBeLessThan(700)
})
