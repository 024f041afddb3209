import { totalLength } from '@trimaran/common'
import { isChunkFrame } from './envelope.ts'
import { splitFrame, FrameAssembler, frameBytesMax } from './frame-assembler.ts'
import type { Framing, FramingPorts } from './lane-framing.ts'
import type { Direction, Lane, Transfer } from './peer-links.ts'

/**
 * The framing for peers of earlier releases, which cannot multiplex a link into lanes (traffic
 * classes; see lane-framing.ts). Frames are sent one after another, large ones in chunks of 1 MiB,
 * and nothing is acknowledged. Any awaited response may be queued behind the incoming chunks, so
 * they count as progress for every lane.
 */
export class ChunkFraming implements Framing {
  readonly queuedBytes = 0
  readonly #ports: FramingPorts
  readonly #assembler = new FrameAssembler()
  #receivedMs: number | null = null

  constructor(ports: FramingPorts) {
    this.#ports = ports
  }

  send(frame: readonly Uint8Array[]): string | null {
    if (totalLength(frame) > frameBytesMax)
      return `the peer runs a release that accepts frames of ${frameBytesMax} bytes at most: upgrade it`
    for (const message of splitFrame(frame)) this.#ports.write(message)
    return null
  }

  receive(message: Uint8Array): Uint8Array | null {
    if (isChunkFrame(message)) this.#receivedMs = this.#ports.clock.monotonicMs()
    const frame = this.#assembler.add(message)
    // Report progress to Raft, because the incomplete frame may be a quorum message.
    if (frame === null) this.#ports.quorumFrameMoved('incoming')
    return frame
  }

  transfer(_lane: Lane, direction: Direction): Transfer | null {
    if (direction === 'outgoing' || this.#receivedMs === null) return null
    return { movedMs: this.#receivedMs, isUnfinished: this.#assembler.isUnfinished }
  }
}
