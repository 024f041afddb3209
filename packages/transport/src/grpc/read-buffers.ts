import { freeBuffer, markOwned } from '@trimaran/common'

/** RFC 9113 §4.1. A gap of this size between chunks cannot also hold another stream's data. */
const frameHeaderBytes = 9
/** Small reads are left to the garbage collector, which is cheaper than freeing them. */
const freedBytesMin = 4096

/**
 * Frees the socket read buffers behind the chunks of one HTTP/2 stream. The next read then reuses
 * memory that is in the CPU cache, and replication causes almost no garbage collections.
 *
 * All streams of a connection share these buffers, so one is freed only if this stream has received
 * all its data. Node is done with a buffer once it delivers a chunk from the next one.
 */
export class ReadBuffers {
  #buffer: ArrayBufferLike | null = null
  /** The end of the buffer's leading part, in which no other stream has data. */
  #exclusiveEnd = 0

  /** The caller passes each chunk in order, after it has copied the bytes. */
  onConsumed({ buffer, byteOffset, length }: Uint8Array): void {
    if (buffer !== this.#buffer) {
      this.#release()
      this.#buffer = buffer
      this.#exclusiveEnd = 0
    }
    if (byteOffset - this.#exclusiveEnd <= frameHeaderBytes)
      this.#exclusiveEnd = byteOffset + length
  }

  #release(): void {
    if (this.#buffer === null) return
    const { byteLength } = this.#buffer
    if (byteLength >= freedBytesMin && byteLength - this.#exclusiveEnd <= frameHeaderBytes)
      freeBuffer(markOwned(new Uint8Array(this.#buffer)))
  }
}
