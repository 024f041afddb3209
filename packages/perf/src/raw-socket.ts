/** The load generator's broker connections, which share one read buffer per thread. */
import type { HostPort } from '@trimaran/common'
import { ConnectionError, type ClientSecurity } from '@trimaran/client'
import { Channel, type ChannelEvents } from '@trimaran/client/channel'
import { responseBytesMax } from '@trimaran/protocol'

/**
 * Size of a read from the kernel. Larger reads gain nothing, smaller ones cost more system calls.
 */
const receiveBytes = 256 * 1024
/**
 * Bytes are parsed before the next read, so all sockets of a thread share one buffer that stays in
 * the cache.
 */
const readBuffer = Buffer.allocUnsafeSlow(receiveBytes)

/** The client id and security settings of a load test's connections. */
export interface ClientSettings {
  readonly clientId: string
  readonly security?: ClientSecurity | undefined
}

export const openChannel = (
  address: HostPort,
  { clientId, security }: ClientSettings,
  events: ChannelEvents,
): Promise<Channel> => Channel.open({ ...address, clientId, security, readBuffer }, events)

/**
 * Splits a stream into frames, without copying those that arrive in one chunk. The protocol's
 * `FrameReader` is unsuitable because it retains chunks, and these channels reuse one read buffer.
 */
export class FrameAssembler {
  readonly #onFrame: (bytes: Buffer, position: number, end: number) => void
  /** The start of a frame that continues in the next chunk. */
  #partial: Buffer = Buffer.alloc(0)
  #partialBytes = 0

  constructor(onFrame: (bytes: Buffer, position: number, end: number) => void) {
    this.#onFrame = onFrame
  }

  /** Drops an unfinished frame: the next bytes come from another connection. */
  reset(): void {
    this.#partialBytes = 0
  }

  push(bytes: Buffer, end: number): void {
    let position = 0
    while (this.#partialBytes > 0 && position < end) {
      const neededBytes = this.#frameBytesNeeded()
      const taken = Math.min(neededBytes - this.#partialBytes, end - position)
      this.#appendPartial(bytes, position, position + taken, neededBytes)
      position += taken
      if (this.#partialBytes >= 4 && this.#partialBytes === this.#frameBytesNeeded()) {
        const frameEnd = this.#partialBytes
        this.#partialBytes = 0
        this.#onFrame(this.#partial, 4, frameEnd)
      }
    }
    while (end - position >= 4) {
      const frameEnd = position + 4 + sizeAt(bytes, position)
      if (frameEnd > end) break
      this.#onFrame(bytes, position + 4, frameEnd)
      position = frameEnd
    }
    if (position < end) this.#appendPartial(bytes, position, end, end - position)
  }

  #frameBytesNeeded(): number {
    return this.#partialBytes < 4 ? 4 : 4 + sizeAt(this.#partial, 0)
  }

  #appendPartial(bytes: Buffer, from: number, to: number, capacity: number): void {
    if (this.#partial.length < capacity) {
      const larger = Buffer.allocUnsafeSlow(capacity)
      larger.set(this.#partial.subarray(0, this.#partialBytes))
      this.#partial = larger
    }
    this.#partial.set(bytes.subarray(from, to), this.#partialBytes)
    this.#partialBytes += to - from
  }
}

function sizeAt(bytes: Buffer, position: number): number {
  const size = bytes.readInt32BE(position)
  if (size < 4 || size > responseBytesMax)
    throw new ConnectionError(`a frame of ${size} bytes: this is not a Kafka listener`)
  return size
}
