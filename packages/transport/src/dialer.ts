import type { Clock, HostPort } from '@trimaran/common'
import type { HostNames } from '@trimaran/runtime/host-names'
import type { LinkStream } from './link-stream.ts'
import { refusalPrefix } from './rpc/objections.ts'

/** A dial without an answer has failed after this, so that the next one finds at once a peer that has come back. */
const dialTimeoutMs = 1_000
/** One such dial stays open for this long beside the later ones: a far or crowded link needs more for three round trips. */
const slowDialTimeoutMs = 10_000

export interface DialerPorts {
  readonly clock: Clock
  /** Opens a stream to one of the addresses of the target's host. */
  readonly open: (address: string, target: HostPort) => LinkStream
  readonly names: HostNames
}

export interface DialEvents {
  /**
   * Greets the peer on a new stream, and calls `answered` when the peer has greeted back. `adopt` takes the stream over
   * and returns null, or returns an objection to the peer.
   */
  opened(stream: LinkStream, answered: (adopt: () => string | null) => void): void
  /** `refusal` is set if a node has answered, and one side has refused the other by name. */
  failed(reason: string, refusal: string | null): void
}

interface Attempt {
  readonly stream: LinkStream
  cancelTimeout: () => void
}

/** Dials one peer at the addresses that its name is known to have, one after the other. */
export class Dialer {
  readonly #ports: DialerPorts
  readonly #events: DialEvents
  #current: Attempt | null = null
  #slow: Attempt | null = null
  /** Selects the address. It moves on when one fails, so the next dial begins with the one that has worked. */
  #turn = 0

  constructor(ports: DialerPorts, events: DialEvents) {
    this.#ports = ports
    this.#events = events
  }

  get isDialing(): boolean {
    return this.#current !== null
  }

  /** Does nothing while a dial is under way. Fails within the call if no address is known. */
  dial(target: HostPort): void {
    if (this.isDialing) return
    const { names } = this.#ports
    names.refresh(target.host)
    const addresses = names.addressesOf(target.host)
    if (addresses.length > 0) this.#try(target, addresses, addresses.length)
    else this.#events.failed(names.troubleOf(target.host) ?? `${target.host} has no address`, null)
  }

  /** Gives up what is under way, and reports nothing of it. */
  stop(): void {
    for (const attempt of [this.#current, this.#slow]) {
      if (attempt === null) continue
      this.#forget(attempt)
      attempt.stream.destroy()
    }
  }

  #try(target: HostPort, addresses: readonly string[], triesLeft: number): void {
    const { clock, open, names } = this.#ports
    const address = addresses[this.#turn % addresses.length] as string
    const stream = open(address, target)
    const fail = (reason: string, refusal: string | null, goesOn: boolean): void => {
      this.#turn++
      if (goesOn && triesLeft > 1 && refusal === null)
        return this.#try(target, addresses, triesLeft - 1)
      const trouble = names.troubleOf(target.host)
      const text = address === target.host ? reason : `${reason} at ${address}`
      this.#events.failed(trouble === null ? text : `${trouble}; ${text}`, refusal)
    }
    const attempt: Attempt = {
      stream,
      cancelTimeout: clock.wakeAt(clock.monotonicMs() + dialTimeoutMs, () => {
        this.#keepAsSlow(attempt)
        fail(`no answer within ${dialTimeoutMs} ms`, null, false)
      }),
    }
    this.#current = attempt
    stream.onClose(reason => {
      const isCurrent = this.#current === attempt
      this.#forget(attempt)
      const refusal = reason?.startsWith(refusalPrefix) === true ? reason : null
      if (isCurrent) fail(refusal ?? plainReason(reason), refusal, true)
    })
    this.#events.opened(stream, adopt => {
      if (this.#current !== attempt && this.#slow !== attempt) return
      this.#forget(attempt)
      this.stop()
      const objection = adopt()
      if (objection === null) this.#turn = addresses.indexOf(address)
      else {
        stream.destroy()
        fail(objection, objection, false)
      }
    })
  }

  #keepAsSlow(attempt: Attempt): void {
    const { clock } = this.#ports
    this.#current = null
    if (this.#slow !== null) return attempt.stream.destroy()
    this.#slow = attempt
    attempt.cancelTimeout = clock.wakeAt(clock.monotonicMs() + slowDialTimeoutMs, () =>
      attempt.stream.destroy(),
    )
  }

  #forget(attempt: Attempt): void {
    attempt.cancelTimeout()
    if (this.#current === attempt) this.#current = null
    if (this.#slow === attempt) this.#slow = null
  }
}

const errorTexts: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'no route to the host',
  ENETUNREACH: 'no route to the network',
}

/** gRPC wraps the system's error in several sentences, and adds the time. */
function plainReason(reason: string | null): string {
  const code = /\bE[A-Z]{4,}\b/.exec(reason ?? '')?.[0]
  if (code !== undefined) return `${errorTexts[code] ?? 'connection failed'} (${code})`
  return 'the connection was closed before a node answered'
}
