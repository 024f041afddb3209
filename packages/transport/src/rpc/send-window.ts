/** Bounds that a simulation lowers, so that its runs reach them. */
export const defaultLinkLimits = {
  /** A frame of this size does not wait for the window: votes, heartbeats and most fetches. */
  smallBytesMax: 8 * 1024,
  /** The smallest window is one part of this size: 130 ms at 1 Mbit/s. */
  partBytesMin: 16 * 1024,
  /** The window of a link that has been idle. */
  idleBytes: 64 * 1024,
  /** This is the window of HTTP/2 (grpc-transport.ts). A quarter of it is the largest part. */
  windowBytesMax: 4 * 1024 * 1024,
  /** How long bytes may wait in kernels, proxies and routers. A fetch of the quorum has 500 ms for both ways. */
  queueingMs: 100,
}

export type LinkLimits = Readonly<typeof defaultLinkLimits>

/**
 * Bounds the bytes that are under way on a link, so that whatever is written next waits about `queueingMs` at most,
 * however slow the link is. On a link with room the window doubles with each round trip.
 *
 * It goes by the delay in its own direction, as LEDBAT does (RFC 6817): a receipt says when the part arrived. Round trips
 * would not do, since receipts wait behind the peer's own parts. The two clocks need not agree, for only differences
 * between delays count.
 */
export class SendWindow {
  readonly #limits: LinkLimits
  /** Bytes for which a receipt is due, oldest first. `isProbe` says that nothing was under way before them. */
  readonly #awaited: { sizeBytes: number; sentMs: number; isProbe: boolean }[] = []
  #awaitedBytes = 0
  /** Bytes that were sent since the last request for a receipt, and when the first of them were. */
  #unaskedBytes = 0
  #unaskedSinceMs = 0
  readonly #received: { sizeBytes: number; atMs: number }[] = []
  #receivedBytes = 0
  #windowBytes: number
  #roundTripMs = 0
  /** The delay without a queue. Probes renew it, since routes change and clocks drift. */
  #baseDelayMs = Infinity
  #lastProbeDelayMs = Infinity

  constructor(limits: LinkLimits) {
    this.#limits = limits
    this.#windowBytes = limits.idleBytes
  }

  /** Returns how many bytes the next message may have; 0 if it has to wait for a receipt. */
  room(nowMs: number): number {
    this.#forgetUnused(nowMs)
    return this.#awaitedBytes < this.#windowBytes ? this.#partBytes : 0
  }

  /** Counts bytes that go without a receipt of their own. Returns false if they are too many for that. */
  sentUnasked(sizeBytes: number, nowMs: number): boolean {
    if (nowMs - this.#unaskedSinceMs > this.#limits.queueingMs) {
      this.#unaskedBytes = 0
      this.#unaskedSinceMs = nowMs
    }
    if (this.#unaskedBytes + sizeBytes >= this.#partBytes) return false
    this.#unaskedBytes += sizeBytes
    return true
  }

  /** Counts bytes for which the peer sends a receipt. It also covers all that was sent before them. */
  sent(sizeBytes: number, nowMs: number): void {
    if (nowMs - this.#unaskedSinceMs > this.#limits.queueingMs) this.#unaskedBytes = 0
    const total = sizeBytes + this.#unaskedBytes
    this.#awaited.push({ sizeBytes: total, sentMs: nowMs, isProbe: this.#awaited.length === 0 })
    this.#awaitedBytes += total
    this.#unaskedBytes = 0
  }

  /** The oldest receipt that was due has come. `arrivedMs` is a time of the peer's clock. */
  received(arrivedMs: number, nowMs: number): void {
    const oldest = this.#awaited.shift()
    if (oldest === undefined) return
    const { sizeBytes, sentMs, isProbe } = oldest
    this.#awaitedBytes -= sizeBytes
    this.#received.push({ sizeBytes, atMs: nowMs })
    this.#receivedBytes += sizeBytes
    this.#roundTripMs = nowMs - sentMs
    const delayMs = arrivedMs - sentMs
    this.#baseDelayMs = Math.min(isProbe ? this.#lastProbeDelayMs : this.#baseDelayMs, delayMs)
    if (isProbe) this.#lastProbeDelayMs = delayMs
    // In a round trip the window doubles without a queue, and is halved at most with a long one.
    const gain = Math.max(1 - (delayMs - this.#baseDelayMs) / this.#limits.queueingMs, -0.5)
    const nextBytes = this.#windowBytes + Math.floor(sizeBytes * gain)
    this.#windowBytes = Math.min(
      Math.max(nextBytes, this.#limits.partBytesMin),
      this.#limits.windowBytesMax,
    )
  }

  get #partBytes(): number {
    return Math.max(Math.floor(this.#windowBytes / 4), this.#limits.partBytesMin)
  }

  /** A window that was not used lately says nothing about the link. */
  #forgetUnused(nowMs: number): void {
    const fromMs = nowMs - this.#limits.queueingMs - 2 * this.#roundTripMs
    while ((this.#received[0]?.atMs ?? Infinity) < fromMs)
      this.#receivedBytes -= this.#received.shift()?.sizeBytes ?? 0
    this.#windowBytes = Math.min(this.#windowBytes, this.#limits.idleBytes + this.#receivedBytes)
  }
}
