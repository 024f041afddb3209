import { backoffMs, type Clock, ClusterError, EndOfTurn } from '@trimaran/common'

/**
 * When to send the next request. 'afterPause' means that the controller did not accept all of the
 * last one.
 */
export type NextRequest = 'now' | 'endOfTurn' | 'whenScheduled' | 'afterPause'

/**
 * Sends what is pending, or returns null if nothing is. A rejection with a `ClusterError` counts as
 * 'afterPause'.
 */
type Send = () => Promise<NextRequest> | null

/**
 * Schedules one kind of request to the controller. Work from one event loop iteration is batched,
 * only one request is in flight, and failures back off exponentially.
 */
export class RequestLoop {
  readonly #clock: Clock
  readonly #send: Send
  readonly #pause: { readonly firstMs: number; readonly limitMs: number }
  readonly #endOfTurn: EndOfTurn
  #isInFlight = false
  #failures = 0
  #cancelRetry: (() => void) | null = null
  #isStopped = false

  constructor(clock: Clock, send: Send, pause = { firstMs: 100, limitMs: 5_000 }) {
    this.#clock = clock
    this.#send = send
    this.#pause = pause
    this.#endOfTurn = new EndOfTurn(clock, () => this.#run())
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Sends pending work at the end of this event loop iteration, or after the current backoff. */
  schedule(): void {
    if (!this.#cancelRetry) this.#endOfTurn.request()
  }

  /** Cancels the current backoff, if any. */
  retryNow(): void {
    if (!this.#cancelRetry) return
    this.#cancelRetry()
    this.#cancelRetry = null
    this.#endOfTurn.request()
  }

  /** Resets the backoff to its minimum. */
  forgetFailures(): void {
    this.#failures = 0
  }

  stop(): void {
    this.#isStopped = true
    this.#endOfTurn.stop()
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
        this.#continue('afterPause')
      },
    )
  }

  #continue(next: NextRequest): void {
    this.#isInFlight = false
    if (this.#isStopped) return
    if (next === 'afterPause') return this.#retryLater()
    this.forgetFailures()
    if (next === 'now') this.#run()
    else if (next === 'endOfTurn') this.#endOfTurn.request()
  }

  #retryLater(): void {
    const pauseMs = backoffMs(this.#pause.firstMs, this.#failures++, this.#pause.limitMs)
    this.#cancelRetry?.()
    this.#cancelRetry = this.#clock.wakeAt(this.#clock.monotonicMs() + pauseMs, () => {
      this.#cancelRetry = null
      this.#run()
    })
  }
}
