import type { Socket } from 'node:net'
import type { Server, TLSSocket } from 'node:tls'
import {
  anonymousPrincipal,
  type Clock,
  type Principal,
  schedulerOf,
  SerialJob,
  type Steps,
} from '@trimaran/common'
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import { readSubjectName } from '@trimaran/security/distinguished-name'
import { type MappingRules, principalOfCertificate } from '@trimaran/security/principal-mapping'
import type { TlsMaterial } from '@trimaran/security/tls-options'
import { addressPairOf, createTlsServer } from './tls-server.ts'
import type { RateLimitedLogger } from '../rate-limited-logger.ts'

/**
 * The first byte of a TLS connection. No Kafka request starts with it, because its size prefix
 * would then mean at least 352 MiB.
 */
const handshakeRecord = 0x16
/** OpenSSL's errors for first bytes that are not TLS. It sends no alert for them. */
const plaintextErrors = /^ERR_SSL_(?:WRONG_VERSION_NUMBER|HTTP_REQUEST|HTTPS_PROXY_REQUEST)$/
const subjectCharsMax = 256
/** OpenSSL accepts a certificate chain of up to 100 KiB, and the other messages are small. */
const handshakeBytesMax = 256 * 1024
const inputCheckIntervalMs = 20
/** Setting up a connection and responding to its first request takes about 0.2 ms. */
const completionJob = { name: 'TLS connection setup', isQueued: true, sliceStepsMax: 24 }

export interface SecuredConnection {
  readonly socket: TLSSocket
  /** The principal of the client's certificate; anonymous without one. */
  readonly principal: Principal
}

/** Receives null if the socket was closed. */
export type HandshakeDone = (secured: SecuredConnection | null) => void

export interface TlsHandshakesOptions {
  readonly listenerName: string
  readonly material: TlsMaterial
  /** Null if the principal comes from SASL. */
  readonly rules: MappingRules | null
  readonly timeoutMs: number
  readonly logger: RateLimitedLogger
  readonly clock: Clock
}

interface Handshake {
  readonly socket: Socket
  reject(message: string, fields: Readonly<Record<string, unknown>>): void
  succeed(secured: SecuredConnection): void
}

/**
 * Performs the TLS handshakes of one listener with one certificate. TLS sessions are not resumed
 * after the stores change.
 */
export class TlsHandshakes {
  readonly #options: TlsHandshakesOptions
  readonly #server: Server
  readonly #usesParent = canUsePrivateApi('tls-parent')
  readonly #open = new WeakMap<Socket, Handshake>()
  /** Unlike `#open`, it omits closed sockets, whose errors are reported after they close. */
  readonly #inProgress = new Set<Handshake>()
  readonly #byAddressPair = new Map<string, Socket>()
  readonly #completions: SerialJob
  #nextInputCheckMs = 0

  constructor(options: TlsHandshakesOptions) {
    this.#options = options
    this.#completions = new SerialJob(options.clock, completionJob)
    const { clientAuth } = options.material
    this.#server = createTlsServer({
      ...options.material.options,
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: clientAuth === 'required',
    })
    this.#server.on('secureConnection', socket => this.#verifyClient(socket))
    this.#server.on('tlsClientError', (error, socket) => this.#onHandshakeError(error, socket))
    // Signing a handshake takes a millisecond with an RSA key, and hundreds of ClientHello messages
    // can arrive together. This event is Node's only way to delay a reply that does not depend on
    // SNI. It needs a session ID, which clients send if they support TLS 1.3.
    const job = { name: 'TLS handshake', isQueued: true }
    this.#server.on('resumeSession', (_id, proceed) =>
      schedulerOf(options.clock).start(
        job,
        this.#replyToHello(() => void proceed(null)),
      ),
    )
  }

  get material(): TlsMaterial {
    return this.#options.material
  }

  /** Calls `done` once. */
  accept(socket: Socket, done: HandshakeDone): void {
    if (socket.destroyed) {
      done(null)
      return
    }
    const { listenerName, logger, timeoutMs: deadlineMs } = this.#options
    const { remoteAddress } = socket
    const pair = this.#usesParent ? null : addressPairOf(socket)
    if (pair !== null) this.#byAddressPair.set(pair, socket)
    const reject: Handshake['reject'] = (message, fields) => {
      logger.warn(message, listenerName, { remoteAddress, ...fields })
      this.#open.delete(socket)
      socket.destroy()
    }
    // Node's `handshakeTimeout` restarts with each byte received.
    const deadline = setTimeout(() => reject('TLS handshake timed out', { deadlineMs }), deadlineMs)
    const end = (secured: SecuredConnection | null): void => {
      this.#inProgress.delete(handshake)
      if (pair !== null) this.#byAddressPair.delete(pair)
      clearTimeout(deadline)
      socket.off('close', closed)
      done(secured)
    }
    const closed = (): void => end(null)
    const handshake = { socket, reject, succeed: end }
    const start = (): void => {
      this.#open.set(socket, handshake)
      this.#inProgress.add(handshake)
      this.#server.emit('connection', socket)
    }
    const peek = (): void => {
      const prefix = socket.read() as Buffer | null
      if (prefix === null) return
      socket.off('readable', peek)
      if (prefix[0] !== handshakeRecord) {
        rejectPlaintext(handshake)
        return
      }
      socket.unshift(prefix)
      start()
    }
    // A client that sends FIN now cannot finish the handshake.
    socket.allowHalfOpen = false
    socket.on('error', () => {}).on('close', closed)
    // Node sizes a connection's TLS input buffer by its first read. After a peek, that is the size
    // of the ClientHello instead of 64 KiB, and bulk input takes four times as many system calls.
    // Without the private `_parent` property, not every handshake error can be matched to its
    // connection, so the first byte must be peeked to detect plaintext clients.
    if (this.#usesParent && socket.readableLength === 0) {
      start()
      return
    }
    socket.on('readable', peek)
    // The inter-node port may have peeked at the first bytes already, and `readable` does not fire
    // for them again.
    peek()
  }

  *#replyToHello(proceed: () => void): Steps {
    this.#rejectExcessiveInput()
    yield proceed()
  }

  /** Node buffers without limit what a client sends while its handshake is delayed. */
  #rejectExcessiveInput(): void {
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs < this.#nextInputCheckMs) return
    this.#nextInputCheckMs = nowMs + inputCheckIntervalMs
    for (const handshake of this.#inProgress) {
      const { bytesRead } = handshake.socket
      if (bytesRead > handshakeBytesMax)
        handshake.reject('TLS handshake is too large', { bytesRead, handshakeBytesMax })
    }
  }

  #verifyClient(socket: TLSSocket): void {
    const handshake = this.#handshakeOf(socket)
    if (handshake === undefined) return void socket.destroy()
    const { rules } = this.#options
    // `authorized` alone proves nothing: it is true for a resumed session that had no certificate.
    const certificate = socket.getPeerX509Certificate()
    let principal: Principal | null = anonymousPrincipal
    if (certificate !== undefined) {
      if (!socket.authorized) return rejectCertificate(handshake, socket)
      try {
        if (rules !== null) principal = principalOfCertificate(certificate.raw, rules)
      } catch (error) {
        if (!(error instanceof RangeError)) throw error
        return handshake.reject('client certificate rejected', {
          reason: 'its subject is not valid DER',
        })
      }
      if (principal === null) {
        const subject = readSubjectName(certificate.raw).slice(0, subjectCharsMax)
        const hint = 'add a rule, or DEFAULT, to ssl.principal.mapping.rules'
        return handshake.reject('no principal mapping rule matches the client certificate', {
          subject,
          hint,
        })
      }
    }
    socket.allowHalfOpen = true
    void this.#complete(handshake, { socket, principal })
  }

  /** The socket is paused meanwhile, so it buffers no more than its high water mark. */
  async #complete(handshake: Handshake, secured: SecuredConnection): Promise<void> {
    const { socket } = secured
    // Node has removed its own listener, and an error also closes the socket.
    socket.on('error', () => {})
    await this.#completions.nextTurn()
    // A client that has sent FIN without a request will not cause another `end` event.
    if (socket.readableEnded) socket.destroy()
    // For a destroyed socket, the `close` event ends the handshake.
    if (!socket.destroyed && !handshake.socket.destroyed) handshake.succeed(secured)
  }

  #onHandshakeError(error: Error & { code?: string; reason?: string }, socket: TLSSocket): void {
    const handshake = this.#handshakeOf(socket)
    // A connection that sent nothing, such as a TCP health check, is not worth a warning.
    if (handshake === undefined || handshake.socket.bytesRead === 0) {
      socket.destroy()
      return
    }
    if (socket.authorizationError) rejectCertificate(handshake, socket)
    else if (plaintextErrors.test(error.code ?? '')) rejectPlaintext(handshake)
    else
      handshake.reject('TLS handshake failed', {
        reason: error.reason ?? error.message,
        hint: hintForError(error.code ?? ''),
      })
    socket.destroy()
  }

  /**
   * Node has no public API to get the underlying socket of a TLS socket. If the private `_parent`
   * property may not be used, sockets are matched by their addresses. That fails for a socket that
   * is already destroyed, so some failed handshakes are not logged.
   */
  #handshakeOf(socket: TLSSocket): Handshake | undefined {
    const underlying = this.#usesParent
      ? (socket as TLSSocket & { readonly _parent: Socket })['_parent']
      : this.#byAddressPair.get(addressPairOf(socket))
    return underlying && this.#open.get(underlying)
  }
}

function rejectPlaintext(handshake: Handshake): void {
  const hint = "set the client's security.protocol to SSL or SASL_SSL"
  handshake.reject('rejected a plaintext client on a TLS listener', { hint })
}

function rejectCertificate(handshake: Handshake, socket: TLSSocket): void {
  const hint =
    "the certificate must be currently valid, allow client authentication, and have an issuer in this listener's trust store"
  handshake.reject('client certificate rejected', {
    reason: String(socket.authorizationError),
    hint,
  })
}

function hintForError(code: string): string {
  if (code.includes('DID_NOT_RETURN_A_CERT'))
    return 'ssl.client.auth is required: configure a key store on the client'
  if (/PROTOCOL|VERSION/.test(code))
    return 'the client needs one of the versions in ssl.enabled.protocols'
  if (code.includes('NO_SHARED'))
    return "the client needs one of ssl.cipher.suites that matches this listener's key type"
  return "the client must trust this listener's issuer, and connect to a host name that is in the certificate"
}
