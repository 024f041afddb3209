/**
 * Opens one JKS or PKCS12 file. The libraries derive keys in JavaScript, for a tenth of a second and more, so they get
 * a thread of their own, and leave no memory behind.
 */
import { pbkdf2Sync } from 'node:crypto'
import { parentPort, workerData } from 'node:worker_threads'
import jks from 'jks-js'
import forge from 'node-forge'
import type { JavaStoreOrder, JavaStoreResult } from './java-key-stores.ts'

/** Java marks the trusted entries of a PKCS12 file with this attribute. */
const trustedUsage = '2.16.840.1.113894.746875.1.1'

function openJks({ bytes, storePassword, keyPassword }: JavaStoreOrder): JavaStoreResult {
  const [keys, certificates]: [string[], Buffer[]] = [[], []]
  for (const entry of jks.parseJks(Buffer.from(bytes), storePassword)) {
    if ('cert' in entry) certificates.push(entry.cert.value)
    // Java trusts the own certificate of a key, and not its issuers.
    else if (keyPassword === null)
      certificates.push(...entry.chain.slice(0, 1).map(({ value }) => value))
    else {
      certificates.push(...entry.chain.map(({ value }) => value))
      try {
        keys.push(jks.decrypt(entry.protectedPrivateKey, keyPassword))
      } catch (error) {
        return { problem: /Cannot recover/.test(String(error)) ? 'key password' : 'algorithm' }
      }
    }
  }
  return { keys, certificates }
}

/** Forge would write RSA keys and their certificates anew, which breaks some signatures. All others it hands over as they are. */
function adaptForge(): void {
  const refuse = (): never => {
    throw new Error('kept as it is')
  }
  Object.assign(forge.pki, { certificateFromAsn1: refuse, privateKeyFromAsn1: refuse })
  Object.assign(forge.pki.oids, { [trustedUsage]: 'trustedUsage' })
  // Forge's own is thirty times slower, and wrong for passwords beyond ASCII.
  const pbkdf2 = (
    ...[password, salt, count, length, digest]: [
      string,
      string,
      number,
      number,
      { algorithm: string },
    ]
  ): string =>
    pbkdf2Sync(password, Buffer.from(salt, 'latin1'), count, length, digest.algorithm).toString(
      'latin1',
    )
  Object.assign(forge.pkcs5, { pbkdf2 })
}

function openPkcs12({ bytes, storePassword, keyPassword }: JavaStoreOrder): JavaStoreResult {
  adaptForge()
  const file = forge.asn1.fromDer(Buffer.from(bytes).toString('latin1'))
  const bags = forge.pkcs12
    .pkcs12FromAsn1(file, storePassword)
    .safeContents.flatMap(({ safeBags }) => safeBags)
  const derOf = ({ asn1 }: forge.pkcs12.Bag): string => forge.asn1.toDer(asn1).getBytes()
  const isCertificate = ({ type }: forge.pkcs12.Bag): boolean => type === forge.pki.oids['certBag']
  const keys = bags.filter(bag => !isCertificate(bag))
  const isWanted = ({ attributes }: forge.pkcs12.Bag): boolean =>
    keyPassword !== null ||
    keys.length === 0 ||
    'trustedUsage' in attributes ||
    'localKeyId' in attributes
  return {
    keys:
      keyPassword === null
        ? []
        : keys.map(bag => forge.pem.encode({ type: 'PRIVATE KEY', body: derOf(bag) })),
    certificates: bags
      .filter(bag => isCertificate(bag) && isWanted(bag))
      .map(bag => Buffer.from(derOf(bag), 'latin1')),
  }
}

function open(order: JavaStoreOrder): JavaStoreResult {
  try {
    return order.format === 'JKS' ? openJks(order) : openPkcs12(order)
  } catch (error) {
    if (/password|decrypt/i.test(String(error))) return { problem: 'store password' }
    return { problem: /unsupported/i.test(String(error)) ? 'algorithm' : 'damage' }
  }
}

parentPort?.postMessage(open(workerData as JavaStoreOrder), [])
