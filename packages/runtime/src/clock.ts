import { performance as realPerformance } from 'node:perf_hooks'
import { type Clock, nextRunMs } from '@trimaran/common'
import type { Timers } from './real-timers.ts'

/** A Node timer above 2^31 − 1 ms fires immediately, so longer delays chain several timers. */
const longestTimerMs = 2 ** 31 - 1

/**
 * The system clock. A callback never runs early (Node's timers may fire up to 1 ms early) and never
 * synchronously. If the deadline has already passed, it runs through `setImmediate`: a timer would
 * add a millisecond to every hop of a record from leader to follower.
 */
export const createSystemClock = (timers: Timers): Clock => ({
  monotonicMs: () => timers.performance.now(),
  wallMs: () => Date.now(),
  busyMs: () => realPerformance.eventLoopUtilization().active,
  wakeAt(deadlineMs, wake) {
    if (deadlineMs <= timers.performance.now()) {
      const immediate = timers.setImmediate(wake)
      return () => timers.clearImmediate(immediate)
    }
    let timer: NodeJS.Timeout
    const arm = (): void => {
      const leftMs = Math.max(0, deadlineMs - timers.performance.now())
      timer = timers.setTimeout(fire, Math.min(Math.ceil(leftMs), longestTimerMs))
    }
    const fire = (): void => {
      if (timers.performance.now() < deadlineMs) arm()
      else wake()
    }
    arm()
    return () => timers.clearTimeout(timer)
  },
})

export const systemClock: Clock = createSystemClock(globalThis)

/**
 * Like an unref'd `setInterval`, but aligned with the other periodic jobs, so that an idle process
 * wakes up less often. Returns a function that cancels it.
 */
export function repeat(intervalMs: number, job: () => void): () => void {
  let timer: NodeJS.Timeout
  let dueMs = 0
  const arm = (): void => {
    const nowMs = performance.now()
    // A timer that fired slightly early must not be scheduled for the same tick again.
    dueMs = nextRunMs(Math.max(nowMs, dueMs), intervalMs)
    timer = setTimeout(fire, Math.ceil(dueMs - nowMs)).unref()
  }
  const fire = (): void => {
    arm()
    job()
  }
  arm()
  return () => clearTimeout(timer)
}
