import { backoffMs, type Clock, ClusterError, EndOfIterationTask } from '@trimaran/common'

/**
 * When to send the next request. 'afterBackoff' means that the controller did not accept all of the
 * last one.
 */
export type NextRequest = 'now' | 'endOfIteration' | 'whenScheduled' | 'afterBackoff'

/**
 * Sends what is pending, or returns null if nothing is. A rejection with a `ClusterError` counts as
 * 'afterBackoff'.
 */
type Send = () => Promise<NextRequest> | null

/**
 * Schedules one kind of request to the controller. Work from one event loop iteration is batched,
 * only one request is in flight, and failures back off exponentially.
 */
export class RequestLoop {
  readonly #clock: Clock
  readonly #send: Send
  readonly #backoff: { readonly firstMs: number; readonly limitMs: number }
  readonly #endOfIteration: EndOfIterationTask
  #isInFlight = false
  #failures = 0
  #cancelRetry: (() => void) | null = null
  #isStopped = false

  constructor(clock: Clock, send: Send, backoff = { firstMs: 100, limitMs: 5_000 }) {
    this.#clock = clock
    this.#send = send
    this.#backoff = backoff
    this.#endOfIteration = new EndOfIterationTask(clock, () => this.#run())
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Sends pending work at the end of this event loop iteration, or after the current backoff. */
  schedule(): void {
    if (!this.#cancelRetry) this.#endOfIteration.request()
  }

  /** Cancels the current backoff, if any. */
  retryNow(): void {
    if (!this.#cancelRetry) return
    this.#cancelRetry()
    this.#cancelRetry = null
    this.#endOfIteration.request()
  }

  /** Resets the backoff to its minimum. */
  resetBackoff(): void {
    this.#failures = 0
  }

  stop(): void {
    this.#isStopped = true
    this.#endOfIteration.stop()
    this.#cancelRetry?.()
  }

  #run(): void {
    if (this.#isInFlight || this.#isStopped) return
    const sent = this.#send()
    if (sent === null) return
    this.#isInFlight = true
    sent.then(
      when => this.#continue(when),
      (error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        this.#continue('afterBackoff')
      },
    )
  }

  #continue(next: NextRequest): void {
    this.#isInFlight = false
    if (this.#isStopped) return
    if (next === 'afterBackoff') return this.#retryLater()
    this.resetBackoff()
    if (next === 'now') this.#run()
    else if (next === 'endOfIteration') this.#endOfIteration.request()
  }

  #retryLater(): void {
    const delayMs = backoffMs(this.#backoff.firstMs, this.#failures++, this.#backoff.limitMs)
    this.#cancelRetry?.()
    this.#cancelRetry = this.#clock.wakeAt(this.#clock.monotonicMs() + delayMs, () => {
      this.#cancelRetry = null
      this.#run()
    })
  }
}
