import { setImmediate as nextTurn } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { ManualThreads } from '@trimaran/common/testing/manual-threads'
import { emptyImage } from '@trimaran/metadata'
import { threadCountMax } from '../../config/src/limits/thread-count.ts'
import { FailStop } from '../../server/src/node/fail-stop.ts'
import { ThreadDemand } from '../src/threads/demand.ts'
import { ThreadPool } from '../src/threads/thread-pool.ts'
import { Rejection, reverse } from './support/test-jobs.ts'

const onLoop = 0
const parcel = (data = '', ...bytes) => ({ data, bytes })
const long = { ...reverse, runBriefly: () => null }

function poolOf(options = {}) {
  const time = { nowMs: 0 }
  const warnings = []
  const pool = new ThreadPool({
    clock: { monotonicMs: () => time.nowMs },
    logEvent: (level, phrase) => level === 'warn' && warnings.push(phrase),
    threadCountMax: () => 1,
    entry: new URL('support/test-jobs.ts', import.meta.url),
    ...options,
  })
  onTestFinished(() => pool.close())
  const taking = elapsedMs => ({
    ...reverse,
    run(input) {
      time.nowMs += elapsedMs
      return reverse.run(input)
    },
  })
  return { pool, time, warnings, taking }
}

describe('the pool', () => {
  test('a small load starts no thread, however long it lasts', () => {
    const { pool, time, taking } = poolOf()
    for (let count = 0; count < 1000; count++, time.nowMs += 9)
      expect(pool.run(taking(1), parcel()).data).toBe(onLoop)
    expect(pool.threadCount).toBe(0)
  })

  test('a large load moves to a thread once it has started, and the thread exits when idle', async () => {
    const { pool, time, taking, warnings } = poolOf({ idleMs: 100 })
    for (let count = 0; count < 20; count++)
      expect(pool.run(taking(10), parcel()).data).toBe(onLoop)
    expect(pool.threadCount).toBe(1)
    await expect
      .poll(async () => (await pool.run(reverse, parcel())).data, { interval: 5, timeout: 20_000 })
      .not.toBe(onLoop)
    time.nowMs += 11_000
    expect(pool.run(reverse, parcel()).data).toBe(onLoop)
    await expect.poll(() => pool.threadCount).toBe(0)
    expect(warnings).toEqual([])
  })

  test('the jobs of one iteration share a message, with only their own bytes, and each gets its result or error', async () => {
    const { pool } = poolOf()
    await pool.run(long, parcel())
    const sizes = []
    const { postMessage } = Worker.prototype
    const spy = vi.spyOn(Worker.prototype, 'postMessage').mockImplementation(function (...args) {
      sizes.push(args[0].buffer.byteLength)
      postMessage.apply(this, args)
    })
    onTestFinished(() => spy.mockRestore())
    const large = Uint8Array.from({ length: 10_000 }, (_, at) => at)
    const [first, failed, last] = await Promise.allSettled([
      pool.run(reverse, parcel('', large.subarray(1, 3), large.subarray(0, 0))),
      pool.run(reverse, parcel('throw')),
      pool.run(reverse, parcel('', large.subarray(7, 10))),
    ])
    expect(sizes).toEqual([5])
    expect(first.value.bytes).toEqual([Uint8Array.of(2, 1), Uint8Array.of()])
    expect(failed.reason).toBeInstanceOf(Rejection)
    expect(last.value.bytes).toEqual([Uint8Array.of(9, 8, 7)])
    expect(last.value.data).not.toBe(onLoop)
  })

  test.for(['bug', 'die'])(
    'a job that fails only on its thread is an internal error: %s',
    async data => {
      const marked = []
      const { pool } = poolOf({
        logEvent: (_, __, fields) => fields.internalError && marked.push(fields.place),
      })
      expect((await pool.run(long, parcel(data))).data).toBe(onLoop)
      expect(marked).toEqual(['a job thread'])
    },
  )

  test('the event loop runs the jobs of a thread that dies, and the next thread starts after a backoff', async () => {
    const { pool, time, warnings } = poolOf()
    const results = await Promise.all(['', 'die', ''].map(data => pool.run(long, parcel(data))))
    expect(results.map(({ data }) => data)).toEqual([onLoop, onLoop, onLoop])
    expect((await pool.run(long, parcel())).data).toBe(onLoop)
    expect(warnings).toEqual(['worker thread failed, running its jobs on the event loop'])
    time.nowMs += 10_000
    expect((await pool.run(long, parcel())).data).not.toBe(onLoop)
  })

  test('a node without threads runs long jobs on the event loop', async () => {
    const { pool } = poolOf({ threadCountMax: () => 0 })
    expect((await pool.run(long, parcel())).data).toBe(onLoop)
    expect(pool.threadCount).toBe(0)
  })

  test('closing waits for no job, and runs none', async () => {
    const { pool, warnings } = poolOf()
    await pool.run(long, parcel())
    const settled = vi.fn<() => void>()
    pool.run(long, parcel('hang')).then(settled, settled)
    await nextTurn()
    pool.close()
    pool.run(long, parcel()).then(settled, settled)
    await nextTurn()
    await nextTurn()
    expect([pool.threadCount, settled.mock.calls, warnings]).toEqual([0, [], []])
  })
})

test('a job that ends after its node has halted does not settle', async () => {
  const held = new ManualThreads()
  const failStop = new FailStop({}, () => {})
  const settled = vi.fn<() => void>()
  for (const data of ['', 'throw'])
    failStop.threads(held).run(reverse, parcel(data)).then(settled, settled)
  failStop.halt()
  held.finish()
  held.finish()
  await nextTurn()
  expect(settled).not.toHaveBeenCalled()
})

test.each([
  ['a tenth of a core', 1, 0.1, 0],
  ['half a core', 1, 0.5, 1],
  ['a whole core', 1, 1, 2],
  ['four cores', 1, 4, 6],
  ['a whole core in jobs that are shorter than their hand-over', 0.02, 1, 0],
])('%s of jobs requests the right number of threads', (_load, jobMs, coreCount, threadCount) => {
  const demand = new ThreadDemand()
  for (let nowMs = 0; nowMs < 1200; nowMs += jobMs / coreCount) demand.recordJob(jobMs, nowMs)
  expect(demand.threadCount(1200)).toBe(threadCount)
})

describe('the thread limits of a node', () => {
  const MiB = 2 ** 20
  const configOf = given => ({ nodeId: 1, properties: new Map(Object.entries(given)) })

  test.each([
    [{}, 1, 0],
    [{}, 2, 2],
    [{}, 64, 8],
    [{ 'num.io.threads': '20' }, 64, 20],
    [{ 'memory.limit.bytes': String(256 * MiB) }, 64, 0],
    [{ 'memory.limit.bytes': String(512 * MiB) }, 64, 1],
  ])('with %j and %i cores are %i (bound: compression threads)', (given, coreCount, count) => {
    expect(threadCountMax(configOf(given), () => emptyImage, coreCount)()).toBe(count)
  })

  test('follow a change of num.io.threads in the running cluster', () => {
    let image = emptyImage
    const count = threadCountMax(configOf({}), () => image, 64)
    expect(count()).toBe(8)
    image = { ...image, configs: new Map([['broker:', new Map([['num.io.threads', '3']])]]) }
    expect(count()).toBe(3)
  })
})
