import { X509Certificate } from 'node:crypto'
import { type DetailedPeerCertificate, rootCertificates, type TLSSocket } from 'node:tls'

const serverAuth = '1.3.6.1.5.5.7.3.1'
const chainLengthMax = 10

/**
 * Returns the peer's certificate, or the reason for rejecting it. TLS has already proved that the
 * peer has the private key. Every node is a server, so a client-only certificate cannot belong to a
 * node.
 */
export function verifyPeerCertificate(
  socket: TLSSocket,
  ca: readonly string[] | undefined,
): X509Certificate | string {
  // The handshake is bound to the TLS session with this function, which Deno lacks.
  if (typeof socket.exportKeyingMaterial !== 'function')
    return 'this runtime does not support TLS between nodes; run the node on Node.js'
  const chain = collectCertificateChain(socket.getPeerCertificate(true))
  const [certificate] = chain
  if (certificate === undefined) return 'it presented no certificate'
  if (!isForServers(certificate)) return 'its certificate is only for clients'
  if (socket.authorized) return certificate
  const code = String(socket.authorizationError)
  // OpenSSL reports only the last verification error, so this one may hide an unknown issuer.
  const isOnlyForServers = code === 'INVALID_PURPOSE'
  if (isOnlyForServers && chainsToTrustedCa(chain, ca ?? rootCertificates)) return certificate
  if (/EXPIRED|NOT_YET_VALID/.test(code))
    return `its certificate is expired or not yet valid (${code})`
  return `its certificate is not from an issuer in the trust store (${code})`
}

function collectCertificateChain(first: DetailedPeerCertificate): readonly X509Certificate[] {
  const chain: X509Certificate[] = []
  let link: DetailedPeerCertificate | undefined = first
  while (link?.raw !== undefined && chain.length < chainLengthMax) {
    chain.push(new X509Certificate(link.raw))
    link = link.issuerCertificate === link ? undefined : link.issuerCertificate
  }
  return chain
}

/**
 * Node calls the extended key usages `keyUsage`. Without them a certificate serves every purpose.
 */
const isForServers = ({ keyUsage }: X509Certificate): boolean =>
  (keyUsage as readonly string[] | undefined)?.includes(serverAuth) ?? true

const isValidNow = ({ validFromDate, validToDate }: X509Certificate): boolean =>
  validFromDate.getTime() <= Date.now() && Date.now() <= validToDate.getTime()

const hasIssued = (issuer: X509Certificate, certificate: X509Certificate): boolean =>
  issuer.ca &&
  isForServers(issuer) &&
  certificate.checkIssued(issuer) &&
  certificate.verify(issuer.publicKey)

/**
 * Many brokers have a server-only certificate, because Kafka does not require one from a connecting
 * broker. OpenSSL rejects such a certificate from the connecting side, and Node has no API to
 * verify a chain for another purpose, so this verifies the chain itself.
 */
function chainsToTrustedCa(
  chain: readonly X509Certificate[],
  trustedPems: readonly string[],
): boolean {
  const trusted = parseCertificates(trustedPems)
  for (const [index, certificate] of chain.entries()) {
    if (!isValidNow(certificate)) return false
    if (trusted.some(each => each.raw.equals(certificate.raw) || hasIssued(each, certificate)))
      return true
    const issuer = chain[index + 1]
    if (issuer === undefined || !hasIssued(issuer, certificate)) return false
  }
  return false
}

const parsedStores = new WeakMap<readonly string[], readonly X509Certificate[]>()

function parseCertificates(pems: readonly string[]): readonly X509Certificate[] {
  const certificates = parsedStores.get(pems) ?? pems.map(pem => new X509Certificate(pem))
  parsedStores.set(pems, certificates)
  return certificates
}
