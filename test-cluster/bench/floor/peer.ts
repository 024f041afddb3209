import type { LinkStream } from '@trimaran/transport/link-stream'

/** Each batch is prefixed with its partition (one byte) and length (four bytes). */
const headBytes = 5

export type Append = (partition: number, batch: Uint8Array, written: () => void) => void

/**
 * Replicates batches to and from another node. One message with batches is in flight in each
 * direction, like a follower's fetch. A message's first byte is 1 if it acknowledges the previous
 * one as written.
 */
export class Peer {
  readonly #link: LinkStream
  readonly #append: Append
  readonly #flushSoon: () => void
  #pieces: Uint8Array[] = []
  #unsent: (() => void)[] = []
  #unconfirmed: (() => void)[] = []
  #mustConfirm = false

  constructor(link: LinkStream, append: Append, flushSoon: () => void) {
    this.#link = link
    this.#append = append
    this.#flushSoon = flushSoon
    link.onMessage(message => this.#receive(message))
  }

  /** Calls `written` once the other node has written the batch. */
  copy(partition: number, batch: Uint8Array, written: () => void): void {
    const head = Buffer.allocUnsafe(headBytes)
    head.writeUInt32BE(batch.length, head.writeUInt8(partition))
    this.#pieces.push(head, batch)
    this.#unsent.push(written)
  }

  /** Sends at most one message. */
  flush(): void {
    const hasBatches = this.#unconfirmed.length === 0 && this.#unsent.length > 0
    if (!hasBatches && !this.#mustConfirm) return
    const confirmation = Uint8Array.of(this.#mustConfirm ? 1 : 0)
    this.#mustConfirm = false
    this.#link.write(hasBatches ? [confirmation, ...this.#pieces] : [confirmation])
    if (!hasBatches) return
    this.#unconfirmed = this.#unsent
    this.#unsent = []
    this.#pieces = []
  }

  #receive(message: Buffer): void {
    if (message[0] === 1) for (const written of this.#unconfirmed.splice(0)) written()
    let missing = 0
    const written = (): void => {
      if (--missing > 0) return
      this.#mustConfirm = true
      this.#flushSoon()
    }
    for (let at = 1; at < message.length; missing++) {
      const end = at + headBytes + message.readUInt32BE(at + 1)
      this.#append(message.readUInt8(at), message.subarray(at + headBytes, end), written)
      at = end
    }
    this.#flushSoon()
  }
}
