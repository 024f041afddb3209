import { runToCompletion, sleepFor, TimerQueue } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { BulkReadScheduler } from '../src/throttling/bulk-read-scheduler.ts'
import { FileFetches } from '../src/consumer/file-fetches.ts'

/** One offset stands for a megabyte, so rates are in MB/s. A fetch of 4 MB takes 2 ms. */
function broker({ produceRate, utilization, onTick = load => (load.readDoneMs = Infinity) }) {
  const clock = new SimClock()
  const startMs = clock.monotonicMs()
  const produced = () => Math.floor(((clock.monotonicMs() - startMs) * produceRate) / 1000)
  const load = { utilization, busyMs: 0, atMs: startMs, readWorkMs: 0, readDoneMs: 0 }
  clock.busyMs = () => {
    load.busyMs += (clock.monotonicMs() - load.atMs) * load.utilization
    load.atMs = clock.monotonicMs()
    return load.busyMs
  }
  const bulkReads = new BulkReadScheduler(clock, new TimerQueue(clock))
  const tick = () => {
    bulkReads.onAppend(produceRate * 1000)
    onTick(load)
    clock.after(1, tick)
  }
  tick()
  const context = { clock, bulkReads, stalledDirs: null }
  const fetches = new FileFetches(context, () => null)
  const request = { maxBytes: 4e6, partitions: [] }

  function consume(endOffset) {
    const consumer = { offset: 0, isCaughtUp: false }
    const pending = { request, requester: { closed: false } }
    const log = { isCold: () => true }
    void (async () => {
      for (; consumer.offset < endOffset(); consumer.offset += 4) {
        const reads = [{ part: request, log, offset: consumer.offset, endOffset: endOffset() }]
        await runToCompletion(
          fetches.load(
            pending,
            reads,
            () => ({ request, hasCapacity: true }),
            () => {},
          ),
        )
        const doneAtMs = (load.readWorkMs += 2)
        await sleepFor(clock, 2)
        while (load.readDoneMs < doneAtMs) await sleepFor(clock, 1)
      }
      consumer.isCaughtUp = true
    })()
    return consumer
  }

  async function rateOf(consumer) {
    await clock.run(1_000)
    const before = consumer.offset
    await clock.run(2_000)
    return (consumer.offset - before) / 2
  }
  return { clock, load, produced, consume, rateOf }
}

test.each([
  { groups: 1, produceRate: 200 },
  { groups: 10, produceRate: 30 },
])(
  '$groups groups catch up with $produceRate MB/s on a saturated broker',
  async ({ groups, produceRate }) => {
    const { clock, produced, consume } = broker({ produceRate, utilization: 1 })
    const consumers = Array.from({ length: groups }, () =>
      consume(() => 10 * produceRate + produced()),
    )
    await clock.run(12_000)
    expect(consumers.map(each => each.isCaughtUp)).toEqual(Array(groups).fill(true))
  },
)

test('a consumer is limited to about twice its producers, not freed by them', async () => {
  const { clock, produced, consume } = broker({ produceRate: 100, utilization: 1 })
  const consumer = consume(() => 1e6 + produced())
  // This includes a pause, and the time in which the consumer makes up for it.
  await clock.run(10_000)
  expect(consumer.offset / 10).toBeGreaterThan(190)
  expect(consumer.offset / 10).toBeLessThan(200 + 64 + 10)
})

test('the limit for a reader of an idle topic follows the event loop utilization', async () => {
  const { load, consume, rateOf } = broker({ produceRate: 100, utilization: 0.95 })
  const consumer = consume(() => 1e6)
  expect(await rateOf(consumer)).toBeCloseTo(64, -1)
  load.utilization = 0.3
  expect(await rateOf(consumer)).toBeGreaterThan(1_900)
  load.utilization = 0.95
  expect(await rateOf(consumer)).toBeCloseTo(64, -1)
})

test('consumers that catch up use only the CPU time that producers leave', async () => {
  // Producers need 85% of the event loop, and three groups would need 30% to catch up.
  let [produceWorkMs, produceDelayMaxMs] = [0, 0]
  const onTick = load => {
    const readMs = Math.min(load.readWorkMs - load.readDoneMs, 0.5)
    const produceMs = Math.min(produceWorkMs + 0.85, 1 - readMs)
    load.readDoneMs += readMs
    produceWorkMs += 0.85 - produceMs
    produceDelayMaxMs = Math.max(produceDelayMaxMs, produceWorkMs)
    load.busyMs += readMs + produceMs
  }
  const { clock, produced, consume } = broker({ produceRate: 100, utilization: 0, onTick })
  const consumers = [1, 2, 3].map(() => consume(() => 1e6 + produced()))
  await clock.run(10_000)
  expect(produceDelayMaxMs).toBeLessThan(200)
  // The remaining 15% allow 100 MB/s each.
  for (const { offset } of consumers) expect(offset / 10).toBeGreaterThan(80)
})
