/** Limits for backlogged clients, which always have more requests waiting than they may have in flight. */
interface Bounds {
  /** Backlogged clients pause while the event loop is busy for more than this share of its time. */
  readonly busyShare: number
  readonly waitMaxMs: number
}

/** These apply without other active clients, because the node may follow a leader whose clients wait. */
const boundsAlone: Bounds = { busyShare: 0.5, waitMaxMs: 20 }
const boundsBesideOthers: Bounds = { busyShare: 0.25, waitMaxMs: 50 }
/** The pause is adjusted at most this often: a shorter time says too little about how busy the event loop is. */
const judgeEveryMs = 20
/**
 * A pause is forgotten when no backlogged client has asked for it in this time. Other clients that were silent for this
 * long do not count as active.
 */
const forgottenAfterMs = 250
const waitMinMs = 1
const growthFactor = 1.5
const shrinkFactor = 0.8

/**
 * Decides how long backlogged clients pause before their next requests. Without the pause their requests are always in
 * the queue, and those of all other clients wait behind them on every node that they pass.
 *
 * The pause grows as long as the event loop is busy, and disappears when it is not. So a client that is alone on a
 * machine with room gets all that the node can do.
 */
export class BacklogPace {
  readonly #nowMs: () => number
  readonly #busyShare: () => number
  #judgedMs: number
  #othersMs = Number.NEGATIVE_INFINITY
  #waitMs = 0

  /** `busyShare` returns for which share of the time since its last call the event loop was busy, from 0 to 1. */
  constructor(nowMs: () => number, busyShare: () => number) {
    this.#nowMs = nowMs
    this.#busyShare = busyShare
    this.#judgedMs = nowMs()
  }

  /** Returns the current pause; 0 while no client has to pause. */
  get presentWaitMs(): number {
    return this.#isForgotten(this.#nowMs()) ? 0 : this.#waitMs
  }

  servesOthers(nowMs: number): void {
    this.#othersMs = nowMs
  }

  /** Returns the pause for a backlogged client that asks now; 0 if it need not wait. */
  waitMs(): number {
    const nowMs = this.#nowMs()
    if (nowMs - this.#judgedMs >= judgeEveryMs) {
      if (this.#isForgotten(nowMs)) this.#waitMs = 0
      this.#judgedMs = nowMs
      this.#judge(nowMs - this.#othersMs > forgottenAfterMs ? boundsAlone : boundsBesideOthers)
    }
    return this.#waitMs
  }

  #judge({ busyShare, waitMaxMs }: Bounds): void {
    const isBusy = this.#busyShare() > busyShare
    if (isBusy) this.#waitMs = Math.min(Math.max(this.#waitMs * growthFactor, waitMinMs), waitMaxMs)
    else this.#waitMs = this.#waitMs * shrinkFactor < waitMinMs ? 0 : this.#waitMs * shrinkFactor
  }

  #isForgotten(nowMs: number): boolean {
    return nowMs - this.#judgedMs > forgottenAfterMs
  }
}
