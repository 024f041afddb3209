import { assert, releaseBuffer, retainBuffer } from '@trimaran/common'
import type { AsyncFile, ListNode, PendingWrite } from '@trimaran/common'
import type { Lane } from './keyed-queue.ts'

/** Consecutive appended bytes, which stay in memory until they are written together. */
export interface UnwrittenRange {
  readonly position: number
  parts: Uint8Array[]
  sizeBytes: number
  /** The file's next range. After a truncation, it starts before this one ends. */
  next: UnwrittenRange | null
}

/** The state of a file including its pending changes. */
export class WriteBehindFile {
  path: string
  #sizeBytes: number | (() => number)
  /** The number of open handles and pending changes. */
  useCount = 0
  /** The number of calls currently using `underlying`. */
  callsInFlight = 0
  /** The open file on the underlying disk. Only `Descriptors` sets this. */
  underlying: AsyncFile | null = null
  /** The position among the idle descriptors, while the file is open. */
  idleNode: ListNode<WriteBehindFile> | null = null
  /** The queue of the file's directory, once there has been an append. */
  lane: Lane | null = null
  /** Null once the file exists on disk. */
  created: Promise<void> | null = null
  /** Null if all appends are written. */
  lastWrite: (PendingWrite & { readonly done: Promise<void> }) | null = null
  #firstRange: UnwrittenRange | null = null
  #lastRange: UnwrittenRange | null = null
  #syncedBytes = 0

  /**
   * `sizeBytes` is the size, or a function that reads it from disk. That blocks, so it is called
   * only when the size is needed.
   */
  constructor(path: string, sizeBytes: number | (() => number)) {
    this.path = path
    this.#sizeBytes = sizeBytes
  }

  get sizeBytes(): number {
    if (typeof this.#sizeBytes !== 'number') this.#sizeBytes = this.#sizeBytes()
    return this.#sizeBytes
  }

  set sizeBytes(sizeBytes: number) {
    this.#sizeBytes = sizeBytes
  }

  /**
   * Adds bytes to a new range, or to the last one. They stay in memory until `markWritten`.
   */
  append(bytes: Uint8Array, range: UnwrittenRange): void {
    retainBuffer(bytes)
    range.sizeBytes += bytes.length
    this.sizeBytes += bytes.length
    if (range === this.#lastRange) return void range.parts.push(bytes)
    range.parts = [bytes]
    if (this.#lastRange === null) this.#firstRange = range
    else this.#lastRange.next = range
    this.#lastRange = range
  }

  /** Writes complete in order, so the range is the first one, unless it was truncated meanwhile. */
  markWritten(range: UnwrittenRange): void {
    if (range === this.#firstRange) this.#firstRange = range.next
    if (range === this.#lastRange) this.#lastRange = null
    range.next = null
    for (const bytes of range.parts) releaseBuffer(bytes)
  }

  get unwrittenRanges(): UnwrittenRange[] {
    const ranges: UnwrittenRange[] = []
    for (let range = this.#firstRange; range !== null; range = range.next) ranges.push(range)
    return ranges
  }

  truncate(sizeBytes: number): void {
    this.sizeBytes = sizeBytes
    const last = this.unwrittenRanges.findLast(range => range.position < sizeBytes) ?? null
    this.#lastRange = last
    if (last === null) this.#firstRange = null
    else last.next = null
  }

  /** The bytes before this position are in the file, and the rest are in memory. */
  get writtenBytes(): number {
    return this.#firstRange?.position ?? this.sizeBytes
  }

  /** An estimate of what the next fsync has to write. Durability must not depend on it. */
  get unsyncedBytes(): number {
    return typeof this.#sizeBytes === 'number' ? this.#sizeBytes - this.#syncedBytes : 0
  }

  markSyncStarted(): void {
    this.#syncedBytes = this.underlying?.sizeBytes ?? 0
  }

  /** Reads bytes at and after `writtenBytes`. The caller owns them. */
  read(position: number, lengthBytes: number): Uint8Array {
    assert(
      position >= this.writtenBytes,
      'these bytes were already written and must be read from the file',
    )
    const end = Math.min(position + lengthBytes, this.sizeBytes)
    const found = new Uint8Array(Math.max(0, end - position))
    // Later ranges overwrite the truncated bytes of earlier ones.
    for (let range = this.#firstRange; range && range.position < end; range = range.next) {
      let at = range.position
      for (const bytes of range.parts) {
        const from = Math.max(0, position - at)
        const to = Math.min(bytes.length, end - at)
        if (from < to) found.set(bytes.subarray(from, to), at + from - position)
        at += bytes.length
      }
    }
    return found
  }
}
