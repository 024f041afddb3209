import { performance } from 'node:perf_hooks'

/** Returns a function that tells how busy this thread's event loop was since its last call, from 0 to 1. */
export function eventLoopBusyShare(): () => number {
  let before = performance.eventLoopUtilization()
  return () => {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, before)
    before = now
    return utilization
  }
}
