import type { Clock } from '@trimaran/common'

/**
 * How long shutdown waits for a leadership transfer. Container runtimes send SIGKILL ten seconds
 * after SIGTERM, and the other half of that time is for closing the logs.
 */
const leadershipTransferTimeoutMs = 5_000

/** Waits for a leadership transfer at shutdown, until it completes, times out or is aborted. */
export class TransferWaiter {
  abort: () => void = () => {}

  wait(clock: Clock, done: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const deadlineMs = clock.monotonicMs() + leadershipTransferTimeoutMs
      const cancel = clock.wakeAt(deadlineMs, resolve)
      this.abort = resolve
      done.finally(cancel).then(resolve, reject)
    })
  }
}
