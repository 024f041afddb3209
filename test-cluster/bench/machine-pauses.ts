/**
 * A whole virtual machine can pause. An otherwise idle thread distinguishes that from a node's
 * stall.
 */
import { once } from 'node:events'
import { parentPort, Worker, workerData } from 'node:worker_threads'

const sleepMs = 20

/**
 * Resolves with the result of the work, and with the longest time that a sleeping thread woke late
 * meanwhile.
 */
export async function withMachinePause<T>(
  work: () => Promise<T>,
): Promise<T & { readonly machinePauseMs: number }> {
  const ended = new Int32Array(new SharedArrayBuffer(4))
  const sleeper = new Worker(import.meta.filename, { workerData: ended })
  const reported = once(sleeper, 'message')
  const result = await work().finally(() => Atomics.store(ended, 0, 1))
  return { ...result, machinePauseMs: Number((await reported)[0]) }
}

if (workerData instanceof Int32Array) {
  let longestMs = 0
  let lastMs = performance.now()
  while (Atomics.wait(workerData, 0, 0, sleepMs) === 'timed-out') {
    const nowMs = performance.now()
    longestMs = Math.max(longestMs, nowMs - lastMs - sleepMs)
    lastMs = nowMs
  }
  parentPort?.postMessage(longestMs, [])
}
