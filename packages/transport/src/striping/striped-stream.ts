import { freeBuffer, markOwned, totalLength } from '@trimaran/common'
import type { LinkStream } from '../link-stream.ts'
import { encodeSignal, isSignal } from '../rpc/envelope.ts'
import { sliceFrame } from '../rpc/frame-pieces.ts'

/**
 * With Linux's default send buffer, five connections carry the largest send window. This is
 * protocol: both ends must agree on the number.
 */
export const stripeNumbers: readonly number[] = [1, 2, 3, 4, 5]
/** Below this, one connection with Linux's default send buffer carries about 150 MB/s or more. */
const roundTripMinMs = 25
const stripedBytesMin = 64 * 1024
/** Several send windows, so only a faulty peer reaches it. */
const waitingBytesMax = 64 * 1024 * 1024
/** Bounds the number of tiny messages too. */
const costOf = (message: Uint8Array): number => message.length + 128

interface Stripe {
  readonly stream: LinkStream
  readonly slices: Buffer[]
}

interface StripingPorts {
  readonly roundTripMs: () => number | null
  /** Called for each message, in either direction, that stripes would have carried. */
  readonly onStripesWanted: () => void
}

/**
 * Spreads a link's large messages over additional connections, the stripes. The kernel limits the
 * data in flight per connection, by default to 4 MiB on Linux, which caps a link between regions.
 *
 * Each stripe carries an equal slice of the message, and a signal takes its place on the main
 * stream. Messages therefore stay in order. Once stripes are in use, losing one ends the link.
 */
export class StripedStream implements LinkStream {
  readonly #main: LinkStream
  readonly #ports: StripingPorts
  readonly #stripes = new Map<number, Stripe>()
  /** In the order of their slices. Null until both ends have all stripes. */
  #active: readonly Stripe[] | null = null
  /** Messages of the main stream, of which the first waits for its slices. */
  readonly #waiting: Buffer[] = []
  #waitingBytes = 0
  #receive: (message: Buffer) => void = () => {}
  #closed: (reason: string | null) => void = () => {}
  #isClosed = false

  constructor(main: LinkStream, ports: StripingPorts) {
    this.#main = main
    this.#ports = ports
    main.onClose(reason => this.#close(reason))
  }

  get queuedBytes(): number {
    let sizeBytes = this.#main.queuedBytes
    if (this.#active !== null)
      for (const { stream } of this.#active) sizeBytes += stream.queuedBytes
    return sizeBytes
  }

  get acceptsStripes(): boolean {
    return this.#active === null && !this.#isClosed
  }

  /** Replaces any stripe of an earlier attempt. Requires `acceptsStripes`. */
  addStripe(number: number, stream: LinkStream): void {
    const stripe: Stripe = { stream, slices: [] }
    this.#stripes.get(number)?.stream.destroy()
    this.#stripes.set(number, stripe)
    stream.onMessage(slice => this.#enqueue(stripe.slices, slice))
    stream.onClose(reason => {
      if (this.#stripes.get(number) !== stripe) return
      if (this.#active === null) this.#stripes.delete(number)
      else this.#close(reason)
    })
  }

  hasStripe(number: number): boolean {
    return this.#stripes.has(number)
  }

  /** The dialing node calls this after adding a stripe, which the peer has then added too. */
  activateIfComplete(): void {
    if (this.#activate()) this.#main.write(encodeSignal('stripesReady'))
  }

  write(message: readonly Uint8Array[]): void {
    const sizeBytes = totalLength(message)
    const stripes = this.#stripesFor(sizeBytes)
    if (stripes === null) return this.#main.write(message)
    this.#main.write(encodeSignal('striped'))
    const slices = sliceFrame(message, Math.ceil(sizeBytes / stripes.length))
    for (const [index, { stream }] of stripes.entries()) stream.write(slices[index] as Uint8Array[])
  }

  destroy(reason?: string): void {
    this.#main.destroy(reason)
    this.#close(null)
  }

  onMessage(receive: (message: Buffer) => void): void {
    this.#receive = receive
    this.#main.onMessage(message => this.#onMainMessage(message))
  }

  onClose(closed: (reason: string | null) => void): void {
    this.#closed = closed
  }

  /** Returns null for a message that takes the main stream, and requests any missing stripes. */
  #stripesFor(sizeBytes: number): readonly Stripe[] | null {
    if (sizeBytes < stripedBytesMin || (this.#ports.roundTripMs() ?? 0) < roundTripMinMs)
      return null
    if (this.acceptsStripes) this.#ports.onStripesWanted()
    return this.#active
  }

  #activate(): boolean {
    const stripes = stripeNumbers.flatMap(number => this.#stripes.get(number) ?? [])
    if (stripes.length === stripeNumbers.length) this.#active = stripes
    return this.#active !== null
  }

  #onMainMessage(message: Buffer): void {
    if (this.#isClosed) return
    const isStriped = isSignal(message, 'striped')
    const isReady = isSignal(message, 'stripesReady')
    if ((isStriped || isReady) && this.#active === null && !this.#activate())
      return this.#close('a stripe of the link is missing')
    if (isReady) return
    if (isStriped || this.#waiting.length > 0) return this.#enqueue(this.#waiting, message)
    // Only one end can dial stripes, so it also does that for what the other end sends.
    this.#stripesFor(message.length)
    this.#receive(message)
  }

  #enqueue(queue: Buffer[], message: Buffer): void {
    if (this.#isClosed) return
    queue.push(message)
    this.#waitingBytes += costOf(message)
    if (this.#waitingBytes > waitingBytesMax)
      return this.#close('too many messages wait for a stripe of the link')
    for (let next = this.#takeNext(); next !== null; next = this.#takeNext()) this.#receive(next)
  }

  #takeNext(): Buffer | null {
    const [first] = this.#waiting
    if (first === undefined || this.#active === null || this.#isClosed) return null
    if (!isSignal(first, 'striped')) return this.#dequeue(this.#waiting)
    if (this.#active.some(({ slices }) => slices.length === 0)) return null
    this.#dequeue(this.#waiting)
    const slices = this.#active.map(stripe => this.#dequeue(stripe.slices))
    const message = markOwned(Buffer.concat(slices))
    for (const slice of slices) freeBuffer(slice)
    return message
  }

  #dequeue(queue: Buffer[]): Buffer {
    const message = queue.shift() as Buffer
    this.#waitingBytes -= costOf(message)
    return message
  }

  #close(reason: string | null): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#main.destroy()
    for (const { stream } of this.#stripes.values()) stream.destroy()
    this.#closed(reason)
  }
}
