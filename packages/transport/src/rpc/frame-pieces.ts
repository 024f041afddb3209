import { ClusterError, freeBuffer, lendView, markOwned, totalLength } from '@trimaran/common'

/**
 * Maximum frame bytes per gRPC message. With the part header, this stays well below a peer's 2 MiB
 * limit.
 */
export const pieceBytesMax = 1024 * 1024
/**
 * The maximum frame size: a client request at the default socket.request.max.bytes (100 MiB), plus
 * headers. Only replica fetch responses may be larger (see lane-framing.ts).
 */
export const frameBytesMax = 112 * 1024 * 1024

/** Cuts a frame into slices of `sliceBytes`, and a shorter last one. Nothing is copied. */
export function sliceFrame(frame: readonly Uint8Array[], sliceBytes: number): Uint8Array[][] {
  const slices: Uint8Array[][] = []
  let slice: Uint8Array[] = []
  let remainingBytes = sliceBytes
  for (const piece of frame) {
    for (let offset = 0; offset < piece.length;) {
      // Each message frees its views when it is sent, and the buffer must stay valid until the last
      // message is.
      const part = lendView(piece.subarray(offset, offset + remainingBytes))
      slice.push(part)
      offset += part.length
      remainingBytes -= part.length
      if (remainingBytes > 0) continue
      slices.push(slice)
      slice = []
      remainingBytes = sliceBytes
    }
  }
  if (slice.length > 0) slices.push(slice)
  for (const piece of frame) freeBuffer(piece)
  return slices
}

/**
 * Reassembles frames from their pieces, one frame at a time. The frame is allocated only after a
 * quarter of it has arrived, so an untrusted length alone allocates nothing, and a large frame is
 * never held twice.
 */
export class PieceJoiner {
  readonly #bytesMax: number
  #buffered: Uint8Array[] = []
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
      throw invalidFrameError(`invalid piece of a frame of ${sizeBytes} bytes`)
    }
    if (piece.length === sizeBytes && !this.isUnfinished) return piece
    this.#sizeBytes += piece.length
    if (this.#sizeBytes > sizeBytes)
      throw invalidFrameError('the pieces exceed the announced frame size')
    this.#buffered.push(piece)
    if (this.#sizeBytes * 4 < sizeBytes) return null
    const frame = (this.#frame ??= Buffer.allocUnsafeSlow(sizeBytes))
    let offset = this.#sizeBytes - totalLength(this.#buffered)
    for (const each of this.#buffered) {
      frame.set(each, offset)
      offset += each.length
      freeBuffer(each)
    }
    this.#buffered = []
    if (this.#sizeBytes < sizeBytes) return null
    this.#frame = null
    this.#sizeBytes = 0
    return markOwned(frame)
  }
}

export const invalidFrameError = (problem: string): ClusterError =>
  new ClusterError('RPC_INVALID', problem)
