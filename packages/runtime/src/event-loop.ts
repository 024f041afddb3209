import { performance } from 'node:perf_hooks'

/** Returns a function that reports the event loop utilization (0 to 1) since its previous call. */
export function eventLoopUtilizationSampler(): () => number {
  let before = performance.eventLoopUtilization()
  return () => {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, before)
    before = now
    return utilization
  }
}
