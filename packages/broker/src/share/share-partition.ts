import { backoffMs, type LeaderEpoch, type Offset, Timer } from '@trimaran/common'
import {
  type LogCheckpoint,
  type SharePartitionKey,
  type ShareStateResult,
  stateEndOf,
} from '@trimaran/coordinator'
import type { ShareGroupSettings } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import {
  type HostedPartition,
  type ListOffsetRequest,
  listOffsetTimestamps,
} from '@trimaran/replication'
import type { Archiver } from '../dead-letters/archiver.ts'
import { type Acknowledgement, acknowledgeTypes } from './acknowledgements.ts'
import type { ShareContext } from './context.ts'
import { createLogCheckpoint, truncationSince } from './log-checkpoint.ts'
import type { AcquireLimits, LogBatch } from './selection.ts'
import { StateWriter } from './state-writer.ts'
import { type Acquired, type ShareResult, ShareWindow, success } from './window.ts'

/**
 * Backoff after a failed load. Fetches wait for the next attempt instead of failing again
 * immediately.
 */
const initialBackoffMs = 50
const backoffMaxMs = 1000

/** A share fetch that waits for the partition. */
export interface Waiter {
  wake(partition: SharePartition): void
  fail(partition: SharePartition, outcome: ShareResult): void
}

/**
 * The share partition's state for one uninterrupted leadership. `active` is null while the state is
 * loading.
 */
interface Leadership {
  readonly replica: HostedPartition
  /**
   * The leader epoch in which this leadership started, which identifies this leader to the share
   * coordinator.
   */
  readonly leaderEpoch: LeaderEpoch
  lastEpoch: LeaderEpoch
  /**
   * The log's high watermark and recent leader epochs, stored with the state to detect a later
   * truncation. It covers every delivered record, and is updated only while this broker leads.
   */
  checkpoint: LogCheckpoint
  readonly unwatch: () => void
  active: { readonly window: ShareWindow; readonly writer: StateWriter } | null
  /** Created when the first record waits for the dead-letter queue. */
  archiver?: Archiver
}

/** The range of records that one fetch could acquire, which it reads from the log. */
export interface AvailableRange {
  readonly window: ShareWindow
  readonly version: number
  readonly offset: Offset
  readonly recordCount: number
  /** The end of the records that the fetch could acquire. */
  readonly endOffset: Offset
  readonly visibleEnd: Offset
  /** How often the replica has woken its readers, for example after a download. */
  readonly wakeCount: number
}

/**
 * One share group's view of a partition that this broker leads. It connects `ShareWindow`, the
 * state machine of the in-flight records, to the persisted state, the log's bounds, the lock timer
 * and the waiting fetches.
 */
export class SharePartition {
  readonly key: SharePartitionKey
  /** Served in arrival order. */
  readonly waiters = new Set<Waiter>()
  /**
   * One fetch reads at a time, because a second one would read the same records and get none of
   * them.
   */
  isBeingRead = false
  /** Sizes from the last read, used to estimate how many bytes the next one needs. */
  lastRead: { readonly bytesPerOffset: number; readonly batchBytesMax: number } | null = null
  readonly #context: ShareContext
  readonly #onUnused: () => void
  /** The members that have the partition in their session, or locks in it. */
  readonly #members = new Set<string>()
  /** Members that received an error for an acknowledgement that was nevertheless applied. */
  readonly #retryingMembers = new Set<string>()
  readonly #lockTimer = new Timer(() => this.#expire())
  readonly #wakeTimer = new Timer(() => this.wake())
  readonly #loadTimer = new Timer(() => this.wake())
  #leadership: Leadership | null = null
  #loadFailures = 0
  #wakeCount = 0
  /** The log end when the current series of load attempts started, or −1. */
  #endOffsetAtFirstLoad: Offset = -1

  constructor(context: ShareContext, key: SharePartitionKey, onUnused: () => void) {
    this.#context = context
    this.key = key
    this.#onUnused = onUnused
  }

  get window(): ShareWindow | null {
    return this.#leadership?.active?.window ?? null
  }

  get #settings(): ShareGroupSettings {
    return this.#context.settingsOf(this.key.groupId)
  }

  get #leaderReplica(): HostedPartition | undefined {
    const hosted = this.#context.replicas.partition(this.key.topicId, this.key.partition)
    return hosted?.role === 'leader' ? hosted : undefined
  }

  /** The offset up to which the group may read. */
  get visibleEnd(): Offset {
    const isCommitted = this.#settings.isolationLevel === 'read_committed'
    return (
      (isCommitted ? this.#leaderReplica?.lastStableOffset : this.#leaderReplica?.highWatermark) ??
      0
    )
  }

  /** True if there may be records to deliver, but the state cannot be loaded or stored. */
  get lacksState(): boolean {
    const active = this.#leadership?.active
    if (active) return active.writer.isFailing && active.window.nextOffset < this.visibleEnd
    return (this.#leaderReplica?.logStartOffset ?? 0) < this.visibleEnd
  }

  get isReady(): boolean {
    const active = this.#leadership?.active
    if (!active || this.isBeingRead || active.writer.isFailing) return false
    return active.window.nextOffset < this.visibleEnd
  }

  /**
   * Adds a member, and forces a state write. An administrator may have reset or deleted the stored
   * state while another member's session kept it in memory. Only a write detects that, so the
   * member must not fetch until this resolves.
   */
  async join(memberId: string): Promise<void> {
    this.#members.add(memberId)
    await this.#leadership?.active?.writer.forceWrite()
  }

  /** Releases the member's locks. */
  leave(memberId: string): void {
    this.#members.delete(memberId)
    this.#retryingMembers.delete(memberId)
    this.window?.release(memberId)
    this.#afterChange()
    this.#closeIfUnused()
  }

  /**
   * Syncs with the replica's leadership and log start offset, and starts loading if a fetch is
   * waiting. Returns false if another broker leads.
   */
  refresh(): boolean {
    const leaderReplica = this.#leaderReplica
    const leadership = this.#leadership
    if (leadership !== null) {
      if (leaderReplica === leadership.replica && isUninterrupted(leadership)) {
        leadership.lastEpoch = leaderReplica.leaderEpoch
        if (leaderReplica.highWatermark > leadership.checkpoint.endOffset)
          leadership.checkpoint = createLogCheckpoint(leaderReplica)
      } else this.#unload()
    }
    if (leaderReplica === undefined) return false
    if (this.#leadership === null) {
      if (this.waiters.size > 0 && !this.#loadTimer.isArmed) void this.#load(leaderReplica)
    } else if (this.window?.advanceStartOffset(leaderReplica.logStartOffset)) this.#afterChange()
    return true
  }

  /** Loads the state although no fetch is waiting, because it has archiving records. */
  resume(): void {
    const replica = this.#leaderReplica
    if (replica === undefined) this.#closeIfUnused()
    else if (this.#leadership === null && !this.#loadTimer.isArmed) void this.#load(replica)
  }

  /** Wakes the waiting fetches in order, as long as records are available. */
  wake(): void {
    const isLeader = this.refresh()
    for (const waiter of this.waiters) {
      if (isLeader && !this.isReady) return
      waiter.wake(this)
    }
  }

  /** Returns null if a fetch could acquire no records now. */
  availableRange(maxRecords: number): AvailableRange | null {
    const { window, visibleEnd } = this
    if (window === null || !this.isReady) return null
    const { count: recordCount, endOffset } = window.availableRange(maxRecords, visibleEnd)
    const { version, nextOffset: offset } = window
    return {
      window,
      version,
      offset,
      recordCount,
      endOffset,
      visibleEnd,
      wakeCount: this.#wakeCount,
    }
  }

  /** Returns null if the state was unloaded since the range was computed. */
  acquire(
    memberId: string,
    { window, offset }: AvailableRange,
    batches: readonly LogBatch[],
    limits: AcquireLimits,
  ): Acquired | null {
    this.refresh()
    if (window !== this.window) return null
    const nowMs = this.#context.clock.monotonicMs()
    const acquired = window.acquire(memberId, { offset, batches }, limits, nowMs)
    this.#afterChange()
    return acquired
  }

  /** Applies the acknowledgements synchronously, and resolves once they are persisted. */
  async acknowledge(memberId: string, ranges: readonly Acknowledgement[]): Promise<ShareResult> {
    if (!this.refresh()) return notLeaderResult
    const active = this.#leadership?.active
    if (!active) return notLoadedResult
    const { clock, metrics } = this.#context
    const mayRepeat = this.#retryingMembers.has(memberId)
    const outcome = active.window.acknowledge(memberId, ranges, mayRepeat, clock.monotonicMs())
    if (outcome !== success) return outcome
    metrics.countAcknowledged(ranges)
    this.#afterChange()
    if (ranges.every(({ type }) => type === acknowledgeTypes.renew)) return success
    const errorCode = await active.writer.whenPersisted()
    if (errorCode === errorCodes.NONE) this.#retryingMembers.delete(memberId)
    else if (this.#members.has(memberId)) this.#retryingMembers.add(memberId)
    return writeResult(errorCode)
  }

  close(): void {
    this.#unload()
    this.#context.timers.cancel(this.#wakeTimer)
    this.#context.timers.cancel(this.#loadTimer)
  }

  async #load(replica: HostedPartition): Promise<void> {
    const { leaderEpoch } = replica
    const { clock, replicas, metrics, logEvent } = this.#context
    const { topicId, partition } = this.key
    const unwatch = replicas.reads.watch(topicId, partition, () => {
      this.#wakeCount++
      this.#wakeSoon()
    })
    const leadership: Leadership = {
      replica,
      leaderEpoch,
      lastEpoch: leaderEpoch,
      checkpoint: createLogCheckpoint(replica),
      unwatch,
      active: null,
    }
    this.#leadership = leadership
    const sinceMs = clock.monotonicMs()
    // Records produced while the state is loading come after the first fetch, so they must not be
    // skipped.
    if (this.#endOffsetAtFirstLoad < 0)
      this.#endOffsetAtFirstLoad = replicas.reads.listOffset(
        this.#listOffsetRequest(listOffsetTimestamps.latest),
      ).offset
    let stored = await this.#read(leadership)
    const isNew = stored.errorCode === errorCodes.NONE && stored.startOffset < 0
    if (isNew && this.#leadership === leadership)
      stored = await this.#initializeStartOffset(leadership, stored)
    if (this.#leadership !== leadership) return
    const { errorCode, startOffset } = stored
    if (errorCode !== errorCodes.NONE) return this.#failLoad(errorCode)
    leadership.active = this.#activate(leadership, stored)
    this.#loadFailures = 0
    this.#endOffsetAtFirstLoad = -1
    metrics.loadTime.record(clock.monotonicMs() - sinceMs)
    logEvent('debug', 'share partition loaded', { ...this.#logFields(leadership), startOffset })
    this.wake()
    this.#archive()
    this.#closeIfUnused()
  }

  /** Reads the state, and rewinds it if the log has lost records since it was written. */
  async #read(leadership: Leadership): Promise<ShareStateResult> {
    const { state, emit } = this.#context
    const request = { ...this.key, leaderEpoch: leadership.leaderEpoch }
    const stored = await state.read(request)
    if (this.#leadership === leadership) this.refresh()
    if (this.#leadership !== leadership || !stored.checkpoint) return stored
    const truncation = truncationSince(stored.checkpoint, leadership.replica)
    if (truncation === null) return stored
    const fromOffset = stateEndOf(stored.startOffset, stored.batches)
    // Emit the event first, because a request that times out may still take effect.
    if (fromOffset > truncation.offset) {
      const { topicName: name, partition } = leadership.replica
      emit({
        kind: 'share.reset',
        about: {
          group: this.key.groupId,
          topics: [{ name, partitions: [[partition, partition]] }],
        },
        facts: { reason: 'logTruncated', fromOffset, toOffset: truncation.offset },
      })
    }
    return state.read({ ...request, truncation })
  }

  #activate(leadership: Leadership, stored: ShareStateResult): NonNullable<Leadership['active']> {
    const { timers, state, poisonEvents } = this.#context
    const { leaderEpoch, replica } = leadership
    const window = new ShareWindow(
      stored,
      () => this.#settings,
      run => poisonEvents.add(this.key, replica.topicName, run),
      () => this.#context.hasDeadLetterQueue(this.key.groupId),
    )
    const writer = new StateWriter({
      window,
      timers,
      write: changes =>
        state.write({
          ...this.key,
          leaderEpoch,
          stateEpoch: stored.stateEpoch,
          checkpoint: leadership.checkpoint,
          ...changes,
        }),
      onResponse: errorCode => this.#onWritten(leadership, errorCode),
    })
    return { window, writer }
  }

  /**
   * Persists the group's start offset before any delivery, because a later leader would see a
   * different log end.
   */
  async #initializeStartOffset(
    leadership: Leadership,
    stored: ShareStateResult,
  ): Promise<ShareStateResult> {
    const startOffset = await this.#resetOffset(
      Math.min(this.#endOffsetAtFirstLoad, leadership.replica.logEndOffset),
    )
    if (startOffset < 0 || this.#leadership !== leadership)
      return { ...stored, errorCode: errorCodes.OFFSET_NOT_AVAILABLE }
    const epochs = { leaderEpoch: leadership.leaderEpoch, stateEpoch: stored.stateEpoch }
    const request = {
      ...this.key,
      ...epochs,
      startOffset,
      batches: [],
      checkpoint: leadership.checkpoint,
    }
    const { errorCode } = await this.#context.state.write(request)
    return { ...stored, startOffset, errorCode }
  }

  /**
   * Applies `share.auto.offset.reset`. Returns −1 while the leader does not know the end of its
   * log.
   */
  async #resetOffset(latest: Offset): Promise<Offset> {
    const reset = this.#settings.autoOffsetReset
    const { clock, replicas } = this.#context
    if (reset.kind !== 'byDuration')
      return reset.kind === 'latest' ? latest : (this.#leaderReplica?.logStartOffset ?? -1)
    const timestamp = Math.max(clock.wallMs() - reset.durationMs, 0)
    const { errorCode, offset } = await replicas.reads.listOffsetAsync(
      this.#listOffsetRequest(timestamp),
    )
    return errorCode === errorCodes.NONE && offset < 0 ? latest : offset
  }

  #listOffsetRequest(timestamp: number): ListOffsetRequest {
    return { ...this.key, timestamp, isolation: 'readUncommitted', currentLeaderEpoch: -1 }
  }

  #failLoad(errorCode: number): void {
    this.#unload()
    const delayMs = backoffMs(initialBackoffMs, this.#loadFailures++, backoffMaxMs)
    this.#context.timers.arm(this.#loadTimer, delayMs)
    const outcome = loadErrorResults.get(errorCode)
    if (outcome === undefined) return
    this.#endOffsetAtFirstLoad = -1
    for (const waiter of this.waiters) waiter.fail(this, outcome)
  }

  #onWritten(leadership: Leadership, errorCode: number): void {
    if (errorCode !== errorCodes.NONE) {
      this.#context.logEvent('info', 'share partition fenced', {
        ...this.#logFields(leadership),
        errorCode,
      })
      leadership.archiver?.onFenced(errorCode)
      this.#unload()
    }
    this.#wakeSoon()
    this.#closeIfUnused()
  }

  #expire(): void {
    const leadership = this.#leadership
    const { clock, metrics, logEvent } = this.#context
    const records = leadership?.active?.window.expire(clock.monotonicMs()) ?? 0
    if (leadership !== null && records > 0) {
      metrics.lockTimeouts.add(records)
      logEvent('debug', 'share lock expired', { ...this.#logFields(leadership), records })
    }
    this.#afterChange()
  }

  #afterChange(): void {
    const active = this.#leadership?.active
    if (!active) return
    const { clock, timers } = this.#context
    const { nextExpiryMs } = active.window
    // An early timer finds nothing and is rearmed, which is cheaper than rescheduling it on every
    // request.
    const isInTime = this.#lockTimer.isArmed && this.#lockTimer.deadlineMs <= nextExpiryMs
    if (!isInTime && nextExpiryMs !== Infinity)
      timers.arm(this.#lockTimer, nextExpiryMs - clock.monotonicMs())
    active.writer.flush()
    this.#archive()
    if (this.waiters.size > 0) this.#wakeSoon()
  }

  #archive(): void {
    const leadership = this.#leadership
    if (!leadership?.active || leadership.active.window.archivingCount === 0) return
    leadership.archiver ??= this.#context.deadLetters().createArchiver({
      ...leadership.active,
      key: this.key,
      replica: leadership.replica,
      deliveryCountLimit: () => this.#settings.deliveryCountLimit,
      refresh: () => void this.refresh(),
      onArchived: () => this.#afterChange(),
    })
    leadership.archiver.start()
  }

  /**
   * The caller is in the middle of a change, so wake the fetches at the end of the event loop
   * iteration.
   */
  #wakeSoon(): void {
    if (!this.#wakeTimer.isArmed) this.#context.timers.arm(this.#wakeTimer, 0)
  }

  /** Drops all locks. They are never persisted, so the next load finds their records available. */
  #unload(): void {
    const leadership = this.#leadership
    if (leadership === null) return
    this.#leadership = null
    leadership.unwatch()
    leadership.active?.writer.stop()
    leadership.archiver?.stop()
    this.#context.timers.cancel(this.#lockTimer)
    this.#closeIfUnused()
  }

  #closeIfUnused(): void {
    if (this.#members.size > 0 || this.#leadership?.active?.writer.isIdle === false) return
    if (this.window?.archivingCount) return
    this.close()
    this.#onUnused()
  }

  #logFields({ replica, leaderEpoch }: Leadership): Record<string, unknown> {
    const { topicName: topic, partition } = replica
    return { groupId: this.key.groupId, topic, partition, leaderEpoch }
  }
}

/**
 * True if this broker's leadership is uninterrupted. No other broker can have led between
 * consecutive epochs, so the locks stay valid if the log is intact.
 */
function isUninterrupted({ replica, lastEpoch, checkpoint }: Leadership): boolean {
  if (replica.leaderEpoch <= lastEpoch) return true
  return replica.leaderEpoch === lastEpoch + 1 && truncationSince(checkpoint, replica) === null
}

export const errorResult = (errorCode: number): ShareResult => ({ errorCode, errorMessage: null })
export const notLeaderResult = errorResult(errorCodes.NOT_LEADER_OR_FOLLOWER)
/** Kafka uses this code for a share partition that is not loaded. */
export const notLoadedResult: ShareResult = {
  errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'The current leader has not delivered any records of this partition to the group.',
}
export const uninitializedResult: ShareResult = {
  errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
  errorMessage: 'The group has no state for the partition. Join it with ShareGroupHeartbeat first.',
}

/**
 * The load errors that fail the waiting fetches. On any other error they keep waiting, because the
 * Java client treats COORDINATOR_NOT_AVAILABLE as fatal.
 */
const loadErrorResults: ReadonlyMap<number, ShareResult> = new Map([
  [errorCodes.FENCED_LEADER_EPOCH, notLeaderResult],
  [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, errorResult(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)],
  [errorCodes.INVALID_REQUEST, uninitializedResult],
])

function writeResult(errorCode: number): ShareResult {
  if (errorCode === errorCodes.NONE) return success
  if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return errorResult(errorCode)
  if (errorCode !== errorCodes.COORDINATOR_NOT_AVAILABLE) return notLeaderResult
  const errorMessage =
    'The acknowledgement is not stored yet, since __share_group_state has no leader or too few replicas in sync. The records may be delivered again.'
  return { errorCode, errorMessage }
}
