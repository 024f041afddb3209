import type { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import type { Payload } from './s3-messages.ts'

const mebibyte = 1024 * 1024
/** Twice the default chunk size. Larger objects are not worth holding twice. */
const reusedBytesMax = 8 * mebibyte
const idleMs = 1000

/**
 * Receives response bodies. V8 runs a full collection whenever a thread's buffers have grown by a
 * few megabytes, so concurrent downloads into new buffers spend a third of their CPU time on that.
 * Chunks are therefore received into reused buffers, and copied just before they leave the thread.
 */
export class DownloadBuffers {
  /** At most one per concurrent download. */
  readonly #freeBuffers: Buffer<ArrayBuffer>[] = []
  readonly #release = setTimeout(() => {
    for (const { buffer } of this.#freeBuffers.splice(0)) buffer.transfer(0)
  }, idleMs).unref()

  /** Resolves with null if the body is shorter than `sizeBytes`. */
  async receive(body: Readable, sizeBytes: number): Promise<Payload | null> {
    const isReused = sizeBytes >= mebibyte && sizeBytes <= reusedBytesMax
    const target = isReused ? this.#take(sizeBytes) : Buffer.allocUnsafeSlow(sizeBytes)
    let receivedBytes = 0
    body.on('data', (piece: Buffer<ArrayBuffer>) => {
      receivedBytes += piece.copy(target, receivedBytes)
      // The HTTP parser gives each piece its own buffer. Freeing it now saves garbage collections.
      if (piece.length === piece.buffer.byteLength) piece.buffer.transfer(0)
    })
    await finished(body)
    if (receivedBytes !== sizeBytes) return null
    if (!isReused) return target
    const bytes = Buffer.allocUnsafeSlow(sizeBytes)
    target.copy(bytes)
    this.#freeBuffers.push(target)
    this.#release.refresh()
    return bytes
  }

  #take(sizeBytes: number): Buffer<ArrayBuffer> {
    const spare = this.#freeBuffers.pop()
    if (spare !== undefined && spare.length >= sizeBytes) return spare
    // Chunks differ slightly in size, so rounding up lets the next one fit.
    return Buffer.allocUnsafeSlow(Math.ceil(sizeBytes / mebibyte) * mebibyte)
  }
}
