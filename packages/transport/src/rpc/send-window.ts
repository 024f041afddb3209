import { pieceBytesMax } from './frame-pieces.ts'

/**
 * The flow control limits of a link. Large frames are sent in parts, and the peer acknowledges each
 * with a receipt. The simulator lowers these limits so that its runs reach them.
 */
export const defaultLinkLimits = {
  /** Frames up to this size bypass the window: votes, heartbeats and most fetches. */
  smallBytesMax: 8 * 1024,
  /** The smallest window is one part of this size: 130 ms at 1 Mbit/s. */
  partBytesMin: 16 * 1024,
  /** The window of a link that has been idle. */
  idleBytes: 64 * 1024,
  /** Equal to the HTTP/2 window (grpc/http2-streams.ts): 200 MB/s at a round trip of 80 ms. */
  windowBytesMax: 16 * 1024 * 1024,
  /**
   * The target queueing delay in kernels, proxies and routers. A quorum fetch has 500 ms for the
   * round trip.
   */
  queueingMs: 100,
}

export type LinkLimits = Readonly<typeof defaultLinkLimits>

/** Longer than a slow follower takes to write one response and fetch the next. */
const recentWindowMs = 2_000

/**
 * Limits the bytes in flight on a link, so that the next message queues for at most about
 * `queueingMs`, however slow the link is. On an uncongested link the window doubles every round
 * trip.
 *
 * Like LEDBAT (RFC 6817), it uses one-way delay: a receipt contains the part's arrival time.
 * Round-trip time would be misleading, because receipts queue behind the peer's own parts. The two
 * clocks need not agree, because only differences between delays are used.
 */
export class SendWindow {
  readonly #limits: LinkLimits
  /**
   * Unacknowledged sends, oldest first. `isProbe` means that nothing was in flight before the send.
   */
  readonly #unacknowledged: { sizeBytes: number; sentMs: number; isProbe: boolean }[] = []
  #unacknowledgedBytes = 0
  /** Bytes sent since a receipt was last requested, and when the first of them was sent. */
  #noReceiptBytes = 0
  #noReceiptSinceMs = 0
  readonly #received: { sizeBytes: number; atMs: number }[] = []
  #receivedBytes = 0
  #windowBytes: number
  #recentBytes = 0
  #recentSinceMs = -Infinity
  #roundTripMs = 0
  /** The delay without queueing. Probes refresh it, because routes change and clocks drift. */
  #baseDelayMs = Infinity
  #lastProbeDelayMs = Infinity

  constructor(limits: LinkLimits) {
    this.#limits = limits
    this.#windowBytes = limits.idleBytes
  }

  /**
   * Returns the largest recent window that caused no congestion. A leader sizes its responses by
   * it. The window itself shrinks in every pause, which would throttle a slow follower.
   */
  recentBytes(nowMs: number): number {
    this.#shrinkIfIdle(nowMs)
    return nowMs - this.#recentSinceMs < recentWindowMs ? this.#recentBytes : this.#windowBytes
  }

  /** Returns how much of a frame the next message may carry; 0 if it must wait for a receipt. */
  nextPartBytes(unsentBytes: number, nowMs: number): number {
    this.#shrinkIfIdle(nowMs)
    const freeBytes = this.#windowBytes - this.#unacknowledgedBytes
    if (freeBytes <= 0) return 0
    // Splitting costs the peer a copy. Only the window above `idleBytes` is known to drain quickly.
    const { idleBytes, windowBytesMax } = this.#limits
    const fits = unsentBytes <= Math.min(freeBytes - idleBytes, windowBytesMax / 4, pieceBytesMax)
    return fits ? unsentBytes : Math.min(unsentBytes, this.#partBytes)
  }

  /**
   * Counts bytes that are sent without requesting a receipt. Returns false if there are too many,
   * and a receipt is needed.
   */
  trySendWithoutReceipt(sizeBytes: number, nowMs: number): boolean {
    if (nowMs - this.#noReceiptSinceMs > this.#limits.queueingMs) {
      this.#noReceiptBytes = 0
      this.#noReceiptSinceMs = nowMs
    }
    if (this.#noReceiptBytes + sizeBytes >= this.#partBytes) return false
    this.#noReceiptBytes += sizeBytes
    return true
  }

  /**
   * Counts bytes that the peer will acknowledge. The receipt also covers everything sent before
   * them.
   */
  onSent(sizeBytes: number, nowMs: number): void {
    if (nowMs - this.#noReceiptSinceMs > this.#limits.queueingMs) this.#noReceiptBytes = 0
    const total = sizeBytes + this.#noReceiptBytes
    this.#unacknowledged.push({
      sizeBytes: total,
      sentMs: nowMs,
      isProbe: this.#unacknowledged.length === 0,
    })
    this.#unacknowledgedBytes += total
    this.#noReceiptBytes = 0
  }

  /** Processes the oldest outstanding receipt. `arrivedMs` is on the peer's clock. */
  onReceipt(arrivedMs: number, nowMs: number): void {
    const oldest = this.#unacknowledged.shift()
    if (oldest === undefined) return
    const { sizeBytes, sentMs, isProbe } = oldest
    this.#unacknowledgedBytes -= sizeBytes
    this.#received.push({ sizeBytes, atMs: nowMs })
    this.#receivedBytes += sizeBytes
    this.#roundTripMs = nowMs - sentMs
    const delayMs = arrivedMs - sentMs
    this.#baseDelayMs = Math.min(isProbe ? this.#lastProbeDelayMs : this.#baseDelayMs, delayMs)
    if (isProbe) this.#lastProbeDelayMs = delayMs
    // Per round trip, the window doubles if there is no queueing, and at most halves if there is a
    // lot.
    const gain = Math.max(1 - (delayMs - this.#baseDelayMs) / this.#limits.queueingMs, -0.5)
    const nextBytes = this.#windowBytes + Math.floor(sizeBytes * gain)
    this.#windowBytes = Math.min(
      Math.max(nextBytes, this.#limits.partBytesMin),
      this.#limits.windowBytesMax,
    )
    const recentBytes = this.recentBytes(nowMs)
    if (gain > 0 && this.#windowBytes < recentBytes) return
    this.#recentBytes = this.#windowBytes
    this.#recentSinceMs = nowMs
  }

  get #partBytes(): number {
    const quarterBytes = Math.floor(this.#windowBytes / 4)
    return Math.min(Math.max(quarterBytes, this.#limits.partBytesMin), pieceBytesMax)
  }

  /**
   * Shrinks a window that has not been used recently, because it no longer reflects the link's
   * capacity.
   */
  #shrinkIfIdle(nowMs: number): void {
    const fromMs = nowMs - this.#limits.queueingMs - 2 * this.#roundTripMs
    while ((this.#received[0]?.atMs ?? Infinity) < fromMs)
      this.#receivedBytes -= this.#received.shift()?.sizeBytes ?? 0
    this.#windowBytes = Math.min(this.#windowBytes, this.#limits.idleBytes + this.#receivedBytes)
  }
}
