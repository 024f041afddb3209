/**
 * The SASL state of one connection, across authentication and re-authentications.
 *
 * SaslHandshake moves it from `idle` to `exchange`. On success it returns to `idle`, with a
 * principal. On failure it moves to `failed` after the configured delay, and the listener writes
 * the response and closes the connection.
 */
import { type Clock, type Principal, type SecurityProtocol, SerialJob } from '@trimaran/common'
import { CloseConnection } from '../close-connection.ts'
import { apis, errorCodes, type ResponseOf } from '../index.ts'
import {
  type Accepted,
  type Exchange,
  type Rejected,
  rejectedStep,
  type SaslMechanism,
  type SaslServices,
  type StoredCredential,
} from './mechanism.ts'

export type SaslEvent =
  | 'authenticated'
  | 'reauthenticated'
  | 'authenticationFailed'
  | 'reauthenticationFailed'
  | 'sessionEnded'

/** The part of a `ConnectionContext` that authentication reads and sets. */
export interface SaslConnection {
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  readonly remoteAddress: string
  principal: Principal | null
  isTokenSession?: boolean
}

export interface SaslListener {
  readonly mechanisms: ReadonlyMap<string, SaslMechanism>
  /** The value of `connection.failed.authentication.delay.ms`. */
  readonly failureDelayMs: number
  /** The value of `sasl.server.max.receive.size`. */
  readonly receiveBytesMax: number
  /** `reason` is set for failures, and is logged. */
  report(event: SaslEvent, connection: SaslConnection, reason?: string): void
}

type HandshakeResponse = ResponseOf<typeof apis.saslHandshake>
type AuthenticateResponse = ResponseOf<typeof apis.saslAuthenticate>

const reauthenticationIntervalMinMs = 1_000
/**
 * Maximum ApiVersions requests before authentication. A client needs more than one if its first
 * request version is too new. The limit bounds the data sent to an unauthenticated client.
 */
const apiVersionsMax = 4
const noBytes = new Uint8Array()

/** Hundreds of clients can log in together, and a message with its response takes about 0.2 ms. */
const messageJob = { name: 'SASL authentication', isQueued: true, sliceStepsMax: 24 }
/** The sessions of a node share its clock, and so one queue. */
const messageQueues = new WeakMap<Clock, SerialJob>()

const nextTurn = (clock: Clock): Promise<void> =>
  messageQueues.getOrInsertComputed(clock, () => new SerialJob(clock, messageJob)).nextTurn()

export const illegalSaslState = (): AuthenticateResponse => ({
  errorCode: errorCodes.ILLEGAL_SASL_STATE,
  errorMessage: 'SaslAuthenticate request received after successful authentication',
  authBytes: noBytes,
  sessionLifetimeMs: 0,
})

export class SaslSession {
  readonly #listener: SaslListener
  readonly #connection: SaslConnection
  readonly #onAuthenticated: (() => void) | undefined
  #state: 'idle' | 'exchange' | 'verifying' | 'failed' = 'idle'
  #next: Exchange = () => rejectedStep('the client has not sent a SaslHandshake request')
  /** The mechanism of the first handshake. */
  #mechanism = ''
  /** After SaslHandshake v0, SASL messages arrive as raw frames without a request header. */
  #usesRawFrames = false
  #hasReportedFailure = false
  #apiVersionsCount = 0
  #expiresAtMs = Number.POSITIVE_INFINITY
  #reauthenticationStartMs = Number.NEGATIVE_INFINITY
  #accepted: Accepted | undefined

  /** `onAuthenticated` is also called after each re-authentication. */
  constructor(listener: SaslListener, connection: SaslConnection, onAuthenticated?: () => void) {
    this.#listener = listener
    this.#connection = connection
    this.#onAuthenticated = onAuthenticated
  }

  /** The credential of the last authentication, if it is stored in the metadata. */
  get credential(): StoredCredential | undefined {
    return this.#accepted?.credential
  }

  /** True if that credential has since been changed or deleted. */
  get isOutdated(): boolean {
    return this.#accepted?.isOutdated?.() === true
  }

  /** Rejects all further requests, including those that have arrived but are still waiting. */
  revoke(): void {
    this.#state = 'failed'
    this.#hasReportedFailure = true
  }

  /** While true, the listener dispatches a frame only after all earlier ones have a response. */
  get isExchanging(): boolean {
    return this.#state !== 'idle'
  }

  /** The listener closes the connection after the response. The failure has been reported. */
  get hasFailed(): boolean {
    return this.#state === 'failed'
  }

  /** When the session ends, on the monotonic clock. */
  get endsMs(): number {
    return this.#expiresAtMs
  }

  get awaitsRawMessage(): boolean {
    return this.#usesRawFrames && this.#state === 'exchange'
  }

  /**
   * True during a SCRAM exchange, which reads credentials from the metadata image. A stale image
   * could reject a correct password.
   */
  get readsMetadata(): boolean {
    return this.isExchanging && this.#mechanism.startsWith('SCRAM')
  }

  /**
   * Throws CloseConnection unless the connection may make this request now. Call it before the
   * request is decoded.
   */
  checkRequestAllowed(apiKey: number, nowMs: number): void {
    if (this.#state !== 'idle') {
      if (this.#state === 'exchange' && apiKey === apis.saslAuthenticate.key) return
      this.#state = 'failed'
      this.#reportFailure(
        `expected SaslAuthenticate, but received a request with api key ${apiKey}`,
      )
      throw new CloseConnection('unexpected request during the SASL exchange')
    }
    if (apiKey === apis.saslHandshake.key) return
    if (this.#connection.principal === null) {
      if (apiKey === apis.apiVersions.key && ++this.#apiVersionsCount <= apiVersionsMax) return
      throw new CloseConnection(
        `received a request with api key ${apiKey} before authentication; the client needs security.protocol=${this.#connection.securityProtocol}`,
      )
    }
    if (nowMs >= this.#expiresAtMs && apiKey !== apis.saslAuthenticate.key) {
      this.#listener.report('sessionEnded', this.#connection)
      throw new CloseConnection('the SASL session expired and the client did not re-authenticate')
    }
  }

  handshake(
    name: string,
    version: number,
    services: SaslServices,
  ): HandshakeResponse | Promise<HandshakeResponse> {
    if (this.#connection.principal !== null) {
      const nowMs = services.clock.monotonicMs()
      const isEarly = nowMs - this.#reauthenticationStartMs < reauthenticationIntervalMinMs
      if (isEarly || this.#expiresAtMs === Number.POSITIVE_INFINITY)
        return { errorCode: errorCodes.ILLEGAL_SASL_STATE, mechanisms: [] }
      this.#reauthenticationStartMs = nowMs
    }
    const mechanisms = [...this.#listener.mechanisms.keys()]
    const mechanism = this.#listener.mechanisms.get(name)
    if (mechanism === undefined) {
      this.#state = 'verifying'
      this.#reportFailure(`the client's mechanism is not one of [${mechanisms.join(', ')}]`)
      return this.#delay(services).then(() => {
        this.#state = 'failed'
        return { errorCode: errorCodes.UNSUPPORTED_SASL_MECHANISM, mechanisms }
      })
    }
    this.#mechanism ||= name
    this.#next =
      name === this.#mechanism
        ? mechanism.first
        : () => rejectedStep('the client tried to re-authenticate with a different mechanism')
    this.#usesRawFrames = version === 0
    this.#state = 'exchange'
    return { errorCode: errorCodes.NONE, mechanisms }
  }

  async authenticate(message: Uint8Array, services: SaslServices): Promise<AuthenticateResponse> {
    if (this.#state !== 'exchange') return illegalSaslState()
    this.#state = 'verifying'
    await nextTurn(services.clock)
    const step =
      message.length > this.#listener.receiveBytesMax
        ? rejectedStep('the message is larger than sasl.server.max.receive.size')
        : await this.#next(message, services)
    // Another request arrived in the meantime.
    if (this.hasFailed) throw new CloseConnection('unexpected request during the SASL exchange')
    if (step.kind === 'rejected') return this.#reject(step, services)
    if (step.kind === 'accepted') return this.#accept(step, services)
    return this.#challenge(step.bytes, step.next)
  }

  /**
   * Handles a raw SASL frame and returns a size-prefixed one. This format cannot carry an error.
   */
  async authenticateRaw(frame: Uint8Array, services: SaslServices): Promise<readonly Uint8Array[]> {
    const { errorCode, authBytes } = await this.authenticate(frame, services)
    if (errorCode !== errorCodes.NONE) throw new CloseConnection('authentication failed')
    const size = new Uint8Array(4)
    new DataView(size.buffer).setInt32(0, authBytes.length)
    return [size, authBytes]
  }

  #challenge(authBytes: Uint8Array, next: Exchange): AuthenticateResponse {
    this.#next = next
    if (!this.hasFailed) this.#state = 'exchange'
    return { errorCode: errorCodes.NONE, errorMessage: null, authBytes, sessionLifetimeMs: 0 }
  }

  #accept(
    accepted: Accepted,
    services: SaslServices,
  ): AuthenticateResponse | Promise<AuthenticateResponse> {
    const { principal, bytes, expiresAtMs = Number.POSITIVE_INFINITY, isToken = false } = accepted
    // Nothing may be awaited between this check and `onAuthenticated`, which watches for later
    // revocations.
    if (accepted.isOutdated?.() === true)
      return this.#reject(rejectedStep('the credential was revoked during the exchange'), services)
    const connection = this.#connection
    const previous = connection.principal
    if (previous !== null && previous !== principal) {
      const message = `Cannot change principals during re-authentication from ${previous} to ${principal}`
      return this.#reject(
        { ...rejectedStep(`${previous} tried to re-authenticate as ${principal}`), message },
        services,
      )
    }
    const { clock } = services
    const sessionMaxMs = this.#listener.mechanisms.get(this.#mechanism)?.sessionMaxMs ?? 0
    // A token may be past its expiry within the allowed clock skew, and 0 would mean that the
    // session never expires.
    const remainingMs = Math.max(1, Math.floor(expiresAtMs - clock.wallMs()))
    const lifetimeMs = sessionMaxMs > 0 ? Math.min(remainingMs, sessionMaxMs) : remainingMs
    this.#expiresAtMs = clock.monotonicMs() + lifetimeMs
    this.#state = 'idle'
    connection.principal = principal
    connection.isTokenSession = isToken
    this.#accepted = accepted
    this.#onAuthenticated?.()
    this.#listener.report(previous === null ? 'authenticated' : 'reauthenticated', connection)
    return {
      errorCode: errorCodes.NONE,
      errorMessage: null,
      authBytes: bytes,
      sessionLifetimeMs: Number.isFinite(lifetimeMs)
        ? Math.min(lifetimeMs, Number.MAX_SAFE_INTEGER)
        : 0,
    }
  }

  async #reject(
    { challenge, ...rejection }: Rejected,
    services: SaslServices,
  ): Promise<AuthenticateResponse> {
    this.#reportFailure(`${this.#mechanism}: ${rejection.reason}`)
    await this.#delay(services)
    if (challenge !== undefined) return this.#challenge(challenge, () => rejection)
    this.#state = 'failed'
    const during = this.#connection.principal === null ? 'authentication' : 're-authentication'
    return {
      errorCode: errorCodes.SASL_AUTHENTICATION_FAILED,
      errorMessage:
        rejection.message ??
        `Authentication failed during ${during} due to invalid credentials with SASL mechanism ${this.#mechanism}`,
      authBytes: noBytes,
      sessionLifetimeMs: 0,
    }
  }

  #reportFailure(reason: string): void {
    if (this.#hasReportedFailure) return
    this.#hasReportedFailure = true
    const isFirst = this.#connection.principal === null
    const event = isFirst ? 'authenticationFailed' : 'reauthenticationFailed'
    this.#listener.report(event, this.#connection, reason)
  }

  #delay({ clock }: SaslServices): Promise<void> {
    return new Promise(resolve => {
      clock.wakeAt(clock.monotonicMs() + this.#listener.failureDelayMs, resolve)
    })
  }
}
