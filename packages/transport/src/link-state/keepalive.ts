import { type Clock, nextRunMs } from '@trimaran/common'
import { encodeSignal, isSignal } from '../rpc/envelope.ts'
import { type LinkTiming, pingIntervalMs, unresponsiveAfterMs } from './link-timing.ts'

interface KeepalivePorts {
  readonly clock: Clock
  readonly timing: LinkTiming
  readonly write: (message: readonly Uint8Array[]) => void
  /** Closes the link. */
  readonly timedOut: () => void
}

/**
 * Pings the peer of one link, to measure the round-trip time and to detect a link that no longer
 * delivers. Silence is counted in timer intervals, so a pause of this process adds at most one.
 */
export class Keepalive {
  readonly #ports: KeepalivePorts
  #cancelTimer: () => void = () => {}
  #receivedCount = 0
  #hasReceived = false
  #hasCompletedInterval = false
  #silentIntervals = 0
  /** At most one ping is outstanding. */
  #pingSentMs: number | null = null
  /** When the last acknowledged ping was sent. */
  #confirmedMs: number
  #lastSampleMs = Infinity
  #roundTripMs: number | null = null

  constructor(ports: KeepalivePorts) {
    this.#ports = ports
    this.#confirmedMs = ports.clock.monotonicMs()
  }

  /** The lower of the last two samples, which excludes a single pause or retransmission. */
  get roundTripMs(): number | null {
    return this.#roundTripMs
  }

  get hasCompletedInterval(): boolean {
    return this.#hasCompletedInterval
  }

  /** The time without any message from the peer, in whole intervals. */
  get silentMs(): number {
    return this.#hasReceived ? 0 : this.#silentIntervals * pingIntervalMs
  }

  get isUnresponsive(): boolean {
    return this.silentMs >= unresponsiveAfterMs
  }

  /** True if either end may have timed out, also because this process was paused. */
  get isOverdue(): boolean {
    return this.#ports.clock.monotonicMs() - this.#confirmedMs > 2 * pingIntervalMs
  }

  start(): void {
    const { clock } = this.#ports
    const nowMs = clock.monotonicMs()
    // Share the wakeup of the other periodic jobs, unless that is imminent.
    const dueMs = nextRunMs(nowMs + pingIntervalMs / 2, pingIntervalMs)
    this.#cancelTimer = clock.wakeAt(dueMs, () => this.#onInterval())
    this.probe()
  }

  /** Pings the peer. The returned function tells whether any message has arrived since. */
  probe(): () => boolean {
    if (this.#pingSentMs === null) {
      this.#pingSentMs = this.#ports.clock.monotonicMs()
      this.#ports.write(encodeSignal('ping'))
    }
    const count = this.#receivedCount
    return () => this.#receivedCount > count
  }

  stop(): void {
    this.#cancelTimer()
  }

  /** Call this for every message of the link. Returns true if it was a ping or its response. */
  receive(message: Uint8Array): boolean {
    this.#receivedCount++
    this.#hasReceived = true
    if (isSignal(message, 'ping')) this.#ports.write(encodeSignal('pong'))
    else if (!isSignal(message, 'pong')) return false
    else if (this.#pingSentMs !== null) {
      const sampleMs = this.#ports.clock.monotonicMs() - this.#pingSentMs
      this.#roundTripMs = Math.min(sampleMs, this.#lastSampleMs)
      this.#lastSampleMs = sampleMs
      this.#confirmedMs = this.#pingSentMs
      this.#pingSentMs = null
    }
    return true
  }

  #onInterval(): void {
    this.#silentIntervals = this.#hasReceived ? 0 : this.#silentIntervals + 1
    this.#hasReceived = false
    this.#hasCompletedInterval = true
    const { timing, timedOut } = this.#ports
    if (this.silentMs >= timing.keepaliveTimeoutMs(this.#roundTripMs)) timedOut()
    else this.start()
  }
}
