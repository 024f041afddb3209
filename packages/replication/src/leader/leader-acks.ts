import type { Offset } from '@trimaran/common'
import type { Services } from '../services.ts'
import type { ProducePart } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import { FollowerLags, stallMs } from './follower-lags.ts'
import type { LeaderState } from './leader-state.ts'
import type { ReplicaProgress } from './replica-progress.ts'

export type LeaderAcksServices = Services<'clock' | 'config' | 'emit' | 'links' | 'timers'>

/**
 * A slow follower catches up between two writes, so it stays recorded as incomplete until it has
 * not lagged for this long. Otherwise every record would cost two quorum writes.
 */
const slowEpisodeEndMs = 10_000
/** To complete a reassignment, acks=1 waits for a slow successor whose lag is at most this. */
const successorLagMaxMs = 2_000

/**
 * Decides when a produce with acks=1 is acknowledged. A replica that the metadata allows to be
 * elected cleanly must have every acknowledged record (P29), so a record waits for the followers in
 * the ISR and the ELR.
 *
 * To go on without one that is slow or down, the leader first has the controller record it as
 * incomplete, which excludes it from elections. The leader withdraws that once the follower has
 * caught up. A leader that was replaced without noticing can record nothing, and so acknowledges
 * nothing that its successor lacks.
 */
export class LeaderAcks {
  readonly #context: LeaderAcksServices
  readonly #submitProposal: (partition: Partition) => void
  readonly #lags: FollowerLags
  /** The partitions on which a produce waits, or an in-sync follower is recorded as incomplete. */
  readonly #active = new Set<Partition>()
  #isCheckScheduled = false
  #isStopping = false

  constructor(context: LeaderAcksServices, submitProposal: (partition: Partition) => void) {
    this.#context = context
    this.#submitProposal = submitProposal
    this.#lags = new FollowerLags(
      context.clock,
      context.emit,
      id => context.links.roundTripMs?.(id) ?? 0,
    )
  }

  appliesTo({ image }: Partition): boolean {
    return image.replicas.length > 1 && this.#context.config.acksOneWaitsForFollowers !== false
  }

  /** Registers an appended acks=1 batch, and returns true if it can be acknowledged at once. */
  onAppend(partition: Partition, leader: LeaderState, endOffset: Offset): boolean {
    if (this.appliesTo(partition)) this.#lags.track(partition, leader, endOffset)
    return this.#safeEndOffset(partition, leader) >= endOffset
  }

  /** Delays the acknowledgement until the records below `endOffset` are safe. */
  delayUntilSafe(partition: Partition, endOffset: Offset, part: ProducePart): void {
    partition.ensureWaiters().delayUntilReplicated(endOffset, part)
    const { leading, log } = partition
    if (!leading) return
    if (this.appliesTo(partition)) return this.#review(partition, leading)
    // While it syncs, the flusher reports only the end of the fsync, or a failure.
    if (partition.fsyncsBeforeAck && log.hasPendingWrite)
      log.whenWritten({ onWritten: () => this.advance(partition), onFailed: () => {} })
  }

  advance(partition: Partition): void {
    const { waiters, leading } = partition
    if (!leading) return
    this.#lags.onProgress(partition, leading)
    if (waiters?.awaitsReplication)
      waiters.acknowledgeReplicated(this.#safeEndOffset(partition, leading))
    if (this.#needsReview(partition)) this.#review(partition, leading)
  }

  /** From now on, every partition prepares a successor, like one that `isDraining`. */
  onStopping(): void {
    if (this.#isStopping) return
    this.#isStopping = true
    for (const partition of this.#active) this.advance(partition)
  }

  /** Returns the offset below which acks=1 records may be acknowledged. */
  #safeEndOffset(partition: Partition, leader: LeaderState): Offset {
    let endOffset = partition.durableEndOffset
    // Only flush.messages=1 promises an fsync to acks=1. Any other is for an acks=all write.
    if (!this.appliesTo(partition))
      return partition.config.log.flushMessages === 1 ? endOffset : partition.log.writtenEndOffset
    for (const replica of leader.followerProgress) {
      if (replica.logEndOffset < endOffset && this.#isAwaited(partition, leader, replica))
        endOffset = replica.logEndOffset
    }
    return Math.max(endOffset, leader.highWatermark)
  }

  #isAwaited(partition: Partition, leader: LeaderState, replica: ReplicaProgress): boolean {
    if (!leader.isInMaximalIsr(replica.brokerId)) {
      if (replica.isElectable && !replica.isRecordedIncomplete) return true
      // Under load it would otherwise never have every acknowledged record, and so never join.
      return leader.isAboutToJoin(replica, this.#context.clock.monotonicMs())
    }
    if (!replica.isRecordedIncomplete || !this.#isLagging(leader, replica)) return true
    const lagMs = this.#context.clock.monotonicMs() - replica.lastCaughtUpMs
    if (lagMs <= successorLagMaxMs && blocksReassignment(partition, replica)) return true
    // A damaged leader may need any follower as its successor, and a stopping one needs only one.
    return leader.isDraining || (this.#isStopping && !hasCompleteInSyncFollower(leader))
  }

  #isLagging(leader: LeaderState, replica: ReplicaProgress): boolean {
    if (!this.#lags.isLagging(leader, replica.brokerId)) return false
    replica.laggedMs = this.#context.clock.monotonicMs()
    return true
  }

  #isDraining(leader: LeaderState): boolean {
    return this.#isStopping || leader.isDraining
  }

  #needsReview(partition: Partition): boolean {
    const { leading, waiters } = partition
    if (leading === null) return false
    if (waiters?.awaitsReplication === true && this.appliesTo(partition)) return true
    for (const id of leading.incompleteFollowers) if (leading.isInMaximalIsr(id)) return true
    return false
  }

  /** Proposes to change the recorded replicas, if they are not those that should be. */
  #review(partition: Partition, leader: LeaderState): void {
    this.#active.add(partition)
    this.#scheduleCheck()
    if (leader.isrState.kind !== 'committed') return
    const { followerProgress, incompleteFollowers } = leader
    let hasChanged = false
    for (const replica of followerProgress) {
      const isIncomplete = this.#shouldBeRecorded(partition, leader, replica)
      hasChanged ||=
        isIncomplete !== replica.isRecordedIncomplete ||
        isIncomplete !== incompleteFollowers.includes(replica.brokerId)
    }
    if (!hasChanged) return
    const recorded = followerProgress.filter(each =>
      this.#shouldBeRecorded(partition, leader, each),
    )
    const nowMs = this.#context.clock.monotonicMs()
    leader.proposeIncomplete(
      recorded.map(each => each.brokerId),
      nowMs,
    )
    this.#submitProposal(partition)
  }

  #shouldBeRecorded(partition: Partition, leader: LeaderState, replica: ReplicaProgress): boolean {
    const isInSync = leader.isInMaximalIsr(replica.brokerId)
    if (replica.isRecordedIncomplete && isInSync && blocksReassignment(partition, replica))
      return !leader.hasAcknowledgedRecords(replica)
    // This also keeps an entry, which the next review would otherwise have to propose again.
    if (this.#delaysProduce(partition, leader, replica)) return true
    if (!replica.isRecordedIncomplete) return false
    if (!isInSync || !leader.hasAcknowledgedRecords(replica)) return true
    if (this.#isDraining(leader)) return false
    const nowMs = this.#context.clock.monotonicMs()
    // Only the entry keeps a follower with this much lag in an ISR that needs it.
    if (!leader.isCaughtUp(replica, nowMs)) return true
    const isSlow = this.#lags.isSlow(partition, replica.brokerId)
    return isSlow && nowMs - replica.laggedMs < slowEpisodeEndMs
  }

  /** True if a produce waits, and should go on without this follower. */
  #delaysProduce(partition: Partition, leader: LeaderState, replica: ReplicaProgress): boolean {
    if (partition.waiters?.awaitsReplication !== true || !this.appliesTo(partition)) return false
    if (!leader.isInMaximalIsr(replica.brokerId)) return replica.isElectable
    // If the leader's own disk is late, its followers must stay electable.
    if (replica.logEndOffset >= partition.durableEndOffset) return false
    return !this.#isDraining(leader) && this.#isLagging(leader, replica)
  }

  #scheduleCheck(): void {
    if (this.#isCheckScheduled || this.#active.size === 0) return
    this.#isCheckScheduled = true
    const { clock, timers } = this.#context
    timers.scheduleAt(clock.monotonicMs() + stallMs, () => {
      for (const partition of this.#active) {
        if (partition.leading) this.#lags.detectStalls(partition.leading)
        this.advance(partition)
        if (!this.#needsReview(partition)) this.#active.delete(partition)
      }
      this.#isCheckScheduled = false
      this.#scheduleCheck()
    })
  }
}

const hasCompleteInSyncFollower = (leader: LeaderState): boolean =>
  leader.followerProgress.some(
    each => leader.isInMaximalIsr(each.brokerId) && !each.isRecordedIncomplete,
  )

/**
 * True if a reassignment that removes the leader lacks only a complete successor, and this follower
 * could be one. It would otherwise stay incomplete for as long as records arrive.
 */
function blocksReassignment({ image }: Partition, { brokerId }: ReplicaProgress): boolean {
  const { leader, replicas, removingReplicas, isr } = image
  return (
    removingReplicas.includes(leader) &&
    !removingReplicas.includes(brokerId) &&
    replicas.every(id => removingReplicas.includes(id) || isr.includes(id))
  )
}
