import { ObjectStoreError } from '@trimaran/common/object-store'

/**
 * The signal aborts on a timeout and on `close`. Work that ignores it keeps its share of the
 * capacity, so hung calls do not accumulate.
 */
export type Work<T> = (signal: AbortSignal, onProgress: () => void) => Promise<T>

interface WaitingCall {
  readonly weight: number
  readonly start: () => void
  readonly restartTimer: () => void
}

/** Limits a store's concurrency, and fails a call that makes no progress, even if its I/O hangs. */
export class CallQueue {
  /** The total weight of the running calls. A heavier call runs alone. */
  capacity: number
  timeoutMs: number
  readonly #waiting = new Set<WaitingCall>()
  /** A subset of `#waiting`. */
  readonly #urgent = new Set<WaitingCall>()
  readonly #pending = new Set<(reason: 'unavailable', problem: string) => void>()
  #runningWeight = 0
  #isClosed = false

  constructor(capacity: number, timeoutMs: number) {
    this.capacity = capacity
    this.timeoutMs = timeoutMs
  }

  get hasWaitingCalls(): boolean {
    return this.#waiting.size > 0
  }

  /** `request` names the call in errors. An urgent call starts before all other waiting ones. */
  run<T>(request: string, work: Work<T>, weight = 1, isUrgent = false): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const controller = new AbortController()
    let timer: NodeJS.Timeout | undefined
    const fail = (reason: 'timeout' | 'unavailable', problem: string): void => {
      this.#dequeue(call)
      reject(new ObjectStoreError(reason, `${request} failed: ${problem}`))
      controller.abort()
    }
    const restartTimer = (): void => {
      clearTimeout(timer)
      const problem = `timed out after ${this.timeoutMs} ms without progress; check the store's health`
      timer = setTimeout(fail, this.timeoutMs, 'timeout', problem)
    }
    // A waiting call makes progress when those ahead of it do.
    const onProgress = (): void => {
      if (this.#pending.has(fail)) for (const each of [call, ...this.#waiting]) each.restartTimer()
    }
    const start = (): void => {
      this.#runningWeight += weight
      void work(controller.signal, onProgress)
        .then(resolve, reject)
        .finally(() => {
          this.#runningWeight -= weight
          this.#startWaiting()
        })
    }
    const call = { weight, start, restartTimer }
    restartTimer()
    this.#pending.add(fail)
    this.#waiting.add(call)
    if (isUrgent) this.#urgent.add(call)
    if (this.#isClosed) this.close()
    this.#startWaiting()
    return promise.finally(() => {
      clearTimeout(timer)
      this.#pending.delete(fail)
    })
  }

  #startWaiting(): void {
    for (const calls of [this.#urgent, this.#waiting]) {
      for (const call of calls) {
        if (this.#runningWeight > 0 && this.#runningWeight + call.weight > this.capacity) return
        this.#dequeue(call)
        call.start()
      }
    }
  }

  #dequeue(call: WaitingCall): void {
    this.#waiting.delete(call)
    this.#urgent.delete(call)
  }

  /** Rejects pending and future calls. */
  close(): void {
    this.#isClosed = true
    for (const fail of this.#pending) fail('unavailable', 'the store is closed')
  }
}
