import type { Duplex } from 'node:stream'
import { type HostPort, markOwned } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { ConnectionError, NotServingError, ClosedOnConnectError } from '../errors.ts'
import { Handshake, type Versions } from './handshake.ts'
import { openSocket, toTlsAlertError } from './open-socket.ts'
import type { ClientSecurity } from '../security/security.ts'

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
  readonly onConnectionLost: (error: Error) => void
}

const connectTimeoutMs = 3000
/**
 * Re-authentication gets a longer timeout, because the broker may be busy with this client's
 * requests.
 */
const reauthTimeoutMs = 30_000
/**
 * A connection that closes without a response after at least this long is attributed to a broker
 * that is still starting. A proxy without a backend closes it sooner.
 */
const startingBrokerHoldMinMs = 1000
/**
 * Re-authenticate after this fraction of the session lifetime, leaving time for in-flight requests.
 */
const reauthSessionFraction = 0.8
/**
 * Brokers reject re-authentication less than a second after the previous authentication (KIP-368).
 */
const reauthIntervalMinMs = 1050
/**
 * From this ApiVersions version on, a throttling broker responds immediately and expects the client
 * to wait. Older brokers delay the response (KIP-219).
 */
const clientSideThrottleVersion = 2

/**
 * A byte stream to one broker that handles TLS and SASL. It allocates no buffer, promise or timer
 * per request. The caller checks `mayWrite` before each request, which returns false during
 * throttling and re-authentication.
 */
export class Channel {
  readonly #options: ChannelOptions
  readonly #events: ChannelEvents
  readonly #address: string
  #socket: Duplex | null = null
  #versions: Versions = new Map()
  /** Set during a handshake, which receives all incoming bytes. */
  #handshake: Handshake | null = null
  #isOpen = false
  #reauthAtMs = Infinity
  #authenticatedAtMs = 0
  #throttledUntilMs = 0
  /** The timer that resumes writing. */
  #resumeTimer: NodeJS.Timeout | null = null

  private constructor(options: ChannelOptions, events: ChannelEvents) {
    this.#options = options
    this.#events = events
    this.#address = `${options.host}:${options.port}`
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
    // A socket allocates a buffer for each read, while a custom transport may keep using its own.
    if (onread === undefined)
      socket.on('data', (bytes: Buffer) =>
        this.#receive(dial === undefined ? markOwned(bytes) : bytes, bytes.length),
      )
    socket.on('error', error =>
      this.#fail(
        toTlsAlertError(this.#address, error) ??
          new ConnectionError(`${this.#address}: ${error.message}`),
      ),
    )
    socket.on('close', () =>
      this.#fail(new ConnectionError(`${this.#address} closed the connection`)),
    )
    const handshake = this.#startHandshake(timeoutMs)
    if (readBuffer === undefined || security?.sasl !== undefined)
      await this.#requestVersions(handshake)
    await this.#authenticate(handshake)
    this.#isOpen = true
  }

  #startHandshake(timeoutMs: number): Handshake {
    const { clientId } = this.#options
    this.#handshake = new Handshake(this.#address, clientId, timeoutMs, parts => this.write(parts))
    return this.#handshake
  }

  async #requestVersions(handshake: Handshake): Promise<void> {
    const acceptedMs = performance.now()
    try {
      this.#versions = await handshake.requestVersions()
    } catch (error) {
      if (!(error instanceof ConnectionError) || this.#socket?.destroyed !== true) throw error
      throw performance.now() - acceptedMs >= startingBrokerHoldMinMs
        ? new NotServingError(error.message)
        : new ClosedOnConnectError(error.message, this.#options.security?.tls !== undefined)
    }
  }

  async #authenticate(handshake: Handshake): Promise<void> {
    const { security } = this.#options
    if (security?.sasl !== undefined) {
      const { authenticate } = await import('../sasl/authenticate.ts')
      const lifetimeMs = await authenticate(handshake, this.#versions, security.sasl)
      this.#authenticatedAtMs = performance.now()
      if (lifetimeMs > 0)
        this.#reauthAtMs = this.#authenticatedAtMs + lifetimeMs * reauthSessionFraction
    }
    handshake.throwIfFailed()
    this.#handshake = null
  }

  /**
   * Returns false if the caller must wait for `onWritable`. Re-authentication starts only when no
   * request is in flight, so the caller must also call this again when `isIdle` becomes true.
   */
  mayWrite(isIdle: boolean): boolean {
    if (!this.#isOpen || this.#resumeTimer !== null || this.#handshake !== null) return false
    if (this.#reauthAtMs === Infinity && this.#throttledUntilMs === 0) return true
    const nowMs = performance.now()
    const needsReauth = nowMs >= this.#reauthAtMs
    const waitMs =
      Math.max(
        this.#throttledUntilMs,
        needsReauth ? this.#authenticatedAtMs + reauthIntervalMinMs : 0,
      ) - nowMs
    if (waitMs > 0) {
      this.#resumeTimer = setTimeout(() => {
        this.#resumeTimer = null
        this.#events.onWritable()
      }, Math.ceil(waitMs))
      return false
    }
    if (needsReauth && isIdle) this.#reauthenticate()
    return !needsReauth
  }

  #reauthenticate(): void {
    this.#reauthAtMs = Infinity
    this.#authenticate(this.#startHandshake(reauthTimeoutMs)).then(
      () => {
        // Delay the next re-authentication briefly, so that queued requests are sent even if the
        // session lifetime is shorter than authentication takes.
        this.#reauthAtMs = Math.max(this.#reauthAtMs, performance.now() + 10)
        if (this.#isOpen) this.#events.onWritable()
      },
      (error: Error) => {
        this.#handshake = null
        this.#fail(error)
      },
    )
  }

  /** Applies the `throttle_time_ms` of a response. */
  throttle(throttleMs: number): void {
    const versionMax = this.#versions.get(apis.apiVersions.key)?.max ?? clientSideThrottleVersion
    if (throttleMs > 0 && versionMax >= clientSideThrottleVersion)
      this.#throttledUntilMs = Math.max(this.#throttledUntilMs, performance.now() + throttleMs)
  }

  /**
   * Writes all parts in one system call. `onWritten` is called when the kernel has accepted them or
   * the write has failed.
   */
  write(parts: readonly Uint8Array[], onWritten?: (error?: Error | null) => void): void {
    const socket = this.#socket as Duplex
    const last = parts.length - 1
    socket.cork()
    for (let index = 0; index < last; index++) socket.write(parts[index] as Uint8Array)
    socket.write(parts[last] as Uint8Array, onWritten)
    socket.uncork()
  }

  #receive(bytes: Buffer, end: number): void {
    try {
      if (this.#handshake !== null) this.#handshake.add(Buffer.from(bytes.subarray(0, end)))
      else if (this.#isOpen) this.#events.onBytes(bytes, end)
    } catch (error) {
      this.#fail(new ConnectionError(`${this.#address}: ${(error as Error).message}`))
    }
  }

  #fail(error: Error): void {
    const wasOpen = this.#isOpen
    this.#handshake?.fail(error)
    this.close()
    if (wasOpen) this.#events.onConnectionLost(error)
  }

  close(): void {
    this.#isOpen = false
    this.#handshake?.fail(new ConnectionError('the client closed the connection'))
    if (this.#resumeTimer !== null) clearTimeout(this.#resumeTimer)
    this.#socket?.destroy()
  }
}
