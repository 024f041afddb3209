import type { BrokerId, Offset } from '@trimaran/common'
import { handoverTimeouts, type PartitionImage } from '@trimaran/metadata'
import { handoverHoldMs, type LeaderState } from '../leader/leader-state.ts'
import type { Services } from '../services.ts'

type Context = Services<'clock' | 'timers' | 'controller'>

const checkIntervalMs = 50
const quorumCheckIntervalMs = 1000
/** Each check renews this hold, so it ends by itself if the leader no longer wants to fail over. */
const holdMs = 250

/**
 * Delays the failover of a damaged leader while its possible successors are still replicating the
 * records that it acknowledged with acks=1. Those would otherwise remain only in the log that is
 * about to be quarantined. The wait ends when they stop making progress, which includes a follower
 * that needs the damaged records.
 */
export class SuccessorWait {
  readonly leader: LeaderState
  readonly #context: Context
  readonly #onCheckDue: () => void
  /** The sum of the awaited followers' log end offsets, and when it last changed. */
  #progress: { readonly offsetSum: Offset; readonly atMs: number } | null = null
  #isCheckScheduled = false
  #isOver = false
  #hasTimedOut = false
  /** Until when a requested failover may still be committed; null if none may. */
  #inDoubtUntilMs: number | null = null

  constructor(context: Context, leader: LeaderState, onCheckDue: () => void) {
    this.#context = context
    this.leader = leader
    this.#onCheckDue = onCheckDue
  }

  get isOver(): boolean {
    return this.#isOver
  }

  /** True once the awaited followers have stopped making progress, even if they resume. */
  get hasTimedOut(): boolean {
    return this.#hasTimedOut
  }

  /**
   * Call this at least every few seconds until the failover, because it renews the hold on acks=1.
   * A null successor means that the controller may choose any candidate.
   */
  update({ isr, elr = [] }: PartitionImage, successor: BrokerId | null): void {
    if (this.#lacksController) {
      // No failover can start, so acks=1 continues, and the wait restarts with the quorum.
      this.#isOver = this.#hasTimedOut = false
      this.#progress = null
      return
    }
    const { leader } = this
    const nowMs = this.#context.clock.monotonicMs()
    const { incompleteFollowers } = leader
    const hasCompleteSuccessor = successor !== null && !incompleteFollowers.includes(successor)
    const candidates = isr.length > 1 ? isr : elr
    const awaited = leader.followerProgress.filter(
      ({ brokerId }) => candidates.includes(brokerId) && incompleteFollowers.includes(brokerId),
    )
    const offsetSum = awaited.reduce((sum, { logEndOffset }) => sum + logEndOffset, 0)
    if (this.#progress?.offsetSum !== offsetSum) this.#progress = { offsetSum, atMs: nowMs }
    const isStalled = nowMs - this.#progress.atMs >= handoverTimeouts.electionWaitMs
    this.#hasTimedOut ||= isStalled
    this.#isOver = hasCompleteSuccessor || awaited.length === 0 || isStalled
    if (this.#isOver) return this.#holdWhileInDoubt(nowMs)
    // A member of the ELR may be far behind. The leader holds acks=1 once it is about to join.
    if (isr.length > 1) leader.holdAcksUntil(nowMs + holdMs)
    this.#scheduleCheck(nowMs + checkIntervalMs)
  }

  get #lacksController(): boolean {
    return this.#context.controller.hasController?.() === false
  }

  /**
   * A controller that loses its quorum may have appended the failover, which the next one commits.
   * The hold on acks=1 thus lasts through an outage, even if the leader withdraws its request.
   */
  #holdWhileInDoubt(nowMs: number): void {
    if (this.#inDoubtUntilMs === null) this.#scheduleQuorumCheck(nowMs)
    this.#inDoubtUntilMs = nowMs + handoverHoldMs
    this.leader.beginHandover(nowMs)
  }

  #scheduleQuorumCheck(fromMs: number): void {
    const { clock, timers } = this.#context
    timers.scheduleAt(fromMs + quorumCheckIntervalMs, () => {
      const nowMs = clock.monotonicMs()
      if (this.#lacksController) this.#holdWhileInDoubt(nowMs)
      if (nowMs < (this.#inDoubtUntilMs ?? 0)) this.#scheduleQuorumCheck(nowMs)
      else this.#inDoubtUntilMs = null
    })
  }

  #scheduleCheck(atMs: number): void {
    if (this.#isCheckScheduled) return
    this.#isCheckScheduled = true
    this.#context.timers.scheduleAt(atMs, () => {
      this.#isCheckScheduled = false
      this.#onCheckDue()
    })
  }
}
