import {
  assert,
  type BrokerEpoch,
  type BrokerId,
  type LeaderEpoch,
  must,
  type Offset,
  type PartitionEpoch,
} from '@trimaran/common'
import type { IsrShrinkReason, PartitionImage } from '@trimaran/metadata'
import { effectiveMinIsr } from '@trimaran/metadata/min-isr'
import { errorCodes } from '@trimaran/protocol'
import { committedIsr, isInIsrOrElr, type IsrState, maximalIsr, proposedIsr } from '../isr.ts'
import type { AlterPartitionResponse, IsrProposal, LeaderContext } from './leader-context.ts'
import {
  type FollowerFetch,
  newProgress,
  recordCatchUpLag,
  recordFetch,
  recordJoin,
  type ReplicaProgress,
} from './replica-progress.ts'

export interface LeaderStateOptions {
  readonly context: LeaderContext
  readonly image: PartitionImage
  readonly logEndOffset: Offset
  /**
   * The leader's own disk has the records below this offset. Only these count for the high
   * watermark.
   */
  readonly durableEndOffset: Offset
  /** The high watermark that this replica knew as a follower, or has from its checkpoint. */
  readonly highWatermark: Offset
  readonly minInsyncReplicas: number
  readonly nowMs: number
}

/** A controller of 0.7.0 accepts a list of incomplete replicas without recording it. */
const incompleteRetryMs = 1_000

const noReplicas: readonly BrokerId[] = []

/**
 * The leader state of one partition for one leader epoch. It decides which replicas are in sync and
 * which records are committed. It never touches the log: its owner supplies the log end offset, and
 * after every call reads `highWatermark` and takes any proposal.
 *
 * The high watermark is the lowest log end offset among the maximal ISR and the replicas that are
 * about to join. The maximal ISR includes every replica that the controller may consider in sync,
 * even if it was only proposed. A replica's offset counts only once it has fetched in this epoch.
 * The high watermark advances only while the ISR is large enough (KIP-966), and never decreases.
 */
export class LeaderState {
  /**
   * The log end at the election. A replica that fetched up to here has everything that earlier
   * leaders committed.
   */
  readonly epochStartOffset: Offset
  /** Set while a damaged leader lets its incomplete followers catch up, so that one can lead. */
  isDraining = false
  readonly #context: LeaderContext
  /** There are only a few other replicas, so searching an array is cheaper than a map. */
  #followers: readonly ReplicaProgress[] = []
  #image: PartitionImage
  #partitionEpoch: PartitionEpoch
  #state: IsrState
  #maximal: ReadonlySet<BrokerId>
  #minInsyncReplicas: number
  #logEndOffset: Offset
  #durableEndOffset: Offset
  #highWatermark: Offset
  /**
   * Where the high watermark would be if it did not wait for the leader's fsync. A follower must
   * have reached this to join the ISR, or one that has just been removed would return at once.
   */
  #joinOffset: Offset
  /** This leader or an earlier one may have acknowledged any record below this offset. */
  #acknowledgedEndOffset: Offset
  #nextIncompleteProposalMs = -Infinity
  #proposal: IsrProposal | null = null
  #awaitsJoiningReplica = false

  constructor(options: LeaderStateOptions) {
    const { context, image } = options
    const { selfId } = context
    assert(image.leader === selfId, 'the metadata does not name this broker as the leader')
    assert(image.isr.includes(selfId), 'the leader is not in the ISR')
    this.#context = context
    this.#image = image
    this.epochStartOffset = options.logEndOffset
    this.#partitionEpoch = image.partitionEpoch
    this.#minInsyncReplicas = options.minInsyncReplicas
    this.#logEndOffset = options.logEndOffset
    this.#durableEndOffset = options.durableEndOffset
    this.#highWatermark = this.#joinOffset = options.highWatermark
    this.#acknowledgedEndOffset = options.logEndOffset
    this.#state = committedIsr(image.isr)
    this.#maximal = maximalIsr(this.#state)
    this.#updateReplicas(image, options.nowMs)
    this.#onNewerImage()
    this.#advanceHighWatermark(options.nowMs)
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#image.leaderEpoch
  }
  get partitionEpoch(): PartitionEpoch {
    return this.#partitionEpoch
  }
  get isrState(): IsrState {
    return this.#state
  }
  get highWatermark(): Offset {
    return this.#highWatermark
  }
  get logEndOffset(): Offset {
    return this.#logEndOffset
  }
  /**
   * The ELR is complete only if the high watermark does not advance. Adding replicas thus count
   * while there may be an ELR: the controller may have completed the reassignment in a change whose
   * metadata has not arrived.
   */
  get effectiveMinIsr(): number {
    const { replicas, elr, partitionEpoch } = this.#image
    const mayHaveElr = (elr?.length ?? 0) > 0 || partitionEpoch < this.#partitionEpoch
    return effectiveMinIsr(this.#minInsyncReplicas, mayHaveElr ? { replicas } : this.#image)
  }
  get hasEnoughReplicas(): boolean {
    return this.#state.isr.size >= this.effectiveMinIsr
  }
  get isUnderReplicated(): boolean {
    return this.#state.isr.size < this.#image.replicas.length
  }
  /** True while a replica outside the ISR holds back the high watermark. `tick` ends that wait. */
  get awaitsJoiningReplica(): boolean {
    return this.#awaitsJoiningReplica
  }
  get followerProgress(): readonly ReplicaProgress[] {
    return this.#followers
  }

  /** The followers that the metadata excludes from elections: they may lack acks=1 records. */
  get incompleteFollowers(): readonly BrokerId[] {
    return this.#image.incompleteReplicas ?? noReplicas
  }

  hasAcknowledgedRecords({ logEndOffset }: ReplicaProgress): boolean {
    return logEndOffset >= this.#acknowledgedEndOffset
  }

  onAcknowledged(endOffset: Offset): void {
    if (this.#context.acknowledgesLocally === true) return
    if (endOffset > this.#acknowledgedEndOffset) this.#acknowledgedEndOffset = endOffset
  }

  /**
   * Proposes a new list of incomplete replicas, unless another change is unresolved. An added
   * replica counts as recorded only once the metadata shows it. A removed one stops counting at
   * once and until the next partition epoch, because the proposal may commit at any time.
   */
  proposeIncomplete(incomplete: readonly BrokerId[], nowMs: number): void {
    const { kind, isr } = this.#state
    if (kind !== 'committed' || this.#image.partitionEpoch < this.#partitionEpoch) return
    if (nowMs < this.#nextIncompleteProposalMs) return
    this.#nextIncompleteProposalMs = nowMs + incompleteRetryMs
    for (const replica of this.#followers)
      replica.isRecordedIncomplete &&= incomplete.includes(replica.brokerId)
    this.#propose({ kind: 'pendingIncomplete', isr, incomplete })
  }

  /**
   * True if this leader's disk is full and enough other replicas can continue without it. All must
   * be complete, because the one with free space may be needed.
   */
  get shouldTransferLeadership(): boolean {
    const { kind, isr } = this.#state
    if (kind !== 'committed' || !this.#isDiskFull(this.#context.selfId)) return false
    const members = this.#followers.filter(({ brokerId }) => isr.has(brokerId))
    if (members.some(each => this.incompleteFollowers.includes(each.brokerId))) return false
    const withSpace = members.filter(({ brokerId }) => !this.#isDiskFull(brokerId))
    return withSpace.length >= this.effectiveMinIsr
  }

  #isDiskFull(brokerId: BrokerId): boolean {
    return this.#context.isDiskFull?.(brokerId) === true
  }

  #progressOf(brokerId: BrokerId): ReplicaProgress | undefined {
    for (const other of this.#followers) if (other.brokerId === brokerId) return other
    return undefined
  }

  /**
   * True if the replica's log is known to agree with this one below the high watermark: it is in
   * the ISR or the ELR, or this incarnation has fetched in this leader epoch.
   */
  trustsLogOf(brokerId: BrokerId, brokerEpoch: BrokerEpoch): boolean {
    if (this.#maximal.has(brokerId) || isInIsrOrElr(this.#image, brokerId)) return true
    return this.#progressOf(brokerId)?.brokerEpoch === brokerEpoch
  }

  /** True if the high watermark cannot pass this replica. */
  isInMaximalIsr(brokerId: BrokerId): boolean {
    return this.#maximal.has(brokerId)
  }

  /**
   * Returns the ISR change that was proposed since the last call, if any. At most one is pending at
   * a time.
   */
  takeProposal(): IsrProposal | null {
    const proposal = this.#proposal
    this.#proposal = null
    return proposal
  }

  onAppend(logEndOffset: Offset, durableEndOffset: Offset, nowMs: number): void {
    assert(logEndOffset >= this.#logEndOffset, 'a leader must not truncate its log')
    // Fetches list only changed partitions, so a replica that had everything before this append was
    // caught up until now.
    for (const replica of this.#followers) {
      if (replica.logEndOffset >= this.#logEndOffset) replica.lastCaughtUpMs = nowMs
    }
    this.#logEndOffset = logEndOffset
    this.#removeUnreachable(nowMs)
    this.onWrittenOrSynced(durableEndOffset, nowMs)
  }

  /**
   * A write or fsync has completed, so more of the leader's own log counts toward the high
   * watermark.
   */
  onWrittenOrSynced(endOffset: Offset, nowMs: number): void {
    assert(endOffset <= this.#logEndOffset, 'the durable end offset exceeds the log end offset')
    if (endOffset > this.#durableEndOffset) this.#durableEndOffset = endOffset
    this.#advanceHighWatermark(nowMs)
  }

  /**
   * A replica has fetched at `fetchOffset` in this leader epoch, and its log agrees with the
   * leader's up to there. Returns false if the fetch does not count: the broker is not a replica,
   * or has restarted since (KIP-903).
   */
  onFollowerFetch(brokerId: BrokerId, fetch: FollowerFetch, nowMs: number): boolean {
    const replica = this.#progressOf(brokerId)
    if (!replica || fetch.brokerEpoch < replica.brokerEpoch) return false
    assert(fetch.fetchOffset <= this.#logEndOffset, 'a follower must not be ahead of its leader')
    const { hasLostLog, lagMs } = recordFetch(replica, fetch, this.#logEndOffset, nowMs)
    const { hasBacklog = false } = fetch
    if (lagMs !== null && !this.#maximal.has(brokerId))
      recordCatchUpLag(replica, { lagMs, hasBacklog }, this.#context.lagTimeMaxMs, nowMs)
    if (hasLostLog && this.#state.kind === 'committed') this.#removeReplicasWithLostLog()
    this.#expand(replica, nowMs)
    this.#advanceHighWatermark(nowMs)
    return true
  }

  /** Rechecks the ISR. Called periodically, and when brokers register, unregister or are fenced. */
  tick(nowMs: number): void {
    this.#shrink(nowMs)
    this.#removeUnreachable(nowMs)
    for (const replica of this.#followers) this.#expand(replica, nowMs)
    this.#advanceHighWatermark(nowMs)
  }

  /**
   * Proposes to remove the unreachable followers that block a write (P27). That costs a candidate
   * for elections, so it happens only if the remaining replicas can then commit (P28).
   */
  #removeUnreachable(nowMs: number): void {
    const { unreachable } = this.#context
    const { kind, isr } = this.#state
    if (unreachable?.hasSuspects !== true || kind !== 'committed') return
    const suspects = this.#followers.filter(
      ({ brokerId }) => isr.has(brokerId) && unreachable.isSuspected(brokerId),
    )
    if (isr.size - suspects.length < this.effectiveMinIsr) return
    const blocking = suspects.filter(({ logEndOffset }) => logEndOffset < this.#logEndOffset)
    const removing = blocking.map(each => each.brokerId).filter(id => unreachable.isConfirmed(id))
    if (removing.length === 0 || this.#context.areReadsStalled?.() === true) return
    this.#proposeShrink(new Set(removing), nowMs)
  }

  /**
   * Applies a partition change within the leader epoch. Metadata older than the controller's last
   * response is ignored. `minIsr` comes from the same metadata, and applies together with its ISR.
   */
  onMetadata(image: PartitionImage, nowMs: number, minIsr = this.#minInsyncReplicas): void {
    this.#minInsyncReplicas = minIsr
    assert(
      image.leaderEpoch === this.leaderEpoch,
      'cannot apply metadata from another leader epoch',
    )
    if (image.partitionEpoch < this.#partitionEpoch) return
    const isNewer = image.partitionEpoch > this.#image.partitionEpoch
    this.#image = image
    this.#updateReplicas(image, nowMs)
    if (isNewer) this.#onNewerImage()
    if (image.partitionEpoch > this.#partitionEpoch) this.#commit(image, nowMs)
    this.#advanceHighWatermark(nowMs)
  }

  /**
   * A replica outside the ISR and the ELR (eligible leader replicas, KIP-966) may have been removed
   * because it lost its log. A fetch sent before it saw its removal must not add it back (see
   * `#expand`). A metadata delta can merge several changes and does not show which replicas just
   * left, so all outside replicas are marked.
   */
  #onNewerImage(): void {
    const image = this.#image
    this.#nextIncompleteProposalMs = -Infinity
    for (const replica of this.#followers) {
      replica.isElectable = isInIsrOrElr(image, replica.brokerId)
      replica.isRecordedIncomplete = this.incompleteFollowers.includes(replica.brokerId)
      if (!replica.isElectable) replica.leftInPartitionEpoch = image.partitionEpoch
    }
  }

  setMinInsyncReplicas(minInsyncReplicas: number, nowMs: number): void {
    this.#minInsyncReplicas = minInsyncReplicas
    this.#advanceHighWatermark(nowMs)
  }

  /**
   * Handles the controller's response to a proposal. `isOnlyAttempt` means that no earlier attempt
   * can still reach a controller. On 'retry' the outcome is unknown: the change stays pending, and
   * the caller resends the proposal until a response or the metadata resolves it.
   */
  onResponse(
    proposal: IsrProposal,
    response: AlterPartitionResponse,
    isOnlyAttempt: boolean,
    nowMs: number,
  ): 'committed' | 'rejected' | 'retry' | 'stale' {
    // The metadata arrived before this response and already resolved the proposal.
    if (this.#state.kind === 'committed' || proposal.partitionEpoch !== this.#partitionEpoch)
      return 'stale'
    switch (response.errorCode) {
      case errorCodes.NONE:
        if (response.leaderEpoch !== this.leaderEpoch) return 'retry'
        if (response.partitionEpoch < this.#partitionEpoch) return 'retry'
        this.#commit(response, nowMs)
        this.#advanceHighWatermark(nowMs)
        return 'committed'
      case errorCodes.INELIGIBLE_REPLICA:
      case errorCodes.OPERATION_NOT_ATTEMPTED:
        if (!isOnlyAttempt && this.#mayStillBeCommitted(proposal)) return 'retry'
        this.#state = { kind: 'committed', isr: this.#state.isr }
        this.#maximal = maximalIsr(this.#state)
        this.#advanceHighWatermark(nowMs)
        return 'rejected'
      default:
        // This includes stale epochs: either newer metadata is coming, or the response is from a
        // deposed controller. After NEW_LEADER_ELECTED, which completes a reassignment, the new
        // metadata ends this leadership.
        return 'retry'
    }
  }

  #commit(
    { isr, partitionEpoch }: Pick<PartitionImage, 'isr' | 'partitionEpoch'>,
    nowMs: number,
  ): void {
    assert(isr.includes(this.#context.selfId), 'the leader is not in the new ISR')
    for (const replica of this.#followers) {
      const hasLeft = this.#maximal.has(replica.brokerId) && !isr.includes(replica.brokerId)
      if (hasLeft) replica.leftInPartitionEpoch = partitionEpoch
      replica.isElectable ||= isr.includes(replica.brokerId)
      if (isr.includes(replica.brokerId) && !this.#state.isr.has(replica.brokerId))
        recordJoin(replica, nowMs)
    }
    this.#partitionEpoch = partitionEpoch
    this.#state = committedIsr(isr)
    this.#maximal = maximalIsr(this.#state)
    this.#proposal = null
    this.#removeReplicasWithLostLog()
  }

  /**
   * Proposes to remove ISR members that have lost their log: without all committed records they
   * must not lead.
   */
  #removeReplicasWithLostLog(): void {
    const { isr } = this.#state
    const removing = new Set<BrokerId>()
    for (const { brokerId, logEndOffset } of this.#followers) {
      if (logEndOffset >= 0 && logEndOffset < this.#highWatermark && isr.has(brokerId))
        removing.add(brokerId)
    }
    if (removing.size > 0) this.#proposeShrink(removing, null)
  }

  #updateReplicas({ replicas, isr }: PartitionImage, nowMs: number): void {
    const selfId = this.#context.selfId
    this.#followers = replicas
      .filter(brokerId => brokerId !== selfId)
      .map(brokerId => this.#progressOf(brokerId) ?? newProgress(brokerId, isr, nowMs))
  }

  isCaughtUp(replica: ReplicaProgress, nowMs: number): boolean {
    return (
      replica.logEndOffset === this.#logEndOffset ||
      nowMs - replica.lastCaughtUpMs <= this.#context.lagTimeMaxMs
    )
  }

  #shrink(nowMs: number): void {
    if (this.#context.areReadsStalled?.() === true) return
    if (this.#state.kind !== 'committed') return
    const removing = new Set<BrokerId>()
    for (const brokerId of this.#state.isr) {
      const replica = this.#progressOf(brokerId)
      if (replica && !this.isCaughtUp(replica, nowMs)) removing.add(brokerId)
    }
    this.#keepSlowReplicas(removing, nowMs)
    this.#addFullDiskReplicas(removing)
    if (removing.size === 0) return
    this.#proposeShrink(removing, nowMs)
  }

  /**
   * acks=1 producers can outrun a working follower for good. Removing one that the ISR needs would
   * only reject acks=all writes and stop the consumers, until it rejoins a moment later.
   */
  #keepSlowReplicas(removing: Set<BrokerId>, nowMs: number): void {
    for (const { brokerId, isRecordedIncomplete, advancedMs } of this.#followers) {
      if (this.#state.isr.size - removing.size >= this.effectiveMinIsr) return
      if (isRecordedIncomplete && nowMs - advancedMs <= this.#context.lagTimeMaxMs)
        removing.delete(brokerId)
    }
  }

  /** `nowMs` is null if the replicas have lost their logs. */
  #proposeShrink(removing: ReadonlySet<BrokerId>, nowMs: number | null): void {
    const { isr } = this.#state
    const first = [...isr].find(brokerId => removing.has(brokerId))
    const replica = first === undefined ? undefined : this.#progressOf(first)
    this.#propose(
      { kind: 'pendingShrink', isr, removing },
      replica && this.#shrinkReason(replica, nowMs),
    )
  }

  #shrinkReason(replica: ReplicaProgress, nowMs: number | null): IsrShrinkReason {
    const { brokerId, logEndOffset, lastCaughtUpMs } = replica
    const lagRecords = logEndOffset < 0 ? null : this.#logEndOffset - logEndOffset
    if (nowMs === null) return { reason: 'lostLog', lagMs: null, lagRecords }
    const lagMs = Number.isFinite(lastCaughtUpMs) ? Math.round(nowMs - lastCaughtUpMs) : null
    if (this.#context.unreachable?.isConfirmed(brokerId) === true)
      return { reason: 'lagging', lagMs, lagRecords, isUnreachable: true }
    return { reason: this.#isDiskFull(brokerId) ? 'diskFull' : 'lagging', lagMs, lagRecords }
  }

  /** Followers with a full disk are removed only if that lets the partition accept writes again. */
  #addFullDiskReplicas(removing: Set<BrokerId>): void {
    if (this.#isDiskFull(this.#context.selfId)) return
    const staying = [...this.#state.isr].filter(brokerId => !removing.has(brokerId))
    const full = staying.filter(brokerId => this.#isDiskFull(brokerId))
    if (staying.length - full.length < this.effectiveMinIsr) return
    for (const brokerId of full) removing.add(brokerId)
  }

  /**
   * A replica may join once its current, unfenced incarnation has reached the high watermark and
   * the start of this epoch. That fetch must be newer than its last removal from the ISR or ELR,
   * which may have been for a lost log. It must also have every acknowledged record, or be recorded
   * as incomplete, which is worth a quorum write only if nothing can be committed without it.
   */
  #expand(replica: ReplicaProgress, nowMs: number): void {
    const { brokerId } = replica
    if (replica.partitionEpoch < replica.leftInPartitionEpoch) return
    if (this.#state.kind !== 'committed' || this.#state.isr.has(brokerId)) return
    if (replica.logEndOffset < 0 || replica.logEndOffset < this.#joinOffset) return
    if (replica.logEndOffset < this.epochStartOffset) return
    if (!this.#isEligible(brokerId, replica.brokerEpoch)) return
    if (replica.isRecordedIncomplete || this.hasAcknowledgedRecords(replica))
      this.#propose({ kind: 'pendingExpand', isr: this.#state.isr, adding: brokerId })
    else if (!this.hasEnoughReplicas)
      this.proposeIncomplete([...new Set(this.incompleteFollowers).add(brokerId)], nowMs)
  }

  #propose(state: IsrState, shrinkReason?: IsrShrinkReason): void {
    this.#state = state
    this.#maximal = maximalIsr(state)
    this.#proposal = {
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      newIsr: proposedIsr(state).map(brokerId => ({
        brokerId,
        brokerEpoch: this.#progressOf(brokerId)?.brokerEpoch ?? -1,
      })),
      ...(shrinkReason && { shrinkReason }),
      ...(state.kind === 'pendingIncomplete' && { incompleteReplicas: state.incomplete }),
    }
  }

  #advanceHighWatermark(nowMs: number): void {
    this.#awaitsJoiningReplica = false
    if (!this.hasEnoughReplicas) return
    let committed = this.#durableEndOffset
    for (const brokerId of this.#maximal) {
      if (brokerId === this.#context.selfId) continue
      const replica = must(this.#progressOf(brokerId), 'an ISR member is not an assigned replica')
      committed = Math.min(committed, replica.logEndOffset)
    }
    if (committed <= this.#highWatermark) return
    for (const replica of this.#followers) {
      if (this.#maximal.has(replica.brokerId) || !this.isAboutToJoin(replica, nowMs)) continue
      if (replica.logEndOffset < committed) this.#awaitsJoiningReplica = true
      committed = Math.min(committed, replica.logEndOffset)
    }
    this.#joinOffset = Math.max(this.#joinOffset, committed)
    committed = Math.min(committed, this.#context.commitLimit?.(this.#state) ?? Infinity)
    if (committed > this.#highWatermark) this.#highWatermark = committed
  }

  /**
   * True if the metadata has the broker in this incarnation, unfenced and not shutting down
   * (KIP-841, KIP-903).
   */
  #isEligible(brokerId: BrokerId, brokerEpoch: BrokerEpoch): boolean {
    // A replica with a full disk joins only an ISR that cannot commit without it.
    if (this.hasEnoughReplicas && this.#isDiskFull(brokerId)) return false
    const broker = this.#context.broker(brokerId)
    return broker?.epoch === brokerEpoch && !broker.fenced && !broker.inControlledShutdown
  }

  /**
   * True if an earlier attempt to add a replica may still succeed, in which case the high watermark
   * must keep waiting for that replica. A late shrink is harmless, and the controller rejects a
   * replica that has restarted since.
   */
  #mayStillBeCommitted(proposal: IsrProposal): boolean {
    const state = this.#state
    if (state.kind !== 'pendingExpand') return false
    const adding = proposal.newIsr.find(({ brokerId }) => brokerId === state.adding)
    return (
      adding !== undefined && this.#context.broker(adding.brokerId)?.epoch === adding.brokerEpoch
    )
  }

  /**
   * True for a replica outside the ISR that has nearly caught up. The high watermark waits for it,
   * because under load the replica might otherwise never reach it and so never join.
   */
  isAboutToJoin(replica: ReplicaProgress, nowMs: number): boolean {
    return (
      !replica.isThrottled &&
      replica.logEndOffset >= this.epochStartOffset &&
      nowMs <= (replica.catchUp?.joinDeadlineMs ?? -Infinity) &&
      this.#isEligible(replica.brokerId, replica.brokerEpoch)
    )
  }
}
