import {
  emptyBytes,
  isOwned,
  lendView,
  markOwned,
  releaseBuffer,
  retainBuffer,
  markShared,
  type Offset,
} from '@trimaran/common'
import { LruSizes } from './lru-sizes.ts'
import type { ReadLimits } from './segment/segment.ts'

/** Default tail cache size per log: twice what a producer has in flight for one partition. */
const defaultBytesMax = 1024 * 1024
/**
 * Maximum tail cache size for a log with lagging readers. With several producers and 1 MB batches,
 * followers lag this far, and reading and verifying the file would cost the leader significant CPU
 * time.
 */
const expandedBytesMax = 16 * 1024 * 1024
/** The cache shrinks to its default size after this long without appends. */
const idleMs = 10_000
/**
 * Maximum cached batches per log, which bounds the overhead of tiny batches: 1,024 × ~70 B = 70
 * KiB.
 */
const tailBatchesMax = 1024
/** Blocks double from the first size to the largest, so that an idle partition holds little. */
const firstBlockBytes = 1024
const blockBytesMax = 256 * 1024
/** A batch is cached by reference only if it fills this fraction of the buffer that it retains. */
const referencedFractionMin = 7 / 8

/**
 * Consecutive batches, laid out as in the file. Written bytes never change, so readers can be given
 * views.
 */
interface Block {
  bytes: Uint8Array
  used: number
}

interface TailBatch {
  readonly baseOffset: Offset
  readonly endOffset: Offset
  readonly block: Block
  readonly position: number
  readonly sizeBytes: number
}

/**
 * Placeholder for an evicted batch, so that its block can be freed before the list is next
 * compacted.
 */
const evictedBatch: TailBatch = {
  baseOffset: -1,
  endOffset: -1,
  block: { bytes: emptyBytes, used: 0 },
  position: 0,
  sizeBytes: 0,
}

/**
 * Caches the most recently appended batches, so that caught-up followers and consumers need no disk
 * read. Batches are copied into contiguous blocks. Readers can then get several as one view, and
 * the request buffers can be freed immediately. A large batch that fills its request buffer uses
 * that buffer as its block.
 *
 * Invariant: the batches are contiguous, and the last one ends at the log end offset.
 */
export class TailCache {
  readonly #budget: TailBudget
  #batches: TailBatch[] = []
  /** Index of the first live entry in `#batches`. Earlier entries are evicted and await removal. */
  #first = 0
  #sizeBytes = 0
  #bytesMax = defaultBytesMax
  #hasRecentAppend = false
  /** Bytes appended since the last lookup. */
  #unreadBytes = 0

  constructor(budget: TailBudget) {
    this.#budget = budget
  }

  /** Total size of the blocks, including unused capacity. */
  get sizeBytes(): number {
    return this.#sizeBytes
  }

  append(baseOffset: Offset, endOffset: Offset, bytes: Uint8Array): void {
    const sizeBytes = bytes.length
    this.#unreadBytes += sizeBytes
    // Any reader now lags by more than the cache can hold, so stop copying until the next lookup.
    if (this.#unreadBytes > expandedBytesMax) return this.clear()
    this.#hasRecentAppend = true
    const block = this.#blockFor(bytes)
    const at = block.used - sizeBytes
    this.#batches.push({ baseOffset, endOffset, block, position: at, sizeBytes })
    this.#trim()
    this.#budget.onAppend(this)
  }

  /** The last batch is always kept, regardless of its size. */
  #trim(): void {
    while (
      this.#batches.length - this.#first > 1 &&
      (this.#sizeBytes > this.#bytesMax || this.#batches.length - this.#first > tailBatchesMax)
    )
      this.#dropOldest()
  }

  /**
   * Raises the size limit after a read just missed the cache, so that a reader with the same lag
   * hits it next time.
   */
  #expand(first: TailBatch, offset: Offset): void {
    const last = this.#batches.at(-1) as TailBatch
    const bytesPerOffset = this.#sizeBytes / (last.endOffset - first.baseOffset)
    const neededBytes = (last.endOffset - offset) * bytesPerOffset
    if (neededBytes <= this.#bytesMax || neededBytes > this.#budget.logBytesMax) return
    if (this.#bytesMax === defaultBytesMax) this.#shrinkWhenIdle()
    this.#bytesMax = Math.min(2 * neededBytes, this.#budget.logBytesMax)
  }

  #shrinkWhenIdle(): void {
    this.#hasRecentAppend = false
    this.#budget.schedule(idleMs, () => {
      if (this.#hasRecentAppend) return this.#shrinkWhenIdle()
      this.#bytesMax = defaultBytesMax
      if (this.#batches.length === 0) return undefined
      this.#trim()
      return this.#budget.onShrink(this)
    })
  }

  /** Returns true if the cache contains `offset`. A near miss enlarges the cache. */
  contains(offset: Offset): boolean {
    this.#unreadBytes = 0
    const first = this.#batches[this.#first]
    if (first === undefined) return false
    if (offset < first.baseOffset) this.#expand(first, offset)
    return offset >= first.baseOffset
  }

  /**
   * Returns null if the tail does not reach back to `offset`. The result is a view unless it spans
   * blocks.
   */
  read(offset: Offset, limits: ReadLimits): Uint8Array | null {
    if (!this.contains(offset)) return null
    const batches = this.#batches
    let low = this.#first
    let high = batches.length - 1
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((batches[middle] as TailBatch).endOffset > offset) high = middle
      else low = middle + 1
    }
    const end = this.#findEndIndex(low, limits)
    if (end === low) return emptyBytes
    const { block, position } = batches[low] as TailBatch
    const last = batches[end - 1] as TailBatch
    if (last.block === block)
      return lendView(block.bytes.subarray(position, last.position + last.sizeBytes))
    return this.#join(low, end)
  }

  /** Returns the index after the last batch that the limits allow, from the batch at `first` on. */
  #findEndIndex(first: number, limits: ReadLimits): number {
    let sizeBytes = 0
    let end = first
    for (; end < this.#batches.length; end++) {
      const batch = this.#batches[end] as TailBatch
      if (batch.endOffset > limits.endOffset) break
      sizeBytes += batch.sizeBytes
      const ignoresSizeLimit = limits.minOneBatch && end === first
      if (sizeBytes > limits.maxBytes && !ignoresSizeLimit) break
    }
    return end
  }

  /**
   * Concatenates several blocks, because a fetch with a minimum size must receive all available
   * data.
   */
  #join(first: number, end: number): Uint8Array {
    const parts: Uint8Array[] = []
    let sizeBytes = 0
    for (let at = first; at < end;) {
      const { block, position: from } = this.#batches[at] as TailBatch
      while (at < end && (this.#batches[at] as TailBatch).block === block) at++
      const last = this.#batches[at - 1] as TailBatch
      parts.push(block.bytes.subarray(from, last.position + last.sizeBytes))
      sizeBytes += last.position + last.sizeBytes - from
    }
    const joined = Buffer.allocUnsafeSlow(sizeBytes)
    let to = 0
    for (const part of parts) {
      joined.set(part, to)
      to += part.length
    }
    return markOwned(joined)
  }

  clear(): void {
    if (this.#batches.length === 0) return
    this.#batches = []
    this.#first = 0
    this.#sizeBytes = 0
    this.#budget.onClear(this)
  }

  /** Appends the bytes to the last block or a new one, and returns that block. */
  #blockFor(bytes: Uint8Array): Block {
    const sizeBytes = bytes.length
    const last = this.#batches.at(-1)?.block
    if (last !== undefined && last.used + sizeBytes <= blockBytesMax) {
      if (last.used + sizeBytes > last.bytes.length) this.#grow(last, sizeBytes)
      last.bytes.set(bytes, last.used)
      last.used += sizeBytes
      return last
    }
    const block = referenceAsBlock(bytes) ?? this.#copyToNewBlock(last, bytes)
    this.#sizeBytes += block.bytes.length
    return block
  }

  /** A log's first block is small. Later blocks are allocated at full size. */
  #copyToNewBlock(last: Block | undefined, batch: Uint8Array): Block {
    const defaultBytes = last === undefined ? firstBlockBytes : blockBytesMax
    const bytes = markShared(Buffer.allocUnsafeSlow(Math.max(defaultBytes, batch.length)))
    bytes.set(batch)
    return { bytes, used: batch.length }
  }

  /** Readers keep their views of the old buffer. */
  #grow(block: Block, sizeBytes: number): void {
    const bytes = Buffer.allocUnsafeSlow(
      Math.min(Math.max(block.bytes.length * 2, block.used + sizeBytes), blockBytesMax),
    )
    bytes.set(block.bytes.subarray(0, block.used))
    this.#sizeBytes += bytes.length - block.bytes.length
    block.bytes = bytes
  }

  #dropOldest(): void {
    const { block } = this.#batches[this.#first] as TailBatch
    this.#batches[this.#first++] = evictedBatch
    if (this.#batches[this.#first]?.block !== block) {
      this.#sizeBytes -= block.bytes.length
      releaseBuffer(block.bytes)
    }
    // Compact the list only occasionally, because shifting a long array for every batch would be
    // too expensive.
    if (this.#first * 2 < this.#batches.length) return
    this.#batches = this.#batches.slice(this.#first)
    this.#first = 0
  }
}

/**
 * Retains the batch's buffer as a block, or returns null if the batch must be copied. The block
 * spans the whole buffer, so that the budget counts all of it, and is too large to be appended to.
 */
function referenceAsBlock(batch: Uint8Array): Block | null {
  if (batch.length < blockBytesMax || !isOwned(batch)) return null
  if (batch.length < batch.buffer.byteLength * referencedFractionMin) return null
  retainBuffer(batch)
  return { bytes: Buffer.from(batch.buffer), used: batch.byteOffset + batch.length }
}

/**
 * Limits the total size of the tail caches in a data directory. The least recently appended one is
 * cleared first.
 */
export class TailBudget {
  readonly #bytesMax: number
  readonly schedule: (delayMs: number, work: () => void) => void
  /** Size limit for a single cache, so that one log cannot evict all the others and then itself. */
  readonly logBytesMax: number
  readonly #sizes = new LruSizes<TailCache>()

  constructor(bytesMax: number, schedule: (delayMs: number, work: () => void) => void) {
    this.#bytesMax = bytesMax
    this.logBytesMax = Math.min(bytesMax / 4, expandedBytesMax)
    this.schedule = schedule
  }

  onAppend(tail: TailCache): void {
    this.#sizes.touch(tail, tail.sizeBytes)
    while (this.#sizes.totalBytes > this.#bytesMax) {
      const { oldest } = this.#sizes
      if (oldest === undefined) return
      oldest.clear()
    }
  }

  /** Records that a cache has shrunk, without changing its eviction order. */
  onShrink(tail: TailCache): void {
    this.#sizes.resize(tail, tail.sizeBytes)
  }

  onClear(tail: TailCache): void {
    this.#sizes.delete(tail)
  }
}
