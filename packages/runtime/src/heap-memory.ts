/** Tunes V8's garbage collector and compiler for a broker process, and triggers explicit GCs. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { freeBuffer, markOwned, type Random } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { type MemoryBudgets, memoryBudgets } from './memory-budgets.ts'
import { allowYoungGenerationGrowth } from './young-generation.ts'

/**
 * Tunes V8's garbage collector for a node, whose heap is small. V8 starts marking when the free
 * heap is no larger than the young generation, which is always true for a 20 MB heap. This
 * function therefore lets the heap grow further, and caps the size of the young generation.
 *
 * Call it only in a dedicated node process, and after loading modules: these flags invalidate the
 * compile cache.
 */
export function tuneHeapGrowth(memory = memoryBudgets(new Settings(new Map()))): void {
  setFlagsFromString(`--heap-growing-percent=${memory.heapGrowthPercent}`)
  setFlagsFromString('--semi-space-growth-factor=1')
  hasLargeMemoryLimit = isLargeLimit(memory)
}

/**
 * Makes V8 optimize code after a few hundred requests. A request passes through hundreds of small
 * functions and takes few branches in each, so with the default thresholds a node runs at half
 * speed for thousands of requests. The same restrictions apply as for `tuneHeapGrowth`.
 *
 * A node with little memory keeps the default thresholds. Hundreds of functions reach the lower
 * ones together, and Maglev's job queue is unbounded: on a busy host, its jobs can hold 60 MiB.
 */
export function optimizeEarly(memory: MemoryBudgets): void {
  if (!isLargeLimit(memory)) return
  setFlagsFromString('--invocation-count-for-maglev=100')
  setFlagsFromString('--minimum-invocations-after-ic-update=50')
}

/** With at least this memory limit, a busy node trades tens of megabytes for less CPU time. */
const largeMemoryLimitBytesMin = 512 * 1024 * 1024
let hasLargeMemoryLimit = false

/** The console's share is not subtracted, because its thread stops when it is idle. */
const isLargeLimit = ({ limitBytes, workerBytes }: MemoryBudgets): boolean =>
  limitBytes - workerBytes.registry - workerBytes.proxy - workerBytes.objectStore >=
  largeMemoryLimitBytesMin

/** V8 starts a full GC after this many bytes of buffers have been allocated. */
const v8GarbageBytes = 64 * 1024 * 1024
/** At 200 MB/s, 10 MB of buffers are allocated between two checks. */
const bufferCheckIntervalMs = 50

/**
 * Triggers full GCs earlier than V8 would on a node with little memory. A buffer that has waited
 * for a disk or socket is in the old generation, which scavenges do not collect.
 */
export function limitGarbage(memory: MemoryBudgets): void {
  if (memory.garbageBytes >= v8GarbageBytes) return
  const budgetBytes = memory.requestBytes + memory.responseBytes + memory.tailBytes
  let liveBytes = budgetBytes
  const timer = setInterval(() => {
    const bytes = getHeapStatistics().external_memory
    liveBytes = Math.min(liveBytes, Math.max(bytes, budgetBytes))
    if (bytes < liveBytes + memory.garbageBytes) return
    collector()()
    // V8 frees buffers in the background, so only later checks show how much survived.
    liveBytes = bytes
  }, bufferCheckIntervalMs)
  timer.unref()
}

/**
 * Interval between idle checks. The nodes of a cluster become idle together, so each adds random
 * jitter of up to `checkJitterMs` to avoid simultaneous GC pauses.
 */
const checkIntervalMs = 2_000
const checkJitterMs = 1_000
/**
 * Consecutive idle checks required before a collection. Bursts of load often follow each other
 * within seconds, and a collection would delay the next one by 0.1 to 0.3 s.
 */
const idleChecksMin = 4
/**
 * After this many busy checks a node is warm: V8 has optimized its data path. Topic creation alone
 * does not last that long.
 */
const busyChecksMin = 5
/**
 * Idle checks before a warm node collects: about five minutes. The collection deoptimizes code, so
 * the next load would run at half speed at first.
 */
const idleChecksWhenWarmMin = 120
/**
 * A node is idle below this share of one CPU. A node with 10,000 idle partitions uses half as much,
 * and one that serves 100 requests per second uses twice as much.
 */
const idleCpuShare = 0.03
/**
 * An idle collection runs only if the heap has grown this much since the last one. An idle node
 * takes several minutes to reach it.
 */
const heapGrowthBytesMin = 6 * 1024 * 1024
/**
 * A heap up to this size gets V8's `last-resort` collection: several full GCs in a row, which take
 * 2 ms per MB in use.
 */
const lastResortGcHeapBytesMax = 32 * 1024 * 1024
/**
 * A heap up to this size is collected once, and V8 releases pages gradually. Larger heaps are left
 * to V8.
 */
const idleGcHeapBytesMax = 64 * 1024 * 1024

/**
 * Collects garbage once the node is idle. Startup, a thousand new topics or an hour of traffic
 * leave garbage and empty pages, which V8 keeps because it expects the heap to grow again. A heap
 * that has not grown since the last collection is skipped.
 *
 * The collection has a cost: with no request in flight, the hidden classes of request objects are
 * collected, and V8 deoptimizes all code that depends on them.
 */
export function releaseMemoryWhenIdle(random: Random): void {
  const periodMs = checkIntervalMs + random.between(0, checkJitterMs)
  let heapBytesAfterGc = 0
  let idleChecks = 0
  let busyChecks = 0
  let cpu = process.cpuUsage()
  const timer = setInterval(() => {
    const spent = process.cpuUsage(cpu)
    cpu = process.cpuUsage()
    const isIdle = (spent.user + spent.system) / 1_000 <= periodMs * idleCpuShare
    allowYoungGenerationGrowth(hasLargeMemoryLimit && !isIdle)
    idleChecks = isIdle ? idleChecks + 1 : 0
    if (!isIdle && ++busyChecks === busyChecksMin) delayMemoryReducer(true)
    // Startup alone can make the first check a busy one.
    const isWarmingUp = !isIdle && busyChecks > 1 && busyChecks <= busyChecksMin
    if (isWarmingUp && hasLargeMemoryLimit) raiseMallocTrimThreshold()
    const heap = getHeapStatistics()
    // V8 may have released memory on its own.
    heapBytesAfterGc = Math.min(heapBytesAfterGc, heap.total_physical_size)
    if (busyChecks >= busyChecksMin) {
      if (idleChecks < idleChecksWhenWarmMin) return
      busyChecks = 0
      delayMemoryReducer(false)
    }
    // One idle check is enough for the first collection, which frees the garbage from startup.
    if (idleChecks < (heapBytesAfterGc === 0 ? 1 : idleChecksMin)) return
    if (heapBytesAfterGc === 0) busyChecks = 0
    if (heap.used_heap_size > idleGcHeapBytesMax) return
    if (heap.total_physical_size - heapBytesAfterGc < heapGrowthBytesMin) return
    const usesLastResortGc = heap.used_heap_size <= lastResortGcHeapBytesMax
    void collectGarbage(usesLastResortGc ? 'last-resort' : 'regular').then(() => {
      heapBytesAfterGc = getHeapStatistics().total_physical_size
    })
  }, periodMs)
  timer.unref()
}

/**
 * Lets glibc keep 32 MiB of freed memory, so that each burst of requests does not fault its pages
 * in again. Freeing a mapped block sets the trim threshold to twice the block's size; see
 * mallopt(3). This has no effect if the environment sets a threshold, or with other allocators.
 */
function raiseMallocTrimThreshold(): void {
  freeBuffer(markOwned(Buffer.allocUnsafeSlow(16 * 1024 * 1024)))
}

/**
 * Postpones V8's own collections of an idle heap, which also deoptimize code, or restores V8's
 * default delays. A collection that is already planned moves at the next full GC, or if the node is
 * busy when it is due. Do not lower `--memory-reducer-gc-count` instead: V8 aborts the process if
 * it has already started more collections than that.
 */
function delayMemoryReducer(isWarm: boolean): void {
  const warmDelayMs = idleChecksWhenWarmMin * checkIntervalMs
  setFlagsFromString(`--memory-reducer-delay-ms=${isWarm ? warmDelayMs : 8_000}`)
  setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${isWarm ? warmDelayMs : 30_000}`)
}

/** Runs a full GC. With `last-resort`, empty pages are also returned to the operating system. */
export async function collectGarbage(flavor: 'last-resort' | 'regular'): Promise<void> {
  await collector()({ type: 'major', flavor, execution: 'async' })
}

let collect: NodeJS.GCFunction | null = null

/** Node has no API to trigger a GC. With `--expose-gc`, V8 adds `gc` to every new context. */
export function collector(): NodeJS.GCFunction {
  if (collect !== null) return collect
  setFlagsFromString('--expose-gc')
  collect = runInNewContext('gc') as NodeJS.GCFunction
  setFlagsFromString('--no-expose-gc')
  return collect
}
