import type { BrokerId, ClusterError, LeaderEpoch, Offset } from '@trimaran/common'
import { ReadError } from '@trimaran/log'
import type { PartitionImage } from '@trimaran/metadata'
import type { CopyCheckChannel } from '../channels.ts'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import { CopySurvey } from './copy-survey.ts'
import type { Action } from './decision-table.ts'
import { FailoverBackoff } from './failover-backoff.ts'
import { healthy, type OpenHealth } from './replica-health.ts'
import { SuccessorWait } from './successor-wait.ts'

/** A rebuild replicates the entire log, so an I/O error must persist for this long first. */
const confirmationMs = 2_000
const probeIntervalMs = 10_000
/**
 * Corruption ends without a rebuild once the log verifies and no read has failed for this long, for
 * example after retention has deleted the segment.
 */
const corruptionQuietMs = 15_000
/** Each new error causes a check of the whole log. Beyond this many, periodic checks remain. */
const seenErrorsMax = 100
/**
 * A damaged replica is elected to serve a read that its predecessor could not. Consumers and
 * followers need this long to find it and retry, before another damaged replica takes over.
 */
const turnMinMs = 2_000

export type FaultTrackerContext = Services<
  'brokerId' | 'clock' | 'random' | 'timers' | 'missingPrefixes' | 'controller'
>

interface ReadFailure {
  error: ReadError
  isConfirmed: boolean
  /** Where the remaining files start, if the oldest segments were deleted. */
  deletedBelow: Offset | null
  /** The step of a repair that is due. Only a probe that starts after that can confirm it. */
  repair: { readonly action: Action; isConfirmed: boolean } | null
}

const isRepair = (action: Action): boolean => action === 'leaveIsr' || action === 'rebuild'

/** Collects the evidence about one open replica, from its first error until it is healthy again. */
export class FaultTracker {
  readonly copies: CopySurvey
  /** The leader epoch in which the fault prevented a truncation. */
  divergedEpoch: LeaderEpoch | null = null
  /** That truncation would have removed committed records. */
  hasUntruncatedLoss = false
  readonly #context: FaultTrackerContext
  readonly #partition: Partition
  readonly #onChange: () => void
  readonly #backoff = new FailoverBackoff()
  readonly #seenErrors = new Set<string>()
  /** The successors that the controller has rejected in this turn. */
  readonly #rejected = new Set<BrokerId>()
  #turn: { readonly epoch: LeaderEpoch; isOver: boolean }
  #writeError: ClusterError | null = null
  #corruption: { readonly error: ClusterError; readonly atMs: number } | null = null
  #readFailure: ReadFailure | null = null
  /** A failed read that has not been considered for a failover yet. */
  #failedRead: ClusterError | null = null
  #failover: { readonly epoch: LeaderEpoch; successor: BrokerId | null } | null = null
  #successorWait: SuccessorWait | null = null
  /**
   * The one leader epoch in which a complete replica that may be damaged can replace an intact
   * one. Two damaged replicas would otherwise elect each other for as long as the intact one lags.
   */
  #substitutionEpoch: LeaderEpoch | null = null

  constructor(
    context: FaultTrackerContext,
    partition: Partition,
    channel: CopyCheckChannel,
    onChange: () => void,
  ) {
    this.#context = context
    this.#partition = partition
    this.#onChange = onChange
    this.#turn = { epoch: partition.leaderEpoch, isOver: true }
    this.copies = new CopySurvey(context, partition, channel, onChange)
  }

  /** The most severe error. Null if there is nothing left to track. */
  get error(): ClusterError | null {
    return this.#writeError ?? this.#corruption?.error ?? this.#readFailure?.error ?? null
  }

  /** Returns the state that the evidence now supports. */
  assess(): OpenHealth {
    const error = this.#writeError
    if (error !== null) return { kind: 'failed', error, isCorrupt: error.code === 'CORRUPT' }
    this.#expireCorruption()
    const { isr } = this.#partition.image
    if (this.#corruption !== null) {
      // This permits an unclean election, which drops all of the leader's corrupt records, so a
      // replica that would lose fewer must take over first.
      const hasNoIntactCopy =
        this.copies.hasNoIntactCopy(isr) && this.copies.lessDamagedReplica(isr) === null
      return { kind: 'corrupt', hasNoIntactCopy, endOffset: this.copies.localBadEndOffset }
    }
    if (this.#readFailure?.isConfirmed !== true) return healthy
    const belowOffset = this.#readFailure.deletedBelow
    return belowOffset === null ? { kind: 'unreadable' } : { kind: 'deletedPrefix', belowOffset }
  }

  onWriteError(error: ClusterError): void {
    this.#writeError ??= error
    this.stop()
  }

  onReadError(error: ClusterError): void {
    this.#failedRead = error
    if (!this.#seenErrors.has(error.message) && this.#seenErrors.size < seenErrorsMax) {
      this.#seenErrors.add(error.message)
      // The last check may predate this fault, and suggest that no other replica can help.
      this.copies.forget(this.#context.brokerId)
    }
    if (!(error instanceof ReadError)) {
      this.#corruption = { error, atMs: this.#context.clock.monotonicMs() }
    } else if (this.#readFailure === null) {
      this.#readFailure = { error, isConfirmed: false, deletedBelow: null, repair: null }
      this.#probeAfter(confirmationMs, this.#readFailure)
    } else if (this.#readFailure.isConfirmed) this.#readFailure.error = error
  }

  /** Starts what must precede the action: a probe, or the wait for a successor. */
  onDecision(action: Action): void {
    this.#probeBeforeRepair(action)
    const { leading, image } = this.#partition
    if (this.#successorWait?.leader !== leading) this.#successorWait = null
    if (leading !== null) leading.isDraining = this.#isVoluntaryFailover(action)
    if (leading?.isDraining !== true) {
      this.#successorWait = null
      return
    }
    this.#successorWait ??= new SuccessorWait(this.#context, leading, this.#onChange)
    const failover = action === 'yieldLeadership' ? this.failoverIn(image) : null
    this.#successorWait.update(image, failover?.successor ?? null)
  }

  awaitsSuccessor(action: Action): boolean {
    return this.#isVoluntaryFailover(action) && this.#successorWait?.isOver !== true
  }

  /** True if the action ends the leadership of a replica that still serves its followers. */
  #isVoluntaryFailover(action: Action): boolean {
    const { leading, failure } = this.#partition
    const endsLeadership = action === 'yieldLeadership' || action === 'leaveIsr'
    return endsLeadership && leading !== null && failure === null
  }

  /**
   * Repeats the failed read as soon as a repair is due. What has made the other copies readable,
   * such as a corrected file owner, may have fixed this one too.
   */
  #probeBeforeRepair(action: Action): void {
    const failure = this.#readFailure
    if (failure?.isConfirmed !== true || failure.repair?.action === action) return
    failure.repair = isRepair(action) ? { action, isConfirmed: false } : null
    if (failure.repair !== null) void this.#probe(failure)
  }

  awaitsProbe(action: Action): boolean {
    const repair = this.#readFailure?.repair
    return isRepair(action) && (repair?.action !== action || !repair.isConfirmed)
  }

  onPrefixDropped(): void {
    this.#readFailure = null
  }

  /**
   * Plans a failover, once the backoff has elapsed, if another replica is less damaged or may be
   * able to serve a read that has failed.
   */
  considerFailover({ isr, leaderEpoch }: PartitionImage): void {
    const { clock, random } = this.#context
    if (this.#turn.epoch !== leaderEpoch) this.#startTurn(leaderEpoch)
    if (!this.#turn.isOver) return
    const lessDamaged = this.copies.lessDamagedReplica(isr)
    const cause = this.#failedRead?.message ?? (lessDamaged === null ? null : 'more damaged')
    this.#failedRead = null
    if (cause === null || this.#failover?.epoch === leaderEpoch) return
    const candidates = this.copies.replicasWithMore(isr)
    if (candidates?.length === 0) return
    if (!this.#backoff.tryFailover(cause, clock.monotonicMs())) return
    const successor = lessDamaged ?? candidates?.[random.between(0, candidates.length - 1)] ?? null
    this.#failover = { epoch: leaderEpoch, successor }
  }

  /** Returns null if this replica should keep leading. A null successor means any replica. */
  failoverIn(image: PartitionImage): { readonly successor: BrokerId | null } | null {
    const { isr, leaderEpoch } = image
    const planned = this.#failover?.epoch === leaderEpoch ? this.#failover : null
    const successor = this.copies.intactReplica(isr) ?? planned?.successor
    return successor === undefined ? null : { successor: this.#preferComplete(successor, image) }
  }

  /** Replaces a successor that may lack acks=1 records with a complete one. */
  #preferComplete(successor: BrokerId | null, image: PartitionImage): BrokerId | null {
    const { isr, leaderEpoch } = image
    const incomplete = this.#partition.leading?.incompleteFollowers ?? []
    if (successor === null || !incomplete.includes(successor)) return successor
    const complete = isr.filter(
      id => id !== this.#context.brokerId && !incomplete.includes(id) && !this.#rejected.has(id),
    )
    const intact = this.copies.intactReplica(complete)
    if (intact !== null) return intact
    // One that may be damaged is a last resort, because it may have to fail over too.
    const substitute = (this.copies.replicasWithMore(isr) ?? isr).find(id => complete.includes(id))
    if (substitute === undefined || this.#successorWait?.hasTimedOut !== true) return successor
    // Without an intact replica, the backoff limits the failovers.
    if (this.copies.intactReplica(isr) === null) return substitute
    this.#substitutionEpoch ??= leaderEpoch
    return this.#substitutionEpoch === leaderEpoch ? substitute : successor
  }

  onSuccessorRejected(id: BrokerId): void {
    this.#rejected.add(id)
    this.copies.forget(id)
    if (this.#failover !== null) this.#failover.successor = null
    // The next choice may have to catch up first.
    this.#onChange()
  }

  stop(): void {
    this.#readFailure = null
    if (this.#successorWait !== null) this.#successorWait.leader.isDraining = false
    this.copies.stop()
  }

  #startTurn(epoch: LeaderEpoch): void {
    const { clock, timers } = this.#context
    const turn = { epoch, isOver: false }
    this.#turn = turn
    this.#rejected.clear()
    timers.scheduleAt(clock.monotonicMs() + turnMinMs, () => {
      turn.isOver = true
      this.#onChange()
    })
  }

  #expireCorruption(): void {
    const { brokerId, clock } = this.#context
    const intactAtMs = this.copies.locallyIntactAtMs
    if (this.#corruption === null || intactAtMs === null) return
    if (this.divergedEpoch === this.#partition.leaderEpoch) return
    if (clock.monotonicMs() < this.#corruption.atMs + corruptionQuietMs) return
    if (intactAtMs > this.#corruption.atMs) this.#corruption = null
    else this.copies.forget(brokerId)
  }

  #probeAfter(delayMs: number, failure: ReadFailure): void {
    const { clock, timers } = this.#context
    timers.scheduleAt(clock.monotonicMs() + delayMs, () => {
      if (this.#readFailure !== failure) return
      void this.#probe(failure).then(() => {
        if (this.#readFailure === failure) this.#probeAfter(probeIntervalMs, failure)
      })
    })
  }

  async #probe(failure: ReadFailure): Promise<void> {
    const { error, repair } = failure
    const result = await error.probe()
    const isMissing = result === 'persists' && error.systemCode === 'ENOENT'
    failure.deletedBelow = isMissing
      ? await this.#context.missingPrefixes.findManuallyDeleted(this.#partition.log)
      : null
    if (this.#readFailure !== failure) return
    if (result === 'resolved') this.#readFailure = null
    if (result === 'persists') failure.isConfirmed = true
    if (result === 'persists' && repair !== null) repair.isConfirmed = true
    this.#onChange()
  }
}
