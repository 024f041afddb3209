// Generates certificates for test and development clusters (RFC 5280, ECDSA P-256). Node creates
// keys and signatures, but cannot encode a certificate. @peculiar/x509 can, but takes longer to
// load than a cluster takes to start, so this file has a small DER encoder.
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto'
import { isIPv4, isIPv6 } from 'node:net'
import { domainToASCII } from 'node:url'
import { readSubject } from './der-reader.ts'

/** A private key (PKCS#8) and its certificate, both as PEM. */
export interface KeyAndCertificate {
  readonly key: string
  readonly certificate: string
}

/**
 * An attribute of a distinguished name: its type (`CN`, `OU`, `O`, `L`, `ST`, `C`, `DC`, `UID`,
 * `emailAddress` or an OID) and its literal value.
 */
export type NameAttribute = readonly [type: string, value: string]

export interface AuthorityOptions {
  /** A common name, or the attributes in the order of RFC 2253: the most specific first. */
  readonly subject?: string | readonly NameAttribute[]
  /** Defaults to an hour ago, in case the clock of a container or virtual machine is behind. */
  readonly notBefore?: Date
  /** Defaults to 825 days, the longest validity that macOS accepts for a server certificate. */
  readonly notAfter?: Date
  /** Creates an intermediate CA. If omitted, the CA certificate is self-signed. */
  readonly issuer?: KeyAndCertificate
}

export interface CertificateOptions extends Omit<AuthorityOptions, 'issuer'> {
  readonly subject: string | readonly NameAttribute[]
  /** The subject alternative names: host names and IP addresses. */
  readonly hosts?: readonly string[]
  /** The extended key usages; both by default. An empty list omits the extension. */
  readonly usages?: readonly ('server' | 'client')[]
}

const HOUR_MS = 3_600_000
const VALIDITY_MS = 825 * 24 * HOUR_MS

export function createCertificateAuthority(options: AuthorityOptions = {}): KeyAndCertificate {
  // If two CAs in a trust store had the same name, a verifier might try the wrong key.
  const subject = options.subject ?? `Trimaran throw-away CA ${randomBytes(4).toString('hex')}`
  return certify(options.issuer, { ...options, subject }, [
    extension(oids.basicConstraints, sequence(TRUE), 'critical'),
    extension(oids.keyUsage, SIGNS_CERTIFICATES_AND_CRLS, 'critical'),
  ])
}

/** Creates a key and its certificate. Without an authority, the certificate is self-signed. */
export function issueCertificate(
  authority: KeyAndCertificate | undefined,
  options: CertificateOptions,
): KeyAndCertificate {
  const { hosts = [], usages = ['server', 'client'] } = options
  const extensions = [
    extension(oids.basicConstraints, sequence(), 'critical'),
    extension(oids.keyUsage, SIGNS_DATA, 'critical'),
  ]
  if (usages.length > 0)
    extensions.push(extension(oids.extendedKeyUsage, sequence(...usages.map(u => oid(oids[u])))))
  if (hosts.length > 0)
    extensions.push(extension(oids.subjectAltName, sequence(...hosts.map(generalName))))
  return certify(authority, options, extensions)
}

function certify(
  issuer: KeyAndCertificate | undefined,
  options: CertificateOptions,
  extensions: readonly Buffer[],
): KeyAndCertificate {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const issuerKey = issuer ? createPrivateKey(issuer.key) : privateKey
  const subject = name(options.subject)
  const notBefore = options.notBefore ?? new Date(Date.now() - HOUR_MS)
  const notAfter = options.notAfter ?? new Date(Date.now() - HOUR_MS + VALIDITY_MS)
  const algorithm = sequence(oid(oids.ecdsaWithSha256))
  // OpenSSL's strict verification, which Python 3.13 enables, requires both identifiers.
  const identifiers = [
    extension(oids.subjectKeyId, der(OCTET_STRING, keyId(publicKey))),
    extension(oids.authorityKeyId, sequence(der(0x80, keyId(createPublicKey(issuerKey))))),
  ]
  const toBeSigned = sequence(
    der(0xa0, der(INTEGER, Buffer.of(2))),
    // A first byte of 1 keeps the serial number positive and in its shortest form.
    der(INTEGER, Buffer.of(1), randomBytes(15)),
    algorithm,
    issuer ? subjectOf(issuer.certificate) : subject,
    sequence(time(notBefore), time(notAfter)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions, ...identifiers)),
  )
  const signature = der(BIT_STRING, Buffer.of(0), sign('sha256', toBeSigned, issuerKey))
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    certificate: new X509Certificate(sequence(toBeSigned, algorithm, signature)).toString(),
  }
}

const oids = {
  ecdsaWithSha256: '1.2.840.10045.4.3.2',
  subjectKeyId: '2.5.29.14',
  keyUsage: '2.5.29.15',
  subjectAltName: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  authorityKeyId: '2.5.29.35',
  extendedKeyUsage: '2.5.29.37',
  server: '1.3.6.1.5.5.7.3.1',
  client: '1.3.6.1.5.5.7.3.2',
}

const INTEGER = 0x02
const BIT_STRING = 0x03
const OCTET_STRING = 0x04
const UTF8_STRING = 0x0c
const PRINTABLE_STRING = 0x13
const IA5_STRING = 0x16
const TRUE = der(0x01, Buffer.of(0xff))
// The first byte of a bit string is the number of unused bits in its last byte.
const SIGNS_DATA = der(BIT_STRING, Buffer.of(7, 0x80))
const SIGNS_CERTIFICATES_AND_CRLS = der(BIT_STRING, Buffer.of(1, 0x06))

const attributeTypes = new Map<string, readonly [oid: string, tag: number]>([
  ['CN', ['2.5.4.3', UTF8_STRING]],
  ['C', ['2.5.4.6', PRINTABLE_STRING]],
  ['L', ['2.5.4.7', UTF8_STRING]],
  ['ST', ['2.5.4.8', UTF8_STRING]],
  ['O', ['2.5.4.10', UTF8_STRING]],
  ['OU', ['2.5.4.11', UTF8_STRING]],
  ['UID', ['0.9.2342.19200300.100.1.1', UTF8_STRING]],
  ['DC', ['0.9.2342.19200300.100.1.25', IA5_STRING]],
  ['emailAddress', ['1.2.840.113549.1.9.1', IA5_STRING]],
])

function name(subject: string | readonly NameAttribute[]): Buffer {
  const attributes = typeof subject === 'string' ? [['CN', subject] as const] : subject
  return sequence(
    ...attributes.toReversed().map(([type, value]) => {
      const [id, tag] = attributeTypes.get(type) ?? [type, UTF8_STRING]
      return der(0x31, sequence(oid(id), der(tag, Buffer.from(value))))
    }),
  )
}

function generalName(host: string): Buffer {
  if (isIPv4(host)) return der(0x87, Buffer.from(host.split('.').map(Number)))
  if (isIPv6(host)) return der(0x87, ipv6Bytes(host))
  const ascii = domainToASCII(host)
  if (ascii === '') throw new RangeError(`${JSON.stringify(host)} is not a host name or IP address`)
  return der(0x82, Buffer.from(ascii))
}

function ipv6Bytes(address: string): Buffer {
  // The URL parser converts a trailing IPv4 address to hex groups. The zone id is not part of the
  // address.
  const canonical = new URL(`http://[${address.replace(/%.*/, '')}]`).hostname.slice(1, -1)
  const [head = '', tail = ''] = canonical
    .split('::')
    .map(half => half.replaceAll(/(\w+):?/g, (_, group: string) => group.padStart(4, '0')))
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex')
}

function keyId(publicKey: KeyObject): Buffer {
  const info = publicKey.export({ type: 'spki', format: 'der' })
  return createHash('sha256').update(info).digest().subarray(0, 20)
}

function extension(id: string, value: Buffer, critical?: 'critical'): Buffer {
  return sequence(oid(id), ...(critical ? [TRUE] : []), der(OCTET_STRING, value))
}

/** RFC 5280 requires a two-digit year from 1950 to 2049, and a four-digit year otherwise. */
function time(date: Date): Buffer {
  const text = date.toISOString().replaceAll(/[-:T]|\.\d+/g, '')
  const year = date.getUTCFullYear()
  return year >= 1950 && year < 2050
    ? der(0x17, Buffer.from(text.slice(2)))
    : der(0x18, Buffer.from(text))
}

function oid(text: string): Buffer {
  if (!/^[0-2](\.\d+)+$/.test(text))
    throw new RangeError(`${JSON.stringify(text)} is not a known name attribute or an OID`)
  const [first = 0n, second = 0n, ...rest] = text.split('.').map(BigInt)
  const bytes = [first * 40n + second, ...rest].flatMap(arc => {
    const digits = [Number(arc & 0x7fn)]
    for (let remaining = arc >> 7n; remaining > 0n; remaining >>= 7n)
      digits.unshift(Number(remaining & 0x7fn) | 0x80)
    return digits
  })
  return der(0x06, Buffer.from(bytes))
}

function sequence(...elements: readonly Buffer[]): Buffer {
  return der(0x30, ...elements)
}

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts)
  const digits: number[] = []
  for (let remaining = content.length; remaining > 0; remaining >>>= 8)
    digits.unshift(remaining & 0xff)
  const length = content.length < 0x80 ? [content.length] : [0x80 | digits.length, ...digits]
  return Buffer.concat([Buffer.of(tag, ...length), content])
}

/**
 * Verifiers compare issuer names byte by byte, so the name is copied from the certificate after
 * OpenSSL has validated it.
 */
function subjectOf(certificate: string): Buffer {
  return readSubject(new X509Certificate(certificate).raw).encoded
}
