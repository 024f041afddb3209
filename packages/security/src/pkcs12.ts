/**
 * Reads PKCS12 (RFC 7292) with node-forge's ASN.1 parser and ciphers. Forge's own reader rejects
 * secret keys and PBMAC1, and re-encodes certificates, which breaks some signatures.
 */
import { createHmac, pbkdf2Sync } from 'node:crypto'
import forge from 'node-forge'
import type { JavaStoreRequest, JavaStoreResult } from './java-key-stores.ts'

type Asn1 = forge.asn1.Asn1

const oids = {
  data: '1.2.840.113549.1.7.1',
  encryptedData: '1.2.840.113549.1.7.6',
  keyBag: '1.2.840.113549.1.12.10.1.1',
  encryptedKeyBag: '1.2.840.113549.1.12.10.1.2',
  certificateBag: '1.2.840.113549.1.12.10.1.3',
  localKeyId: '1.2.840.113549.1.9.21',
  pbes2: '1.2.840.113549.1.5.13',
  pbmac1: '1.2.840.113549.1.5.14',
  /** Java marks trusted certificate entries with this attribute. */
  trustedUsage: '2.16.840.1.113894.746875.1.1',
}
const digests = ['md5', 'sha1', 'sha256', 'sha384', 'sha512'] as const
/**
 * The maximum iteration count of a key derivation, as in Java. It keeps a corrupt count from
 * hanging startup.
 */
const iterationsMax = 5_000_000
/** The purpose byte that selects a MAC key in the key derivation of RFC 7292. */
const macKeyId = 3

// Replace Forge's PBKDF2 with Node's. Forge's is thirty times slower, and wrong for non-ASCII
// passwords.
Object.assign(forge.pkcs5, {
  pbkdf2: (
    ...[password, salt, count, length, digest]: [
      string,
      string,
      number,
      number,
      { algorithm: string },
    ]
  ) => pbkdf2Sync(password, toBuffer(salt), count, length, digest.algorithm).toString('latin1'),
})

/** Forge's type declarations lack these signatures. */
const { asn1, pbe } = forge as unknown as {
  asn1: { fromDer(bytes: string, options: { parseAllBytes: boolean }): Asn1 }
  pbe: { getCipher(oid: string, parameters: Asn1, password: string): forge.cipher.BlockCipher }
}

/** Forge represents bytes as Latin-1 strings. */
const toBuffer = (bytes: string): Buffer => Buffer.from(bytes, 'latin1')
/** Java ignores trailing bytes, such as a newline that an editor appended. */
const parse = (bytes: string): Asn1 => asn1.fromDer(bytes, { parseAllBytes: false })
/** BER may split an octet string into chunks. */
const readOctets = ({ value }: Asn1): string =>
  typeof value === 'string' ? value : value.map(readOctets).join('')
/** Returns the OID with which a bag, attribute, content or algorithm begins. */
const readOid = (node: Asn1): string => forge.asn1.derToOid(readOctets(descendantAt(node, 0)))

function childrenOf({ value }: Asn1): readonly Asn1[] {
  if (typeof value === 'string') throw new Error('malformed PKCS12')
  return value
}

/** Returns the descendant of an ASN.1 node at a path of child indexes. */
function descendantAt(node: Asn1, ...[index, ...rest]: readonly number[]): Asn1 {
  if (index === undefined) return node
  const child = childrenOf(node)[index]
  if (child === undefined) throw new Error('malformed PKCS12')
  return descendantAt(child, ...rest)
}

function readInteger(node: Asn1, min: number, max: number): number {
  const value = forge.asn1.derToInteger(readOctets(node))
  if (value < min || value > max) throw new Error('unsupported key derivation parameter')
  return value
}

function resolveDigest(algorithm: Asn1): (typeof digests)[number] {
  const name = forge.pki.oids[readOid(algorithm)]?.replace('hmacWith', '').toLowerCase()
  const digest = digests.find(each => each === name)
  if (digest === undefined) throw new Error('unsupported digest')
  return digest
}

function createStoreHmac(macData: Asn1, password: string): ReturnType<typeof createHmac> {
  const algorithm = descendantAt(macData, 0, 0)
  if (readOid(algorithm) === oids.pbmac1) {
    // RFC 9579. With a very short key, the MAC could be forged without the password.
    const derivation = descendantAt(algorithm, 1, 0, 1)
    const prf = childrenOf(derivation)[3]
    const key = pbkdf2Sync(
      password,
      toBuffer(readOctets(descendantAt(derivation, 0))),
      readInteger(descendantAt(derivation, 1), 1, iterationsMax),
      readInteger(descendantAt(derivation, 2), 20, 512),
      prf === undefined ? 'sha1' : resolveDigest(prf),
    )
    return createHmac(resolveDigest(descendantAt(algorithm, 1, 1)), key)
  }
  const name = resolveDigest(algorithm)
  const { md } = forge
  const digest = md[name].create()
  const salt = forge.util.createBuffer(readOctets(descendantAt(macData, 1)))
  const iterations = childrenOf(macData)[2]
  const count = iterations === undefined ? 1 : readInteger(iterations, 1, iterationsMax)
  const key = forge.pkcs12.generateKey(password, salt, macKeyId, count, digest.digestLength, digest)
  return createHmac(name, toBuffer(key.getBytes()))
}

/** Returns null for a wrong password. */
function decrypt(algorithm: Asn1, ciphertext: Asn1, password: string): Asn1 | null {
  const derivation =
    readOid(algorithm) === oids.pbes2
      ? descendantAt(algorithm, 1, 0, 1)
      : descendantAt(algorithm, 1)
  // Forge does not limit the iteration count, and a store need not have a MAC that covers it.
  readInteger(descendantAt(derivation, 1), 1, iterationsMax)
  const cipher = pbe.getCipher(readOid(algorithm), descendantAt(algorithm, 1), password)
  cipher.update(forge.util.createBuffer(readOctets(ciphertext)))
  try {
    const plaintext = cipher.finish() ? forge.asn1.fromDer(cipher.output) : null
    return plaintext?.type === forge.asn1.Type.SEQUENCE ? plaintext : null
  } catch {
    // A wrong password can yield valid padding by chance.
    return null
  }
}

function readSafeBags(content: Asn1, password: string): readonly Asn1[] {
  if (readOid(content) === oids.data) return childrenOf(parse(readOctets(descendantAt(content, 1))))
  if (readOid(content) !== oids.encryptedData) throw new Error('unsupported content type')
  const encrypted = descendantAt(content, 1, 0, 1)
  const bags = decrypt(descendantAt(encrypted, 1), descendantAt(encrypted, 2), password)
  if (bags === null) throw new Error('wrong password')
  return childrenOf(bags)
}

/** In a store with keys, Java trusts the marked entries and each key's own certificate only. */
const isTrusted = (bag: Asn1): boolean =>
  childrenOf(bag)
    .slice(2)
    .flatMap(childrenOf)
    .some(attribute => [oids.trustedUsage, oids.localKeyId].includes(readOid(attribute)))

/** Skips the entries that TLS does not use, such as secret keys. */
export function openPkcs12({
  bytes,
  storePassword,
  keyPassword,
}: JavaStoreRequest): JavaStoreResult {
  const file = parse(Buffer.from(bytes).toString('latin1'))
  if (readOid(descendantAt(file, 1)) !== oids.data) return { problem: 'algorithm' }
  const contents = readOctets(descendantAt(file, 1, 1))
  const macData = childrenOf(file)[2]
  if (macData !== undefined) {
    const mac = createStoreHmac(macData, storePassword).update(toBuffer(contents)).digest()
    if (!mac.equals(toBuffer(readOctets(descendantAt(macData, 0, 1)))))
      return { problem: 'store password' }
  }
  const bags = childrenOf(parse(contents)).flatMap(content => readSafeBags(content, storePassword))
  const keyBags = bags.filter(bag => [oids.keyBag, oids.encryptedKeyBag].includes(readOid(bag)))
  const certificates = bags
    .filter(bag => readOid(bag) === oids.certificateBag)
    .filter(bag => keyPassword !== null || keyBags.length === 0 || isTrusted(bag))
    .map(bag => toBuffer(readOctets(descendantAt(bag, 1, 0, 1))))
  const keys: Buffer[] = []
  if (keyPassword === null) return { keys, certificates }
  for (const bag of keyBags) {
    const value = descendantAt(bag, 1, 0)
    const open = (password: string): Asn1 | null =>
      decrypt(descendantAt(value, 0), descendantAt(value, 1), password)
    // keytool ignores -keypass for PKCS12, but Java's KeyStore API honors a separate password.
    const key = readOid(bag) === oids.keyBag ? value : (open(storePassword) ?? open(keyPassword))
    if (key === null) return { problem: 'key password' }
    keys.push(toBuffer(forge.asn1.toDer(key).getBytes()))
  }
  return { keys, certificates }
}
