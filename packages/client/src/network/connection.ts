import {
  apis,
  encodeRequest,
  FrameReader,
  trimaranSoftwareName,
  type Api,
  type Decoded,
  type Encodable,
  type Struct,
} from '@trimaran/protocol'
import { Channel, type Dial } from './channel.ts'
import { ConnectionError, timeoutError, UnsupportedApiError } from '../errors.ts'
import { commonVersion, decodeResponseFrame, nextResponseFrame, softwareOf } from './handshake.ts'
import type { ClientSecurity } from '../security/security.ts'

/** The address, security settings and timeouts of a `KafkaConnection`. */
export interface ConnectOptions {
  readonly host: string
  readonly port: number
  readonly clientId: string
  /**
   * TLS and SASL settings from `clientSecurityOf`. The connection re-authenticates before its
   * session expires.
   */
  readonly security?: ClientSecurity | undefined
  /** A custom transport that replaces TCP and TLS. */
  readonly dial?: Dial | undefined
  /** The timeout for connecting, and for each handshake response. */
  readonly connectTimeoutMs?: number
  /** The default request timeout. Time spent throttled by the broker does not count. */
  readonly requestTimeoutMs?: number
  /** The caller applies the throttle times of Produce responses, instead of the connection. */
  readonly delegatesThrottling?: boolean | undefined
}

interface PendingRequest {
  /**
   * Decodes the response and resolves the request. It runs before queued requests are sent, because
   * the response may throttle the connection.
   */
  readonly settle: (frame: Buffer) => void
  readonly fail: (error: Error) => void
  timer: NodeJS.Timeout
}

interface QueuedRequest {
  /** Null if the request has no response (acks=0). */
  readonly correlationId: number | null
  readonly parts: readonly Uint8Array[]
  readonly onWritten?: (error?: Error | null) => void
}

const requestTimeoutMs = 30_000

/**
 * A connection to one broker. Requests are pipelined and matched to responses by correlation id.
 */
export class KafkaConnection {
  readonly host: string
  readonly port: number
  #channel!: Channel
  readonly #options: ConnectOptions
  readonly #address: string
  readonly #clientId: string
  readonly #requestTimeoutMs: number
  readonly #pending = new Map<number, PendingRequest>()
  /** Requests that are queued until the channel is writable. */
  readonly #queued: QueuedRequest[] = []
  readonly #frames = new FrameReader()
  #nextCorrelationId = 1
  /**
   * The correlation id of the last in-flight request. Brokers respond in order, so null means that
   * none is in flight.
   */
  #lastInFlightId: number | null = null
  #closeError: Error | null = null
  #probe: Promise<void> | null = null
  #probeConnection: Promise<KafkaConnection> | null = null

  private constructor(options: ConnectOptions) {
    this.host = options.host
    this.port = options.port
    this.#options = options
    this.#address = `${options.host}:${options.port}`
    this.#clientId = options.clientId
    this.#requestTimeoutMs = options.requestTimeoutMs ?? requestTimeoutMs
  }

  static async connect(options: ConnectOptions): Promise<KafkaConnection> {
    const connection = new KafkaConnection(options)
    connection.#channel = await Channel.open(options, {
      onBytes: bytes => connection.#receive(bytes),
      onWritable: () => connection.#flush(),
      onConnectionLost: error => connection.#fail(error),
    })
    return connection
  }

  get isOpen(): boolean {
    return this.#closeError === null
  }

  /** Returns the highest API version that both sides support, or null if there is none. */
  versionOf(definition: Api): number | null {
    return commonVersion(this.#channel.versions, definition)
  }

  request<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    body: Encodable<Q>,
    timeoutMs: number = this.#requestTimeoutMs,
  ): Promise<Decoded<R>> {
    return this.requestUpTo(definition, Infinity, body, timeoutMs)
  }

  /**
   * Sends a small request, on a second connection if it would wait for others on this one.
   * Concurrent calls share that request, so that probes do not pile up on a paused broker.
   */
  probe(): Promise<void> {
    return (this.#probe ??= this.#sendProbe().finally(() => (this.#probe = null)))
  }

  async #sendProbe(): Promise<void> {
    if (this.#closeError !== null) throw this.#closeError
    if (this.#lastInFlightId === null && this.#queued.length === 0)
      return void (await this.requestUpTo(apis.apiVersions, 3, softwareOf(trimaranSoftwareName)))
    const isReused = this.#probeConnection !== null
    try {
      await (await (this.#probeConnection ??= KafkaConnection.connect(this.#options))).probe()
    } catch (error) {
      this.#closeProbeConnection()
      // The broker may have closed that connection because it was idle.
      if (!isReused) throw error
      await this.#sendProbe()
    }
  }

  #closeProbeConnection(): void {
    // `probe` has thrown the error of a connection that failed to open.
    this.#probeConnection?.then(
      connection => connection.close(),
      () => {},
    )
    this.#probeConnection = null
  }

  /** Like `request`, but caps the version, for APIs whose semantics change in later versions. */
  async requestUpTo<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    versionMax: number,
    body: Encodable<Q>,
    timeoutMs: number = this.#requestTimeoutMs,
  ): Promise<Decoded<R>> {
    const version = this.versionOf(definition)
    if (version === null)
      throw new UnsupportedApiError(`${this.#address} does not support ${definition.name}`)
    return this.requestVersion(definition, Math.min(version, versionMax), body, timeoutMs)
  }

  async requestVersion<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    version: number,
    body: Encodable<Q>,
    timeoutMs: number = this.#requestTimeoutMs,
  ): Promise<Decoded<R>> {
    if (this.#closeError !== null) throw this.#closeError
    const correlationId = this.#nextCorrelationId
    this.#nextCorrelationId = (this.#nextCorrelationId + 1) & 0x7fffffff
    const header = { correlationId, clientId: this.#clientId }
    const parts = encodeRequest(definition, version, header, body)
    return new Promise((resolve, fail) => {
      const settle = (frame: Buffer): void => {
        try {
          const response = decodeResponseFrame(definition, version, frame)
          if (this.#options.delegatesThrottling !== true || definition.key !== apis.produce.key)
            this.#channel.throttle((response as { throttleTimeMs?: number }).throttleTimeMs ?? 0)
          resolve(response)
        } catch (error) {
          fail(error)
        }
      }
      const timer = setTimeout(() => this.#expire(correlationId, definition, timeoutMs), timeoutMs)
      this.#pending.set(correlationId, { settle, fail, timer })
      this.#send({ correlationId, parts })
    })
  }

  #expire(correlationId: number, definition: Api, timeoutMs: number): void {
    const pending = this.#pending.get(correlationId) as PendingRequest
    const { throttledUntilMs } = this.#channel
    const remainingMs = throttledUntilMs + timeoutMs - performance.now()
    if (throttledUntilMs > 0 && remainingMs > 0) {
      pending.timer = setTimeout(
        () => this.#expire(correlationId, definition, timeoutMs),
        remainingMs,
      )
      return
    }
    const error = timeoutError(this.#address, definition.name, timeoutMs)
    this.#pending.delete(correlationId)
    pending.fail(error)
    // The request was never sent, so re-authentication is stuck and the connection is unusable.
    if (this.#queued.some(each => each.correlationId === correlationId)) this.#fail(error)
  }

  /**
   * Sends a produce request with acks=0, which has no response. Resolves when the kernel has
   * accepted all bytes, so closing the connection afterwards loses nothing and a slow broker
   * applies backpressure.
   */
  async sendWithoutResponse<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    body: Encodable<Q>,
  ): Promise<void> {
    if (this.#closeError !== null) throw this.#closeError
    const version = this.versionOf(definition)
    if (version === null)
      throw new UnsupportedApiError(`${this.#address} does not support ${definition.name}`)
    const header = { correlationId: 0, clientId: this.#clientId }
    const parts = encodeRequest(definition, version, header, body)
    const error = await new Promise(onWritten =>
      this.#send({ correlationId: null, parts, onWritten }),
    )
    if (error instanceof Error)
      throw this.#closeError ?? new ConnectionError(`${this.#address}: ${error.message}`)
  }

  #send(request: QueuedRequest): void {
    this.#queued.push(request)
    this.#flush()
  }

  #flush(): void {
    while (this.#queued.length > 0 && this.#channel.mayWrite(this.#lastInFlightId === null)) {
      const { correlationId, parts, onWritten } = this.#queued.shift() as QueuedRequest
      this.#lastInFlightId = correlationId ?? this.#lastInFlightId
      this.#channel.write(parts, onWritten)
    }
  }

  #receive(chunk: Buffer): void {
    this.#frames.add(chunk)
    try {
      for (let frame; (frame = nextResponseFrame(this.#frames, this.#address)) !== null;)
        this.#handleResponse(frame)
    } catch (error) {
      this.#fail(error as Error)
    }
    this.#flush()
  }

  #handleResponse(frame: Buffer): void {
    const correlationId = frame.readInt32BE(0)
    if (correlationId === this.#lastInFlightId) this.#lastInFlightId = null
    const pending = this.#pending.get(correlationId)
    if (pending === undefined) return
    this.#pending.delete(correlationId)
    clearTimeout(pending.timer)
    pending.settle(frame)
  }

  #fail(error: Error): void {
    if (this.#closeError !== null) return
    this.#closeError = error
    this.#channel.close()
    this.#closeProbeConnection()
    for (const { onWritten } of this.#queued.splice(0)) onWritten?.(error)
    for (const pending of this.#pending.values()) {
      clearTimeout(pending.timer)
      pending.fail(error)
    }
    this.#pending.clear()
  }

  close(): void {
    this.#fail(new ConnectionError('the client closed the connection'))
  }
}
