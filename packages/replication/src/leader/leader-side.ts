import { type BrokerId, must, type Offset } from '@trimaran/common'
import { type BrokerImage, includesPartition, type PartitionImage } from '@trimaran/metadata'
import type { FetchPurgatory } from '../consumer/fetch-purgatory.ts'
import type { Services } from '../services.ts'
import { DeletedPrefixes, type DeletedPrefixesServices } from '../repair/deleted-prefixes.ts'
import { IsrRemovals, leaderRemovalPlan } from '../repair/isr-removals.ts'
import type { Flusher } from '../flusher.ts'
import type { IsrState } from '../isr.ts'
import type { Partition } from '../partition.ts'
import { hasLastCopyOfPrefix } from '../removal.ts'
import { tryCompleteDeleteRecords } from './delete-records.ts'
import { FetchSessions, type FetchSessionsServices } from './fetch-sessions.ts'
import { IsrChanges, type IsrChangesServices } from './isr-changes.ts'
import { LeaderAcks, type LeaderAcksServices } from './leader-acks.ts'
import type { LeaderContext } from './leader-context.ts'
import { LeaderState } from './leader-state.ts'
import { SyncPolicy, type SyncPolicyServices } from './sync-policy.ts'
import { UnreachableFollowers, type UnreachableFollowersServices } from './unreachable-followers.ts'

type Context = Services<
  | 'brokerId'
  | 'clock'
  | 'config'
  | 'fullDisks'
  | 'hungDisk'
  | 'partitionLogger'
  | 'table'
  | 'timers'
> &
  FetchSessionsServices &
  IsrChangesServices &
  LeaderAcksServices &
  SyncPolicyServices &
  UnreachableFollowersServices &
  DeletedPrefixesServices

/** How long a write can wait beyond the deadline of a replica that fails to join the ISR. */
const joinCheckMs = 100

/** A class instead of closures, because there is one instance per led partition. */
class PartitionLeaderContext implements LeaderContext {
  readonly unreachable: UnreachableFollowers
  readonly #context: Context
  readonly #partition: Partition
  readonly #syncPolicy: SyncPolicy

  constructor(context: Context, partition: Partition, { unreachable, syncPolicy }: LeaderSide) {
    this.unreachable = unreachable
    this.#syncPolicy = syncPolicy
    this.#context = context
    this.#partition = partition
  }

  get selfId(): BrokerId {
    return this.#context.brokerId
  }

  get acknowledgesLocally(): boolean {
    return this.#context.config.acksOneWaitsForFollowers === false
  }

  get lagTimeMaxMs(): number {
    return this.#context.config.replicaLagTimeMaxMs
  }

  /**
   * A replica in an offline log directory cannot join the ISR, as if its broker were fenced. It
   * keeps its epoch, because a delayed request can still add it after a hung disk resumes.
   */
  broker(brokerId: BrokerId): BrokerImage | undefined {
    const { image } = this.#context.table
    const { topicId, partition } = this.#partition
    const broker = image.brokers.get(brokerId)
    const offline = broker?.logDirState?.offlineReplicas
    const isOffline = broker !== undefined && includesPartition(offline, topicId, partition)
    return isOffline ? { ...broker, fenced: true } : broker
  }

  isDiskFull(brokerId: BrokerId): boolean {
    return this.#context.fullDisks.isFull(brokerId, this.#partition)
  }

  commitLimit(isrState: IsrState): Offset {
    const { syncedEndOffset } = this.#partition.log
    const requiredEndOffset = this.#syncPolicy.syncEndOffset(this.#partition, isrState)
    return syncedEndOffset < requiredEndOffset ? syncedEndOffset : Infinity
  }

  areReadsStalled(): boolean {
    return this.#context.hungDisk?.areReadsStalled(this.#partition.log.logDirectory) === true
  }
}

/**
 * Runs the partitions that this broker leads. Each method passes one event to the partition's
 * `LeaderState`, which decides, and then calls `applyDecisions`, which acts: it sends ISR changes
 * and raises the high watermark.
 */
export class LeaderSide {
  /** Handles leaders whose oldest segments were deleted manually. */
  readonly deletedPrefixes: DeletedPrefixes
  readonly sessions: FetchSessions
  readonly isrChanges: IsrChanges
  readonly isrRemovals: IsrRemovals
  readonly acks: LeaderAcks
  readonly syncPolicy: SyncPolicy
  readonly unreachable: UnreachableFollowers
  /** The partitions on which a DeleteRecords request waits for followers. */
  readonly awaitingDeleteRecords = new Set<Partition>()
  /**
   * Leader partitions with fewer in-sync than assigned replicas. Their ISR can change over time or
   * when a broker returns.
   */
  readonly underReplicated = new Set<Partition>()
  readonly #awaitingJoin = new Set<Partition>()
  readonly #context: Context
  readonly #fetchPurgatory: FetchPurgatory
  readonly #flusher: Flusher

  constructor(context: Context, fetchPurgatory: FetchPurgatory, flusher: Flusher) {
    this.#context = context
    this.#fetchPurgatory = fetchPurgatory
    this.#flusher = flusher
    this.isrRemovals = new IsrRemovals(context)
    this.deletedPrefixes = new DeletedPrefixes(context, this.isrRemovals, ({ followerPositions }) =>
      this.sessions.wakeSoon(followerPositions),
    )
    this.isrChanges = new IsrChanges(context, partition => this.applyDecisions(partition))
    this.sessions = new FetchSessions(context)
    this.acks = new LeaderAcks(context, partition => this.#submitProposal(partition))
    this.syncPolicy = new SyncPolicy(context)
    this.unreachable = new UnreachableFollowers(context, () => this.tickUncommitted())
  }

  /**
   * Carries out what the `LeaderState` has decided. This is the one place where records become
   * committed.
   */
  applyDecisions(partition: Partition): void {
    const { leading } = partition
    if (!leading) return
    if (leading.isUnderReplicated) this.underReplicated.add(partition)
    else this.underReplicated.delete(partition)
    if (leading.awaitsJoiningReplica) this.#scheduleJoinCheck(partition)
    this.deletedPrefixes.transferIfNeeded(partition, leading)
    this.#submitProposal(partition)
    this.#syncIfExposed(partition, leading)
    this.acks.advance(partition)
    if (!partition.raiseHighWatermark(leading.highWatermark)) return
    partition.waiters?.acknowledgeCommitted(partition.highWatermark)
    this.#fetchPurgatory.wake(partition)
    this.sessions.wakeSoon(partition.followerPositions)
  }

  #submitProposal(partition: Partition): void {
    const proposal = partition.leading?.takeProposal()
    if (proposal) this.isrChanges.submit(partition, proposal)
  }

  /** Syncs the records that relied on a replica on another machine, once there is none. */
  #syncIfExposed(partition: Partition, { isrState }: LeaderState): void {
    const endOffset = this.syncPolicy.syncEndOffset(partition, isrState)
    if (endOffset <= partition.syncEndOffset) return
    partition.syncEndOffset = endOffset
    if (partition.fsyncsBeforeAck) this.#flusher.request(partition)
    this.sessions.wake(partition.followerPositions)
  }

  #scheduleJoinCheck(partition: Partition): void {
    const { clock, timers } = this.#context
    if (this.#awaitingJoin.size === 0) {
      timers.scheduleAt(clock.monotonicMs() + joinCheckMs, () => {
        const partitions = [...this.#awaitingJoin]
        this.#awaitingJoin.clear()
        this.tick(partitions)
      })
    }
    this.#awaitingJoin.add(partition)
  }

  /**
   * Records were appended to the log. The followers may fetch them while the leader's own disk
   * still writes.
   */
  onAppend(partition: Partition, nowMs: number, isWideProduce = false): void {
    partition.leading?.onAppend(partition.logEndOffset, partition.durableEndOffset, nowMs)
    this.unreachable.scheduleCheck()
    if (partition.needsFlushBeforeAck) this.#flusher.request(partition)
    if (isWideProduce) this.sessions.wakeInChunks(partition.followerPositions, nowMs)
    else this.sessions.wake(partition.followerPositions)
    this.applyDecisions(partition)
  }

  /** The leader's own disk has written or synced more records. */
  onWrittenOrSynced(partition: Partition): void {
    partition.waiters?.acknowledgeDurable(partition.durableEndOffset)
    partition.leading?.onWrittenOrSynced(
      partition.durableEndOffset,
      this.#context.clock.monotonicMs(),
    )
    this.applyDecisions(partition)
  }

  lead(partition: Partition, image: PartitionImage): void {
    const context = this.#context
    const { log } = partition
    partition.image = image
    // The log does not record `acks`, so any inherited record may have been written with acks=all.
    partition.acksAllEndOffset = log.logEndOffset
    if (image.recovering) partition.uncleanEpoch = image.leaderEpoch
    this.deletedPrefixes.onElected(partition)
    partition.leading = new LeaderState({
      context: new PartitionLeaderContext(context, partition, this),
      image,
      logEndOffset: log.logEndOffset,
      durableEndOffset: partition.durableEndOffset,
      highWatermark: partition.highWatermark,
      minInsyncReplicas: this.#currentMinIsr(partition),
      nowMs: context.clock.monotonicMs(),
    })
    if (partition.fsyncsBeforeAck) this.#flusher.request(partition)
    this.wakeReaders(partition)
  }

  /**
   * Roles change before configs do. If the same metadata raised the minimum ISR, the old value
   * would let the high watermark pass a member of the ELR.
   */
  #currentMinIsr({ topicName }: Partition): number {
    const { config, table } = this.#context
    return config.topic(table.image, topicName).minInsyncReplicas
  }

  /** The ISR or the replicas have changed within the leader epoch. */
  onMetadata(partition: Partition, image: PartitionImage): void {
    const leader = must(partition.leading, 'this broker is not the partition leader')
    partition.image = image
    const before = leader.partitionEpoch
    const sizeBefore = leader.isrState.isr.size
    const nowMs = this.#context.clock.monotonicMs()
    leader.onMetadata(image, nowMs, this.#currentMinIsr(partition))
    if (leader.partitionEpoch !== before) this.isrChanges.withdraw(partition)
    this.isrChanges.onCommitted(partition, leader, sizeBefore)
    this.applyDecisions(partition)
    tryCompleteDeleteRecords(partition, this.#context.table.image)
    // The set of replicas may have changed, so positions that waited for metadata are read again.
    this.sessions.wake(partition.followerPositions)
  }

  /**
   * Ends the leadership, and fails all delayed requests. Whether their records survive depends on
   * the next leader.
   */
  resign(partition: Partition, errorCode: number): void {
    if (!partition.leading) return
    // Only a leader knows whether the other replicas lack its oldest records, so remember that.
    partition.mayHaveLastCopyOfPrefix = hasLastCopyOfPrefix(partition, partition.replicas)
    partition.leading = null
    this.isrChanges.withdraw(partition)
    this.underReplicated.delete(partition)
    this.deletedPrefixes.onResigned(partition)
    partition.waiters?.failProduces(errorCode)
    partition.waiters?.failDeletions(errorCode)
    this.wakeReaders(partition)
  }

  onConfigChange(partition: Partition): void {
    partition.leading?.setMinInsyncReplicas(
      partition.config.minInsyncReplicas,
      this.#context.clock.monotonicMs(),
    )
    if (partition.leading && partition.fsyncsBeforeAck) this.#flusher.request(partition)
    this.applyDecisions(partition)
  }

  onBrokersChange(): void {
    this.sessions.closeDeparted()
    this.tick(this.underReplicated)
    this.isrChanges.retryNow()
    for (const partition of this.awaitingDeleteRecords)
      tryCompleteDeleteRecords(partition, this.#context.table.image)
  }

  /** Checks which followers have to leave or may join the ISR by now. */
  tick(partitions: Iterable<Partition>): void {
    const nowMs = this.#context.clock.monotonicMs()
    for (const partition of partitions) {
      partition.leading?.tick(nowMs)
      this.applyDecisions(partition)
      if (partition.leading?.shouldTransferLeadership === true) this.#leaveFullDisk(partition)
    }
  }

  /** Checks the partitions in which records wait for replication. */
  tickUncommitted(): void {
    const partitions = [...this.#context.table]
    this.tick(partitions.filter(each => each.leading && each.highWatermark < each.logEndOffset))
  }

  #leaveFullDisk(partition: Partition): void {
    const { topicId, leaderEpoch } = partition
    const message = 'transferring leadership because the disk is full'
    this.#context.partitionLogger.log(message, partition, () => ({ leaderEpoch }))
    const plan = () =>
      partition.leading?.shouldTransferLeadership === true
        ? leaderRemovalPlan(partition.leading, null)
        : null
    this.isrRemovals.request({ topicId, partition: partition.partition, cause: 'diskFull', plan })
  }

  /**
   * The role or the log start has changed, so the delayed fetches of followers and consumers are
   * read again.
   */
  wakeReaders(partition: Partition): void {
    this.applyDecisions(partition)
    this.sessions.wake(partition.followerPositions)
    this.#fetchPurgatory.wake(partition)
  }

  stop(): void {
    this.#awaitingJoin.clear()
    this.unreachable.stop()
    this.isrChanges.stop()
    this.isrRemovals.stop()
    this.sessions.stop()
  }
}
