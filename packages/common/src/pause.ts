import type { Clock } from './ports.ts'

export const pause = (clock: Clock, delayMs: number): Promise<void> =>
  new Promise(resolve => {
    clock.wakeAt(clock.monotonicMs() + delayMs, resolve)
  })
