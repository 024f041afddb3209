/**
 * The state machine of one share partition's in-flight records: the window from its start offset to
 * the last delivered offset. It has no clock and does no I/O.
 *
 * An `available` record becomes `acquired` when it is delivered. It then becomes `acknowledged` if
 * accepted, or `archived` if rejected. A release or lock timeout makes it `available` again, or
 * `archived` at the delivery count limit. With a dead-letter queue, a delivered record is
 * `archiving` before it is `archived`, until the queue has it.
 *
 * Changes apply immediately, and `takeChanges` passes them to the writer. Nothing is rolled back: a
 * failed write may still have taken effect, so the writer retries it instead.
 */
import { assert, type Offset } from '@trimaran/common'
import { archivingStates, deliveryStates, type StateBatch } from '@trimaran/coordinator'
import { errorCodes } from '@trimaran/protocol'
import { type Acknowledgement, acknowledgeTypes } from './acknowledgements.ts'
import { lengthOf } from './range-length.ts'
import {
  append,
  type Edit,
  applyEdits,
  undeliveredRun,
  findRunIndex,
  isArchiving,
  isTerminal,
  isGap,
  type Run,
} from './runs.ts'
import { type AcquiredRange, type AcquireLimits, type LogBatch, Selection } from './selection.ts'

const { available, acquired, acknowledged, archived } = deliveryStates

/** The settings of the group. They may change between any two calls. */
export interface WindowSettings {
  readonly recordLockDurationMs: number
  readonly deliveryCountLimit: number
  readonly partitionMaxRecordLocks: number
  readonly renewAcknowledgeEnable: boolean
}

export interface StoredWindow {
  readonly startOffset: Offset
  readonly batches: readonly StateBatch[]
}

export interface ShareResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}
export const success: ShareResult = { errorCode: errorCodes.NONE, errorMessage: null }

export interface Acquired {
  readonly ranges: readonly AcquiredRange[]
  readonly recordCount: number
  /** The records are suspected poison records, so the response must contain no others. */
  readonly isIsolated: boolean
}

/** Receives records that were archived at the delivery count limit. */
export type OnPoison = (run: Run) => void

export class ShareWindow {
  readonly #settings: () => WindowSettings
  readonly #onPoison: OnPoison
  readonly #hasDeadLetterQueue: () => boolean
  /**
   * Contiguous ranges of offsets with the same state, from the start offset on. The first is
   * neither acknowledged nor archived. The last covers all offsets that were never delivered.
   */
  #runs: Run[] = []
  #sentStartOffset: Offset
  /** The number of in-flight records. It and the next five fields are derived from the runs. */
  #size = 0
  #lockCount = 0
  #archivingCount = 0
  #nextExpiryMs = Infinity
  #firstAvailable = 0
  #hasChangedRuns = false
  #version = 0

  /**
   * Offsets between the stored batches were locked or undelivered under the previous leader, so
   * they are available.
   */
  constructor(
    stored: StoredWindow,
    settings: () => WindowSettings,
    onPoison: OnPoison,
    hasDeadLetterQueue = () => false,
  ) {
    this.#hasDeadLetterQueue = hasDeadLetterQueue
    this.#settings = settings
    this.#onPoison = onPoison
    this.#sentStartOffset = stored.startOffset
    const edits = stored.batches.map((batch): Edit => {
      const { firstOffset: first, lastOffset: last, deliveryState: state, deliveryCount } = batch
      const deliverySize = state === available && deliveryCount > 0 ? last - first + 1 : 0
      return { first, last, change: run => ({ ...run, state, deliveryCount, deliverySize }) }
    })
    this.#set(applyEdits([undeliveredRun(stored.startOffset, Infinity)], edits))
  }

  /** Every record below this offset is acknowledged or archived. */
  get startOffset(): Offset {
    return (this.#runs[0] as Run).first
  }

  /** No record from here on has been delivered. */
  get endOffset(): Offset {
    return (this.#runs.at(-1) as Run).first
  }

  get runs(): readonly Run[] {
    return this.#runs
  }

  get lockCount(): number {
    return this.#lockCount
  }

  get archivingCount(): number {
    return this.#archivingCount
  }

  /** When the earliest lock expires, or Infinity. */
  get nextExpiryMs(): number {
    return this.#nextExpiryMs
  }

  /** Increases with every change. */
  get version(): number {
    return this.#version
  }

  get hasChanges(): boolean {
    return this.#hasChangedRuns || this.startOffset !== this.#sentStartOffset
  }

  /**
   * The first offset that a member could get. It is Infinity while the window is full and has
   * nothing available.
   */
  get nextOffset(): Offset {
    const { first, last } = this.#runs[this.#firstAvailable] as Run
    return last === Infinity && this.#capacity <= 0 ? Infinity : first
  }

  get #capacity(): number {
    return this.#settings().partitionMaxRecordLocks - this.#size
  }

  /** Returns how many offsets below `endOffset` a member could acquire, and where they end. */
  availableRange(maxRecords: number, endOffset: Offset): { count: number; endOffset: Offset } {
    const range = { count: 0, endOffset: this.startOffset }
    for (
      let index = this.#firstAvailable;
      index < this.#runs.length && range.count < maxRecords;
      index++
    ) {
      const { first, last, state } = this.#runs[index] as Run
      const length = last === Infinity ? this.#capacity : last - first + 1
      const count = Math.min(length, endOffset - first, maxRecords - range.count)
      if (state !== available || count <= 0) continue
      range.count += count
      range.endOffset = first + count
    }
    return range
  }

  hasLocksOf(memberId: string): boolean {
    return this.#runs.some(run => run.state === acquired && run.memberId === memberId)
  }

  /**
   * Locks records of the batches, which were read from `offset` on, and archives the offsets that
   * have no record.
   */
  acquire(
    memberId: string,
    read: { readonly offset: Offset; readonly batches: readonly LogBatch[] },
    limits: AcquireLimits,
    nowMs: number,
  ): Acquired {
    const { deliveryCountLimit: limit, recordLockDurationMs } = this.#settings()
    // The limit may have been lowered since these records were released.
    this.#releaseWhere(run => run.state === available && run.deliveryCount >= limit)
    const selection = new Selection(this.#runs, limits, limit, this.#capacity)
    selection.select(Math.max(read.offset, this.startOffset), read.batches)
    const { selectedRanges, ranges, recordCount, suspectDeliveryCount } = selection
    const lock = (run: Run): Run => {
      assert(run.state === available, 'cannot lock an offset that is not available')
      assert(run.deliveryCount < limit, 'cannot deliver a record that reached the delivery limit')
      return {
        ...run,
        state: acquired,
        deliveryCount: run.deliveryCount + 1,
        memberId,
        lockedUntilMs: nowMs + recordLockDurationMs,
        deliverySize: recordCount,
      }
    }
    const skip = (run: Run): Run => completeRun(run, archived, null)
    this.#edit(
      selectedRanges.map(({ first, last, isDelivered }) => ({
        first,
        last,
        change: isDelivered ? lock : skip,
      })),
    )
    return { ranges, recordCount, isIsolated: suspectDeliveryCount !== null }
  }

  /**
   * Applies the acknowledgements atomically. `mayRepeat` means that the member received an error
   * for its previous ones, so accepting or rejecting the same records again is allowed.
   */
  acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    mayRepeat: boolean,
    nowMs: number,
  ): ShareResult {
    const { renewAcknowledgeEnable, recordLockDurationMs } = this.#settings()
    const runs = this.#runs
    const edits: Edit[] = []
    let index = 0
    for (const { first, last, type } of acknowledgements) {
      if (last < this.startOffset) continue
      if (last >= this.endOffset) return this.#notDeliveredError(Math.max(first, this.endOffset))
      if (type === acknowledgeTypes.renew && !renewAcknowledgeEnable)
        return invalidState(
          'Lock renewal is disabled for the group: share.renew.acknowledge.enable is false.',
        )
      for (let offset = Math.max(first, this.startOffset); offset <= last;) {
        index = findRunIndex(runs, offset, index)
        const run = runs[index] as Run
        const isHeldByMember = run.memberId === memberId
        const finalState = isArchiving(run) ? archived : run.state
        const isRepeated = mayRepeat && isHeldByMember && finalState === stateAfter(type)
        if (!(isHeldByMember && run.state === acquired) && !isRepeated && !isGap(run))
          return notLockedError(run, offset)
        offset = run.last + 1
      }
      const change = (run: Run): Run => {
        if (run.state !== acquired) return run
        if (type === acknowledgeTypes.release) return this.#releaseRun(run)
        if (type === acknowledgeTypes.reject && this.#hasDeadLetterQueue())
          return completeRun(run, archivingStates.rejected, memberId)
        if (type !== acknowledgeTypes.renew) return completeRun(run, stateAfter(type), memberId)
        return { ...run, lockedUntilMs: nowMs + recordLockDurationMs }
      }
      edits.push({ first, last, change })
    }
    this.#edit(edits)
    return success
  }

  /** Releases the locks of a member whose session has closed. */
  release(memberId: string): void {
    this.#releaseWhere(run => run.state === acquired && run.memberId === memberId)
  }

  /** Releases expired locks, and returns the number of records affected. */
  expire(nowMs: number): number {
    const before = this.#lockCount
    this.#releaseWhere(run => run.lockedUntilMs <= nowMs)
    return before - this.#lockCount
  }

  /**
   * Archives the records below the log start offset, which were deleted. A member that holds some
   * of them may acknowledge them without effect. A dead-letter queue must still learn of rejected
   * records, so locked and archiving ones then remain. Returns false if nothing has changed.
   */
  advanceStartOffset(logStartOffset: Offset): boolean {
    if (logStartOffset <= this.startOffset) return false
    const keepsLocks = this.#hasDeadLetterQueue()
    const isDropped = ({ state }: Run): boolean =>
      state === available || (state === acquired && !keepsLocks)
    if (!this.#runs.some(run => run.first < logStartOffset && isDropped(run))) return false
    const change = (run: Run): Run => (isDropped(run) ? completeRun(run, archived, null) : run)
    this.#edit([{ first: this.startOffset, last: logStartOffset - 1, change }])
    return true
  }

  /** Archives the records of these archiving runs, up to and including `lastOffset`. */
  finishArchiving(runs: readonly Run[], lastOffset: Offset): void {
    const change = (run: Run): Run => {
      assert(isArchiving(run), 'only an archiving record can be written to the dead-letter queue')
      return completeRun(run, archived, run.memberId)
    }
    this.#edit(
      runs
        .filter(({ first }) => first <= lastOffset)
        .map(({ first, last }) => ({ first, last: Math.min(last, lastOffset), change })),
    )
  }

  /**
   * Returns the changes since the last call, or everything with `isFullState`. Locks are never
   * persisted.
   */
  takeChanges(isFullState: boolean): StoredWindow {
    const batches: StateBatch[] = []
    for (const [index, run] of this.#runs.entries()) {
      if (!run.isChanged && !isFullState) continue
      this.#runs[index] = { ...run, isChanged: false }
      const isLocked = run.state === acquired
      const deliveryCount = isLocked ? run.deliveryCount - 1 : run.deliveryCount
      if (deliveryCount === 0 && !isTerminal(run)) continue
      const deliveryState = isLocked ? available : run.state
      batches.push({ firstOffset: run.first, lastOffset: run.last, deliveryState, deliveryCount })
    }
    this.#hasChangedRuns = false
    this.#sentStartOffset = this.startOffset
    return { startOffset: this.startOffset, batches }
  }

  /**
   * Kafka returns INVALID_RECORD_STATE if no records are in flight, and INVALID_REQUEST for an
   * offset beyond the in-flight records.
   */
  #notDeliveredError(offset: Offset): ShareResult {
    const errorMessage = `The offset ${offset} has not been delivered by this leader.`
    if (this.#runs.length === 1) return invalidState(errorMessage)
    return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
  }

  #releaseWhere(matches: (run: Run) => boolean): void {
    if (!this.#runs.some(matches)) return
    const runs: Run[] = []
    for (const run of this.#runs) append(runs, matches(run) ? this.#releaseRun(run) : run)
    this.#set(runs)
  }

  #releaseRun(run: Run): Run {
    if (run.deliveryCount < this.#settings().deliveryCountLimit)
      return { ...run, state: available, memberId: null, lockedUntilMs: Infinity, isChanged: true }
    this.#onPoison(run)
    const state = this.#hasDeadLetterQueue() ? archivingStates.deliveryLimit : archived
    return completeRun(run, state, null)
  }

  #edit(edits: readonly Edit[]): void {
    if (edits.length > 0) this.#set(applyEdits(this.#runs, edits))
  }

  /** Advances the start offset past finished runs, and recomputes the derived fields. */
  #set(runs: Run[]): void {
    const doneCount = runs.findIndex(run => !isTerminal(run))
    const before = this.#runs[0]?.first ?? 0
    this.#runs = doneCount === 0 ? runs : runs.slice(doneCount)
    assert(this.startOffset >= before, 'the start offset of a share partition must not decrease')
    this.#version++
    this.#size = 0
    this.#lockCount = 0
    this.#archivingCount = 0
    this.#nextExpiryMs = Infinity
    this.#firstAvailable = this.#runs.findIndex(run => run.state === available)
    this.#hasChangedRuns = false
    let next = this.startOffset
    for (const run of this.#runs) {
      assert(run.first === next && run.last >= next, 'runs must be ordered, with no gap or overlap')
      if (run.last === Infinity) break
      next = run.last + 1
      if (!isGap(run)) this.#size += lengthOf(run)
      if (run.state === acquired) this.#lockCount += lengthOf(run)
      if (isArchiving(run)) this.#archivingCount += lengthOf(run)
      this.#nextExpiryMs = Math.min(this.#nextExpiryMs, run.lockedUntilMs)
      this.#hasChangedRuns ||= run.isChanged
    }
  }
}

const stateAfter = (type: number): number => {
  if (type === acknowledgeTypes.accept) return acknowledged
  return type === acknowledgeTypes.reject || type === acknowledgeTypes.gap ? archived : available
}

const completeRun = (run: Run, state: number, memberId: string | null): Run => ({
  ...run,
  state,
  memberId,
  lockedUntilMs: Infinity,
  deliverySize: 0,
  isChanged: true,
})

const invalidState = (errorMessage: string): ShareResult => ({
  errorCode: errorCodes.INVALID_RECORD_STATE,
  errorMessage,
})

function notLockedError(run: Run, offset: Offset): ShareResult {
  if (isTerminal(run) || isArchiving(run))
    return invalidState(`The offset ${offset} is already acknowledged or archived.`)
  const currentState =
    run.state === acquired ? 'another member holds it' : 'it will be delivered again'
  return invalidState(
    `The member holds no lock on offset ${offset}, and ${currentState}. If its lock expired, renew locks or raise share.record.lock.duration.ms.`,
  )
}
