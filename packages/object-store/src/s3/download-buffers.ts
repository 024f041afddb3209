import type { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { freeBuffer, markOwned, markTransferable } from '@trimaran/common/owned-bytes'
import type { Payload } from './s3-messages.ts'

const mebibyte = 1024 * 1024
/** Twice the default chunk size. Larger objects are not worth holding twice. */
const reusedBytesMax = 8 * mebibyte
const idleMs = 1000

const allocate = (sizeBytes: number): Buffer<ArrayBuffer> =>
  markTransferable(Buffer.allocUnsafeSlow(sizeBytes))

/**
 * Receives response bodies. V8 runs a full collection whenever a thread's buffers have grown by a
 * few megabytes, so concurrent downloads into new buffers spend a third of their CPU time on that.
 * Chunks are therefore received into reused buffers, and copied just before they leave the thread.
 */
export class DownloadBuffers {
  readonly #totalBytesMax: number
  /** The size of all reusable buffers, whether free or in use. */
  #totalBytes = 0
  /** At most one per concurrent download. */
  readonly #freeBuffers: Buffer<ArrayBuffer>[] = []
  readonly #release = setTimeout(() => {
    for (const each of this.#freeBuffers.splice(0)) this.#discard(each)
  }, idleMs).unref()

  constructor(totalBytesMax = Infinity) {
    this.#totalBytesMax = totalBytesMax
  }

  /** Resolves with null if the body is shorter than `sizeBytes`. */
  async receive(body: Readable, sizeBytes: number): Promise<Payload | null> {
    const reused =
      sizeBytes >= mebibyte && sizeBytes <= reusedBytesMax ? this.#take(sizeBytes) : null
    if (reused === null) return readInto(allocate(sizeBytes), body, sizeBytes)
    let received = null
    try {
      received = await readInto(reused, body, sizeBytes)
    } finally {
      // The stream of a failed download may still write to its buffer.
      if (received === null) this.#totalBytes -= reused.length
    }
    if (received === null) return null
    this.#freeBuffers.push(reused)
    this.#release.refresh()
    const bytes = allocate(sizeBytes)
    reused.copy(bytes)
    return bytes
  }

  /** Returns null if another buffer would exceed the limit. */
  #take(sizeBytes: number): Buffer<ArrayBuffer> | null {
    const spare = this.#freeBuffers.pop()
    if (spare !== undefined && spare.length >= sizeBytes) return spare
    if (spare !== undefined) this.#discard(spare)
    // Chunks differ slightly in size, so rounding up lets the next one fit.
    const roundedBytes = Math.ceil(sizeBytes / mebibyte) * mebibyte
    if (this.#totalBytes + roundedBytes > this.#totalBytesMax) return null
    const buffer = allocate(roundedBytes)
    this.#totalBytes += roundedBytes
    return buffer
  }

  #discard(buffer: Buffer<ArrayBuffer>): void {
    this.#totalBytes -= buffer.length
    freeBuffer(buffer)
  }
}

async function readInto(
  target: Buffer<ArrayBuffer>,
  body: Readable,
  sizeBytes: number,
): Promise<Payload | null> {
  let receivedBytes = 0
  body.on('data', (piece: Buffer<ArrayBuffer>) => {
    receivedBytes += piece.copy(target, receivedBytes)
    // The HTTP parser gives each piece its own buffer. Freeing it now saves garbage collections.
    freeBuffer(markOwned(piece))
  })
  await finished(body)
  return receivedBytes === sizeBytes ? target : null
}
