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

/** Collects this thread's garbage whenever it may have reached an eighth of the budget. */
export function limitWorkerGarbage(budgetBytes: number): void {
  if (budgetBytes >= ampleBytes) return
  const garbageBytesMax = Math.max(budgetBytes / 8, 6 * MiB)
  let liveBytes = Infinity
  setInterval(() => {
    const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics()
    const bytes = heapBytes + bufferBytes
    liveBytes = Math.min(liveBytes, bytes)
    if (bytes < liveBytes + garbageBytesMax) return
    collector()()
    liveBytes = bytes
  }, checkIntervalMs).unref()
}
