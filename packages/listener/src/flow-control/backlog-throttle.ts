/**
 * Throttling parameters for backlogged clients, which are continuously at their in-flight request
 * limit.
 */
interface ThrottleLimits {
  /** Backlogged clients are delayed while event loop utilization exceeds this fraction. */
  readonly loopUtilization: number
  readonly delayMaxMs: number
}

/**
 * Throttling applies even without other active clients, because this node may be a follower for a
 * leader whose clients are waiting.
 */
const limitsWithoutOtherClients: ThrottleLimits = { loopUtilization: 0.5, delayMaxMs: 20 }
/** With two backlogged clients per node, this cuts another client's p99 to about a quarter. */
const limitsWithOtherClients: ThrottleLimits = { loopUtilization: 0.25, delayMaxMs: 50 }
/**
 * Minimum interval between adjustments of the delay. Event loop utilization is too noisy over a
 * shorter one.
 */
const adjustIntervalMs = 20
/**
 * The delay resets when no backlogged client has queried it for this long. Other clients count as
 * inactive after the same time.
 */
const resetAfterMs = 250
const delayMinMs = 1
const growthFactor = 1.5
const shrinkFactor = 0.8

/**
 * Computes how long backlogged clients are delayed between requests. Without the delay their
 * requests always fill the queues, and the requests of other clients wait behind them on every
 * node.
 *
 * The delay grows while the event loop is busy, and decays to zero otherwise, so a single client on
 * a machine with spare capacity gets the node's full throughput.
 */
export class BacklogThrottle {
  readonly #nowMs: () => number
  readonly #utilization: () => number
  #adjustedMs: number
  #lastOtherRequestMs = Number.NEGATIVE_INFINITY
  #delayMs = 0

  /** `loopUtilization` returns the event loop utilization since its last call, from 0 to 1. */
  constructor(nowMs: () => number, loopUtilization: () => number) {
    this.#nowMs = nowMs
    this.#utilization = loopUtilization
    this.#adjustedMs = nowMs()
  }

  /** Returns the current delay; 0 if no client is being delayed. */
  get currentDelayMs(): number {
    return this.#isExpired(this.#nowMs()) ? 0 : this.#delayMs
  }

  recordOtherClientRequest(nowMs: number): void {
    this.#lastOtherRequestMs = nowMs
  }

  /** Returns the delay for a backlogged client's next request; 0 if there is none. */
  nextDelayMs(): number {
    const nowMs = this.#nowMs()
    if (nowMs - this.#adjustedMs >= adjustIntervalMs) {
      if (this.#isExpired(nowMs)) this.#delayMs = 0
      this.#adjustedMs = nowMs
      this.#adjust(
        nowMs - this.#lastOtherRequestMs > resetAfterMs
          ? limitsWithoutOtherClients
          : limitsWithOtherClients,
      )
    }
    return this.#delayMs
  }

  #adjust({ loopUtilization, delayMaxMs }: ThrottleLimits): void {
    const isBusy = this.#utilization() > loopUtilization
    if (isBusy)
      this.#delayMs = Math.min(Math.max(this.#delayMs * growthFactor, delayMinMs), delayMaxMs)
    else
      this.#delayMs = this.#delayMs * shrinkFactor < delayMinMs ? 0 : this.#delayMs * shrinkFactor
  }

  #isExpired(nowMs: number): boolean {
    return nowMs - this.#adjustedMs > resetAfterMs
  }
}
