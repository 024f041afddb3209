import { Buffer } from 'node:buffer'
import type { Socket } from 'node:net'

const headerBytes = 4
const messageBytesMax = 1024 * 1024 * 1024

/** Writes a frame: a four-byte length prefix and the message. */
export function writeFrame(socket: Socket, message: Uint8Array): void {
  const head = Buffer.alloc(headerBytes)
  head.writeUInt32BE(message.length)
  socket.cork()
  socket.write(head)
  socket.write(message)
  socket.uncork()
}

/**
 * Splits a byte stream into length-prefixed messages, for the connection between a test worker and
 * the process that hosts the clusters. Unlike the Kafka frame reader, it takes a size limit per
 * message, because the host must reject large messages before authentication.
 */
export class FrameReader {
  #chunks: Buffer[] = []
  #bytes = 0

  push(chunk: Buffer): void {
    this.#chunks.push(chunk)
    this.#bytes += chunk.length
  }

  /**
   * Returns null if the next message is not complete yet. Throws if it is longer than `maxBytes`.
   */
  next(maxBytes: number = messageBytesMax): Buffer | null {
    if (this.#bytes < headerBytes) return null
    const messageBytes = this.#first(headerBytes).readUInt32BE()
    if (messageBytes > maxBytes)
      throw new RangeError(`a message of ${messageBytes} bytes is too long`)
    const frameBytes = headerBytes + messageBytes
    if (this.#bytes < frameBytes) return null
    const first = this.#first(frameBytes)
    this.#chunks[0] = first.subarray(frameBytes)
    this.#bytes -= frameBytes
    return first.subarray(headerBytes, frameBytes)
  }

  /** Returns the first chunk, after concatenating all chunks if it is shorter than `bytes`. */
  #first(bytes: number): Buffer {
    const [first] = this.#chunks
    if (first !== undefined && first.length >= bytes) return first
    const all = Buffer.concat(this.#chunks)
    this.#chunks = [all]
    return all
  }
}
