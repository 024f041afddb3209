import type { X509Certificate } from 'node:crypto'
import type { Socket } from 'node:net'
import { checkServerIdentity, connect, createSecureContext } from 'node:tls'
import type { SecureContext, Server, TLSSocket } from 'node:tls'
import { userPrincipal } from '@trimaran/common'
import { findValidityProblem } from '@trimaran/security/certificate-checks'
import { readSubjectName } from '@trimaran/security/distinguished-name'
import { type JvmTrustStore, withJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import {
  type MappingRules,
  parseMappingRules,
  principalOfCertificate,
} from '@trimaran/security/principal-mapping'
import type { Settings } from '@trimaran/security/settings'
import { haveFilesChanged, loadTls, type TlsMaterial } from '@trimaran/security/tls-options'
import { addressPairOf, createTlsServer } from '@trimaran/listener/tls-server'
import { type CertificateIdentity, emptyPrincipal } from './node-identity.ts'
import { verifyPeerCertificate } from './peer-certificate.ts'

/**
 * Both sides verify the certificate after the handshake, so that they can report why they reject
 * it. Node's HTTP/2 requires `h2`.
 */
const common = { rejectUnauthorized: false, ALPNProtocols: ['h2'] }

/** TLS for inter-node connections, with one key store and one trust store. */
export class LinkTls {
  readonly material: TlsMaterial
  readonly localIdentity: CertificateIdentity
  /** The default stores of Node and the JVM usually include public CAs. */
  readonly hasExplicitTrustStore: boolean
  readonly #rules: MappingRules
  readonly #context: SecureContext
  readonly #server: Server
  readonly #accepting = new Map<string, (secured: TLSSocket) => void>()

  /** Throws BAD_CONFIG. */
  static async load(
    linkSettings: Settings,
    jvmTrustStore: JvmTrustStore | undefined,
  ): Promise<LinkTls> {
    const settings = withJvmTrustStore(linkSettings, jvmTrustStore)
    const material = await loadTls(settings, 'server')
    const hasExplicitTrustStore = settings === linkSettings && material.options.ca !== undefined
    return new LinkTls(material, parseMappingRules(settings), hasExplicitTrustStore)
  }

  private constructor(material: TlsMaterial, rules: MappingRules, hasExplicitTrustStore: boolean) {
    this.hasExplicitTrustStore = hasExplicitTrustStore
    this.material = material
    this.#rules = rules
    this.localIdentity = this.identityOf(material.certificate as X509Certificate)
    this.#context = createSecureContext(material.options)
    this.#server = createTlsServer({ ...material.options, ...common, requestCert: true })
    this.#server.on('secureConnection', socket => {
      socket.on('error', () => {})
      const resolve = this.#accepting.get(addressPairOf(socket))
      if (resolve === undefined) socket.destroy()
      else resolve(socket)
    })
    this.#server.on('tlsClientError', (_error, socket) => socket.destroy())
  }

  /** Returns why peers would reject this node's certificate at the current time, or null. */
  validityProblem(): string | null {
    return findValidityProblem(this.material.certificate as X509Certificate, Date.now())
  }

  haveFilesChanged(): Promise<boolean> {
    return haveFilesChanged(this.material)
  }

  accept(socket: Socket): Promise<TLSSocket> {
    const pair = addressPairOf(socket)
    return new Promise<TLSSocket>((resolve, reject) => {
      this.#accepting.set(pair, resolve)
      socket.once('close', () => reject(new Error('the TLS handshake failed')))
      this.#server.emit('connection', socket)
    }).finally(() => this.#accepting.delete(pair))
  }

  connect(socket: Socket): Promise<TLSSocket> {
    return new Promise((resolve, reject) => {
      const options = {
        ...common,
        socket,
        secureContext: this.#context,
        checkServerIdentity: () => undefined,
      }
      const secured: TLSSocket = connect(options, () => resolve(secured))
      secured
        .on('error', reject)
        .once('close', () => reject(new Error('the connection was closed')))
    })
  }

  /** Returns the peer's certificate, or the reason for rejecting it. */
  certificateOf(socket: TLSSocket): X509Certificate | string {
    return verifyPeerCertificate(socket, this.material.options.ca)
  }

  isForHost(certificate: X509Certificate, host: string): boolean {
    return checkServerIdentity(host, certificate.toLegacyObject()) === undefined
  }

  /**
   * Mapping rules may cover only clients, so a certificate that matches no rule uses its subject as
   * the principal.
   */
  identityOf({ raw, subjectAltName, fingerprint256 }: X509Certificate): CertificateIdentity {
    const subject = readSubjectName(raw)
    const principal = principalOfCertificate(raw, this.#rules) ?? userPrincipal(subject)
    // Node escapes a comma within a name, and prints all names of an unknown type alike.
    const names = subjectAltName?.split(', ').filter(name => !name.endsWith('<unsupported>')) ?? []
    return {
      principal: subject === '' || principal === emptyPrincipal ? null : principal,
      alternativeNames: names.toSorted(),
      fingerprint: fingerprint256,
    }
  }
}
