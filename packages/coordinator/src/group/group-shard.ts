import {
  type Clock,
  type LogEvent,
  type Random,
  Timer,
  type EmitEvent,
  type Steps,
  type SlicedJob,
} from '@trimaran/common'
import { errorCodes, type MarkerResult, type TransactionMarker } from '@trimaran/protocol'
import { type GroupConfig, pendingAppendsMax, pendingOffsetsMax } from '../config.ts'
import { DecisionExecutor } from '../modern/decision-executor.ts'
import type { DeletedTopic } from '../modern/group-type.ts'
import { groupTypeByName } from '../modern/group-types.ts'
import { defaultBatchBytesMax } from '../shard/batches.ts'
import type { OffsetsLog } from '../shard/coordinator-log.ts'
import { Shard } from '../shard/shard.ts'
import type { ShardContext } from '../shard/shards.ts'
import type { CommitBatchContext } from './commit-batch.ts'
import { CommitOrder } from './commit-order.ts'
import { ClassicGroup } from './group.ts'
import type { ClassicGroupContext } from './context.ts'
import { offsetDeletionJob } from '../offset-deletions.ts'
import type { OffsetCommit } from './offset-commit.ts'
import {
  failAwaitingRequests,
  armSessionTimer,
  onJoinDeadline,
  onSyncDeadline,
} from './rebalance.ts'
import { decodeGroupRecord, encodeGroupRecord, type GroupRecord } from './records.ts'
import { restoreGroup } from './restore.ts'
import { StoredGroups } from './stored-groups.ts'
import { expiredRecords, topicTombstones } from './tombstones.ts'

/**
 * The backoff before retrying the tombstones for a deleted topic's offsets after the log rejected
 * them.
 */
const tombstoneRetryMs = 1000

/** The shards' checks are due together, so they share one owner and none starts at once. */
const offsetExpiryJob: SlicedJob = { name: 'offset expiry', owner: {}, isQueued: true }

interface GroupShardOptions extends ShardContext {
  readonly clock: Clock
  readonly random: Random
  readonly config: GroupConfig
  readonly log: OffsetsLog
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
}

/**
 * Holds the groups of one partition of `__consumer_offsets` while this broker leads that partition.
 */
export class GroupShard extends Shard<GroupRecord, ClassicGroup> implements ClassicGroupContext {
  readonly config: GroupConfig
  readonly random: Random
  readonly emit: EmitEvent
  readonly monotonicMs: () => number
  readonly stored: StoredGroups
  readonly decisionExecutor: DecisionExecutor
  readonly batchContext: CommitBatchContext
  readonly #log: OffsetsLog
  readonly #commitOrder = new CommitOrder()
  readonly #retentionTimer = new Timer(() =>
    this.scheduler.start(offsetExpiryJob, this.#expireOffsets()),
  )
  readonly #topicsDeletedDuringLoad = new Set<DeletedTopic>()

  constructor(options: GroupShardOptions) {
    const stored = new StoredGroups()
    super({
      ...options,
      name: 'group coordinator',
      codec: { encode: encodeGroupRecord, decode: decodeGroupRecord },
      stored,
      writeTimeoutMs: options.config.offsetsCommitTimeoutMs,
      loadBufferBytes: options.config.offsetsLoadBufferBytes,
    })
    this.config = options.config
    this.random = options.random
    this.emit = options.emit
    this.monotonicMs = () => options.clock.monotonicMs()
    this.stored = stored
    this.#log = options.log
    this.decisionExecutor = new DecisionExecutor(this)
    this.batchContext = {
      appends: this.appends,
      stored,
      batchBytesMax: () => this.#log.batchBytesMax?.() ?? defaultBatchBytesMax,
      append: (batch, guard) => this.#log.append(this.partition, this.leaderEpoch, batch, guard),
    }
  }

  // Groups

  /** Returns the group's current state. The caller must not modify or retain it. */
  peek(groupId: string): ClassicGroup {
    return this.keyStateOf(groupId) ?? this.createKeyState(groupId)
  }

  *groups(): Generator<ClassicGroup> {
    for (const group of this.keyStates()) if (!group.isNonexistent) yield group
    for (const groupId of this.stored.groupIds()) {
      if (this.keyStateOf(groupId) === undefined) yield this.createKeyState(groupId)
    }
  }

  protected createKeyState(groupId: string): ClassicGroup {
    const group: ClassicGroup = new ClassicGroup(groupId, {
      stored: this.stored,
      joinTimer: this.#timer(groupId, () => onJoinDeadline(this, group)),
      syncTimer: this.#timer(groupId, () => onSyncDeadline(this, group)),
    })
    group.protocolType = group.stored.metadata?.protocolType || null
    return group
  }

  /**
   * An empty group's in-memory object can be dropped between operations, because all its state is
   * in `stored`.
   */
  protected isEvictable(group: ClassicGroup): boolean {
    return group.summary.isEmpty && group.size === 0 && group.pendingMembers.size === 0
  }

  protected onWriteTimeout(group: ClassicGroup, errorCode: number): void {
    for (const member of group.members()) {
      if (member.awaitingJoin !== null || member.awaitingSync !== null)
        armSessionTimer(this, member)
    }
    failAwaitingRequests(group, errorCode)
  }

  protected onClosed(group: ClassicGroup): void {
    failAwaitingRequests(group, errorCodes.NOT_COORDINATOR)
    group.transitionTo('Dead')
  }

  timer(group: ClassicGroup, expired: () => void): Timer {
    return this.#timer(group.groupId, expired)
  }

  #timer(groupId: string, expired: () => void): Timer {
    const timer: Timer = new Timer(() => {
      // An earlier operation in the operation queue may have re-armed the timer, in which case it
      // has not expired.
      const run = () => {
        if (!timer.isArmed) expired()
      }
      this.enqueue(groupId, { run, reject: null })
    })
    return timer
  }

  // Offsets

  /** Writes a validated commit. Commits are independent, so many can be in flight at once. */
  writeOffsets(commit: OffsetCommit, arrivedMs: number): void {
    const isFull =
      commit.transaction !== undefined && this.stored.pendingOffsetCount >= pendingOffsetsMax
    if (isFull || this.appends.size >= pendingAppendsMax)
      commit.reject(errorCodes.COORDINATOR_NOT_AVAILABLE)
    // The hidden group's offsets are versions, which order its commits themselves.
    else if (commit.groupId === this.config.hiddenGroupId) commit.append(null)
    else this.#commitOrder.write(commit, arrivedMs)
  }

  /**
   * Appends a transaction marker. It bypasses the per-group operation queues, because one
   * transaction may include offsets of many groups. If the write times out, no error is sent,
   * because the transaction coordinator would only append the marker again.
   */
  writeMarker(marker: TransactionMarker, reply: (result: MarkerResult) => void): void {
    if (this.appends.size >= pendingAppendsMax) {
      reply({ errorCode: errorCodes.NOT_ENOUGH_REPLICAS })
      return
    }
    const { partition, leaderEpoch } = this
    const { producerId, isCommit } = marker
    let producer: MarkerResult['producer']
    this.appends.add({
      start: async () => {
        const outcome = await this.#log.appendMarker(partition, leaderEpoch, marker)
        producer = outcome.producer
        return outcome
      },
      replay: () => {
        const offsets = this.stored.replayMarker(producerId, isCommit)
        if (offsets > 0)
          this.logEvent('debug', 'transactional offsets superseded', {
            partition,
            producerId,
            offsets,
          })
      },
      onComplete: errorCode => {
        if (errorCode === errorCodes.NOT_COORDINATOR)
          reply({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
        else reply({ errorCode, ...(producer && { producer }) })
      },
    })
  }

  // Maintenance

  protected onLoaded(): void {
    const offsets = this.stored.pendingOffsetCount
    if (offsets > 0)
      this.logEvent('debug', 'pending offsets loaded', { partition: this.partition, offsets })
    for (const groupId of this.stored.groupIds()) {
      const { metadata, modernStates } = this.stored.get(groupId)
      if (modernStates.length > 0 || (metadata !== null && metadata.members.length > 0))
        this.enqueue(groupId, { run: group => this.#restore(group), reject: null })
    }
    const deleted = Map.groupBy(this.#topicsDeletedDuringLoad, topic => topic.name)
    if (deleted.size > 0) this.scheduler.start(offsetDeletionJob, this.deleteTopics(deleted))
    this.#topicsDeletedDuringLoad.clear()
    this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs)
  }

  #restore(group: ClassicGroup): void {
    const { groupId } = group
    const { metadata, modernGroup, modernStates } = group.stored
    if (modernStates.length + (metadata === null ? 0 : 1) > 1) {
      // Either a release that supports only classic groups used this ID, or the load missed a
      // tombstone. Applying an empty list of records writes tombstones for all types but the
      // current one.
      this.logEvent('warn', 'group of several types loaded', { groupId, kept: group.summary.type })
      this.decisionExecutor.apply(groupId, [])
    }
    if (modernGroup !== null)
      this.decisionExecutor.executeInBackground(
        groupId,
        groupTypeByName(modernGroup.type).onLoaded(this.decisionExecutor, modernGroup),
      )
    else if (metadata !== null && metadata.members.length > 0) restoreGroup(this, group, metadata)
  }

  /** Visits each group once, however many topics were deleted. */
  *deleteTopics(byName: ReadonlyMap<string, readonly DeletedTopic[]>): Steps {
    const topics = [...byName.values()].flat()
    if (this.availabilityErrorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
      for (const topic of topics) this.#topicsDeletedDuringLoad.add(topic)
    if (this.availabilityErrorCode !== errorCodes.NONE) return
    for (const groupId of Array.from(this.stored.groupIds())) {
      const { offsets, modernGroup } = this.stored.get(groupId)
      if (modernGroup !== null && groupTypeByName(modernGroup.type).onTopicDeleted !== undefined)
        for (const topic of topics) yield this.#notifyTopicDeleted(groupId, topic)
      const pending = this.stored.pendingOffsetsOf(groupId)
      const names =
        byName.size <= offsets.size + pending.size
          ? byName.keys()
          : new Set([...offsets.keys(), ...pending.keys()])
      for (const name of names) {
        if (byName.has(name) && (offsets.has(name) || pending.has(name)))
          yield this.#deleteTopicOffsets(groupId, name)
      }
      yield
    }
  }

  #notifyTopicDeleted(groupId: string, topic: DeletedTopic): void {
    const run = ({ stored: { modernGroup } }: ClassicGroup) => {
      const decision =
        modernGroup &&
        groupTypeByName(modernGroup.type).onTopicDeleted?.(
          this.decisionExecutor,
          modernGroup,
          topic,
        )
      if (decision && !this.decisionExecutor.executeInBackground(groupId, decision))
        this.timers.arm(new Timer(() => this.#notifyTopicDeleted(groupId, topic)), tombstoneRetryMs)
    }
    this.enqueue(groupId, { run, reject: null })
  }

  #deleteTopicOffsets(groupId: string, name: string): void {
    const select = (group: ClassicGroup) =>
      topicTombstones(group, { name, currentId: this.config.topicIdOf(name) })
    const onComplete = (errorCode: number) => {
      if (errorCode === errorCodes.NONE) return
      this.timers.arm(new Timer(() => this.#deleteTopicOffsets(groupId, name)), tombstoneRetryMs)
    }
    this.#enqueueDeletion(groupId, select, records => this.write(groupId, records, { onComplete }))
  }

  /** Calls `write` in the group's operation queue, unless `select` returns no tombstones. */
  #enqueueDeletion(
    groupId: string,
    select: (group: ClassicGroup) => Steps<readonly GroupRecord[]>,
    write: (records: readonly GroupRecord[]) => void,
  ): void {
    const run = (group: ClassicGroup) =>
      this.blockKeyDuringSteps(groupId, select(group), records => {
        if (records.length > 0) write(records)
      })
    this.enqueue(groupId, { run, reject: null, waitsForWrites: true })
  }

  *#expireOffsets(): Steps {
    const retentionMs = this.config.offsetsRetentionMs
    const expiryTombstones = (group: ClassicGroup) =>
      expiredRecords(group, { nowMs: this.wallMs(), retentionMs }, this.config.retainsOffsets)
    for (const groupId of Array.from(this.stored.groupIds())) {
      yield
      // Skip groups with nothing to expire, because this operation blocks the group until its
      // in-flight commits complete.
      if ((yield* expiryTombstones(this.peek(groupId))).length === 0) continue
      this.#enqueueDeletion(groupId, expiryTombstones, records => {
        this.logEvent('info', 'offsets expired', { groupId, records: records.length })
        // If the log rejects the tombstones, the next check retries them.
        this.write(groupId, records, { onComplete: () => this.decisionExecutor.onDeleted(groupId) })
      })
    }
    this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs)
  }
}
