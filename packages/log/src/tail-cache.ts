import { emptyBytes, lendView, markOwned, type Offset } from '@trimaran/common'
import type { ReadLimits } from './segment/segment.ts'
import type { TailBuffer, TailIndex } from './tail-buffer.ts'

/** The fields of an index entry. */
const endOffsetAt = 0
const addressAt = 1
const blockAt = 2
const positionAt = 3
const sizeAt = 4
const entryLength = 5

/** A smaller result is copied, which is cheaper than lending a view and retains no block. */
const viewBytesMin = 4 * 1024
/**
 * A reader that lags further in its own log does not enlarge the buffer. With several producers and
 * 1 MB batches, followers lag up to their limit. A consumer's backlog is cheaper to send from its
 * file, and every consumer that catches up would otherwise fill the whole budget.
 */
const lagBytesMax = { replica: 16 * 1024 * 1024, consumer: 1024 * 1024 }

type Reader = keyof typeof lagBytesMax

/**
 * Indexes a log's batches in the `TailBuffer`, so that caught-up followers and consumers need no
 * disk read. It also lists recently evicted batches, which show how far a reader lags.
 *
 * Invariant: the batches are contiguous, and the last one ends at the log end offset.
 */
export class TailCache implements TailIndex {
  readonly #buffer: TailBuffer
  /** Flat, so that a batch leaves no object for the garbage collector. */
  #entries: number[] = []
  #baseOffset: Offset = 0
  /** The address of the first batch since the last lookup; Infinity if there is none. */
  #unreadAddress = Infinity
  #isRegistered = false

  constructor(buffer: TailBuffer) {
    this.#buffer = buffer
  }

  /** The total size of the batches that can be read. */
  get sizeBytes(): number {
    let sizeBytes = 0
    const first = this.#search(addressAt, this.#buffer.startAddress)
    for (let at = first; at < this.#entries.length; at += entryLength)
      sizeBytes += this.#field(at, sizeAt)
    return sizeBytes
  }

  append(baseOffset: Offset, endOffset: Offset, batch: Uint8Array): void {
    const buffer = this.#buffer
    // Any reader now lags too far, so stop copying until the next lookup.
    if (this.#unreadAddress < buffer.reachAddress) return this.clear()
    const address = buffer.endAddress
    this.#unreadAddress = Math.min(this.#unreadAddress, address)
    const { id, usedBytes } = buffer.append(batch)
    if (this.#entries.length === 0) this.#baseOffset = baseOffset
    this.#entries.push(endOffset, address, id, usedBytes - batch.length, batch.length)
    if (!this.#isRegistered) buffer.register(this)
    this.#isRegistered = true
  }

  /** Returns true if the cache contains `offset`. A near miss enlarges the buffer. */
  contains(offset: Offset, reader: Reader = 'replica'): boolean {
    return this.#lookUp(offset, reader) >= 0
  }

  /** Returns null if the cache does not reach back to `offset`. The result may be a view. */
  read(offset: Offset, limits: ReadLimits, reader: Reader = 'replica'): Uint8Array | null {
    const first = this.#lookUp(offset, reader)
    if (first < 0) return null
    let sizeBytes = 0
    let end = first
    for (; end < this.#entries.length; end += entryLength) {
      if (this.#field(end, endOffsetAt) > limits.endOffset) break
      const nextBytes = sizeBytes + this.#field(end, sizeAt)
      if (nextBytes > limits.maxBytes && !(limits.minOneBatch && end === first)) break
      sizeBytes = nextBytes
    }
    if (end === first) return emptyBytes
    if (sizeBytes < viewBytesMin) return this.#copy(first, end, Buffer.allocUnsafe(sizeBytes))
    if (this.#adjacentEnd(first, end) === end) return lendView(this.#view(first, end))
    return markOwned(this.#copy(first, end, Buffer.allocUnsafeSlow(sizeBytes)))
  }

  clear(): void {
    if (this.#entries.length > 0) this.#entries = []
  }

  trim(): boolean {
    const first = this.#search(addressAt, this.#buffer.reachAddress)
    if (first > 0) {
      this.#baseOffset = this.#field(first - entryLength, endOffsetAt)
      this.#entries = this.#entries.slice(first)
    }
    return (this.#isRegistered = this.#entries.length > 0)
  }

  /** Returns the entry of the batch that contains `offset`, or −1 if that is not cached. */
  #lookUp(offset: Offset, reader: Reader): number {
    this.#unreadAddress = Infinity
    if (this.#entries.length === 0 || offset < this.#baseOffset) return -1
    const at = this.#search(endOffsetAt, offset + 1)
    if (at === this.#entries.length) return at
    const address = this.#field(at, addressAt)
    const lagBytes = ((this.#entries.length - at) / entryLength) * this.#field(at, sizeAt)
    if (lagBytes <= lagBytesMax[reader]) this.#buffer.onLookup(address)
    return address < this.#buffer.startAddress ? -1 : at
  }

  /** Returns the first entry in which an ascending field is at least `value`. */
  #search(field: number, value: number): number {
    let low = 0
    let high = this.#entries.length / entryLength
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#field(middle * entryLength, field) >= value) high = middle
      else low = middle + 1
    }
    return low * entryLength
  }

  /** Returns the entry after the batches that are adjacent in memory, from `first` on. */
  #adjacentEnd(first: number, end: number): number {
    let at = first + entryLength
    while (
      at < end &&
      this.#field(at, blockAt) === this.#field(first, blockAt) &&
      this.#field(at, positionAt) === this.#endPosition(at - entryLength)
    )
      at += entryLength
    return at
  }

  #view(first: number, end: number): Uint8Array {
    const bytes = this.#buffer.bytesOf(this.#field(first, blockAt))
    return bytes.subarray(this.#field(first, positionAt), this.#endPosition(end - entryLength))
  }

  #copy(first: number, end: number, target: Uint8Array): Uint8Array {
    for (let at = first, position = 0; at < end;) {
      const next = this.#adjacentEnd(at, end)
      const part = this.#view(at, next)
      target.set(part, position)
      position += part.length
      at = next
    }
    return target
  }

  #endPosition(at: number): number {
    return this.#field(at, positionAt) + this.#field(at, sizeAt)
  }

  #field(at: number, field: number): number {
    return this.#entries[at + field] as number
  }
}
