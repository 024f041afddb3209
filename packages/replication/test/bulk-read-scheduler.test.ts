import { TimerQueue } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { startedCluster, topicId } from '@trimaran/test-support/replication/replica-cluster'
import { BulkReadScheduler } from '../src/throttling/bulk-read-scheduler.ts'

const readBytes = 3_200_000

/** Returns a scheduler whose broker appends this many batches per millisecond. */
async function schedulerBeside({ batchBytes, batchesPerMs = 1, utilization = 1 }) {
  const clock = new SimClock()
  clock.busyMs = () => clock.monotonicMs() * utilization
  const scheduler = new BulkReadScheduler(clock, new TimerQueue(clock))
  const append = () => {
    for (let batch = 0; batch < batchesPerMs; batch++) scheduler.onAppend(batchBytes)
    clock.after(1, append)
  }
  append()
  await clock.run(100)
  /** Returns the rate of each reader in MB/s. */
  async function ratesOf(readers, durationMs = 1_000) {
    const bytes = readers.map(() => 0)
    for (const [index, reader] of readers.entries()) {
      const read = async () => {
        await scheduler.acquire(reader, readBytes)
        bytes[index] += readBytes
        clock.after(1, read)
      }
      void read()
    }
    await clock.run(durationMs)
    return bytes.map(each => each / 1000 / durationMs)
  }
  return { clock, scheduler, ratesOf }
}

test.each([
  ['large batches', { batchBytes: 50_000 }],
  ['many small batches', { batchBytes: 100, batchesPerMs: 3 }],
])('under a load of %s, a node reads old records at 64 MB/s', async (_, load) => {
  const [rate] = await (await schedulerBeside(load)).ratesOf(['consumer'])
  expect(rate).toBeGreaterThanOrEqual(64 - 3.2)
  expect(rate).toBeLessThanOrEqual(64 + 2 * 3.2)
})

test('checks and consumers share that limit, and neither starves', async () => {
  const { ratesOf } = await schedulerBeside({ batchBytes: 50_000 })
  const rates = await ratesOf(['consumer', 'background'], 4_000)
  for (const rate of rates) expect(rate).toBeCloseTo(32, -1)
})

test('spare CPU time raises the limit of consumers, but not of background checks', async () => {
  const { ratesOf } = await schedulerBeside({ batchBytes: 50_000, utilization: 0.3 })
  const [consumer, background] = await ratesOf(['consumer', 'background'], 4_000)
  expect(consumer).toBeGreaterThan(2_000)
  expect(background).toBeCloseTo(64, -1)
})

test.each(['consumer', 'fallingBehind', 'background'])(
  'a %s reader does not wait while there is little other load',
  async reader => {
    for (const load of [{ batchesPerMs: 0 }, { batchBytes: 3_900 }]) {
      const { clock, scheduler } = await schedulerBeside(load)
      const nowMs = clock.monotonicMs()
      for (let turn = 0; turn < 1_000; turn++) await scheduler.acquire(reader, readBytes)
      expect(clock.monotonicMs()).toBe(nowMs)
    }
  },
)

test('a burst of produce requests that has ended does not throttle a new reader', async () => {
  const clock = new SimClock()
  const scheduler = new BulkReadScheduler(clock, new TimerQueue(clock))
  scheduler.onAppend(500e6)
  await clock.run(60_000)
  let readCount = 0
  for (let read = 0; read < 3; read++)
    void scheduler.acquire('consumer', readBytes).then(() => readCount++)
  await clock.run(1)
  expect(readCount).toBe(3)
})

test.each([1, 2])("node %i's appends throttle the verification of its copy", async id => {
  const cluster = await startedCluster()
  const { manager } = cluster.node(id)
  const [appends, reads] = [[], []]
  manager.bulkReads.onAppend = sizeBytes => appends.push(sizeBytes)
  const { promise: turn, resolve } = Promise.withResolvers()
  manager.bulkReads.acquire = (...read) => reads.push(read) && turn
  await cluster.appendWithin(100, 1)
  const { sizeBytes } = cluster.log(id)
  expect(appends).toEqual([sizeBytes])
  const request = { replicaId: 3, topicId, partition: 0, checkId: 1 }
  const waiting = manager.checkCopy(request)
  await cluster.clock.run(1_100)
  expect(await waiting).toMatchObject({ status: 'pending' })
  expect(reads).toEqual([['background', sizeBytes]])
  resolve()
  const done = manager.checkCopy(request)
  await cluster.clock.run(100)
  expect(await done).toEqual({ status: 'done', badRanges: [] })
})
