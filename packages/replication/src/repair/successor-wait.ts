import type { BrokerId, Offset } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'
import type { LeaderState } from '../leader/leader-state.ts'
import type { Services } from '../services.ts'

type Context = Services<'clock' | 'timers'>

const checkIntervalMs = 50
/** Several times what a follower needs to find its leader and fetch. */
const progressTimeoutMs = 3_000

/**
 * Delays the failover of a damaged leader while its possible successors are still replicating the
 * records that it acknowledged with acks=1. Those would otherwise remain only in the log that is
 * about to be quarantined. The wait ends when they stop making progress, which includes a follower
 * that needs the damaged records.
 */
export class SuccessorWait {
  readonly leader: LeaderState
  isOver = false
  /** True once the awaited followers have stopped making progress, even if they resume. */
  hasTimedOut = false
  readonly #context: Context
  readonly #onCheckDue: () => void
  /** The sum of the awaited followers' log end offsets, and when it last changed. */
  #progress: { readonly offsetSum: Offset; readonly atMs: number } | null = null
  #isCheckScheduled = false

  constructor(context: Context, leader: LeaderState, onCheckDue: () => void) {
    this.#context = context
    this.leader = leader
    this.#onCheckDue = onCheckDue
  }

  /** A null successor means that the controller may choose any candidate. */
  update({ isr, elr = [] }: PartitionImage, successor: BrokerId | null): void {
    const { incompleteFollowers, followerProgress } = this.leader
    const { clock, timers } = this.#context
    const nowMs = clock.monotonicMs()
    const candidates = successor !== null ? [successor] : isr.length > 1 ? isr : elr
    const possible = followerProgress.filter(({ brokerId }) => candidates.includes(brokerId))
    const offsetSum = possible.reduce((sum, { logEndOffset }) => sum + logEndOffset, 0)
    if (this.#progress?.offsetSum !== offsetSum) this.#progress = { offsetSum, atMs: nowMs }
    const isNeeded =
      possible.length > 0 &&
      possible.every(({ brokerId }) => incompleteFollowers.includes(brokerId))
    const isStalled = isNeeded && nowMs - this.#progress.atMs >= progressTimeoutMs
    this.hasTimedOut ||= isStalled
    this.isOver = !isNeeded || isStalled
    if (this.isOver || this.#isCheckScheduled) return
    this.#isCheckScheduled = true
    timers.scheduleAt(nowMs + checkIntervalMs, () => {
      this.#isCheckScheduled = false
      this.#onCheckDue()
    })
  }
}
