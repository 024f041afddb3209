import { setFlagsFromString } from 'node:v8'
import type { Worker } from 'node:worker_threads'

/** V8 lowers this to what the worker's `resourceLimits` allow. */
const semiSpaceMb = 8

/**
 * Starts a worker whose young generation has its maximum size from the beginning. A node stops
 * young generations from growing with a flag that applies to all threads (`tuneHeapGrowth`), so the
 * console would keep a semi-space of 1 MiB. One page of a large cluster would then take hundreds of
 * scavenges, each of which copies the responses that are being decoded.
 */
export function startWithFullYoungGeneration(start: () => Worker): Worker {
  // Workers have no option for the initial size. V8 reads this flag when it creates their heap.
  setFlagsFromString(`--min-semi-space-size=${semiSpaceMb}`)
  return start().once('online', () => setFlagsFromString('--min-semi-space-size=0'))
}
