import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { Random } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { type MemoryBudgets, memoryBudgets } from './memory-budgets.ts'

/**
 * Sets V8 up for a node. A node's heap is small, and its traffic passes through buffers outside of the heap, which only
 * a collection frees. Two of V8's rules make that expensive. It begins to mark when the room left in the heap is no
 * more than its young generation of 16 MB, which for a heap of 20 MB is always. And it marks whenever 64 MB of buffers
 * have been added, which at full load is ten times a second: few objects hold many buffers, so the young generation is
 * seldom full.
 *
 * So the heap gets more room, the young generation stops growing, and `noteDeadBuffers` collects it by the traffic. One
 * thread collects it, because waking others takes longer than the collection. (V8 can count buffers as heap and collect
 * sooner. At full load that takes a tenth more CPU and does not lower the peak of memory.)
 *
 * Call it only in a process that is a node and nothing else, and after loading: these flags invalidate the compile cache.
 */
export function letHeapGrow(memory = memoryBudgets(new Settings(new Map()))): void {
  setFlagsFromString(`--heap-growing-percent=${memory.heapGrowthPercent}`)
  setFlagsFromString('--semi-space-growth-factor=1')
  setFlagsFromString('--no-parallel-scavenge')
  deadBytesMax = memory.deadBytes
  deadBytes = 0
}

/**
 * Makes V8 optimize code after a few hundred requests. A request passes through hundreds of small functions and takes
 * few of the branches in each, so with V8's own thresholds a node runs at half its speed for thousands of requests.
 * Call it where `letHeapGrow` is called.
 */
export function optimizeEarly(): void {
  setFlagsFromString('--invocation-count-for-maglev=100')
  setFlagsFromString('--minimum-invocations-after-ic-update=50')
}

/** The young generation is collected after this many bytes, long before V8 would mark the whole heap for them. */
let deadBytesMax = Infinity
/** This is null in a process that is more than a node, whose collections are left to V8. */
let deadBytes: number | null = null

/** Counts buffers that a library has dropped, and that only a collection frees. */
export function noteDeadBuffers(sizeBytes: number): void {
  if (deadBytes === null) return
  deadBytes += sizeBytes
  if (deadBytes < deadBytesMax) return
  deadBytes = 0
  collector()({ type: 'minor' })
}

/** V8 collects the whole heap by itself when this many bytes of buffers have been added. */
const v8GarbageBytes = 64 * 1024 * 1024
/** At 200 MB/s, 10 MB of buffers pass between two looks. */
const buffersLookEveryMs = 50

/**
 * Collects the heap of a node with little memory sooner than V8 would. A buffer that has waited for a disk or a socket
 * is in the old generation, where `noteDeadBuffers` does not reach it.
 */
export function limitGarbage(memory: MemoryBudgets): void {
  if (memory.garbageBytes >= v8GarbageBytes) return
  const usualBytes = memory.requestBytes + memory.responseBytes + memory.tailBytes
  let liveBytes = usualBytes
  const timer = setInterval(() => {
    const bytes = getHeapStatistics().external_memory
    liveBytes = Math.min(liveBytes, Math.max(bytes, usualBytes))
    if (bytes < liveBytes + memory.garbageBytes) return
    collector()()
    // V8 frees the buffers in the background, so the next looks tell what has survived.
    liveBytes = bytes
  }, buffersLookEveryMs)
  timer.unref()
}

/**
 * How often the node looks whether it is quiet. The nodes of a cluster become quiet together, so each adds up to
 * `lookSpreadMs` at random, and they do not pause together.
 */
const lookEveryMs = 2_000
const lookSpreadMs = 1_000
/**
 * Quiet looks in a row before a collection. Loads often follow one another after a few seconds, and a collection would
 * hold up the next one for 0.1 to 0.3 s.
 */
const quietLooksMin = 4
/** A node is warm after this many busy looks: V8 has optimized its data path. Creating topics does not take as long. */
const busyLooksMin = 5
/** A warm node waits about five minutes for its collection, because the next load would run at half the speed after it. */
const quietLooksWhenWarmMin = 120
/**
 * A node is quiet below this share of a processor. A node with 10,000 idle partitions uses half of it, and one that
 * serves a hundred requests a second uses twice as much.
 */
const quietShare = 0.03
/** The heap must have grown by this much since the last collection. An idle node takes some minutes for that. */
const grownBytesMin = 6 * 1024 * 1024
/** Up to this size the heap is collected thoroughly: several collections in a row, which take 2 ms per MB in use. */
const thoroughBytesMax = 32 * 1024 * 1024
/** A heap up to this size is collected once, and V8 gives pages back gradually. Larger heaps are left to V8. */
const heapBytesMax = 64 * 1024 * 1024

/**
 * Collects the heap of a node that has become quiet. Loading, a thousand new topics or an hour of traffic leave garbage
 * and empty pages behind. V8 keeps them for a heap that is about to grow, which that of an idle node is not. A heap
 * that has not grown since the last collection is left alone.
 *
 * Such a collection has a price. No request is under way, so the hidden classes of requests die, and V8 drops all
 * optimized code that has seen one of them.
 */
export function releaseMemoryWhenQuiet(random: Random): void {
  const periodMs = lookEveryMs + random.between(0, lookSpreadMs)
  let keptBytes = 0
  let quietLooks = 0
  let busyLooks = 0
  let cpu = process.cpuUsage()
  const timer = setInterval(() => {
    const spent = process.cpuUsage(cpu)
    cpu = process.cpuUsage()
    const isQuiet = (spent.user + spent.system) / 1_000 <= periodMs * quietShare
    quietLooks = isQuiet ? quietLooks + 1 : 0
    if (!isQuiet && ++busyLooks === busyLooksMin) letV8Shrink(false)
    const heap = getHeapStatistics()
    // V8 may have given memory back by itself.
    keptBytes = Math.min(keptBytes, heap.total_physical_size)
    if (busyLooks >= busyLooksMin) {
      if (quietLooks < quietLooksWhenWarmMin) return
      busyLooks = 0
      letV8Shrink(true)
    }
    // One quiet look is enough for the first collection, which frees what loading has left.
    if (quietLooks < (keptBytes === 0 ? 1 : quietLooksMin)) return
    if (keptBytes === 0) busyLooks = 0
    if (heap.used_heap_size > heapBytesMax) return
    if (heap.total_physical_size - keptBytes < grownBytesMin) return
    const isThorough = heap.used_heap_size <= thoroughBytesMax
    void collectGarbage(isThorough ? 'last-resort' : 'regular').then(() => {
      keptBytes = getHeapStatistics().total_physical_size
    })
  }, periodMs)
  timer.unref()
}

/** V8 shrinks an idle heap by itself after eight seconds, at the same price. Only the V8 of Node 24 has this switch. */
function letV8Shrink(isAllowed: boolean): void {
  if (!process.versions.node.startsWith('24.')) return
  setFlagsFromString(`--${isAllowed ? '' : 'no-'}memory-reducer-favors-memory`)
}

/** Collects all garbage. With `last-resort`, empty pages go back to the system as well. */
export async function collectGarbage(flavor: 'last-resort' | 'regular'): Promise<void> {
  await collector()({ type: 'major', flavor, execution: 'async' })
}

let collect: NodeJS.GCFunction | null = null

/** Node has no function that collects. With the flag, V8 gives one to contexts that are made from now on. */
function collector(): NodeJS.GCFunction {
  if (collect !== null) return collect
  setFlagsFromString('--expose-gc')
  collect = runInNewContext('gc') as NodeJS.GCFunction
  setFlagsFromString('--no-expose-gc')
  return collect
}
