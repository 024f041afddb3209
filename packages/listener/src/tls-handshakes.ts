import type { Socket } from 'node:net'
import type { Server, TLSSocket } from 'node:tls'
import { anonymous, type Principal } from '@trimaran/common'
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import { subjectOf } from '@trimaran/security/distinguished-name'
import { type MappingRules, principalOfCertificate } from '@trimaran/security/principal-mapping'
import type { TlsMaterial } from '@trimaran/security/tls-options'
import { addressPairOf, tlsServerOf } from './tls-server.ts'
import type { RareLines } from './rare-lines.ts'

/** The first byte of a TLS connection. As the first of a Kafka request it would announce 352 MiB. */
const handshakeRecord = 0x16
const subjectCharsMax = 256

export interface Secured {
  readonly socket: TLSSocket
  /** The principal of the client's certificate; anonymous without one. */
  readonly principal: Principal
}

/** Gets null if the socket is closed. */
export type HandshakeDone = (secured: Secured | null) => void

export interface TlsHandshakesOptions {
  readonly listenerName: string
  readonly material: TlsMaterial
  /** This is null where the principal comes from SASL. */
  readonly rules: MappingRules | null
  readonly deadlineMs: number
  readonly lines: RareLines
}

interface Handshake {
  refuse(phrase: string, fields: Readonly<Record<string, unknown>>): void
  succeed(secured: Secured): void
}

/** The handshakes of one listener with one certificate. Sessions are not resumed across a change of the stores. */
export class TlsHandshakes {
  readonly #options: TlsHandshakesOptions
  readonly #server: Server
  readonly #usesParent = canUsePrivateApi('tls-parent')
  readonly #open = new WeakMap<Socket, Handshake>()
  readonly #byAddressPair = new Map<string, Socket>()

  constructor(options: TlsHandshakesOptions) {
    this.#options = options
    const { clientAuth } = options.material
    this.#server = tlsServerOf({
      ...options.material.options,
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: clientAuth === 'required',
    })
    this.#server.on('secureConnection', socket => this.#judge(socket))
    this.#server.on('tlsClientError', (error, socket) => this.#failed(error, socket))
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
    const { listenerName, lines, deadlineMs } = this.#options
    const { remoteAddress } = socket
    const pair = this.#usesParent ? null : addressPairOf(socket)
    if (pair !== null) this.#byAddressPair.set(pair, socket)
    const refuse: Handshake['refuse'] = (phrase, fields) => {
      lines.warn(phrase, listenerName, { remoteAddress, ...fields })
      this.#open.delete(socket)
      socket.destroy()
    }
    // Node's `handshakeTimeout` begins anew with each byte.
    const deadline = setTimeout(
      () => refuse('TLS handshake not finished in time', { deadlineMs }),
      deadlineMs,
    )
    const end = (secured: Secured | null): void => {
      if (pair !== null) this.#byAddressPair.delete(pair)
      clearTimeout(deadline)
      socket.off('close', closed)
      done(secured)
    }
    const closed = (): void => end(null)
    const look = (): void => {
      const beginning = socket.read() as Buffer | null
      if (beginning === null) return
      socket.off('readable', look)
      if (beginning[0] !== handshakeRecord) {
        const hint = 'give the client security.protocol=SSL or SASL_SSL'
        refuse('a plaintext client on a TLS listener', { hint })
        return
      }
      socket.unshift(beginning)
      this.#open.set(socket, { refuse, succeed: end })
      this.#server.emit('connection', socket)
    }
    // A client that sends FIN now cannot finish the handshake.
    socket.allowHalfOpen = false
    socket
      .on('error', () => {})
      .on('close', closed)
      .on('readable', look)
    // The port of nodes has seen the first bytes already, and no event tells of them again.
    look()
  }

  #judge(socket: TLSSocket): void {
    const handshake = this.#handshakeOf(socket)
    if (handshake === undefined) return void socket.destroy()
    const { rules } = this.#options
    // `authorized` alone proves nothing: it is true for a resumed session that had no certificate.
    const certificate = socket.getPeerX509Certificate()
    let principal: Principal | null = anonymous
    if (certificate !== undefined) {
      if (!socket.authorized) return refuseCertificate(handshake, socket)
      try {
        if (rules !== null) principal = principalOfCertificate(certificate.raw, rules)
      } catch (error) {
        if (!(error instanceof RangeError)) throw error
        return handshake.refuse('client certificate refused', { reason: 'its name is not in DER' })
      }
      if (principal === null) {
        const subject = subjectOf(certificate.raw).slice(0, subjectCharsMax)
        const hint = 'add a rule, or DEFAULT, to ssl.principal.mapping.rules'
        return handshake.refuse('no mapping rule for a client certificate', { subject, hint })
      }
    }
    socket.allowHalfOpen = true
    return handshake.succeed({ socket, principal })
  }

  #failed(error: Error & { code?: string; reason?: string }, socket: TLSSocket): void {
    const handshake = this.#handshakeOf(socket)
    if (handshake !== undefined && socket.authorizationError) refuseCertificate(handshake, socket)
    else
      handshake?.refuse('TLS handshake failed', {
        reason: error.reason ?? error.message,
        hint: hintOf(error.code ?? ''),
      })
    socket.destroy()
  }

  /**
   * Node has no public way from a TLS socket to the socket under it. The fallback cannot match a
   * socket that is already destroyed, so some failed handshakes are not logged.
   */
  #handshakeOf(socket: TLSSocket): Handshake | undefined {
    const under = this.#usesParent
      ? (socket as TLSSocket & { readonly _parent: Socket })['_parent']
      : this.#byAddressPair.get(addressPairOf(socket))
    return under && this.#open.get(under)
  }
}

function refuseCertificate(handshake: Handshake, socket: TLSSocket): void {
  const hint =
    "it must be valid now, for clients, and from an issuer in this listener's trust store"
  handshake.refuse('client certificate refused', {
    reason: String(socket.authorizationError),
    hint,
  })
}

function hintOf(code: string): string {
  if (code.includes('DID_NOT_RETURN_A_CERT'))
    return 'ssl.client.auth is required: give the client a key store'
  if (/PROTOCOL|VERSION/.test(code))
    return 'the client needs one of the versions in ssl.enabled.protocols'
  if (code.includes('NO_SHARED'))
    return "the client needs one of ssl.cipher.suites that fits this listener's key"
  return "the client's trust store needs this listener's issuer, and the certificate the host that it dials"
}
