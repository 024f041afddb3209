import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { collectGarbage } from '../src/heap-memory.ts'

test('an unreferenced object is gone after a collection, and the process has no gc function', async () => {
  const garbage = (() => new WeakRef(new Uint8Array(1024)))()
  await collectGarbage('last-resort')
  expect(garbage.deref()).toBeUndefined()
  expect(globalThis.gc).toBeUndefined()
})

/** Stays busy from startup, and prints the number of full GCs since the first idle check. */
const busyProcess = `
  import { constants, PerformanceObserver } from 'node:perf_hooks'
  import { releaseMemoryWhenIdle } from '${new URL('../src/heap-memory.ts', import.meta.url).href}'
  globalThis.kept = Array.from({ length: 100_000 }, (_, at) => ({ at }))
  releaseMemoryWhenIdle({ between: min => min })
  const lookMs = performance.now() + 1_900
  const isFull = ({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR
  let count = 0
  new PerformanceObserver(list => {
    count += list.getEntries().filter(entry => isFull(entry) && entry.startTime > lookMs).length
  }).observe({ entryTypes: ['gc'] })
  for (const endMs = performance.now() + 3_000; performance.now() < endMs; ) await new Promise(done => setImmediate(done))
  console.log(String(count))
`

// Retried because idle detection depends on wall-clock timing.
test(
  'a process that is busy from startup is not paused by a collection',
  { retry: 1 },
  async () => {
    const args = ['--input-type=module', '--eval', busyProcess]
    const { stdout } = await promisify(execFile)(process.execPath, args)
    expect(stdout).toMatch(/^0$/m)
  },
)

/** Prints the number of full GCs while it receives a gigabyte over a link. */
const receivingProcess = `
  import { constants, PerformanceObserver } from 'node:perf_hooks'
  import { freeBuffer } from '${import.meta.resolve('@trimaran/common')}'
  import { GrpcTransport } from '${new URL('../../transport/src/grpc-transport.ts', import.meta.url).href}'
  import { tuneHeapGrowth } from '${new URL('../src/heap-memory.ts', import.meta.url).href}'
  const transport = await GrpcTransport.load()
  const megabyte = Buffer.alloc(1024 * 1024)
  const accept = link => link.onMessage(() => link.write([megabyte]))
  const port = await transport.listen({ host: '127.0.0.1', port: 0 }, { accept, logEvent() {} })
  tuneHeapGrowth()
  let count = 0
  new PerformanceObserver(list => {
    count += list.getEntries().filter(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR).length
  }).observe({ entryTypes: ['gc'] })
  const link = transport.dial('127.0.0.1', port)
  let left = 1024
  link.onMessage(message => {
    freeBuffer(message)
    if (--left > 0) return link.write([Buffer.of(1)])
    console.log(String(count))
    transport.close()
  })
  link.write([Buffer.of(1)])
`

// Retried because V8 schedules marking by elapsed time.
test(
  'replication does not make V8 mark the whole heap',
  { timeout: 60_000, retry: 1 },
  async () => {
    // Loading a node leaves its young generation this large.
    const args = ['--min-semi-space-size=8', '--input-type=module', '--eval', receivingProcess]
    const { stdout } = await promisify(execFile)(process.execPath, args)
    expect(Number.parseInt(stdout)).toBeLessThan(5)
  },
)

/**
 * Runs a script with V8 natives syntax and the module under test as `memory`, and returns its
 * output.
 */
async function printedBy(script: string, v8Flags: string[] = []): Promise<string> {
  const prelude = `
    import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises'
    import * as memory from '${new URL('../src/heap-memory.ts', import.meta.url).href}'
    class Request { constructor(size) { this.size = size } }
    const handle = size => { globalThis.last = new Request(size); globalThis.last = null }
    const isOptimized = () => %ActiveTierIsMaglev(handle) || %ActiveTierIsTurbofan(handle)
  `
  const flags = ['--allow-natives-syntax', '--no-concurrent-recompilation', '--input-type=module']
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...flags,
    ...v8Flags,
    '--eval',
    prelude + script,
  ])
  return stdout.trim()
}

/** Prints its heap size before it becomes idle, and again once that has halved. */
const quietProcess = `
  import { getHeapStatistics } from 'node:v8'
  import { releaseMemoryWhenIdle } from '${new URL('../src/heap-memory.ts', import.meta.url).href}'
  import { systemRandom } from '${new URL('../src/random.ts', import.meta.url).href}'
  releaseMemoryWhenIdle(systemRandom())
  const takes = () => getHeapStatistics().total_physical_size
  // This runs after the first idle check, which frees the garbage from startup.
  setTimeout(() => {
    let garbage = Array.from({ length: 300_000 }, (_, at) => ({ at, twice: [at, at] }))
    const before = takes()
    garbage = null
    const timer = setInterval(() => {
      if (takes() > before / 2) return
      console.log(before, takes())
      clearInterval(timer)
    }, 100)
  }, 3_500)
`

// Retried because idle detection depends on wall-clock timing.
test.concurrent(
  'an idle process releases unused heap memory',
  { timeout: 55_000, retry: 1 },
  async ({ expect }) => {
    const { stdout } = await promisify(execFile)(
      process.execPath,
      ['--input-type=module', '--eval', quietProcess],
      // Sometimes only V8's own collection, after 30 s, returns the pages.
      { timeout: 50_000 },
    )
    const [before = 0, after = 0] = stdout.trim().split(' ').map(Number)
    expect(before).toBeGreaterThan(20_000_000)
    expect(after).toBeLessThan(before / 2)
  },
)

// Retried because V8 compiles and collects in the background.
test.concurrent(
  'a warm node keeps its optimized code through an idle period, but not forever',
  { retry: 1, timeout: 30_000 },
  async ({ expect }) => {
    // The script triggers each check and fakes its CPU usage, so that machine speed does not
    // matter.
    const printed = await printedBy(
      `
    let look, spent
    globalThis.setInterval = callback => { look = callback; return { unref() {} } }
    process.cpuUsage = () => ({ user: spent, system: 0 })
    const looks = async (count, user) => { for (spent = user; count-- > 0; await turn()) look() }
    globalThis.kept = Array.from({ length: 400_000 }, (_, at) => ({ at }))
    // After a collection that finds the heap grown, V8 plans one of its own for an idle time.
    await memory.collectGarbage('regular')
    memory.releaseMemoryWhenIdle({ between: min => min })
    await looks(5, 1_000_000)
    // Load causes full GCs, each of which makes V8 plan its own again.
    await memory.collectGarbage('regular')
    for (let at = 0; !isOptimized(); at++) handle(at)
    await looks(100, 0)
    await sleep(5_000)
    const afterPause = isOptimized()
    await looks(20, 0)
    await sleep(500)
    console.log(String([afterPause, isOptimized()]))
  `,
      ['--gc-memory-reducer-start-delay-ms=1500', '--memory-reducer-delay-ms=1500'],
    )
    expect(printed).toBe('true,false')
  },
)

test.concurrent(
  'a node survives load that begins between two idle collections of V8',
  { timeout: 30_000 },
  async ({ expect }) => {
    const printed = await printedBy(
      `
    const { constants, PerformanceObserver } = await import('node:perf_hooks')
    let look
    globalThis.setInterval = callback => { look = callback; return { unref() {} } }
    process.cpuUsage = () => ({ user: 1_000_000, system: 0 })
    globalThis.kept = Array.from({ length: 400_000 }, (_, at) => ({ at }))
    await memory.collectGarbage('regular')
    await sleep(50)
    memory.releaseMemoryWhenIdle({ between: min => min })
    let hasCollected = false
    new PerformanceObserver(list => {
      hasCollected ||= list.getEntries().some(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR)
    }).observe({ type: 'gc' })
    while (!hasCollected) await sleep(20)
    for (let count = 0; count < 5; count++) look()
    await sleep(2_000)
    console.log('alive')
  `,
      ['--gc-memory-reducer-start-delay-ms=1500', '--memory-reducer-delay-ms=1500'],
    )
    expect(printed).toBe('alive')
  },
)

// Retried because V8 compiles in the background.
test(
  'a node optimizes after less than half the calls that V8 would wait for, unless it is small',
  { retry: 1, timeout: 30_000 },
  async () => {
    const count = `
    let calls = 0
    for (; !isOptimized(); await turn()) handle(calls++)
    console.log(String(calls))
  `
    const usual = Number(await printedBy(count))
    const callsWith = async limitMiB => {
      const budgets = {
        limitBytes: limitMiB << 20,
        workerBytes: { registry: 0, proxy: 0, objectStore: 0 },
      }
      return Number(await printedBy(`memory.optimizeEarly(${JSON.stringify(budgets)})\n${count}`))
    }
    expect(await callsWith(512)).toBeLessThan(usual / 2)
    expect(await callsWith(511)).toBeGreaterThan(usual / 2)
  },
)
