import { ClusterError, free, lend, markOwned } from '@trimaran/common'
import { decodeEnvelope, encodeChunk, isChunkFrame } from './envelope.ts'
import { sizeOf } from './wire.ts'

/** The bytes of a frame in one gRPC message. With a chunk's header they stay well below a peer's limit of 2 MiB. */
export const pieceBytesMax = 1024 * 1024
/**
 * Largest frame that is cut or put together: one fetch response of many partitions (replica.fetch.response.max.bytes,
 * 10 MiB) or one batch as large as a client may send (socket.request.max.bytes, 100 MiB), and room for headers.
 */
export const frameBytesMax = 112 * 1024 * 1024

/** Cuts a frame into the messages that carry it: the frame itself, or its chunks. Nothing is copied. */
export function cutFrame(frame: readonly Uint8Array[]): readonly (readonly Uint8Array[])[] {
  const sizeBytes = sizeOf(frame)
  if (sizeBytes <= pieceBytesMax) return [frame]
  const messages: (readonly Uint8Array[])[] = []
  let chunk: Uint8Array[] = []
  let room = pieceBytesMax
  for (const piece of frame) {
    for (let at = 0; at < piece.length;) {
      // Each message gives its parts back when it is sent, and the buffer must last until the last one is.
      const part = lend(piece.subarray(at, at + room))
      chunk.push(part)
      at += part.length
      room -= part.length
      if (room > 0) continue
      messages.push(encodeChunk(sizeBytes, chunk))
      chunk = []
      room = pieceBytesMax
    }
  }
  if (chunk.length > 0) messages.push(encodeChunk(sizeBytes, chunk))
  for (const piece of frame) free(piece)
  return messages
}

/** Puts the chunks of one stream together again. It holds only bytes that have come, however many were announced. */
export class FrameAssembler {
  #pieces: Uint8Array[] = []
  #sizeBytes = 0
  #announcedBytes = 0

  /** Returns the frame that `message` completes, or null. Throws RPC_INVALID. */
  add(message: Uint8Array): Uint8Array | null {
    if (!isChunkFrame(message)) {
      if (this.#pieces.length > 0) throw invalid('a frame between the chunks of another')
      return message
    }
    const envelope = decodeEnvelope(message)
    if (envelope.kind !== 'chunk') throw invalid('not a chunk')
    const { sizeBytes, piece } = envelope.chunk
    if (this.#pieces.length === 0) this.#announcedBytes = sizeBytes
    if (sizeBytes !== this.#announcedBytes || sizeBytes > frameBytesMax || piece.length === 0) {
      throw invalid(`a chunk of a frame of ${sizeBytes} bytes`)
    }
    this.#pieces.push(piece)
    this.#sizeBytes += piece.length
    if (this.#sizeBytes < this.#announcedBytes) return null
    if (this.#sizeBytes > this.#announcedBytes) throw invalid('more chunks than were announced')
    const frame = markOwned(Buffer.concat(this.#pieces))
    for (const piece of this.#pieces) free(piece)
    this.#pieces = []
    this.#sizeBytes = 0
    return frame
  }
}

const invalid = (what: string): ClusterError => new ClusterError('RPC_INVALID', what)
