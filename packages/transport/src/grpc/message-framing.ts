/**
 * gRPC message framing on an HTTP/2 stream: a one-byte compression flag, a four-byte length, and
 * the payload.
 */
import { assert, freeBuffer, isOwned, lendView, markOwned, totalLength } from '@trimaran/common'
import { invalidFrameError } from '../rpc/frame-pieces.ts'

export const prefixBytes = 5
/** Smaller pieces are cheaper to copy than to write separately. */
const referencedBytesMin = 64 * 1024
/**
 * A message's buffer is at most this multiple of the bytes received, so an untrusted length alone
 * allocates nothing. One HTTP/2 frame is enough to allocate a message of 1 MiB.
 */
const preallocationFactor = 80

/**
 * A message made of several buffers. Those marked with `markOwned` are freed after they are copied.
 */
export class GatheredMessage {
  readonly length: number
  readonly pieces: readonly Uint8Array[]

  constructor(pieces: readonly Uint8Array[]) {
    this.pieces = pieces
    this.length = totalLength(pieces)
  }

  copy(target: Uint8Array, targetStart: number): number {
    let offset = targetStart
    for (const piece of this.pieces) {
      target.set(piece, offset)
      offset += piece.length
    }
    assert(
      offset === targetStart + this.length,
      'a piece of a message was freed before it was sent',
    )
    for (const piece of this.pieces) freeBuffer(piece)
    return this.length
  }
}

/**
 * True if the piece is written without being copied. Only a buffer marked with `markOwned` is known
 * to stay unchanged until the write completes.
 */
const isReferenced = (piece: Uint8Array): boolean =>
  piece.length >= referencedBytesMin && isOwned(piece)

/**
 * Returns the buffers to write for the messages, each with its prefix. Large pieces are referenced
 * and the rest is concatenated. The caller frees all buffers once the last one is written.
 */
export function frameMessages(messages: readonly GatheredMessage[]): Uint8Array[] {
  let copiedBytes = 0
  for (const { pieces } of messages) {
    copiedBytes += prefixBytes
    for (const piece of pieces) if (!isReferenced(piece)) copiedBytes += piece.length
  }
  const copied = markOwned(Buffer.allocUnsafe(copiedBytes))
  const buffers: Uint8Array[] = []
  let start = 0
  let offset = 0
  for (const { pieces, length } of messages) {
    assert(totalLength(pieces) === length, 'a piece of a message was freed before it was sent')
    copied[offset] = 0
    offset = copied.writeUInt32BE(length, offset + 1)
    for (const piece of pieces) {
      if (isReferenced(piece)) {
        if (offset > start) buffers.push(copied.subarray(start, offset))
        buffers.push(lendView(piece.subarray()))
        start = offset
      } else {
        copied.set(piece, offset)
        offset += piece.length
      }
    }
    for (const piece of pieces) freeBuffer(piece)
  }
  if (offset > start) buffers.push(start === 0 ? copied : copied.subarray(start))
  return buffers
}

/** Splits a byte stream into messages. It copies each chunk, which the caller may then free. */
export class MessageReader {
  readonly #bytesMax: number
  /** The number of prefix bytes received for the current message, and the length decoded so far. */
  #prefixBytesRead = 0
  #lengthBytes = 0
  #message: Buffer | null = null
  #receivedBytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Returns the messages that `chunk` completes, which the caller owns. Throws RPC_INVALID. */
  add(chunk: Uint8Array): Buffer[] {
    const messages: Buffer[] = []
    for (let offset = 0; offset < chunk.length;) {
      while (this.#prefixBytesRead < prefixBytes && offset < chunk.length)
        this.#addToPrefix(chunk[offset++] as number)
      if (this.#prefixBytesRead < prefixBytes) break
      const end = Math.min(chunk.length, offset + this.#lengthBytes - this.#receivedBytes)
      const message = this.#append(
        end - offset === chunk.length ? chunk : chunk.subarray(offset, end),
      )
      offset = end
      if (this.#receivedBytes < this.#lengthBytes) break
      messages.push(markOwned(message))
      this.#message = null
      this.#prefixBytesRead = this.#lengthBytes = this.#receivedBytes = 0
    }
    return messages
  }

  #append(piece: Uint8Array): Buffer {
    const end = this.#receivedBytes + piece.length
    if (this.#message === null || this.#message.length < end) {
      const larger = Buffer.allocUnsafe(Math.min(this.#lengthBytes, end * preallocationFactor))
      this.#message?.copy(larger, 0, 0, this.#receivedBytes)
      this.#message = larger
    }
    this.#message.set(piece, this.#receivedBytes)
    this.#receivedBytes = end
    return this.#message
  }

  #addToPrefix(byte: number): void {
    if (this.#prefixBytesRead === 0 && byte !== 0)
      throw invalidFrameError('a message is compressed or is not a gRPC message')
    this.#lengthBytes = this.#lengthBytes * 256 + byte
    if (++this.#prefixBytesRead === prefixBytes && this.#lengthBytes > this.#bytesMax)
      throw invalidFrameError(
        `a message has ${this.#lengthBytes} bytes, which exceeds the limit of ${this.#bytesMax}`,
      )
  }
}
