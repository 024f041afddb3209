import { assert, retainBuffer, type AsyncFile, releaseBuffer } from '@trimaran/common'

/** Appended bytes that may not have been written yet. */
interface Part {
  readonly position: number
  bytes: Uint8Array
  readonly write: PendingWrite
}

/** Appends that arrived while the file was busy, and are written together. */
export interface PendingWrite {
  readonly parts: Uint8Array[]
}

/** A write that has not started, so more appends can join it. */
export interface NextWrite extends PendingWrite {
  done: Promise<void> | null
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
  nextWrite: NextWrite | null = null
  /** Resolves when all appends have been written; null if none is pending. */
  written: Promise<void> | null = null
  /** Ordered by position. */
  readonly #parts: Part[] = []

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

  /** Keeps the bytes in memory until `markWritten` is called with the same write. */
  append(parts: readonly Uint8Array[], write: PendingWrite): void {
    for (const bytes of parts) {
      if (bytes.length === 0) continue
      retainBuffer(bytes)
      write.parts.push(bytes)
      this.#parts.push({ position: this.sizeBytes, bytes, write })
      this.sizeBytes += bytes.length
    }
  }

  /**
   * Marks a write as completed. Writes complete in order, so its parts are the first ones, except
   * for any that were truncated meanwhile.
   */
  markWritten(write: PendingWrite): void {
    let count = 0
    while (this.#parts[count]?.write === write) count++
    this.#parts.splice(0, count)
    for (const bytes of write.parts) releaseBuffer(bytes)
  }

  truncate(sizeBytes: number): void {
    this.sizeBytes = sizeBytes
    while ((this.#parts.at(-1)?.position ?? -1) >= sizeBytes) this.#parts.pop()
    const last = this.#parts.at(-1)
    if (last !== undefined) last.bytes = last.bytes.subarray(0, sizeBytes - last.position)
  }

  /** The bytes before this position are in the file, and the rest are in memory. */
  get writtenBytes(): number {
    return this.#parts[0]?.position ?? this.sizeBytes
  }

  /** Reads bytes at and after `writtenBytes`. The caller owns them. */
  read(position: number, lengthBytes: number): Uint8Array {
    assert(
      position >= this.writtenBytes,
      'these bytes were already written and must be read from the file',
    )
    const end = Math.min(position + lengthBytes, this.sizeBytes)
    const found = new Uint8Array(Math.max(0, end - position))
    for (const { position: at, bytes } of this.#parts) {
      if (at >= end) break
      const from = Math.max(0, position - at)
      if (from < bytes.length) found.set(bytes.subarray(from, end - at), at + from - position)
    }
    return found
  }
}
