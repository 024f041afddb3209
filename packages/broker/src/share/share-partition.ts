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
} from '../replication/types.ts'
import { type Acknowledgement, acknowledgeTypes } from './acknowledgements.ts'
import type { ShareContext } from './context.ts'
import { checkpointOf, truncationSince } from './log-checkpoint.ts'
import type { Demand, LogBatch } from './selection.ts'
import { StateWriter } from './state-writer.ts'
import { type Acquired, type ShareResult, ShareWindow, success } from './window.ts'

/**
 * Backoff after a failed load. Fetches wait for the next attempt instead of failing again
 * immediately.
 */
const firstPauseMs = 50
const pauseMaxMs = 1000

/** A share fetch that waits for the partition. */
export interface Waiter {
  wake(): void
  fail(partition: SharePartition, outcome: ShareResult): void
}

/**
 * The share partition's state for one uninterrupted leadership. `active` is null while the state is
 * loading.
 */
interface Term {
  readonly replica: HostedPartition
  /** The epoch in which the term started, which identifies this leader to the share coordinator. */
  readonly leaderEpoch: LeaderEpoch
  lastEpoch: LeaderEpoch
  /** Covers every record that was delivered. It is updated only while this broker leads. */
  checkpoint: LogCheckpoint
  readonly unwatch: () => void
  active: { readonly window: ShareWindow; readonly writer: StateWriter } | null
}

/** The range of records that one fetch could acquire, which it reads from the log. */
export interface Offer {
  readonly window: ShareWindow
  readonly version: number
  readonly offset: Offset
  readonly recordCount: number
  /** The end of the records that the fetch could acquire. */
  readonly endOffset: Offset
  readonly visibleEnd: Offset
}

/**
 * One share group's view of a partition that this broker leads. It connects the pure `ShareWindow`
 * to the persisted state, the log's bounds, the lock timer and the waiting fetches.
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
  readonly #mayRepeat = new Set<string>()
  readonly #lockTimer = new Timer(() => this.#expire())
  readonly #wakeTimer = new Timer(() => this.wake())
  readonly #loadTimer = new Timer(() => this.wake())
  #term: Term | null = null
  #loadFailures = 0
  /** The log end when the current series of load attempts started, or −1. */
  #firstEnd: Offset = -1

  constructor(context: ShareContext, key: SharePartitionKey, onUnused: () => void) {
    this.#context = context
    this.key = key
    this.#onUnused = onUnused
  }

  get window(): ShareWindow | null {
    return this.#term?.active?.window ?? null
  }

  get #settings(): ShareGroupSettings {
    return this.#context.settingsOf(this.key.groupId)
  }

  get #led(): HostedPartition | undefined {
    const hosted = this.#context.replicas.partition(this.key.topicId, this.key.partition)
    return hosted?.role === 'leader' ? hosted : undefined
  }

  /** The offset up to which the group may read. */
  get visibleEnd(): Offset {
    const isCommitted = this.#settings.isolationLevel === 'read_committed'
    return (isCommitted ? this.#led?.lastStableOffset : this.#led?.highWatermark) ?? 0
  }

  get isReady(): boolean {
    const active = this.#term?.active
    if (!active || this.isBeingRead || active.writer.isFailing) return false
    return active.window.nextOffset < this.visibleEnd
  }

  /**
   * An administrator may have reset or deleted the state while another member's session kept it in
   * memory. Only a write detects that, so the member must not fetch until this resolves.
   */
  async join(memberId: string): Promise<void> {
    this.#members.add(memberId)
    await this.#term?.active?.writer.confirm()
  }

  /** Releases the member's locks. */
  leave(memberId: string): void {
    this.#members.delete(memberId)
    this.#mayRepeat.delete(memberId)
    this.window?.release(memberId)
    this.#afterChange()
    this.#closeIfUnused()
  }

  /**
   * Syncs with the replica's leadership and log start offset, and starts loading if a fetch is
   * waiting. Returns false if another broker leads.
   */
  refresh(): boolean {
    const led = this.#led
    const term = this.#term
    if (term !== null) {
      if (led === term.replica && continues(term)) {
        term.lastEpoch = led.leaderEpoch
        if (led.highWatermark > term.checkpoint.endOffset) term.checkpoint = checkpointOf(led)
      } else this.#unload()
    }
    if (led === undefined) return false
    if (this.#term === null) {
      if (this.waiters.size > 0 && !this.#loadTimer.isArmed) void this.#load(led)
    } else if (this.window !== null && led.logStartOffset > this.window.startOffset) {
      this.window.moveStart(led.logStartOffset)
      this.#afterChange()
    }
    return true
  }

  /** Wakes the waiting fetches in order, as long as records are available. */
  wake(): void {
    const isLed = this.refresh()
    for (const waiter of this.waiters) {
      if (isLed && !this.isReady) return
      waiter.wake()
    }
  }

  /** Returns null if a fetch could acquire no records now. */
  offer(maxRecords: number): Offer | null {
    const { window, visibleEnd } = this
    if (window === null || !this.isReady) return null
    const { count: recordCount, endOffset } = window.offer(maxRecords, visibleEnd)
    const { version, nextOffset: offset } = window
    return { window, version, offset, recordCount, endOffset, visibleEnd }
  }

  /** Returns null if the state was unloaded since the range was computed. */
  acquire(
    memberId: string,
    { window, offset }: Offer,
    batches: readonly LogBatch[],
    demand: Demand,
  ): Acquired | null {
    this.refresh()
    if (window !== this.window) return null
    const nowMs = this.#context.clock.monotonicMs()
    const acquired = window.acquire(memberId, { offset, batches }, demand, nowMs)
    this.#afterChange()
    return acquired
  }

  /** Applies the acknowledgements synchronously, and resolves once they are persisted. */
  async acknowledge(memberId: string, ranges: readonly Acknowledgement[]): Promise<ShareResult> {
    if (!this.refresh()) return notLeader
    const active = this.#term?.active
    if (!active) return noLocks
    const { clock, metrics } = this.#context
    const mayRepeat = this.#mayRepeat.has(memberId)
    const outcome = active.window.acknowledge(memberId, ranges, mayRepeat, clock.monotonicMs())
    if (outcome !== success) return outcome
    metrics.countAcknowledged(ranges)
    this.#afterChange()
    if (ranges.every(({ type }) => type === acknowledgeTypes.renew)) return success
    const errorCode = await active.writer.stored()
    if (errorCode === errorCodes.NONE) this.#mayRepeat.delete(memberId)
    else if (this.#members.has(memberId)) this.#mayRepeat.add(memberId)
    return outcomeOfWrite(errorCode)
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
    const unwatch = replicas.reads.watch(topicId, partition, () => this.#wakeSoon())
    const term: Term = {
      replica,
      leaderEpoch,
      lastEpoch: leaderEpoch,
      checkpoint: checkpointOf(replica),
      unwatch,
      active: null,
    }
    this.#term = term
    const sinceMs = clock.monotonicMs()
    // Records produced while the state is loading come after the first fetch, so they must not be
    // skipped.
    if (this.#firstEnd < 0)
      this.#firstEnd = replicas.reads.listOffset(this.#listing(listOffsetTimestamps.latest)).offset
    let stored = await this.#read(term)
    const isNew = stored.errorCode === errorCodes.NONE && stored.startOffset < 0
    if (isNew && this.#term === term) stored = await this.#begin(term, stored)
    if (this.#term !== term) return
    const { errorCode, startOffset } = stored
    if (errorCode !== errorCodes.NONE) return this.#failLoad(errorCode)
    term.active = this.#activate(term, stored)
    this.#loadFailures = 0
    this.#firstEnd = -1
    metrics.loadTime.record(clock.monotonicMs() - sinceMs)
    logEvent('debug', 'share partition loaded', { ...this.#fieldsOf(term), startOffset })
    this.wake()
  }

  /** Reads the state, and rewinds it if the log has lost records since it was written. */
  async #read(term: Term): Promise<ShareStateResult> {
    const { state, emit } = this.#context
    const request = { ...this.key, leaderEpoch: term.leaderEpoch }
    const stored = await state.read(request)
    if (this.#term === term) this.refresh()
    if (this.#term !== term || !stored.checkpoint) return stored
    const truncation = truncationSince(stored.checkpoint, term.replica)
    if (truncation === null) return stored
    const fromOffset = stateEndOf(stored.startOffset, stored.batches)
    // Emit the event first, because a request that times out may still take effect.
    if (fromOffset > truncation.offset) {
      const { topicName: name, partition } = term.replica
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

  #activate(term: Term, stored: ShareStateResult): NonNullable<Term['active']> {
    const { timers, state, poison } = this.#context
    const { leaderEpoch, replica } = term
    const window = new ShareWindow(
      stored,
      () => this.#settings,
      run => poison.add(this.key, replica.topicName, run),
    )
    const writer = new StateWriter({
      window,
      timers,
      write: changes =>
        state.write({
          ...this.key,
          leaderEpoch,
          stateEpoch: stored.stateEpoch,
          checkpoint: term.checkpoint,
          ...changes,
        }),
      onResponse: errorCode => this.#onWritten(term, errorCode),
    })
    return { window, writer }
  }

  /**
   * Persists the group's start offset before any delivery, because a later leader would see a
   * different log end.
   */
  async #begin(term: Term, stored: ShareStateResult): Promise<ShareStateResult> {
    const startOffset = await this.#resetOffset(Math.min(this.#firstEnd, term.replica.logEndOffset))
    if (startOffset < 0 || this.#term !== term)
      return { ...stored, errorCode: errorCodes.OFFSET_NOT_AVAILABLE }
    const epochs = { leaderEpoch: term.leaderEpoch, stateEpoch: stored.stateEpoch }
    const request = {
      ...this.key,
      ...epochs,
      startOffset,
      batches: [],
      checkpoint: term.checkpoint,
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
      return reset.kind === 'latest' ? latest : (this.#led?.logStartOffset ?? -1)
    const timestamp = Math.max(clock.wallMs() - reset.durationMs, 0)
    const { errorCode, offset } = await replicas.reads.listOffsetAsync(this.#listing(timestamp))
    return errorCode === errorCodes.NONE && offset < 0 ? latest : offset
  }

  #listing(timestamp: number): ListOffsetRequest {
    return { ...this.key, timestamp, isolation: 'readUncommitted', currentLeaderEpoch: -1 }
  }

  #failLoad(errorCode: number): void {
    this.#unload()
    const pauseMs = backoffMs(firstPauseMs, this.#loadFailures++, pauseMaxMs)
    this.#context.timers.arm(this.#loadTimer, pauseMs)
    const outcome = outcomesOfLoad.get(errorCode)
    if (outcome === undefined) return
    this.#firstEnd = -1
    for (const waiter of this.waiters) waiter.fail(this, outcome)
  }

  #onWritten(term: Term, errorCode: number): void {
    if (errorCode !== errorCodes.NONE) {
      this.#context.logEvent('info', 'share partition fenced', {
        ...this.#fieldsOf(term),
        errorCode,
      })
      this.#unload()
    }
    this.#wakeSoon()
    this.#closeIfUnused()
  }

  #expire(): void {
    const term = this.#term
    const { clock, metrics, logEvent } = this.#context
    const records = term?.active?.window.expire(clock.monotonicMs()) ?? 0
    if (term !== null && records > 0) {
      metrics.lockTimeouts.add(records)
      logEvent('debug', 'share lock expired', { ...this.#fieldsOf(term), records })
    }
    this.#afterChange()
  }

  #afterChange(): void {
    const active = this.#term?.active
    if (!active) return
    const { clock, timers } = this.#context
    const { nextExpiryMs } = active.window
    // An early timer finds nothing and is rearmed, which is cheaper than rescheduling it on every
    // request.
    const isInTime = this.#lockTimer.isArmed && this.#lockTimer.deadlineMs <= nextExpiryMs
    if (!isInTime && nextExpiryMs !== Infinity)
      timers.arm(this.#lockTimer, nextExpiryMs - clock.monotonicMs())
    active.writer.flush()
    if (this.waiters.size > 0) this.#wakeSoon()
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
    const term = this.#term
    if (term === null) return
    this.#term = null
    term.unwatch()
    term.active?.writer.stop()
    this.#context.timers.cancel(this.#lockTimer)
    this.#closeIfUnused()
  }

  #closeIfUnused(): void {
    if (this.#members.size > 0 || this.#term?.active?.writer.isIdle === false) return
    this.close()
    this.#onUnused()
  }

  #fieldsOf({ replica, leaderEpoch }: Term): Record<string, unknown> {
    const { topicName: topic, partition } = replica
    return { groupId: this.key.groupId, topic, partition, leaderEpoch }
  }
}

/**
 * True if this broker's leadership is uninterrupted. No other broker can have led between
 * consecutive epochs, so the locks stay valid if the log is intact.
 */
function continues({ replica, lastEpoch, checkpoint }: Term): boolean {
  if (replica.leaderEpoch <= lastEpoch) return true
  return replica.leaderEpoch === lastEpoch + 1 && truncationSince(checkpoint, replica) === null
}

export const refusal = (errorCode: number): ShareResult => ({ errorCode, errorMessage: null })
export const notLeader = refusal(errorCodes.NOT_LEADER_OR_FOLLOWER)
/** Kafka uses this code for a share partition that is not loaded. */
export const noLocks: ShareResult = {
  errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'This leader has delivered no record of the partition to the group.',
}
export const noState: ShareResult = {
  errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
  errorMessage: 'The group has no state for the partition. Join it with ShareGroupHeartbeat first.',
}

/**
 * Fetches keep waiting through other errors, because the Java client treats
 * COORDINATOR_NOT_AVAILABLE as fatal.
 */
const outcomesOfLoad: ReadonlyMap<number, ShareResult> = new Map([
  [errorCodes.FENCED_LEADER_EPOCH, notLeader],
  [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, refusal(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)],
  [errorCodes.INVALID_REQUEST, noState],
])

function outcomeOfWrite(errorCode: number): ShareResult {
  if (errorCode === errorCodes.NONE) return success
  if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return refusal(errorCode)
  if (errorCode !== errorCodes.COORDINATOR_NOT_AVAILABLE) return notLeader
  const errorMessage =
    'The acknowledgement is not stored yet, since __share_group_state has no leader or too few replicas in sync. The records may be delivered again.'
  return { errorCode, errorMessage }
}
