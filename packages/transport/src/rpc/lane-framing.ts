import { type Clock, freeBuffer, lendView, totalLength } from '@trimaran/common'
import {
  decodePart,
  decodeReceipt,
  encodePart,
  encodeReceipt,
  isPart,
  isReceipt,
} from './envelope.ts'
import { frameBytesMax, invalidFrameError, PieceJoiner } from './frame-pieces.ts'
import { type Direction, type Lane, lanes, type Transfer } from './peer-links.ts'
import { defaultLinkLimits, type LinkLimits, SendWindow } from './send-window.ts'

/**
 * The maximum frame size on the `records` lane (traffic class). A fetch response may hold one batch
 * of any size up to the int32 limit. The current settings do not bound batches that were appended
 * earlier, or on another node.
 */
const recordsFrameBytesMax = 2 ** 31 + frameBytesMax
/**
 * Maximum bytes queued behind the first frame of each lane. A peer has few requests outstanding at
 * a time, so only one that keeps sending requests without reading gets near this.
 */
export const waitingBytesMax = 128 * 1024 * 1024

const bytesMaxOf = (lane: Lane): number =>
  lane === 'records' ? recordsFrameBytesMax : frameBytesMax

interface FramingPorts {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly write: (message: readonly Uint8Array[]) => void
  /** Called when the transfer of a large Raft message has made progress. */
  readonly quorumFrameMoved: (direction: Direction) => void
}

/**
 * Returns the transfer with the most recent progress. Two nodes may have two links, and each may
 * write to a different one.
 */
export function latestTransfer(
  framings: readonly LaneFraming[],
  lane: Lane,
  direction: Direction,
): Transfer | null {
  let latest: Transfer | null = null
  for (const framing of framings) {
    const transfer = framing.transfer(lane, direction)
    if (transfer !== null && transfer.movedMs >= (latest?.movedMs ?? -Infinity)) latest = transfer
  }
  return latest
}

/** A frame that is written part by part. */
class OutgoingFrame {
  readonly pieces: readonly Uint8Array[]
  readonly sizeBytes: number
  unsentBytes: number
  #pieceIndex = 0
  #offsetInPiece = 0

  constructor(pieces: readonly Uint8Array[], sizeBytes: number) {
    this.pieces = pieces
    this.sizeBytes = sizeBytes
    this.unsentBytes = sizeBytes
  }

  /** Returns the next bytes. Nothing is copied. */
  take(bytesMax: number): Uint8Array[] {
    const taken: Uint8Array[] = []
    for (let remainingBytes = Math.min(bytesMax, this.unsentBytes); remainingBytes > 0;) {
      const piece = this.pieces[this.#pieceIndex] as Uint8Array
      const view = piece.subarray(this.#offsetInPiece, this.#offsetInPiece + remainingBytes)
      // Each message frees its views when it is sent, and the buffer must stay valid until the last
      // message is.
      taken.push(lendView(view))
      remainingBytes -= view.length
      this.unsentBytes -= view.length
      this.#offsetInPiece += view.length
      if (this.#offsetInPiece < piece.length) continue
      this.#pieceIndex++
      this.#offsetInPiece = 0
    }
    if (this.unsentBytes === 0) for (const piece of this.pieces) freeBuffer(piece)
    return taken
  }
}

class LaneState {
  readonly name: Lane
  readonly number: number
  readonly queue: OutgoingFrame[] = []
  queuedBytes = 0
  /** Unacknowledged parts of multi-part frames. */
  partsInFlight = 0
  deliveredMs: number | null = null
  readonly joiner: PieceJoiner
  receivedMs: number | null = null

  constructor(name: Lane, number: number) {
    this.name = name
    this.number = number
    this.joiner = new PieceJoiner(bytesMaxOf(name))
  }

  get isSending(): boolean {
    return this.queue.length > 0 || this.partsInFlight > 0
  }
}

/**
 * Multiplexes several lanes (independently ordered classes of traffic, such as quorum messages and
 * records) on one link. Large frames are split into parts, each of which the peer acknowledges with
 * a receipt. The lanes are served round-robin, and the send window keeps all but a few parts queued
 * here. A vote therefore never waits behind a record batch, and both ends can see that a transfer
 * is progressing. A frame that fits in the window is written unsplit.
 */
export class LaneFraming {
  readonly #ports: FramingPorts
  readonly #lanes = lanes.map((name, number) => new LaneState(name, number))
  readonly #smallBytesMax: number
  readonly #window: SendWindow
  /**
   * For each outstanding receipt, the lane whose transfer it advances; null if the part was a
   * complete frame.
   */
  readonly #pendingReceipts: (LaneState | null)[] = []
  /** The round-robin queue of lanes with frames to write. */
  readonly #readyLanes: LaneState[] = []
  /** Identifies the link that carries the records, if two nodes have two. */
  #recordsSentMs = -Infinity

  constructor(ports: FramingPorts, limits: LinkLimits = defaultLinkLimits) {
    this.#ports = ports
    this.#smallBytesMax = limits.smallBytesMax
    this.#window = new SendWindow(limits)
  }

  /** Bytes of frames that are not written yet. */
  get queuedBytes(): number {
    return this.#lanes.reduce((sum, lane) => sum + lane.queuedBytes, 0)
  }

  /** Returns null, or why the frame is dropped. */
  send(frame: readonly Uint8Array[], name: Lane): string | null {
    const lane = this.#lane(name)
    const sizeBytes = totalLength(frame)
    const [first] = lane.queue
    if (first === undefined && sizeBytes <= this.#smallBytesMax) {
      this.#ports.write(frame)
      return null
    }
    if (sizeBytes > bytesMaxOf(name))
      return `the frame exceeds the limit of ${bytesMaxOf(name)} bytes`
    if (this.#waitingBytes() > waitingBytesMax)
      return `more than ${waitingBytesMax} bytes are already queued for the link`
    const nowMs = this.#ports.clock.monotonicMs()
    const wasSending = lane.isSending
    if (first === undefined) this.#readyLanes.push(lane)
    lane.queue.push(new OutgoingFrame(frame, sizeBytes))
    lane.queuedBytes += sizeBytes
    this.#writeParts(nowMs)
    if (!wasSending && lane.isSending) lane.deliveredMs = nowMs
    return null
  }

  /** Returns the frame that `message` completes, or null. Throws RPC_INVALID. */
  receive(message: Uint8Array): Uint8Array | null {
    if (isPart(message)) return this.#receivePart(message)
    if (!isReceipt(message)) return message
    const lane = this.#pendingReceipts.shift()
    if (lane === undefined) throw invalidFrameError('received an acknowledgement for no sent part')
    const nowMs = this.#ports.clock.monotonicMs()
    this.#window.onReceipt(decodeReceipt(message).arrivedMs, nowMs)
    if (lane !== null) {
      lane.partsInFlight--
      lane.deliveredMs = nowMs
    }
    this.#writeParts(nowMs)
    if (lane?.name === 'quorum') this.#ports.quorumFrameMoved('outgoing')
    return null
  }

  /** Returns the progress of the lane's large frames. */
  transfer(name: Lane, direction: Direction): Transfer | null {
    const lane = this.#lane(name)
    const isIncoming = direction === 'incoming'
    if (name === 'records' && !isIncoming) {
      const windowBytes = this.#window.recentBytes(this.#ports.clock.monotonicMs())
      return { movedMs: this.#recordsSentMs, isUnfinished: lane.isSending, windowBytes }
    }
    const movedMs = isIncoming ? lane.receivedMs : lane.deliveredMs
    if (movedMs === null) return null
    return { movedMs, isUnfinished: isIncoming ? lane.joiner.isUnfinished : lane.isSending }
  }

  #waitingBytes(): number {
    let sizeBytes = 0
    for (const { queuedBytes, queue } of this.#readyLanes)
      sizeBytes += queuedBytes - (queue[0]?.unsentBytes ?? 0)
    return sizeBytes
  }

  #lane(name: Lane): LaneState {
    return this.#lanes[lanes.indexOf(name)] as LaneState
  }

  #writeParts(nowMs: number): void {
    while (this.#readyLanes.length > 0) {
      const lane = this.#readyLanes[0] as LaneState
      const frame = lane.queue[0] as OutgoingFrame
      const { sizeBytes, unsentBytes } = frame
      const partBytes = this.#window.nextPartBytes(unsentBytes, nowMs)
      if (partBytes === 0) return
      this.#readyLanes.shift()
      if (lane.name === 'records') this.#recordsSentMs = nowMs
      const isUnsplit = partBytes === sizeBytes
      lane.queuedBytes -= partBytes
      if (partBytes === unsentBytes) lane.queue.shift()
      if (lane.queue.length > 0) this.#readyLanes.push(lane)
      if (isUnsplit && this.#window.trySendWithoutReceipt(sizeBytes, nowMs)) {
        this.#ports.write(frame.pieces)
        continue
      }
      this.#window.onSent(partBytes, nowMs)
      this.#pendingReceipts.push(isUnsplit ? null : lane)
      if (!isUnsplit) lane.partsInFlight++
      this.#ports.write(encodePart(lane.number, sizeBytes, frame.take(partBytes)))
    }
  }

  #receivePart(message: Uint8Array): Uint8Array | null {
    const { lane: number, sizeBytes, piece } = decodePart(message)
    const lane = this.#lanes[number]
    if (lane === undefined)
      throw invalidFrameError(`received a frame part for unknown traffic class ${number}`)
    const isUnsplit = piece.length === sizeBytes
    const frame = lane.joiner.add(sizeBytes, piece)
    const nowMs = this.#ports.clock.monotonicMs()
    this.#ports.write(encodeReceipt(Math.round(nowMs)))
    if (!isUnsplit) lane.receivedMs = nowMs
    if (frame === null && lane.name === 'quorum') this.#ports.quorumFrameMoved('incoming')
    return frame
  }
}
