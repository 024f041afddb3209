import type { CompactedPartition, Send } from './history.ts'

/** A record that was sent to a compacted partition and may be in it. */
export interface KeyedWrite {
  readonly value: number
  readonly isTombstone: boolean
  /** The offset is Infinity if no acknowledgement and no read has shown it. Then the record may lie after any other. */
  readonly offset: number
  readonly process: string
  readonly acks: Send['acks']
  readonly status: Send['status']
  readonly invokedAt: number
}

export class KeyedLog {
  readonly #writesByKey = new Map<string, KeyedWrite[]>()
  /** The time from which on each value may be gone. */
  readonly #goneAt = new Map<number, number>()
  readonly #retentionMs: number

  constructor({ retentionMs }: CompactedPartition) {
    this.#retentionMs = retentionMs
  }

  add(key: string, write: KeyedWrite): void {
    const writes = this.#writesByKey.get(key)
    if (writes === undefined) this.#writesByKey.set(key, [write])
    else writes.push(write)
  }

  /** Must be called after the last `add`. */
  finish(): void {
    for (const writes of this.#writesByKey.values()) {
      // Infinity − Infinity is NaN: writes of unknown offset stay in the order of their sends.
      writes.sort((a, b) => a.offset - b.offset || 0)
      let laterAt = Infinity
      for (const write of writes.toReversed()) {
        const { value, isTombstone, invokedAt } = write
        this.#goneAt.set(value, isTombstone ? 0 : Math.min(laterAt, this.expiresAt(write)))
        laterAt = Math.min(laterAt, invokedAt)
      }
    }
  }

  /** Yields each key with its writes in the order of the log. Those of unknown offset come last. */
  get writesByKey(): ReadonlyMap<string, readonly KeyedWrite[]> {
    return this.#writesByKey
  }

  expiresAt({ invokedAt }: KeyedWrite): number {
    return invokedAt + this.#retentionMs
  }

  /** Tells whether a reader at that time may have been given everything around the value, but not the value. */
  mayBeGone(value: number, at: number): boolean {
    return (this.#goneAt.get(value) ?? Infinity) <= at
  }
}
