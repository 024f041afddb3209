import {
  assert,
  type BrokerId,
  type ClusterError,
  type LeaderEpoch,
  type Offset,
  type TopicId,
} from '@trimaran/common'
import type { EpochStart, PartitionLog, ProducerEntry } from '@trimaran/log'
import {
  emptyRemoteLog,
  hasRemoteRecords,
  type PartitionImage,
  type RemoteLog,
} from '@trimaran/metadata'
import { effectiveMinIsr } from '@trimaran/metadata/min-isr'
import { endOffsetAtLeader, type EpochEnd } from './epoch-ends.ts'
import type { FollowerState } from './follower/follower-state.ts'
import type { FollowerPosition } from './leader/follower-position.ts'
import type { LeaderState } from './leader/leader-state.ts'
import { PartitionWaiters } from './partition-waiters.ts'
import { healthy, type OpenHealth } from './repair/replica-health.ts'
import { remoteEpochAt, withRemoteEpochs } from './tier/remote-epochs.ts'
import type { CurrentLeader, HostedPartition, TopicReplicaConfig } from './types.ts'

const noPositions: readonly FollowerPosition[] = []

/**
 * A replica on this broker: its log, its role in the current leader epoch, its high watermark, and
 * its delayed requests. At most one of `leading` and `following` is set. Both are null while the
 * partition has no leader or after the log has failed.
 */
export class Partition implements HostedPartition {
  readonly log: PartitionLog
  /** The broker's partitions whose high watermark has moved since the last checkpoint. */
  readonly #awaitingCheckpoint: Set<Partition>
  image: PartitionImage
  config: TopicReplicaConfig
  /** The metadata of the partition's records in tiered storage. Null if it was never tiered. */
  remote: RemoteLog | null = null
  leading: LeaderState | null = null
  following: FollowerState | null = null
  /**
   * A leader whose oldest segments were deleted manually may have to transfer leadership to a
   * replica that still has them (repair/deleted-prefixes.ts). Until that is decided, it is either
   * on `standby` and serves only followers, or `draining` and rejects writes with acks=0 and
   * acks=1.
   */
  servingMode: 'full' | 'standby' | 'draining' = 'full'
  health: OpenHealth = healthy
  /**
   * The followers' positions, one per fetch session with this partition. A new array replaces it at
   * each change.
   */
  followerPositions: readonly FollowerPosition[] = noPositions
  /** The delayed requests. Null until there is one, which never happens on most partitions. */
  waiters: PartitionWaiters | null = null
  isFlushing = false
  /** The end of the last batch that this process acknowledged with acks=1 as the leader. */
  acknowledgedEndOffset: Offset = 0
  /** On the leader: no record from this offset on was written with acks=all. */
  acksAllEndOffset: Offset = 0
  /**
   * The records below this offset count as stored only after an fsync. The leader decides this
   * (`SyncPolicy`), and sends it to the followers.
   */
  syncEndOffset: Offset = 0
  /**
   * True if the oldest segments were deleted manually while this process was running. The log is
   * then not replicated again, because the leader may have lost the same files without noticing
   * yet.
   */
  hasLostPrefixSinceStartup = false
  /**
   * True if, at the last comparison, this log had records that other replicas are missing because
   * their segments were deleted manually. The flag survives fetch errors and leader changes, which
   * can precede the replica's removal.
   */
  mayHaveLastCopyOfPrefix = false
  /** The latest epoch in which this replica won an unclean election. */
  uncleanEpoch: LeaderEpoch = -1
  /** The latest epoch in which this replica led an unverified log. */
  unverifiedEpoch: LeaderEpoch = -1
  /** True until the high watermark first rises. A kill leaves a checkpoint that is seconds old. */
  isHighWatermarkFromCheckpoint: boolean
  /**
   * True until a log from a previous process has caught up with a leader, because it may have lost
   * its tail in between.
   */
  mayHaveLostRecords: boolean
  #highWatermark: Offset

  constructor(options: {
    readonly awaitingCheckpoint: Set<Partition>
    readonly log: PartitionLog
    readonly image: PartitionImage
    readonly config: TopicReplicaConfig
    readonly highWatermark: Offset
  }) {
    const { log, awaitingCheckpoint } = options
    this.log = log
    this.#awaitingCheckpoint = awaitingCheckpoint
    this.image = options.image
    this.config = options.config
    this.mayHaveLostRecords = this.isHighWatermarkFromCheckpoint = log.sizeBytes > 0
    // The log does not record `acks`, so any stored record may have been acknowledged.
    // The previous process may have been killed before an fsync that the leader had asked for.
    if (this.config.syncsOnOneMachine === true && log.syncedEndOffset < log.logEndOffset)
      this.syncEndOffset = log.logEndOffset
    // A checkpoint may be ahead of a log that lost its tail, or behind one whose oldest records
    // were deleted.
    this.#highWatermark = Math.max(
      log.logStartOffset,
      Math.min(options.highWatermark, log.logEndOffset),
    )
    if (this.#highWatermark !== options.highWatermark) awaitingCheckpoint.add(this)
  }

  get topicId(): TopicId {
    return this.log.topicId
  }
  get topicName(): string {
    return this.log.topicName
  }
  get partition(): number {
    return this.log.partition
  }

  /** The error that has taken the replica offline, if any. */
  get failure(): ClusterError | null {
    return this.health.kind === 'failed' ? this.health.error : null
  }

  get remoteOrEmpty(): RemoteLog {
    return this.remote ?? emptyRemoteLog(this.topicId, this.partition)
  }

  get role(): 'leader' | 'follower' | 'offline' {
    if (this.servingMode === 'standby') return 'follower'
    return this.leading ? 'leader' : this.following ? 'follower' : 'offline'
  }
  get leader(): BrokerId {
    return this.image.leader
  }
  get leaderEpoch(): LeaderEpoch {
    return this.image.leaderEpoch
  }
  get isr(): readonly BrokerId[] {
    return this.leading ? [...this.leading.isrState.isr] : this.image.isr
  }
  get isrState(): HostedPartition['isrState'] {
    return this.leading?.isrState.kind ?? 'committed'
  }
  get replicas(): readonly BrokerId[] {
    return this.image.replicas
  }
  get effectiveMinIsr(): number {
    return effectiveMinIsr(this.config.minInsyncReplicas, this.image)
  }
  get highWatermark(): Offset {
    return this.#highWatermark
  }
  get lastStableOffset(): Offset {
    return this.log.lastStableOffset(this.#highWatermark)
  }
  /** The start that clients see. `log.logStartOffset` is higher if older records are tiered. */
  get logStartOffset(): Offset {
    const { remote, log } = this
    if (remote === null || !hasRemoteRecords(remote)) return log.logStartOffset
    return Math.min(remote.startOffset, log.logStartOffset)
  }
  get logEndOffset(): Offset {
    return this.log.logEndOffset
  }
  /** A leader counts its own epoch before there is a record in it: see `endOffsetAtLeader`. */
  get latestEpoch(): LeaderEpoch {
    return this.leading?.leaderEpoch ?? this.log.latestEpoch
  }
  get sizeBytes(): number {
    return this.log.sizeBytes
  }
  get lag(): number {
    return this.following?.lag ?? 0
  }
  get followers(): HostedPartition['followers'] {
    return this.leading?.followerProgress ?? []
  }
  get currentLeader(): CurrentLeader {
    return { leaderId: this.image.leader, leaderEpoch: this.image.leaderEpoch }
  }
  /** True if new records count only after an fsync. With flush.messages=1 they always do. */
  get fsyncsBeforeAck(): boolean {
    if (this.config.log.flushMessages === 1) return true
    return this.syncEndOffset > 0 && this.log.syncedEndOffset < this.syncEndOffset
  }
  /**
   * True while a restarted leader syncs the records of its previous process. Its high watermark is
   * then still that of the checkpoint, and can be below acknowledged records.
   */
  get isSyncingInheritedRecords(): boolean {
    if (!this.isHighWatermarkFromCheckpoint || this.leading === null) return false
    const { epochStartOffset } = this.leading
    return (
      this.#highWatermark < epochStartOffset &&
      this.fsyncsBeforeAck &&
      this.log.syncedEndOffset < epochStartOffset
    )
  }
  /**
   * The end of the records that this replica may count as stored: toward the high watermark as a
   * leader, or by fetching past them as a follower. These records are written to disk, or fsynced
   * if that is required.
   */
  get durableEndOffset(): Offset {
    return this.fsyncsBeforeAck ? this.log.syncedEndOffset : this.log.writtenEndOffset
  }
  get isFullyDurable(): boolean {
    return this.durableEndOffset >= this.log.logEndOffset
  }
  /**
   * True if new records count as stored only after the flusher has seen them written or fsynced.
   */
  get needsFlushBeforeAck(): boolean {
    return this.fsyncsBeforeAck || this.log.hasPendingWrite
  }

  lastEpochs(countMax: number): EpochStart[] {
    const { log } = this
    const starts: EpochStart[] = []
    for (let end = log.logEndOffset; end > log.logStartOffset && starts.length < countMax;) {
      const epoch = log.leaderEpochAt(end - 1)
      if (epoch < 0) break
      end = Math.max(log.logStartOffset, log.endOffsetForEpoch(epoch - 1).endOffset)
      starts.unshift({ epoch, startOffset: end })
    }
    return starts
  }

  producer(producerId: number): Readonly<ProducerEntry> | undefined {
    return this.log.producer(producerId)
  }

  openTransactions(): Iterable<Readonly<ProducerEntry>> {
    return this.log.openTransactions()
  }

  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd {
    const { leading, log, remote } = this
    const local = leading ? endOffsetAtLeader(epoch, log, leading) : log.endOffsetForEpoch(epoch)
    return remote === null ? local : withRemoteEpochs(remote, log, epoch, local)
  }

  /**
   * Returns the leader epoch of the record at `offset`, or of the one that will be there, or −1 if
   * it is unknown.
   */
  leaderEpochAt(offset: Offset): LeaderEpoch {
    const { leading, log, remote } = this
    if (remote !== null && offset < log.logStartOffset && offset < remote.endOffset)
      return remoteEpochAt(remote, offset)
    return leading && offset >= leading.epochStartOffset
      ? leading.leaderEpoch
      : log.leaderEpochAt(offset)
  }

  /** Returns true if the high watermark has risen. */
  raiseHighWatermark(offset: Offset): boolean {
    if (offset === this.#highWatermark) return false
    assert(offset > this.#highWatermark, 'the high watermark must not decrease within an epoch')
    this.#highWatermark = offset
    this.isHighWatermarkFromCheckpoint = false
    this.#awaitingCheckpoint.add(this)
    this.assertOffsetOrder()
    return true
  }

  /** Clamps the high watermark to the log's bounds after a truncation or reset. */
  clampHighWatermark(): void {
    const { logStartOffset, logEndOffset } = this.log
    this.syncEndOffset = Math.min(this.syncEndOffset, logEndOffset)
    this.#highWatermark = Math.max(logStartOffset, Math.min(this.#highWatermark, logEndOffset))
    this.#awaitingCheckpoint.add(this)
    this.assertOffsetOrder()
  }

  assertOffsetOrder(): void {
    const { logStartOffset, logEndOffset } = this.log
    const lastStableOffset = this.log.lastStableOffset(this.#highWatermark)
    assert(
      logStartOffset <= lastStableOffset,
      'the log start offset exceeds the last stable offset',
    )
    assert(
      lastStableOffset <= this.#highWatermark,
      'the last stable offset exceeds the high watermark',
    )
    assert(this.#highWatermark <= logEndOffset, 'the high watermark exceeds the log end offset')
  }

  ensureWaiters(): PartitionWaiters {
    return (this.waiters ??= new PartitionWaiters())
  }

  addPosition(position: FollowerPosition): void {
    this.followerPositions = this.followerPositions.concat([position])
  }

  removePosition(position: FollowerPosition): void {
    const remaining = this.followerPositions.filter(other => other !== position)
    this.followerPositions = remaining.length === 0 ? noPositions : remaining
  }

  takePositions(): readonly FollowerPosition[] {
    const { followerPositions } = this
    this.followerPositions = noPositions
    return followerPositions
  }
}
