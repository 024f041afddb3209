import { realTimers } from '@trimaran/runtime/real-timers'
import { ClusterError, type NodeId } from '@trimaran/common'
import { requireRunningTimers } from './fake-timers.ts'
import { realClock } from '../support/real-clock.ts'

const defaultTimeoutMs = 30_000
/** Short, because the cause of a failed attempt usually clears within a few round trips. */
const retryBackoffMs = 5

export const stoppedError = (): ClusterError =>
  new ClusterError('STOPPING', 'the cluster was stopped while this call waited for it')

/**
 * Manages waits on the cluster. A wait rejects on timeout, when a node crashes, or when the cluster
 * stops.
 */
export class Waits {
  readonly #explain: () => string
  readonly #rejectCallbacks = new Set<(error: ClusterError) => void>()
  /**
   * The error of the last node that crashed, which is nearly always the reason why a wait fails.
   */
  #lastCrashError: unknown
  #isStopped = false

  constructor(explain: () => string) {
    this.#explain = explain
  }

  /**
   * Rejects after the timeout with an error that starts with `description`, such as 'the cluster
   * did not start'. Pass a function if the text describes state that can change during the wait.
   * Rejects immediately if a node crashes or the test has frozen the timers.
   */
  withTimeout<T>(
    done: Promise<T>,
    description: string | (() => string),
    timeoutMs: number = defaultTimeoutMs,
  ): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const cancel = realClock.wakeAt(realClock.monotonicMs() + timeoutMs, () => {
      const text = typeof description === 'string' ? description : description()
      reject(this.createError('RPC_TIMEOUT', `${text} within ${timeoutMs} ms`))
    })
    if (this.#isStopped) reject(stoppedError())
    requireRunningTimers().catch(reject)
    this.#rejectCallbacks.add(reject)
    const end = (): void => {
      cancel()
      this.#rejectCallbacks.delete(reject)
    }
    done.then(resolve, reject)
    promise.then(end, end)
    return promise
  }

  /** Repeats `attempt` until it has a result that is not null. */
  async retryUntil<T>(
    attempt: () => Promise<T | null> | T | null,
    description: string,
  ): Promise<T> {
    let isFinished = false
    const retryLoop = async (): Promise<T> => {
      for (;;) {
        const result = await attempt()
        if (result !== null || isFinished) return result as T
        await new Promise(resolve => realTimers.setTimeout(resolve, retryBackoffMs))
      }
    }
    try {
      return await this.withTimeout(retryLoop(), description)
    } finally {
      isFinished = true
    }
  }

  onNodeCrashed(nodeId: NodeId, cause: unknown): void {
    const reason = cause instanceof Error ? cause.message : String(cause)
    this.#lastCrashError = cause
    const error = this.createError('RPC_UNAVAILABLE', `node ${nodeId} crashed: ${reason}`)
    for (const reject of this.#rejectCallbacks) reject(error)
  }

  /** Rejects all pending and future waits, which a stopped cluster cannot satisfy. */
  onStopped(): void {
    this.#isStopped = true
    for (const reject of this.#rejectCallbacks) reject(stoppedError())
  }

  onRestarted(): void {
    this.#isStopped = false
  }

  throwIfStopped(): void {
    if (this.#isStopped) throw stoppedError()
  }

  /**
   * Returns an error with the state of the cluster in its message, and the last crash as its cause.
   */
  createError(code: 'RPC_TIMEOUT' | 'RPC_UNAVAILABLE', text: string): ClusterError {
    return new ClusterError(code, `${text}\n\n${this.#explain()}`, { cause: this.#lastCrashError })
  }
}
