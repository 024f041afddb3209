import type { Duplex } from 'node:stream'
import type { HostPort } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { ConnectionError, NotServingError, TurnedAwayError } from './errors.ts'
import { Greeting, type Versions } from './greeting.ts'
import { openSocket, tlsRefusalOf } from './open-socket.ts'
import type { ClientSecurity } from './security.ts'

/** Opens a custom transport for the Kafka protocol to a broker, replacing TCP and TLS. */
export type Dial = (address: HostPort) => Promise<Duplex>

export interface ChannelOptions extends HostPort {
  readonly dial?: Dial | undefined
  readonly clientId: string
  readonly security?: ClientSecurity | undefined
  /** The timeout for connecting, and for each handshake response. */
  readonly connectTimeoutMs?: number
  /** If set, all reads reuse this buffer, and ApiVersions is sent only if SASL needs it. */
  readonly readBuffer?: Buffer
}

export interface ChannelEvents {
  /**
   * With a `readBuffer`, `bytes[0, end)` are valid only during this call. Throwing closes the
   * channel.
   */
  readonly onBytes: (bytes: Buffer, end: number) => void
  /** Called when writing can resume after `mayWrite` returned false. */
  readonly onWritable: () => void
  /** Called at most once, only between `open` resolving and `close`. */
  readonly onBroken: (error: Error) => void
}

const connectTimeoutMs = 3000
/**
 * Re-authentication gets a longer timeout, because the broker may be busy with this client's
 * requests.
 */
const reloginTimeoutMs = 30_000
/**
 * A proxy without a backend closes a connection faster than this; a starting broker holds it
 * longer.
 */
const heldMinMs = 1000
/**
 * Re-authenticate after this fraction of the session lifetime, leaving time for in-flight requests.
 */
const sessionShareUsed = 0.8
/**
 * Brokers reject re-authentication less than a second after the previous authentication (KIP-368).
 */
const loginGapMs = 1050
/**
 * From this ApiVersions version on, a throttling broker responds immediately and expects the client
 * to wait. Older brokers delay the response (KIP-219).
 */
const clientWaitsVersion = 2

/**
 * A byte stream to one broker that handles TLS and SASL. It allocates no buffer, promise or timer
 * per request. The caller checks `mayWrite` before each request, which returns false during
 * throttling and re-authentication.
 */
export class Channel {
  readonly #options: ChannelOptions
  readonly #events: ChannelEvents
  readonly #name: string
  #socket: Duplex | null = null
  #versions: Versions = new Map()
  /** Set during a handshake, which receives all incoming bytes. */
  #greeting: Greeting | null = null
  #isOpen = false
  #reloginMs = Infinity
  #loggedInMs = 0
  #throttledUntilMs = 0
  /** The timer that resumes writing. */
  #pause: NodeJS.Timeout | null = null

  private constructor(options: ChannelOptions, events: ChannelEvents) {
    this.#options = options
    this.#events = events
    this.#name = `${options.host}:${options.port}`
  }

  /** @throws ConnectionError if retriable; ClientError if TLS or SASL authentication fails */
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

  /** When the broker's throttling of this channel ends, as a `performance.now` time. */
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
   * Returns false if the caller must wait for `onWritable`. Re-authentication starts only when no
   * request is in flight, so the caller must also call this again when `isIdle` becomes true.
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
        // Let the queued requests through even if the session is shorter than authentication takes.
        this.#reloginMs = Math.max(this.#reloginMs, performance.now() + 10)
        if (this.#isOpen) this.#events.onWritable()
      },
      (error: Error) => {
        this.#greeting = null
        this.#break(error)
      },
    )
  }

  /** Applies the `throttle_time_ms` of a response. */
  throttle(throttleMs: number): void {
    const versionMax = this.#versions.get(apis.apiVersions.key)?.max ?? clientWaitsVersion
    if (throttleMs > 0 && versionMax >= clientWaitsVersion)
      this.#throttledUntilMs = Math.max(this.#throttledUntilMs, performance.now() + throttleMs)
  }

  /**
   * Writes all parts in one system call. `onTaken` is called when the kernel has accepted them or
   * the write has failed.
   */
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
    this.#greeting?.fail(new ConnectionError('the client closed the connection'))
    if (this.#pause !== null) clearTimeout(this.#pause)
    this.#socket?.destroy()
  }
}
