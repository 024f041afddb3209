import { ClusterError, free, lend, markOwned, totalLength } from '@trimaran/common'
import { decodeEnvelope, encodeChunk, isChunkFrame } from './envelope.ts'

/** The bytes of a frame in one gRPC message. With a chunk's header they stay well below a peer's limit of 2 MiB. */
export const pieceBytesMax = 1024 * 1024
/**
 * Largest frame that a node without lanes takes, and the largest of any lane but that of records: a request of a client
 * with the default of socket.request.max.bytes, 100 MiB, and room for headers.
 */
export const frameBytesMax = 112 * 1024 * 1024

/** Cuts a frame into the messages that carry it: the frame itself, or its chunks. Nothing is copied. */
export function cutFrame(frame: readonly Uint8Array[]): readonly (readonly Uint8Array[])[] {
  const sizeBytes = totalLength(frame)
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

/**
 * Joins the pieces of one frame after another. The frame is allocated when a quarter of it has come, so a length from
 * the wire allocates nothing by itself, and a large frame is never held twice.
 */
export class PieceJoiner {
  readonly #bytesMax: number
  #early: Uint8Array[] = []
  #frame: Uint8Array | null = null
  #sizeBytes = 0
  #announcedBytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get isUnfinished(): boolean {
    return this.#sizeBytes > 0
  }

  /** Returns the frame of `sizeBytes` if `piece` completes it, or null. Throws RPC_INVALID. */
  add(sizeBytes: number, piece: Uint8Array): Uint8Array | null {
    if (!this.isUnfinished) this.#announcedBytes = sizeBytes
    if (sizeBytes !== this.#announcedBytes || sizeBytes > this.#bytesMax || piece.length === 0) {
      throw invalid(`a piece of a frame of ${sizeBytes} bytes`)
    }
    if (piece.length === sizeBytes && !this.isUnfinished) return piece
    this.#sizeBytes += piece.length
    if (this.#sizeBytes > sizeBytes) throw invalid('more pieces than were announced')
    this.#early.push(piece)
    if (this.#sizeBytes * 4 < sizeBytes) return null
    const frame = (this.#frame ??= Buffer.allocUnsafeSlow(sizeBytes))
    let at = this.#sizeBytes - totalLength(this.#early)
    for (const each of this.#early) {
      frame.set(each, at)
      at += each.length
      free(each)
    }
    this.#early = []
    if (this.#sizeBytes < sizeBytes) return null
    this.#frame = null
    this.#sizeBytes = 0
    return markOwned(frame)
  }
}

/** Puts the chunks of one stream together again. */
export class FrameAssembler {
  readonly #joiner = new PieceJoiner(frameBytesMax)

  get isUnfinished(): boolean {
    return this.#joiner.isUnfinished
  }

  /** Returns the frame that `message` completes, or null. Throws RPC_INVALID. */
  add(message: Uint8Array): Uint8Array | null {
    if (!isChunkFrame(message)) {
      if (this.isUnfinished) throw invalid('a frame between the chunks of another')
      return message
    }
    const envelope = decodeEnvelope(message)
    if (envelope.kind !== 'chunk') throw invalid('not a chunk')
    return this.#joiner.add(envelope.chunk.sizeBytes, envelope.chunk.piece)
  }
}

export const invalid = (what: string): ClusterError => new ClusterError('RPC_INVALID', what)
