import type { Clock, HostPort } from '@trimaran/common'
import type { DnsCache } from '@trimaran/runtime/host-names'
import { dialTimeoutMs, redialBackoff, setupTimeoutMs } from './link-state/link-timing.ts'
import type { LinkStream } from './link-stream.ts'
import { olderReleaseText, rejectionPrefix } from './rpc/rejections.ts'

export interface DialerPorts {
  readonly clock: Clock
  /** Opens a stream to one of the addresses of the target's host. */
  readonly open: (address: string, target: HostPort) => LinkStream
  readonly names: DnsCache
  readonly roundTripMs: () => number | null
}

export interface DialEvents {
  /**
   * Sends this node's Hello (the message that identifies it) on a new stream, and calls `onHello`
   * when the peer's arrives. `acceptPeer` takes ownership of the stream and returns null, or
   * returns the reason for rejecting the peer.
   */
  opened(stream: LinkStream, onHello: (acceptPeer: () => string | null) => void): void
  /** `rejection` is set if a node responded, and either side explicitly rejected the other. */
  failed(reason: string, rejection: string | null): void
}

interface Attempt {
  readonly stream: LinkStream
  cancelTimeout: () => void
}

/** Dials one peer, trying each resolved address of its host name in order. */
export class Dialer {
  readonly #ports: DialerPorts
  readonly #events: DialEvents
  #currentAttempt: Attempt | null = null
  #slowAttempt: Attempt | null = null
  /**
   * Selects the address. It advances on failure, so the next dial starts with the address that last
   * worked.
   */
  #addressIndex = 0
  /** Set after a peer was rejected for its release. Dials repeat that rejection until then. */
  #pause: { readonly untilMs: number; readonly reason: string } | null = null

  constructor(ports: DialerPorts, events: DialEvents) {
    this.#ports = ports
    this.#events = events
  }

  get isDialing(): boolean {
    return this.#currentAttempt !== null
  }

  /**
   * Does nothing while a dial is in progress. Fails synchronously if dials are paused, or the host
   * has no known address.
   */
  dial(target: HostPort): void {
    if (this.isDialing) return
    const { clock, names } = this.#ports
    if (this.#pause !== null && clock.monotonicMs() < this.#pause.untilMs)
      return this.#events.failed(this.#pause.reason, this.#pause.reason)
    names.refresh(target.host)
    const addresses = names.addressesOf(target.host)
    if (addresses.length > 0) this.#attempt(target, addresses, addresses.length)
    else
      this.#events.failed(
        names.describeLookupFailure(target.host) ?? `${target.host} has no address`,
        null,
      )
  }

  /** Ends a pause, because the peer has been upgraded. */
  resume(): void {
    this.#pause = null
  }

  /** Cancels the dials in progress without reporting a failure. */
  stop(): void {
    for (const attempt of [this.#currentAttempt, this.#slowAttempt]) {
      if (attempt === null) continue
      this.#removeAttempt(attempt)
      attempt.stream.destroy()
    }
  }

  #attempt(target: HostPort, addresses: readonly string[], triesLeft: number): void {
    const { clock, open, names } = this.#ports
    const address = addresses[this.#addressIndex % addresses.length] as string
    const stream = open(address, target)
    const fail = (reason: string, rejection: string | null, tryNext: boolean): void => {
      this.#addressIndex++
      if (tryNext && triesLeft > 1 && rejection === null)
        return this.#attempt(target, addresses, triesLeft - 1)
      const problem = names.describeLookupFailure(target.host)
      const text = address === target.host ? reason : `${reason} at ${address}`
      this.#events.failed(problem === null ? text : `${problem}; ${text}`, rejection)
    }
    const timeoutMs = dialTimeoutMs(this.#ports.roundTripMs())
    const attempt: Attempt = {
      stream,
      cancelTimeout: clock.wakeAt(clock.monotonicMs() + timeoutMs, () => {
        this.#keepAsSlow(attempt)
        fail(`no response within ${timeoutMs} ms`, null, false)
      }),
    }
    this.#currentAttempt = attempt
    stream.onClose(reason => {
      const isCurrent = this.#currentAttempt === attempt
      this.#removeAttempt(attempt)
      const rejection = reason?.startsWith(rejectionPrefix) === true ? reason : null
      if (isCurrent) fail(rejection ?? simplifyReason(reason), rejection, true)
    })
    this.#events.opened(stream, acceptPeer => {
      if (this.#currentAttempt !== attempt && this.#slowAttempt !== attempt) return
      this.#removeAttempt(attempt)
      this.stop()
      const rejectionReason = acceptPeer()
      if (rejectionReason === null) this.#addressIndex = addresses.indexOf(address)
      else {
        stream.destroy()
        const untilMs = clock.monotonicMs() + redialBackoff.olderReleaseMs
        if (rejectionReason.includes(olderReleaseText))
          this.#pause = { untilMs, reason: rejectionReason }
        fail(rejectionReason, rejectionReason, false)
      }
    })
  }

  /**
   * One timed-out dial stays open alongside later attempts, because the network may be slower than
   * last measured.
   */
  #keepAsSlow(attempt: Attempt): void {
    const { clock } = this.#ports
    this.#currentAttempt = null
    if (this.#slowAttempt !== null) return attempt.stream.destroy()
    this.#slowAttempt = attempt
    attempt.cancelTimeout = clock.wakeAt(clock.monotonicMs() + setupTimeoutMs, () =>
      attempt.stream.destroy(),
    )
  }

  #removeAttempt(attempt: Attempt): void {
    attempt.cancelTimeout()
    if (this.#currentAttempt === attempt) this.#currentAttempt = null
    if (this.#slowAttempt === attempt) this.#slowAttempt = null
  }
}

const errorTexts: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'no route to the host',
  ENETUNREACH: 'no route to the network',
}

/** Extracts the system error, which gRPC wraps in several sentences and a timestamp. */
function simplifyReason(reason: string | null): string {
  const code = /\bE[A-Z]{4,}\b/.exec(reason ?? '')?.[0]
  if (code !== undefined) return `${errorTexts[code] ?? 'connection failed'} (${code})`
  return 'the connection was closed before the peer responded'
}
