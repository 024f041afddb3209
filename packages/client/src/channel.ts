import type { Duplex } from 'node:stream'
import type { HostPort } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { ConnectionError, NotServingError, TurnedAwayError } from './errors.ts'
import { Greeting, type Versions } from './greeting.ts'
import { openSocket, tlsRefusalOf } from './open-socket.ts'
import type { ClientSecurity } from './security.ts'

/** Opens a stream of Kafka's frames to the broker that has this address, in the place of TCP and TLS. */
export type Dial = (address: HostPort) => Promise<Duplex>

export interface ChannelOptions extends HostPort {
  readonly dial?: Dial | undefined
  readonly clientId: string
  readonly security?: ClientSecurity | undefined
  /** The time limit for the connection, and again for each answer before it is open. */
  readonly connectTimeoutMs?: number
  /** Every read goes into this buffer, and no versions are asked for unless a login needs them. */
  readonly readBuffer?: Buffer
}

export interface ChannelEvents {
  /** With a `readBuffer`, `bytes[0, end)` are valid only during this call. An exception breaks the channel. */
  readonly onBytes: (bytes: Buffer, end: number) => void
  /** This is called when a pause is over for which `mayWrite` has returned false. */
  readonly onWritable: () => void
  /** This is called at most once, not before `open` has resolved, and not after `close`. */
  readonly onBroken: (error: Error) => void
}

const connectTimeoutMs = 3000
/** A broker that is busy with this client's requests may take longer for a login than at the start. */
const reloginTimeoutMs = 30_000
/** A proxy that has nothing behind it closes sooner than this. */
const heldMinMs = 1000
/** The rest of a session is for the requests that are under way. */
const sessionShareUsed = 0.8
/** A broker refuses a login that begins less than a second after the last one (KIP-368). */
const loginGapMs = 1050
/** Brokers with this version of ApiVersions answer first and expect the client to wait; older ones wait themselves (KIP-219). */
const clientWaitsVersion = 2

/**
 * A stream of bytes to one broker, encrypted and logged in. It has no buffer, promise or timer per request. Its owner
 * asks `mayWrite` before each request, which is false while the broker throttles it or the login is renewed.
 */
export class Channel {
  readonly #options: ChannelOptions
  readonly #events: ChannelEvents
  readonly #name: string
  #socket: Duplex | null = null
  #versions: Versions = new Map()
  /** While this is there, it gets the bytes that arrive. */
  #greeting: Greeting | null = null
  #isOpen = false
  #reloginMs = Infinity
  #loggedInMs = 0
  #throttledUntilMs = 0
  /** A timer that ends a pause. */
  #pause: NodeJS.Timeout | null = null

  private constructor(options: ChannelOptions, events: ChannelEvents) {
    this.#options = options
    this.#events = events
    this.#name = `${options.host}:${options.port}`
  }

  /** @throws ConnectionError if trying again may help; ClientError if a certificate or the login is refused */
  static async open(options: ChannelOptions, events: ChannelEvents): Promise<Channel> {
    const channel = new Channel(options, events)
    try {
      await channel.#open()
      return channel
    } catch (error) {
      channel.close()
      throw error
    }
  }

  get versions(): Versions {
    return this.#versions
  }

  /** The broker handles no request of this channel before this time of `performance.now`. */
  get throttledUntilMs(): number {
    return this.#throttledUntilMs
  }

  async #open(): Promise<void> {
    const { security, readBuffer, connectTimeoutMs: timeoutMs = connectTimeoutMs } = this.#options
    const onread = readBuffer && {
      buffer: readBuffer,
      callback: (count: number) => {
        this.#receive(readBuffer, count)
        return true
      },
    }
    const { dial, host, port } = this.#options
    const socket = await (dial?.({ host, port }) ??
      openSocket(this.#options, security?.tls, timeoutMs, onread))
    this.#socket = socket
    if (onread === undefined)
      socket.on('data', (bytes: Buffer) => this.#receive(bytes, bytes.length))
    socket.on('error', error =>
      this.#break(
        tlsRefusalOf(this.#name, error) ?? new ConnectionError(`${this.#name}: ${error.message}`),
      ),
    )
    socket.on('close', () =>
      this.#break(new ConnectionError(`${this.#name} closed the connection`)),
    )
    const greeting = this.#greet(timeoutMs)
    if (readBuffer === undefined || security?.sasl !== undefined) await this.#askVersions(greeting)
    await this.#logIn(greeting)
    this.#isOpen = true
  }

  #greet(timeoutMs: number): Greeting {
    const { clientId } = this.#options
    this.#greeting = new Greeting(this.#name, clientId, timeoutMs, parts => this.write(parts))
    return this.#greeting
  }

  async #askVersions(greeting: Greeting): Promise<void> {
    const acceptedMs = performance.now()
    try {
      this.#versions = await greeting.askVersions()
    } catch (error) {
      if (!(error instanceof ConnectionError) || this.#socket?.destroyed !== true) throw error
      throw performance.now() - acceptedMs >= heldMinMs
        ? new NotServingError(error.message)
        : new TurnedAwayError(error.message, this.#options.security?.tls !== undefined)
    }
  }

  async #logIn(greeting: Greeting): Promise<void> {
    const { security } = this.#options
    if (security?.sasl !== undefined) {
      const { logIn } = await import('./sasl/log-in.ts')
      const lifetimeMs = await logIn(greeting, this.#versions, security.sasl)
      this.#loggedInMs = performance.now()
      if (lifetimeMs > 0) this.#reloginMs = this.#loggedInMs + lifetimeMs * sessionShareUsed
    }
    greeting.end()
    this.#greeting = null
  }

  /**
   * Returns false if no request may be written now; then `onWritable` follows. The login is renewed only when every
   * request has its answer, so the owner asks again when `isIdle` has become true.
   */
  mayWrite(isIdle: boolean): boolean {
    if (!this.#isOpen || this.#pause !== null || this.#greeting !== null) return false
    if (this.#reloginMs === Infinity && this.#throttledUntilMs === 0) return true
    const nowMs = performance.now()
    const isDue = nowMs >= this.#reloginMs
    const waitMs =
      Math.max(this.#throttledUntilMs, isDue ? this.#loggedInMs + loginGapMs : 0) - nowMs
    if (waitMs > 0) {
      this.#pause = setTimeout(() => {
        this.#pause = null
        this.#events.onWritable()
      }, Math.ceil(waitMs))
      return false
    }
    if (isDue && isIdle) this.#logInAgain()
    return !isDue
  }

  #logInAgain(): void {
    this.#reloginMs = Infinity
    this.#logIn(this.#greet(reloginTimeoutMs)).then(
      () => {
        // A session may be shorter than a login takes. The requests that have waited go out all the same.
        this.#reloginMs = Math.max(this.#reloginMs, performance.now() + 10)
        if (this.#isOpen) this.#events.onWritable()
      },
      (error: Error) => {
        this.#greeting = null
        this.#break(error)
      },
    )
  }

  /** Takes the `throttle_time_ms` of an answer. */
  throttle(throttleMs: number): void {
    const versionMax = this.#versions.get(apis.apiVersions.key)?.max ?? clientWaitsVersion
    if (throttleMs > 0 && versionMax >= clientWaitsVersion)
      this.#throttledUntilMs = Math.max(this.#throttledUntilMs, performance.now() + throttleMs)
  }

  /** Writes all parts in one system call. `onTaken` is called when they have left this process, or with the error that kept them. */
  write(parts: readonly Uint8Array[], onTaken?: (error?: Error | null) => void): void {
    const socket = this.#socket as Duplex
    const last = parts.length - 1
    socket.cork()
    for (let at = 0; at < last; at++) socket.write(parts[at] as Uint8Array)
    socket.write(parts[last] as Uint8Array, onTaken)
    socket.uncork()
  }

  #receive(bytes: Buffer, end: number): void {
    try {
      if (this.#greeting !== null) this.#greeting.add(Buffer.from(bytes.subarray(0, end)))
      else if (this.#isOpen) this.#events.onBytes(bytes, end)
    } catch (error) {
      this.#break(new ConnectionError(`${this.#name}: ${(error as Error).message}`))
    }
  }

  #break(error: Error): void {
    const wasOpen = this.#isOpen
    this.#greeting?.fail(error)
    this.close()
    if (wasOpen) this.#events.onBroken(error)
  }

  close(): void {
    this.#isOpen = false
    this.#greeting?.fail(new ConnectionError('the connection was closed here'))
    if (this.#pause !== null) clearTimeout(this.#pause)
    this.#socket?.destroy()
  }
}
