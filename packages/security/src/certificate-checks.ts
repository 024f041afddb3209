/** Selects the key and certificate chain from a key store, and checks their validity and names. */
import type { KeyObject, X509Certificate } from 'node:crypto'
import { readSubjectName } from './distinguished-name.ts'
import type { KeyStore, StoreReader } from './key-stores.ts'
import { configError, type Settings } from './settings.ts'

const dayMs = 24 * 60 * 60 * 1000
/** The default of `certificate.expiry.warning.ms`. 90-day certificates are renewed at 30 days. */
const expiryNoticeMs = 28 * dayMs

export interface TlsIdentity {
  readonly key: KeyObject
  readonly certificate: X509Certificate
  /** The certificate, followed by those of its issuers that are in the store. */
  readonly chain: readonly X509Certificate[]
}

const quotedSubject = (certificate: X509Certificate): string =>
  `'${readSubjectName(certificate.raw)}'`
const toIsoDate = (text: string): string => new Date(text).toISOString()

/**
 * Returns the key and certificate chain to present to peers. Throws BAD_CONFIG if no peer could
 * accept them.
 */
export function selectIdentity({ source, name, keys, certificates }: KeyStore): TlsIdentity {
  const [key] = keys
  if (key === undefined) {
    throw configError(
      source,
      `${name} contains no private key; it needs the key and its certificate`,
    )
  }
  if (keys.length > 1) {
    throw configError(
      source,
      `${name} contains ${keys.length} private keys; keep only the one to use`,
    )
  }
  if (key.asymmetricKeyType === 'dsa') {
    throw configError(
      source,
      `${name} contains a DSA key, which TLS no longer supports; generate an EC or RSA key`,
    )
  }
  if (certificates.length === 0) {
    throw configError(
      source,
      `${name} contains no certificate; add the key's certificate and its issuers`,
    )
  }
  const [certificate] = latestFirst(certificates.filter(each => each.checkPrivateKey(key)))
  if (certificate === undefined) {
    throw configError(
      source,
      `the private key in ${name} matches none of the certificates; use the certificate that was issued for this key`,
    )
  }
  return { key, certificate, chain: buildCertificateChain(certificate, latestFirst(certificates)) }
}

/** Returns why peers reject the certificate at this time, or null. Allows a day of clock skew. */
export function findValidityProblem(certificate: X509Certificate, nowMs: number): string | null {
  if (Date.parse(certificate.validTo) < nowMs) return formatExpiryWarning(certificate, nowMs)
  if (Date.parse(certificate.validFrom) <= nowMs + dayMs) return null
  const start = toIsoDate(certificate.validFrom)
  return `the certificate ${quotedSubject(certificate)} is not valid before ${start}; check the clock`
}

/** After a renewal, a store may still contain the previous certificate. */
const latestFirst = (certificates: readonly X509Certificate[]): readonly X509Certificate[] =>
  certificates.toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo))

const isIssuer = (issuer: X509Certificate, certificate: X509Certificate): boolean =>
  issuer.subject === certificate.issuer && certificate.verify(issuer.publicKey)

function buildCertificateChain(
  leaf: X509Certificate,
  all: readonly X509Certificate[],
): readonly X509Certificate[] {
  const chain = [leaf]
  for (const last of chain) {
    if (isIssuer(last, last)) break
    const issuer = all.find(each => !chain.includes(each) && isIssuer(each, last))
    if (issuer !== undefined) chain.push(issuer)
  }
  return chain
}

/** The validity period of a certificate whose expiry would make connections fail. */
export interface CertificateValidity {
  readonly role: 'certificate' | 'issuer certificate' | 'trusted certificate'
  readonly subject: string
  readonly fingerprint: string
  readonly validFromMs: number
  readonly validToMs: number
}

/**
 * Lists this side's certificate and its issuers, including those that only the trust store has. If
 * the trust store verifies peers, its last certificate to expire is listed too. The others may be
 * left over from a rotation, or be unused CAs of a public bundle.
 */
export function listValidities(
  { certificate, chain }: TlsIdentity,
  trusted: readonly X509Certificate[],
  verifiesPeers: boolean,
): readonly CertificateValidity[] {
  // Peers use their own copy of a root, so a renewed one in the trust store replaces the chain's.
  const presented = chain.filter(each => each === certificate || !isIssuer(each, each))
  const candidates = latestFirst([...chain.slice(presented.length), ...trusted])
  const rest = buildCertificateChain(presented.at(-1) ?? certificate, candidates).slice(1)
  const own = [...presented, ...rest]
  const lastTrusted = latestFirst(verifiesPeers ? trusted : [])
    .slice(0, 1)
    .filter(({ raw }) => !own.some(each => each.raw.equals(raw)))
  const validity = (each: X509Certificate, role: CertificateValidity['role']) => ({
    role,
    subject: readSubjectName(each.raw),
    fingerprint: each.fingerprint256,
    validFromMs: Date.parse(each.validFrom),
    validToMs: Date.parse(each.validTo),
  })
  return [
    ...own.map(each => validity(each, each === certificate ? 'certificate' : 'issuer certificate')),
    ...lastTrusted.map(each => validity(each, 'trusted certificate')),
  ]
}

/** Returns a warning if the certificate has expired or expires within four weeks. */
export function formatExpiryWarning(certificate: X509Certificate, nowMs: number): string | null {
  const leftMs = Date.parse(certificate.validTo) - nowMs
  if (leftMs > expiryNoticeMs) return null
  const verb = leftMs < 0 ? 'expired' : 'expires'
  return `the certificate ${quotedSubject(certificate)} ${verb} at ${toIsoDate(certificate.validTo)}; renew it`
}

/** Warns about problems that only some clients reject. Kafka starts despite all of them. */
export function warnAboutServerCertificate(
  { warn }: StoreReader,
  { source }: KeyStore,
  { certificate, chain }: TlsIdentity,
  trusted: readonly X509Certificate[] | undefined,
): void {
  if (certificate.subjectAltName === undefined) {
    const effect = 'clients that verify host names may reject it; add the advertised hosts'
    warn(
      source,
      `the certificate ${quotedSubject(certificate)} has no subject alternative name, so ${effect}`,
    )
  }
  const last = chain.at(-1) ?? certificate
  if (trusted === undefined || [last, ...trusted].some(each => isIssuer(each, last))) return
  const effect = 'clients that do not have that issuer will reject it; add the issuer to the chain'
  warn(source, `neither store has the issuer of ${quotedSubject(last)}, so ${effect}`)
}

/**
 * Throws BAD_CONFIG if clients that accepted the old certificate might reject the new one, unless
 * the settings allow the change.
 */
export function requireSameNames(
  old: X509Certificate,
  next: X509Certificate,
  settings: Settings,
): void {
  const requireAllowed = (key: string, change: string): void => {
    if (settings(key)?.value.trim().toLowerCase() === 'true') return
    throw configError(
      { key },
      `the new certificate ${change}; set this key to true if that is intended`,
    )
  }
  if (quotedSubject(old) !== quotedSubject(next)) {
    requireAllowed(
      'ssl.allow.dn.changes',
      `has the subject ${quotedSubject(next)} instead of ${quotedSubject(old)}`,
    )
  }
  // Node escapes a comma within a name.
  const hostsOf = ({ subjectAltName }: X509Certificate): readonly string[] =>
    subjectAltName?.split(', ') ?? []
  const removed = hostsOf(old).filter(host => !hostsOf(next).includes(host))
  if (removed.length > 0) requireAllowed('ssl.allow.san.changes', `lacks ${removed.join(', ')}`)
}
