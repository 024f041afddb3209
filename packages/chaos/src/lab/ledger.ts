import type { DeliveryCounts } from '@trimaran/console/lab'

/**
 * A lab can run for hours, so only the newest records are rechecked. At 1,000 records per second
 * over six partitions, this covers two minutes.
 */
const defaultAuditWindow = 20_000

/**
 * Compares the acknowledged records of one partition with its leader's log. Each record has a
 * unique number. The log is reread after a leader change, because an unclean election can remove
 * records that were already read.
 */
export class Ledger {
  /**
   * The offset after the last acknowledged record, and the offset up to which the tally is valid.
   */
  acknowledgedEnd = 0
  auditedEnd = 0
  readonly #auditWindow: number
  /** The acknowledged offset of each record number. */
  readonly #acknowledgedOffsets = new Map<number, number>()
  /** The number at each offset, from `#start` to `#position`. */
  readonly #idsByOffset = new Map<number, number>()
  #start = 0
  #position = 0
  #acknowledged = 0
  #finalCounts = { lost: 0, duplicated: 0 }
  #provisionalCounts = { lost: 0, duplicated: 0 }

  constructor(auditWindow = defaultAuditWindow) {
    this.#auditWindow = auditWindow
  }

  /** The next offset to read. */
  get position(): number {
    return this.#position
  }

  get tally(): DeliveryCounts {
    return {
      acknowledged: this.#acknowledged,
      lost: this.#finalCounts.lost + this.#provisionalCounts.lost,
      duplicated: this.#finalCounts.duplicated + this.#provisionalCounts.duplicated,
    }
  }

  recordAcknowledged(recordId: number, offset: number): void {
    this.#acknowledged++
    this.#acknowledgedOffsets.set(recordId, offset)
    this.acknowledgedEnd = Math.max(this.acknowledgedEnd, offset + 1)
  }

  recordFound(recordId: number, offset: number): void {
    this.#idsByOffset.set(offset, recordId)
    this.#position = offset + 1
  }

  /** Restarts the read. The tally is unchanged until the end of the log is reached again. */
  rewind(): void {
    this.#idsByOffset.clear()
    this.#position = this.#start
    this.auditedEnd = this.#start
  }

  /** Advances the log start offset. Records deleted by retention do not count as lost. */
  setLogStartOffset(offset: number): void {
    this.#discardBelow(offset)
    this.#position = Math.max(this.#position, offset)
  }

  onReachedEnd(): void {
    if (this.#position - this.#start > 2 * this.#auditWindow) {
      const start = this.#position - this.#auditWindow
      const { lost, duplicated } = this.#auditBelow(start)
      this.#finalCounts = {
        lost: this.#finalCounts.lost + lost,
        duplicated: this.#finalCounts.duplicated + duplicated,
      }
      this.#discardBelow(start)
    }
    this.#provisionalCounts = this.#auditBelow(this.#position)
    this.auditedEnd = this.#position
  }

  #auditBelow(end: number): { lost: number; duplicated: number } {
    const foundIds = new Set<number>()
    let duplicated = 0
    for (const [offset, recordId] of this.#idsByOffset) {
      if (offset < end && foundIds.has(recordId)) duplicated++
      foundIds.add(recordId)
    }
    let lost = 0
    for (const [recordId, offset] of this.#acknowledgedOffsets)
      if (offset < end && !foundIds.has(recordId)) lost++
    return { lost, duplicated }
  }

  #discardBelow(start: number): void {
    this.#start = Math.max(this.#start, start)
    for (const offset of this.#idsByOffset.keys())
      if (offset < start) this.#idsByOffset.delete(offset)
    for (const [recordId, offset] of this.#acknowledgedOffsets)
      if (offset < start) this.#acknowledgedOffsets.delete(recordId)
  }
}
