import { ObjectStoreError } from '@trimaran/common/object-store'

/** Limits a store's concurrency, and settles each call in time even if its I/O hangs. */
export class CallQueue {
  readonly #runningMax: number
  readonly #timeoutMs: number
  readonly #waiting = new Set<() => void>()
  readonly #pending = new Set<(reason: 'unavailable', problem: string) => void>()
  #runningCount = 0
  #isClosed = false

  constructor(runningMax: number, timeoutMs: number) {
    this.#runningMax = runningMax
    this.#timeoutMs = timeoutMs
  }

  /**
   * `request` names the call in errors. The signal aborts on a timeout and on `close`. Work that
   * ignores it keeps its slot, so hung calls do not accumulate.
   */
  run<T>(request: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const controller = new AbortController()
    const start = (): void => {
      this.#waiting.delete(start)
      this.#runningCount++
      void work(controller.signal)
        .then(resolve, reject)
        .finally(() => {
          this.#runningCount--
          this.#waiting.values().next().value?.()
        })
    }
    const fail = (reason: 'timeout' | 'unavailable', problem: string): void => {
      this.#waiting.delete(start)
      reject(new ObjectStoreError(reason, `${request} failed: ${problem}`))
      controller.abort()
    }
    const timer = setTimeout(
      () => fail('timeout', `timed out after ${this.#timeoutMs} ms; check the store's health`),
      this.#timeoutMs,
    )
    this.#pending.add(fail)
    if (this.#isClosed) this.close()
    else if (this.#runningCount < this.#runningMax) start()
    else this.#waiting.add(start)
    return promise.finally(() => {
      clearTimeout(timer)
      this.#pending.delete(fail)
    })
  }

  /** Rejects pending and future calls. */
  close(): void {
    this.#isClosed = true
    for (const fail of this.#pending) fail('unavailable', 'the store is closed')
  }
}
