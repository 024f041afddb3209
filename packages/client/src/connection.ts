import { connect as connectTcp, type Socket } from 'node:net'
import {
  apis,
  decodeResponse,
  encodeRequest,
  errorCodes,
  FrameReader,
  FramingError,
  responseReader,
  versionRange,
  type Api,
  type Decoded,
  type Encodable,
  type Struct,
} from '@trimaran/protocol'
import { productVersion } from '@trimaran/common/tool'

/** The broker could not be reached, or the connection broke before the answer. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError'
}

/** A broker that waits for its quorum holds the first request for a while, and then closes the connection. */
export class NotServingError extends ConnectionError {}

/** A proxy that has nothing behind it closes sooner than this. */
const heldMinMs = 1000

/** Says which broker a connection leads to, and how long it waits. */
export interface ConnectOptions {
  readonly host: string
  readonly port: number
  readonly clientId: string
  /** The time limit for the connection, and again for the broker's first answer on it. */
  readonly connectTimeoutMs?: number
  /** The time limit for an answer, unless the request has its own. */
  readonly requestTimeoutMs?: number
}

interface Waiting {
  readonly settle: (frame: Uint8Array) => void
  readonly fail: (error: Error) => void
  readonly timer: NodeJS.Timeout
}

const connectTimeoutMs = 3000
const requestTimeoutMs = 30_000

/** Returns the fields with which a client introduces itself (KIP-511). */
export const softwareOf = (name: string) => ({
  clientSoftwareName: name,
  clientSoftwareVersion: productVersion,
})

/** One connection to one broker: requests in any number, answers matched by correlation id. */
export class KafkaConnection {
  readonly host: string
  readonly port: number
  readonly #socket: Socket
  readonly #clientId: string
  readonly #requestTimeoutMs: number
  readonly #waiting = new Map<number, Waiting>()
  readonly #versions = new Map<number, { readonly min: number; readonly max: number }>()
  readonly #frames = new FrameReader()
  #nextCorrelationId = 1
  #closed: Error | null = null

  private constructor(socket: Socket, options: ConnectOptions) {
    this.host = options.host
    this.port = options.port
    this.#socket = socket
    this.#clientId = options.clientId
    this.#requestTimeoutMs = options.requestTimeoutMs ?? requestTimeoutMs
    socket.on('data', chunk => this.#receive(chunk))
    socket.on('error', error => this.#fail(`${this.host}:${this.port}: ${error.message}`))
    socket.on('close', () => this.#fail(`${this.host}:${this.port} closed the connection`))
  }

  static async connect(options: ConnectOptions): Promise<KafkaConnection> {
    const timeoutMs = options.connectTimeoutMs ?? connectTimeoutMs
    const socket = await new Promise<Socket>((settle, fail) => {
      const opening = connectTcp({ host: options.host, port: options.port, noDelay: true })
      const give = (why: string): void => {
        opening.destroy()
        fail(new ConnectionError(`${options.host}:${options.port}: ${why}`))
      }
      const timer = setTimeout(() => give('no answer'), timeoutMs)
      opening.once('connect', () => {
        clearTimeout(timer)
        opening.removeAllListeners('error')
        settle(opening)
      })
      opening.once('error', error => {
        clearTimeout(timer)
        give(
          (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
            ? 'connection refused'
            : error.message,
        )
      })
    })
    const connection = new KafkaConnection(socket, options)
    const acceptedMs = performance.now()
    try {
      await connection.#negotiate(timeoutMs)
      return connection
    } catch (error) {
      const wasHeld = error === connection.#closed && performance.now() - acceptedMs >= heldMinMs
      connection.close()
      throw wasHeld ? new NotServingError((error as Error).message) : error
    }
  }

  get isOpen(): boolean {
    return this.#closed === null
  }

  async #negotiate(timeoutMs: number): Promise<void> {
    const software = softwareOf('trimaran')
    let response = await this.requestVersion(apis.apiVersions, 3, software, timeoutMs)
    // A broker that does not know the version answers in version 0 (KIP-511).
    if (response.errorCode === errorCodes.UNSUPPORTED_VERSION)
      response = await this.requestVersion(apis.apiVersions, 0, software, timeoutMs)
    for (const api of response.apiKeys)
      this.#versions.set(api.apiKey, { min: api.minVersion, max: api.maxVersion })
  }

  /** Returns the highest version that both sides speak; null if there is none. */
  versionOf(definition: Api): number | null {
    const theirs = this.#versions.get(definition.key)
    const ours = versionRange(definition.versions)
    if (theirs === undefined) return null
    const version = Math.min(theirs.max, ours.max)
    return version >= Math.max(theirs.min, ours.min) ? version : null
  }

  request<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    body: Encodable<Q>,
    timeoutMs: number = this.#requestTimeoutMs,
  ): Promise<Decoded<R>> {
    return this.requestUpTo(definition, Infinity, body, timeoutMs)
  }

  /** Works like `request`, for requests whose later versions mean something else. */
  async requestUpTo<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    versionMax: number,
    body: Encodable<Q>,
    timeoutMs: number = this.#requestTimeoutMs,
  ): Promise<Decoded<R>> {
    const version = this.versionOf(definition)
    if (version === null)
      throw new ConnectionError(`${this.host}:${this.port} does not speak ${definition.name}`)
    return this.requestVersion(definition, Math.min(version, versionMax), body, timeoutMs)
  }

  async requestVersion<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    version: number,
    body: Encodable<Q>,
    timeoutMs: number = this.#requestTimeoutMs,
  ): Promise<Decoded<R>> {
    const frame = await this.#exchange(definition, version, body, timeoutMs)
    const answersInVersion0 =
      definition.key === apis.apiVersions.key &&
      new DataView(frame.buffer, frame.byteOffset).getInt16(4) === errorCodes.UNSUPPORTED_VERSION
    return decodeResponse(definition, answersInVersion0 ? 0 : version, responseReader(frame)).body
  }

  #exchange<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    version: number,
    body: Encodable<Q>,
    timeoutMs: number,
  ): Promise<Uint8Array> {
    if (this.#closed !== null) return Promise.reject(this.#closed)
    const correlationId = this.#nextCorrelationId
    this.#nextCorrelationId = (this.#nextCorrelationId + 1) & 0x7fffffff
    return new Promise((settle, fail) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(correlationId)
        fail(
          new ConnectionError(
            `${this.host}:${this.port} did not answer ${definition.name} in ${timeoutMs} ms`,
          ),
        )
      }, timeoutMs)
      this.#waiting.set(correlationId, { settle, fail, timer })
      this.#write(
        encodeRequest(definition, version, { correlationId, clientId: this.#clientId }, body),
      )
    })
  }

  /**
   * Sends a produce request with acks=0, which has no answer. Resolves when the kernel has taken all bytes. It sends
   * them even if the connection is closed then, and a slow broker makes the sender wait.
   */
  async sendUnanswered<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    body: Encodable<Q>,
  ): Promise<void> {
    if (this.#closed !== null) throw this.#closed
    const version = this.versionOf(definition)
    if (version === null)
      throw new ConnectionError(`${this.host}:${this.port} does not speak ${definition.name}`)
    const header = { correlationId: 0, clientId: this.#clientId }
    const { promise, resolve } = Promise.withResolvers<unknown>()
    this.#write(encodeRequest(definition, version, header, body), resolve)
    const error = await promise
    if (error instanceof Error)
      throw this.#closed ?? new ConnectionError(`${this.host}:${this.port}: ${error.message}`)
  }

  /** `taken` is called when all of it has left this process, or with the error that kept it. */
  #write(parts: readonly Uint8Array[], taken?: (error?: Error | null) => void): void {
    this.#socket.cork()
    for (const [at, part] of parts.entries())
      this.#socket.write(part, at === parts.length - 1 ? taken : undefined)
    this.#socket.uncork()
  }

  #receive(chunk: Buffer): void {
    this.#frames.add(chunk)
    for (;;) {
      const frame = this.#takeFrame()
      if (frame === null) return
      const correlationId = frame.readInt32BE(0)
      const waiting = this.#waiting.get(correlationId)
      if (waiting === undefined) continue
      this.#waiting.delete(correlationId)
      clearTimeout(waiting.timer)
      waiting.settle(frame)
    }
  }

  #takeFrame(): Buffer | null {
    try {
      const frame = this.#frames.next()
      if (frame === null || frame.length >= 4) return frame
      throw new FramingError('a response without a correlation id', frame.length)
    } catch (error) {
      if (!(error instanceof FramingError)) throw error
      this.#fail(
        `${this.host}:${this.port} sent a frame of ${error.frameBytes} bytes: this is not a Kafka listener`,
      )
      return null
    }
  }

  #fail(why: string): void {
    if (this.#closed !== null) return
    this.#closed = new ConnectionError(why)
    this.#socket.destroy()
    for (const waiting of this.#waiting.values()) {
      clearTimeout(waiting.timer)
      waiting.fail(this.#closed)
    }
    this.#waiting.clear()
  }

  close(): void {
    this.#fail('the connection was closed here')
  }
}
