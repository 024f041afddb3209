import type { CompactedPartition, Send } from './history.ts'

/** A record that was sent to a compacted partition and may be in it. */
export interface KeyedWrite {
  readonly value: number
  readonly isTombstone: boolean
  /**
   * The offset of the last copy, or Infinity if no acknowledgement or read revealed one. The record
   * may then follow any other.
   */
  readonly offset: number
  readonly process: string
  readonly acks: Send['acks']
  readonly status: Send['status']
  readonly invokedAt: number
}

/**
 * The writes to a compacted partition, by key. It determines the earliest time at which compaction
 * or retention may remove each record, so that the consistency checks of a chaos run do not report
 * such a record as lost.
 */
export class KeyedLog {
  readonly #writesByKey = new Map<string, KeyedWrite[]>()
  /** The earliest time at which each value may have been removed. */
  readonly #removableAt = new Map<number, number>()
  readonly #retentionMs: number

  constructor({ retentionMs }: CompactedPartition) {
    this.#retentionMs = retentionMs
  }

  add(key: string, write: KeyedWrite): void {
    const writes = this.#writesByKey.get(key)
    if (writes === undefined) this.#writesByKey.set(key, [write])
    else writes.push(write)
  }

  /**
   * Computes when each record becomes removable: a tombstone at any time, and any other record once
   * it expires or a later record of its key is sent. Call it after the last `add`.
   */
  finish(): void {
    for (const writes of this.#writesByKey.values()) {
      // Infinity − Infinity is NaN, so `|| 0` keeps writes with unknown offsets in send order.
      writes.sort((a, b) => a.offset - b.offset || 0)
      let supersededAt = Infinity
      for (const write of writes.toReversed()) {
        const { value, isTombstone, invokedAt } = write
        this.#removableAt.set(
          value,
          isTombstone ? 0 : Math.min(supersededAt, this.expiresAt(write)),
        )
        supersededAt = Math.min(supersededAt, invokedAt)
      }
    }
  }

  /** The writes of each key, in log order. Writes with unknown offsets come last. */
  get writesByKey(): ReadonlyMap<string, readonly KeyedWrite[]> {
    return this.#writesByKey
  }

  expiresAt({ invokedAt }: KeyedWrite): number {
    return invokedAt + this.#retentionMs
  }

  /** Returns true if compaction or retention may have removed the value by the given time. */
  mayBeRemoved(value: number, time: number): boolean {
    return (this.#removableAt.get(value) ?? Infinity) <= time
  }
}
