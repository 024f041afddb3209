import { assert, retain, type AsyncFile, release } from '@trimaran/common'

/** Bytes that were appended and are perhaps not in the file yet. */
interface Part {
  readonly at: number
  bytes: Uint8Array
  readonly write: PendingWrite
}

/** Appends that are written together: all that came while the file was busy. */
export interface PendingWrite {
  readonly parts: Uint8Array[]
}

/** A write that has not begun, so that more can join it. */
export interface NextWrite extends PendingWrite {
  done: Promise<void> | null
}

/** A file after all requested changes, done or not. */
export class WriteBehindFile {
  path: string
  #sizeBytes: number | (() => number)
  /** The number of open handles, and changes under way. */
  useCount = 0
  /** The calls that use `real` at this moment. */
  callsUnderWay = 0
  /** Only `Descriptors` sets this. */
  real: AsyncFile | null = null
  nextWrite: NextWrite | null = null
  /** Resolves when everything that was appended is in the file; null if it is. */
  written: Promise<void> | null = null
  /** The parts are in the order of their positions. */
  readonly #parts: Part[] = []

  /**
   * `sizeBytes` is the size, or a function that asks the disk for it. That makes the caller wait for the disk, so it is
   * called only when the size is needed.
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

  /** Keeps the bytes in memory until `landed` is called with the same write. */
  append(parts: readonly Uint8Array[], write: PendingWrite): void {
    for (const bytes of parts) {
      if (bytes.length === 0) continue
      retain(bytes)
      write.parts.push(bytes)
      this.#parts.push({ at: this.sizeBytes, bytes, write })
      this.sizeBytes += bytes.length
    }
  }

  /**
   * The write is in the file. Writes land in their order, so its parts are the first ones, apart from those that were
   * cut off meanwhile.
   */
  landed(write: PendingWrite): void {
    let count = 0
    while (this.#parts[count]?.write === write) count++
    this.#parts.splice(0, count)
    for (const bytes of write.parts) release(bytes)
  }

  truncate(sizeBytes: number): void {
    this.sizeBytes = sizeBytes
    while ((this.#parts.at(-1)?.at ?? -1) >= sizeBytes) this.#parts.pop()
    const last = this.#parts.at(-1)
    if (last !== undefined) last.bytes = last.bytes.subarray(0, sizeBytes - last.at)
  }

  /** The file itself has the bytes before this position, and memory has those from there on. */
  get landedBytes(): number {
    return this.#parts[0]?.at ?? this.sizeBytes
  }

  /** Reads bytes at and after `landedBytes`. The caller owns them. */
  read(position: number, lengthBytes: number): Uint8Array {
    assert(position >= this.landedBytes, 'these bytes are in the file')
    const end = Math.min(position + lengthBytes, this.sizeBytes)
    const found = new Uint8Array(Math.max(0, end - position))
    for (const { at, bytes } of this.#parts) {
      if (at >= end) break
      const from = Math.max(0, position - at)
      if (from < bytes.length) found.set(bytes.subarray(from, end - at), at + from - position)
    }
    return found
  }
}
