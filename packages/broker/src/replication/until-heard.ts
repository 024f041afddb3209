import { backoffMs, type Clock, ClusterError, EndOfTurn } from '@trimaran/common'

const retryMs = 100
const retryMaxMs = 5_000

/**
 * Tells the controller something, at the end of the turn and in one request at a time. It repeats that until the
 * controller has accepted everything: after 100 ms, then at growing intervals.
 */
export class UntilHeard {
  readonly #clock: Clock
  readonly #tell: () => Promise<boolean> | null
  readonly #endOfTurn: EndOfTurn
  #isInFlight = false
  #failures = 0
  #cancelRetry: (() => void) | null = null
  #isStopped = false

  /**
   * @param tell Sends what there is to tell, or returns null if there is nothing. It resolves with false, or rejects
   *   with a ClusterError, if the controller has not accepted everything. After true it is called once more, for what
   *   has come meanwhile.
   */
  constructor(clock: Clock, tell: () => Promise<boolean> | null) {
    this.#clock = clock
    this.#tell = tell
    this.#endOfTurn = new EndOfTurn(clock, () => this.#send())
  }

  /** There is something new to tell. */
  request(): void {
    if (!this.#cancelRetry) this.#endOfTurn.request()
  }

  stop(): void {
    this.#isStopped = true
    this.#endOfTurn.stop()
    this.#cancelRetry?.()
  }

  #send(): void {
    if (this.#isInFlight || this.#isStopped) return
    const told = this.#tell()
    if (told === null) {
      this.#failures = 0
      return
    }
    this.#isInFlight = true
    told.then(
      isHeard => {
        this.#isInFlight = false
        if (!isHeard) {
          this.#retryLater()
          return
        }
        this.#failures = 0
        this.#send()
      },
      (error: unknown) => {
        this.#isInFlight = false
        if (!(error instanceof ClusterError)) throw error
        this.#retryLater()
      },
    )
  }

  #retryLater(): void {
    if (this.#isStopped) return
    const delayMs = backoffMs(retryMs, this.#failures++, retryMaxMs)
    this.#cancelRetry = this.#clock.wakeAt(this.#clock.monotonicMs() + delayMs, () => {
      this.#cancelRetry = null
      this.#send()
    })
  }
}
