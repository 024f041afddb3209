/**
 * Keeps the console's and the registry's worker threads within their shares of the memory limit.
 * V8's heap limit cannot do this: it ignores buffers, and reaching it can abort the whole process.
 */
import { getHeapStatistics } from 'node:v8'
import type { ResourceLimits } from 'node:worker_threads'
import { collector } from '@trimaran/runtime/heap-memory'

const MiB = 1024 * 1024
/** With this share, V8's own collections are early enough. */
const ampleBytes = 256 * MiB
const checkIntervalMs = 50

export const workerResourceLimits = (budgetBytes: number, heapMbMax: number): ResourceLimits => ({
  maxOldGenerationSizeMb: heapMbMax,
  maxYoungGenerationSizeMb: budgetBytes < ampleBytes ? 3 : 16,
})

function usedBytes(): number {
  const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics()
  return heapBytes + bufferBytes
}

/** Collects this thread's garbage whenever it may have reached an eighth of the budget. */
export function limitWorkerGarbage(budgetBytes: number): void {
  if (budgetBytes >= ampleBytes) return
  const garbageBytesMax = Math.max(budgetBytes / 8, 6 * MiB)
  let liveBytes = Infinity
  setInterval(() => {
    const bytes = usedBytes()
    liveBytes = Math.min(liveBytes, bytes)
    if (bytes < liveBytes + garbageBytesMax) return
    collector()()
    liveBytes = bytes
  }, checkIntervalMs).unref()
}

/** Enough for an idle console and two ordinary searches, even on the smallest node. */
const liveBytesMin = 48 * MiB

/** Cancels requests, one per check, while this thread's live memory exceeds the budget. */
export function shedLoadAboveBudget(
  budgetBytes: number,
  load: { readonly canShedLoad: boolean; shedLoad(): void },
): void {
  if (budgetBytes === Infinity) return
  const isAboveBudget = (): boolean => usedBytes() > Math.max(budgetBytes, liveBytesMin)
  setInterval(() => {
    if (!load.canShedLoad) return
    // Garbage must not cost a request. V8 frees buffers in the background, and finishes that at
    // the start of the next collection.
    for (let count = 0; count < 2 && isAboveBudget(); count++) collector()()
    if (isAboveBudget()) load.shedLoad()
  }, 2 * checkIntervalMs).unref()
}
