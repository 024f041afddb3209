/** gRPC's messages on an HTTP/2 stream: a byte that says whether the message is compressed, four of its length, and its bytes. */
import { assert, free, markOwned, totalLength } from '@trimaran/common'
import { invalid } from '../rpc/frame-assembler.ts'

const prefixBytes = 5

/** A message in pieces. Those that `markOwned` has marked are freed when they have been copied. */
export class Gathered {
  readonly length: number
  readonly #pieces: readonly Uint8Array[]

  constructor(pieces: readonly Uint8Array[]) {
    this.#pieces = pieces
    this.length = totalLength(pieces)
  }

  copy(target: Uint8Array, targetStart: number): number {
    let at = targetStart
    for (const piece of this.#pieces) {
      target.set(piece, at)
      at += piece.length
    }
    assert(at === targetStart + this.length, 'a piece of a message was freed before it was sent')
    for (const piece of this.#pieces) free(piece)
    return this.length
  }
}

/** Returns the messages one after the other, each behind its prefix. The caller owns the buffer. */
export function frameMessages(messages: readonly Gathered[]): Buffer {
  let sizeBytes = 0
  for (const message of messages) sizeBytes += prefixBytes + message.length
  const framed = Buffer.allocUnsafe(sizeBytes)
  let at = 0
  for (const message of messages) {
    framed[at] = 0
    framed.writeUInt32BE(message.length, at + 1)
    at += prefixBytes + message.copy(framed, at + prefixBytes)
  }
  return markOwned(framed)
}

/**
 * Cuts the bytes of a stream into messages. A message is allocated when all of it has come, and is a copy, so that
 * keeping it retains nothing else that was read.
 */
export class MessageReader {
  readonly #bytesMax: number
  /** How many bytes of the present message's prefix have come, and the length that they give so far. */
  #prefixAt = 0
  #lengthBytes = 0
  #pieces: Uint8Array[] = []
  #piecesBytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Returns the messages that `chunk` completes, which the caller owns. Throws RPC_INVALID. */
  add(chunk: Uint8Array): Buffer[] {
    const messages: Buffer[] = []
    for (let at = 0; at < chunk.length;) {
      while (this.#prefixAt < prefixBytes && at < chunk.length)
        this.#addToPrefix(chunk[at++] as number)
      if (this.#prefixAt < prefixBytes) break
      const end = Math.min(chunk.length, at + this.#lengthBytes - this.#piecesBytes)
      this.#pieces.push(chunk.subarray(at, end))
      this.#piecesBytes += end - at
      at = end
      if (this.#piecesBytes < this.#lengthBytes) break
      messages.push(markOwned(Buffer.concat(this.#pieces, this.#lengthBytes)))
      this.#pieces = []
      this.#prefixAt = this.#lengthBytes = this.#piecesBytes = 0
    }
    return messages
  }

  #addToPrefix(byte: number): void {
    if (this.#prefixAt === 0 && byte !== 0) throw invalid('a message is compressed, or not of gRPC')
    this.#lengthBytes = this.#lengthBytes * 256 + byte
    if (++this.#prefixAt === prefixBytes && this.#lengthBytes > this.#bytesMax)
      throw invalid(`a message has ${this.#lengthBytes} bytes, and may have ${this.#bytesMax}`)
  }
}
