import type { Tally } from '@trimaran/console/lab'

/**
 * A lab can run for hours, so only the newest records are rechecked. At 1,000 records per second
 * over six partitions, this covers two minutes.
 */
const openRecordsMax = 20_000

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
  readonly #openMax: number
  /** The acknowledged offset of each record number. */
  readonly #acknowledgedOffsets = new Map<number, number>()
  /** The number at each offset, from `#start` to `#position`. */
  readonly #found = new Map<number, number>()
  #start = 0
  #position = 0
  #acknowledged = 0
  #settled = { lost: 0, duplicated: 0 }
  #open = { lost: 0, duplicated: 0 }

  constructor(openMax = openRecordsMax) {
    this.#openMax = openMax
  }

  /** The next offset to read. */
  get position(): number {
    return this.#position
  }

  get tally(): Tally {
    return {
      acknowledged: this.#acknowledged,
      lost: this.#settled.lost + this.#open.lost,
      duplicated: this.#settled.duplicated + this.#open.duplicated,
    }
  }

  acknowledged(number: number, offset: number): void {
    this.#acknowledged++
    this.#acknowledgedOffsets.set(number, offset)
    this.acknowledgedEnd = Math.max(this.acknowledgedEnd, offset + 1)
  }

  found(number: number, offset: number): void {
    this.#found.set(offset, number)
    this.#position = offset + 1
  }

  /** Restarts the read. The tally is unchanged until the end of the log is reached again. */
  rewind(): void {
    this.#found.clear()
    this.#position = this.#start
    this.auditedEnd = this.#start
  }

  /** Advances the log start offset. Records deleted by retention do not count as lost. */
  startsAt(offset: number): void {
    this.#forgetBelow(offset)
    this.#position = Math.max(this.#position, offset)
  }

  reachedEnd(): void {
    if (this.#position - this.#start > 2 * this.#openMax) {
      const start = this.#position - this.#openMax
      const { lost, duplicated } = this.#auditBelow(start)
      this.#settled = {
        lost: this.#settled.lost + lost,
        duplicated: this.#settled.duplicated + duplicated,
      }
      this.#forgetBelow(start)
    }
    this.#open = this.#auditBelow(this.#position)
    this.auditedEnd = this.#position
  }

  #auditBelow(end: number): { lost: number; duplicated: number } {
    const numbers = new Set<number>()
    let duplicated = 0
    for (const [offset, number] of this.#found) {
      if (offset < end && numbers.has(number)) duplicated++
      numbers.add(number)
    }
    let lost = 0
    for (const [number, offset] of this.#acknowledgedOffsets)
      if (offset < end && !numbers.has(number)) lost++
    return { lost, duplicated }
  }

  #forgetBelow(start: number): void {
    this.#start = Math.max(this.#start, start)
    for (const offset of this.#found.keys()) if (offset < start) this.#found.delete(offset)
    for (const [number, offset] of this.#acknowledgedOffsets)
      if (offset < start) this.#acknowledgedOffsets.delete(number)
  }
}
