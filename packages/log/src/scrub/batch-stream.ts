import { ATTRIBUTES_OFFSET, BATCH_OVERHEAD, type BatchHeader } from '@trimaran/protocol/records'
import { crc32c, extendCrc32c } from '@trimaran/protocol'
import { readPlausibleHeader } from '../segment/batch-scan.ts'

export interface StreamedBatch {
  readonly header: BatchHeader
  readonly position: number
  readonly isChecksumValid: boolean
}

export interface BatchVisitor {
  /** `next` is the following header, if there is a plausible one. Returns false to stop. */
  onBatch(batch: StreamedBatch, next: BatchHeader | null): boolean
  /** The stream stops, because the position of the next batch is unknown. */
  onInvalidHeader(problem: string, position: number): void
}

/**
 * Parses and checksums batches from consecutive chunks that may end anywhere. Unlike `scanBatches`,
 * it never holds a whole batch, so reads can be issued ahead, and a corrupt length costs no memory.
 */
export class BatchStream {
  readonly #visitor: BatchVisitor
  readonly #end: number
  /** The file position of the current batch. */
  #position: number
  /** A complete batch, which is visited once the next header is known. */
  #previous: StreamedBatch | null = null
  /** The batch whose remaining bytes are in later chunks. */
  #header: BatchHeader | null = null
  #crc = 0
  #remainingBytes = 0
  readonly #splitHeader = new Uint8Array(BATCH_OVERHEAD)
  #splitHeaderBytes = 0

  constructor(range: { from: number; to: number }, visitor: BatchVisitor) {
    this.#position = range.from
    this.#end = range.to
    this.#visitor = visitor
  }

  /** Returns false once the stream has stopped. */
  push(chunk: Uint8Array): boolean {
    for (let at = 0; at < chunk.length;) {
      if (this.#header !== null) {
        const end = Math.min(chunk.length, at + this.#remainingBytes)
        this.#crc = extendCrc32c(this.#crc, chunk.subarray(at, end))
        this.#remainingBytes -= end - at
        at = end
      } else if (this.#splitHeaderBytes > 0 || chunk.length - at < BATCH_OVERHEAD) {
        const part = chunk.subarray(at, at + BATCH_OVERHEAD - this.#splitHeaderBytes)
        this.#splitHeader.set(part, this.#splitHeaderBytes)
        this.#splitHeaderBytes = (this.#splitHeaderBytes + part.length) % BATCH_OVERHEAD
        at += part.length
        if (this.#splitHeaderBytes === 0 && this.#begin(this.#splitHeader, 0) < 0) return false
      } else {
        at = this.#begin(chunk, at)
        if (at < 0) return false
      }
      if (this.#header !== null && this.#remainingBytes === 0) this.#finish(this.#header)
    }
    return true
  }

  /** Called when the file has no more bytes. */
  end(): void {
    if (this.#visitPrevious(null) && this.#position < this.#end)
      this.#visitor.onInvalidHeader('incomplete batch', this.#position)
  }

  /** Returns the end of the bytes that it consumed, or −1 if the stream has stopped. */
  #begin(bytes: Uint8Array, at: number): number {
    const expected = { nextOffset: 0, remainingBytes: this.#end - this.#position }
    const header = readPlausibleHeader(bytes, at, expected)
    if (!this.#visitPrevious(typeof header === 'string' ? null : header)) return -1
    if (typeof header === 'string') {
      this.#visitor.onInvalidHeader(header, this.#position)
      return -1
    }
    const end = Math.min(bytes.length, at + header.sizeBytes)
    this.#header = header
    this.#crc = crc32c(bytes, at + ATTRIBUTES_OFFSET, end)
    this.#remainingBytes = at + header.sizeBytes - end
    return end
  }

  #finish(header: BatchHeader): void {
    this.#previous = { header, position: this.#position, isChecksumValid: this.#crc === header.crc }
    this.#header = null
    this.#position += header.sizeBytes
  }

  #visitPrevious(next: BatchHeader | null): boolean {
    const previous = this.#previous
    this.#previous = null
    return previous === null || this.#visitor.onBatch(previous, next)
  }
}
