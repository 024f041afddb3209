/** Selects which of the records that were read a member acquires. */
import type { Offset } from '@trimaran/common'
import { deliveryStates } from '@trimaran/coordinator'
import { findRunIndex, type Run } from './runs.ts'

/** The offsets of one batch of the log, both ends included. */
export interface LogBatch {
  readonly first: Offset
  readonly last: Offset
  /**
   * False for a marker, for an aborted batch under `read_committed`, and for one that compaction
   * has emptied.
   */
  readonly isDeliverable: boolean
}

export interface AcquireLimits {
  readonly maxRecords: number
  /**
   * Whether `maxRecords` may split a batch (KIP-1206). Otherwise a started batch is delivered in
   * full.
   */
  readonly isStrict: boolean
  /** A range ends at the first batch boundary at which it has this many offsets. */
  readonly batchSize: number
  /**
   * The response already has records from another partition, so it must not get records that are
   * redelivered in isolation (see `suspectDeliverySizeMax`).
   */
  readonly hasRecords: boolean
}

export interface AcquiredRange {
  readonly firstOffset: Offset
  lastOffset: Offset
  readonly deliveryCount: number
}

/** A range of available offsets, and whether they are delivered or have no record. */
export interface SelectedRange {
  readonly first: Offset
  last: Offset
  readonly isDelivered: boolean
}

/**
 * A batch is delivered in full even if that exceeds the lock limit, but by at most this many
 * offsets. Each may need a run of 100 bytes, so a share partition uses 2 MB in the worst case.
 */
export const excessLocksMax = 16_384

/**
 * Frequently redelivered records are suspected poison records: one of them may crash its consumer
 * and push everything delivered with it to the delivery count limit. Each redelivery is therefore
 * halved, and the last attempt has a single record. Returns the maximum size of a delivery that
 * starts with this run, or null if the run is not suspect.
 */
function suspectDeliverySizeMax(
  { deliveryCount, deliverySize }: Run,
  countLimit: number,
): number | null {
  if (deliveryCount < Math.max(2, Math.ceil(countLimit / 2))) return null
  return deliveryCount === countLimit - 1 ? 1 : Math.max(1, Math.floor(deliverySize / 2))
}

/**
 * Makes one pass over the in-flight records of a share partition (`runs`, ranges of offsets with
 * the same state) and the batches of a read. It modifies neither.
 */
export class Selection {
  readonly selectedRanges: SelectedRange[] = []
  readonly ranges: AcquiredRange[] = []
  recordCount = 0
  /**
   * The delivery count of the suspected poison records, if this delivery consists of such records.
   */
  suspectDeliveryCount: number | null = null
  readonly #runs: readonly Run[]
  readonly #limits: AcquireLimits
  readonly #countLimit: number
  #recordsMax: number
  /** How many more records may be in flight before the share partition reaches its lock limit. */
  #capacity: number
  #runIndex = 0

  constructor(runs: readonly Run[], limits: AcquireLimits, countLimit: number, capacity: number) {
    this.#runs = runs
    this.#limits = limits
    this.#countLimit = countLimit
    this.#capacity = capacity
    this.#recordsMax = limits.isStrict ? limits.maxRecords : Infinity
  }

  /**
   * Selects records from batches that were read starting at `offset`. Any offsets between `offset`
   * and the first batch have no records.
   */
  select(offset: Offset, batches: readonly LogBatch[]): void {
    let next = offset
    for (const { first, last, isDeliverable } of batches) {
      const gapEnd = isDeliverable ? first : last + 1
      if (next < gapEnd) this.#skip(next, gapEnd - 1)
      if (isDeliverable && !this.#selectBatch(Math.max(next, first), last)) return
      next = Math.max(next, last + 1)
    }
  }

  #skip(from: Offset, to: Offset): void {
    for (let first = from; first <= to;) {
      const run = this.#runAt(first)
      const last = Math.min(run.last, to)
      if (run.state === deliveryStates.available) this.#addRange(first, last, false)
      first = last + 1
    }
  }

  /** Selects the available records of one batch. Returns false if the selection must stop here. */
  #selectBatch(from: Offset, to: Offset): boolean {
    if (this.recordCount >= this.#limits.maxRecords) return false
    for (let first = from; first <= to;) {
      const run = this.#runAt(first)
      const last = Math.min(run.last, to)
      if (run.state === deliveryStates.available) {
        const count = Math.min(last - first + 1, this.#allowanceFor(run))
        if (count > 0) this.#deliver(run, first, first + count - 1)
        if (first + count <= last) return false
      }
      first = last + 1
    }
    return true
  }

  /** Returns how many records of the run may be added. */
  #allowanceFor(run: Run): number {
    const limit = suspectDeliverySizeMax(run, this.#countLimit)
    if (limit !== null && this.recordCount === 0 && !this.#limits.hasRecords) {
      this.suspectDeliveryCount = run.deliveryCount
      this.#recordsMax = Math.min(this.#recordsMax, limit)
    }
    if (this.suspectDeliveryCount !== (limit === null ? null : run.deliveryCount)) return 0
    const left = this.#recordsMax - this.recordCount
    if (run.last !== Infinity) return left
    if (this.#capacity <= 0) return 0
    return Math.min(left, this.#limits.isStrict ? this.#capacity : this.#capacity + excessLocksMax)
  }

  #deliver(run: Run, first: Offset, last: Offset): void {
    const count = last - first + 1
    this.recordCount += count
    if (run.last === Infinity) this.#capacity -= count
    this.#addRange(first, last, true)
    const deliveryCount = run.deliveryCount + 1
    const { isStrict, batchSize } = this.#limits
    const range = this.ranges.at(-1)
    const isContiguous = range?.lastOffset === first - 1 && range.deliveryCount === deliveryCount
    const isSplit =
      isContiguous && !isStrict && first > run.first && first - range.firstOffset >= batchSize
    if (isContiguous && !isSplit) range.lastOffset = last
    else this.ranges.push({ firstOffset: first, lastOffset: last, deliveryCount })
  }

  #addRange(first: Offset, last: Offset, isDelivered: boolean): void {
    const before = this.selectedRanges.at(-1)
    if (before?.last === first - 1 && before.isDelivered === isDelivered) before.last = last
    else this.selectedRanges.push({ first, last, isDelivered })
  }

  #runAt(offset: Offset): Run {
    this.#runIndex = findRunIndex(this.#runs, offset, this.#runIndex)
    return this.#runs[this.#runIndex] as Run
  }
}
