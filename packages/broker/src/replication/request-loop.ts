import { backoffMs, type Clock, ClusterError, EndOfTurn } from '@trimaran/common'

/** When the next request goes out. 'afterPause' means that the controller has not accepted all of the last one. */
export type NextRequest = 'now' | 'endOfTurn' | 'whenScheduled' | 'afterPause'

/** Sends what is pending, or returns null if nothing is. A rejection with a `ClusterError` counts as 'afterPause'. */
type Send = () => Promise<NextRequest> | null

/**
 * Times the requests of one kind to the controller. What becomes pending in one turn of the event loop goes out
 * together, one request is in flight at a time, and the pause after a failure doubles until a request succeeds.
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

  /** Something new is pending. It goes out at the end of this turn, or after the pause if one is running. */
  schedule(): void {
    if (!this.#cancelRetry) this.#endOfTurn.request()
  }

  /** Ends the running pause, if there is one. */
  retryNow(): void {
    if (!this.#cancelRetry) return
    this.#cancelRetry()
    this.#cancelRetry = null
    this.#endOfTurn.request()
  }

  /** Makes the next pause the shortest again. */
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
