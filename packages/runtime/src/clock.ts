import { type Clock, nextRunMs } from '@trimaran/common'

/** A Node timer above 2^31 − 1 ms fires at once, so longer waits are made of several timers. */
const longestTimerMs = 2 ** 31 - 1

/**
 * The machine's clocks. A wake is never early (Node's timers may fire up to a millisecond before their time) and never
 * inside the call. A wake that is due already runs at the end of this turn of the event loop: a timer would cost a
 * millisecond on every hop of a record from leader to follower.
 */
export const systemClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  wakeAt(deadlineMs, wake) {
    if (deadlineMs <= performance.now()) {
      const immediate = setImmediate(wake)
      return () => clearImmediate(immediate)
    }
    let timer: NodeJS.Timeout
    const arm = (): void => {
      const leftMs = Math.max(0, deadlineMs - performance.now())
      timer = setTimeout(ring, Math.min(Math.ceil(leftMs), longestTimerMs))
    }
    const ring = (): void => {
      if (performance.now() < deadlineMs) arm()
      else wake()
    }
    arm()
    return () => clearTimeout(timer)
  },
}

/** Works like a `setInterval` that keeps no process alive, and fires with the other periodic jobs. The result ends it. */
export function repeat(intervalMs: number, job: () => void): () => void {
  let timer: NodeJS.Timeout
  let dueMs = 0
  const arm = (): void => {
    const nowMs = performance.now()
    // A timer that has fired a little early must not be due at the same tick again.
    dueMs = nextRunMs(Math.max(nowMs, dueMs), intervalMs)
    timer = setTimeout(ring, Math.ceil(dueMs - nowMs)).unref()
  }
  const ring = (): void => {
    arm()
    job()
  }
  arm()
  return () => clearTimeout(timer)
}
