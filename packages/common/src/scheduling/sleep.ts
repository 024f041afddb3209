/** Promise-based waits on an injected `Clock`, so that they also work in simulated time. */
import type { Clock } from '../ports/ports.ts'

export const sleepFor = (clock: Clock, delayMs: number): Promise<void> =>
  new Promise(resolve => {
    clock.wakeAt(clock.monotonicMs() + delayMs, resolve)
  })

/** Waits up to `waitMs` for the promise, then resolves to undefined. The work is not cancelled. */
export function waitAtMost<T>(
  clock: Clock,
  waitMs: number,
  work: Promise<T>,
): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const cancel = clock.wakeAt(clock.monotonicMs() + waitMs, () => resolve(undefined))
    work.finally(cancel).then(resolve, reject)
  })
}
