import { assert, type ServingDisk } from '@trimaran/common'
import { openTruncatedTo } from './file-pool.ts'

/** The first buffer holds this many entries, and doubles from there. */
const firstCapacity = 8

/**
 * The fixed-size entries of an index, held in memory in their on-disk format. They are written to
 * the file when the segment is sealed, closed or unloaded, so the file may lag. That is safe
 * because indexes are rebuilt after an unclean shutdown, and a write per entry would double the
 * system calls of a produce.
 */
export class IndexEntries {
  readonly entryBytes: number
  path: string
  #bytes: Uint8Array
  /** The length of `bytes`. Reading it there would cost appends a cache miss per index. */
  #capacityBytes: number
  #count = 0
  /** Number of leading entries that match the file. */
  #writtenCount = 0
  #hasStaleFileEntries = false
  /**
   * Kafka's tools expect an `.index` and a `.timeindex` for every segment, but a `.txnindex` only
   * if it has entries.
   */
  #createsFileIfEmpty = false

  private constructor(path: string, entryBytes: number, bytes: Uint8Array) {
    this.path = path
    this.entryBytes = entryBytes
    this.#bytes = bytes
    this.#capacityBytes = bytes.length
  }

  static empty(
    path: string,
    entryBytes: number,
    options: { readonly createsFileIfEmpty: boolean },
  ): IndexEntries {
    const entries = new IndexEntries(path, entryBytes, new Uint8Array(0))
    entries.#createsFileIfEmpty = options.createsFileIfEmpty
    // An earlier process may have left a file with this name. Its content must be overwritten.
    entries.#hasStaleFileEntries = true
    return entries
  }

  /** Returns null if the bytes are not a whole number of entries. */
  static fromFile(path: string, entryBytes: number, bytes: Uint8Array): IndexEntries | null {
    if (bytes.length % entryBytes !== 0) return null
    const entries = new IndexEntries(path, entryBytes, bytes)
    entries.#count = bytes.length / entryBytes
    entries.#writtenCount = entries.#count
    return entries
  }

  get count(): number {
    return this.#count
  }

  get capacityBytes(): number {
    return this.#capacityBytes
  }

  get bytes(): Uint8Array {
    return this.#bytes
  }

  /** All entries in on-disk format. The next `push` may invalidate this view. */
  get content(): Uint8Array {
    return this.#bytes.subarray(0, this.#count * this.entryBytes)
  }

  get isDirty(): boolean {
    return this.#hasStaleFileEntries || this.#writtenCount < this.#count
  }

  /** Allocates one entry and returns its position in `bytes`. */
  push(): number {
    const position = this.#count * this.entryBytes
    if (position === this.#bytes.length) {
      const grown = new Uint8Array(Math.max(firstCapacity * this.entryBytes, position * 2))
      grown.set(this.#bytes)
      this.#bytes = grown
      this.#capacityBytes = grown.length
    }
    this.#count++
    return position
  }

  truncateTo(count: number): void {
    assert(count <= this.#count, 'cannot truncate an index beyond its end')
    this.#count = count
    if (count < this.#writtenCount) {
      this.#writtenCount = count
      this.#hasStaleFileEntries = true
    }
  }

  /**
   * Binary search for the number of leading entries for which `predicate` is true. It must be false
   * for all later entries.
   */
  countWhile(predicate: (position: number) => boolean): number {
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >>> 1
      if (predicate(middle * this.entryBytes)) low = middle + 1
      else high = middle
    }
    return low
  }

  /** The next `write` creates the whole file in `directory`. */
  relocate(directory: string): void {
    this.path = directory + this.path.slice(this.path.lastIndexOf('/'))
    this.#writtenCount = 0
    this.#hasStaleFileEntries = true
    this.#createsFileIfEmpty = !this.path.endsWith('.txnindex')
  }

  /** Brings the file up to date, without a sync. */
  write(disk: ServingDisk): void {
    if (!this.isDirty) return
    if (this.#count === 0 && !this.#createsFileIfEmpty && !disk.exists(this.path)) {
      this.#hasStaleFileEntries = false
      return
    }
    const unchangedBytes = this.#writtenCount * this.entryBytes
    const file = openTruncatedTo(disk, this.path, unchangedBytes)
    try {
      if (this.#count > this.#writtenCount) {
        // Pass a copy, because the write may be deferred and the buffer is reused after a
        // truncation.
        file.append([this.#bytes.slice(unchangedBytes, this.#count * this.entryBytes)])
      }
    } finally {
      file.close()
    }
    this.#writtenCount = this.#count
    this.#hasStaleFileEntries = false
  }
}
