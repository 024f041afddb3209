import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { Random } from '@trimaran/common'

/**
 * How much the heap may grow, as a percentage of what survives a collection; docs/performance.md compares several
 * values. V8 itself adds only 16 MB to a heap of 20 MB.
 */
const heapGrowthPercent = 250

/**
 * Sets V8 up for a node. A node's heap is small, and its traffic passes through buffers outside of the heap, which only
 * a collection frees. Two of V8's rules make that expensive. It begins to mark when the room left in the heap is no
 * more than its young generation of 16 MB, which for a heap of 20 MB is always. And it marks whenever 64 MB of buffers
 * have been added, which at full load is ten times a second: few objects hold many buffers, so the young generation is
 * seldom full.
 *
 * So the heap gets more room, and the young generation stays at the megabyte that it begins with. It is then collected
 * often and cheaply, and dead buffers go with it. One thread collects it, because waking others takes longer than
 * collecting a megabyte. (V8 can count buffers as heap and collect sooner. At full load that takes a tenth more CPU and
 * does not lower the peak of memory.)
 *
 * This takes effect with the next collection. Call it only in a process that is a node and nothing else.
 */
export function letHeapGrow(): void {
  setFlagsFromString(`--heap-growing-percent=${heapGrowthPercent}`)
  setFlagsFromString('--semi-space-growth-factor=1')
  setFlagsFromString('--no-parallel-scavenge')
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
 */
export function releaseMemoryWhenQuiet(random: Random): void {
  const periodMs = lookEveryMs + random.between(0, lookSpreadMs)
  let keptBytes = 0
  let quietLooks = 0
  let cpu = process.cpuUsage()
  const timer = setInterval(() => {
    const spent = process.cpuUsage(cpu)
    cpu = process.cpuUsage()
    const isQuiet = (spent.user + spent.system) / 1_000 <= periodMs * quietShare
    quietLooks = isQuiet ? quietLooks + 1 : 0
    const heap = getHeapStatistics()
    // V8 may have given memory back by itself.
    keptBytes = Math.min(keptBytes, heap.total_physical_size)
    // One quiet look is enough for the first collection, which frees what loading has left.
    const isDue = quietLooks >= (keptBytes === 0 ? 1 : quietLooksMin)
    if (!isDue || heap.used_heap_size > heapBytesMax) return
    if (heap.total_physical_size - keptBytes < grownBytesMin) return
    const isThorough = heap.used_heap_size <= thoroughBytesMax
    void collectGarbage(isThorough ? 'last-resort' : 'regular').then(() => {
      keptBytes = getHeapStatistics().total_physical_size
    })
  }, periodMs)
  timer.unref()
}

/** Collects all garbage. With `last-resort`, empty pages go back to the system as well. */
export async function collectGarbage(flavor: 'last-resort' | 'regular'): Promise<void> {
  // Node has no function for this. With the flag, V8 gives one to contexts that are made from now on.
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as NodeJS.GCFunction
  setFlagsFromString('--no-expose-gc')
  await collect({ type: 'major', flavor, execution: 'async' })
}
