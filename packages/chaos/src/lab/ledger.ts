import type { DeliveryCounts } from '@trimaran/console/lab'

/**
 * The number of recent records that are rechecked after a leader change. It is limited because
 * `trimaran lab` can run for hours. At 1,000 records per second over six partitions, it covers two
 * minutes.
 */
const defaultAuditWindow = 20_000

/** An acknowledged record whose offset has another record in the leader's log. */
export interface Replacement {
  readonly offset: number
  readonly acknowledgedId: number
  readonly foundId: number
}

/**
 * Counts the lost and duplicated records of one partition, by comparing the acknowledged records
 * with the leader's log. Records are sent one batch at a time, with increasing IDs. The log is
 * reread after a leader change, because an unclean election can remove records that were read.
 */
export class Ledger {
  lastAcknowledgedId = 0
  /** Every acknowledged record up to this ID has been found, or counted as lost. */
  lastAuditedId = 0
  readonly #auditWindow: number
  /** The acknowledged offset of each record ID. */
  readonly #acknowledgedOffsets = new Map<number, number>()
  /** The record ID that was read at each offset, from `#start` to `#position`. */
  readonly #idsByOffset = new Map<number, number>()
  #start = 0
  #position = 0
  #acknowledged = 0
  /** The counts for records that have left the audit window. */
  #finalCounts = { lost: 0, duplicated: 0 }
  /** The counts within the audit window, which are recomputed at the end of each read. */
  #provisionalCounts = { lost: 0, duplicated: 0 }

  constructor(auditWindow = defaultAuditWindow) {
    this.#auditWindow = auditWindow
  }

  /** The next offset to read. */
  get position(): number {
    return this.#position
  }

  get counts(): DeliveryCounts {
    return {
      acknowledged: this.#acknowledged,
      lost: this.#finalCounts.lost + this.#provisionalCounts.lost,
      duplicated: this.#finalCounts.duplicated + this.#provisionalCounts.duplicated,
    }
  }

  recordAcknowledged(recordId: number, offset: number): void {
    this.#acknowledged++
    this.#acknowledgedOffsets.set(recordId, offset)
    this.lastAcknowledgedId = recordId
  }

  recordFound(recordId: number, offset: number): void {
    this.#idsByOffset.set(offset, recordId)
    this.#position = offset + 1
  }

  /** Restarts the read. The counts are unchanged until the end of the log is reached again. */
  rewind(): void {
    this.#idsByOffset.clear()
    this.#position = this.#start
    this.lastAuditedId = 0
  }

  /** Continues with a new, empty log. The records of a deleted topic do not count as lost. */
  restart(): void {
    const { lost, duplicated } = this.counts
    this.#finalCounts = { lost, duplicated }
    this.#provisionalCounts = { lost: 0, duplicated: 0 }
    this.#acknowledgedOffsets.clear()
    this.#start = 0
    this.rewind()
  }

  /** Returns the first record from `firstId` on whose offset now holds a later record. */
  findReplacement(firstId: number): Replacement | undefined {
    for (const [acknowledgedId, offset] of this.#acknowledgedOffsets) {
      const foundId = this.#idsByOffset.get(offset) ?? 0
      if (acknowledgedId >= firstId && foundId > acknowledgedId)
        return { offset, acknowledgedId, foundId }
    }
    return undefined
  }

  /** Advances the log start offset. Records deleted by retention do not count as lost. */
  setLogStartOffset(offset: number): void {
    this.#discardBelow(offset)
    this.#position = Math.max(this.#position, offset)
  }

  /** Updates the counts. Call it when the read has reached the high watermark. */
  onReachedEnd(): void {
    if (this.#position - this.#start > 2 * this.#auditWindow) {
      const start = this.#position - this.#auditWindow
      const { lost, duplicated } = this.#audit((_, offset) => offset < start)
      this.#finalCounts = {
        lost: this.#finalCounts.lost + lost,
        duplicated: this.#finalCounts.duplicated + duplicated,
      }
      this.#discardBelow(start)
    }
    // A deposed leader can acknowledge offsets that the new one will not reach for a long time.
    // Such a record is lost as soon as a later one is in the log without it.
    const newestFoundId = this.#idsByOffset
      .values()
      .reduce(
        (newest, id) => (this.#acknowledgedOffsets.has(id) ? Math.max(newest, id) : newest),
        0,
      )
    const isDue = (recordId: number, offset: number): boolean =>
      offset < this.#position || recordId < newestFoundId
    this.#provisionalCounts = this.#audit(isDue)
    const pending = this.#acknowledgedOffsets.entries().find(entry => !isDue(...entry))
    this.lastAuditedId = pending === undefined ? this.lastAcknowledgedId : pending[0] - 1
  }

  #audit(isDue: (recordId: number, offset: number) => boolean): {
    lost: number
    duplicated: number
  } {
    const foundIds = new Set<number>()
    let duplicated = 0
    for (const [offset, recordId] of this.#idsByOffset) {
      if (isDue(recordId, offset) && foundIds.has(recordId)) duplicated++
      foundIds.add(recordId)
    }
    let lost = 0
    for (const [recordId, offset] of this.#acknowledgedOffsets)
      if (isDue(recordId, offset) && !foundIds.has(recordId)) lost++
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
