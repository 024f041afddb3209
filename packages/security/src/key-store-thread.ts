/**
 * Worker thread that opens one JKS or PKCS12 file. The libraries derive keys in JavaScript, which
 * takes 100 ms or more. A worker keeps that off the event loop, and frees all their memory when it
 * exits.
 */
import { createHash } from 'node:crypto'
import { parentPort, workerData } from 'node:worker_threads'
import jks from 'jks-js'
import forge from 'node-forge'
import type { JavaStoreRequest, JavaStoreResult } from './java-key-stores.ts'
import { openPkcs12 } from './pkcs12.ts'

const jksKeyProtector = '1.3.6.1.4.1.42.2.17.1.1'
const sha1Bytes = 20

/**
 * JKS stores a salt, the key XORed with a chain of SHA-1 digests, and a checksum. The library's own
 * decryption rejects key types that it does not know, such as Ed25519 and RSA-PSS.
 */
function decryptJksKey(encryptedKeyInfo: Buffer, password: string): Buffer | null {
  type Fields = [algorithm: { value: [{ value: string }] }, data: { value: string }]
  const [algorithm, data] = forge.asn1.fromDer(encryptedKeyInfo.toString('latin1'))
    .value as unknown as Fields
  if (forge.asn1.derToOid(algorithm.value[0].value) !== jksKeyProtector)
    throw new Error('unsupported key protection')
  const secret = Buffer.from(password, 'utf16le').swap16()
  const computeDigest = (input: Buffer): Buffer =>
    createHash('sha1').update(secret).update(input).digest()
  const bytes = Buffer.from(data.value, 'latin1')
  const key = bytes.subarray(sha1Bytes, -sha1Bytes)
  let block: Buffer = bytes.subarray(0, sha1Bytes)
  for (const [index, byte] of key.entries()) {
    if (index % sha1Bytes === 0) block = computeDigest(block)
    key[index] = byte ^ block.readUInt8(index % sha1Bytes)
  }
  return computeDigest(key).equals(bytes.subarray(-sha1Bytes)) ? key : null
}

function openJks({ bytes, storePassword, keyPassword }: JavaStoreRequest): JavaStoreResult {
  const [keys, certificates]: [Buffer[], Buffer[]] = [[], []]
  for (const entry of jks.parseJks(Buffer.from(bytes), storePassword)) {
    if ('cert' in entry) certificates.push(entry.cert.value)
    // Java trusts a key's own certificate, but not its issuers.
    else if (keyPassword === null)
      certificates.push(...entry.chain.slice(0, 1).map(({ value }) => value))
    else {
      certificates.push(...entry.chain.map(({ value }) => value))
      const key = decryptJksKey(entry.protectedPrivateKey, keyPassword)
      if (key === null) return { problem: 'key password' }
      keys.push(key)
    }
  }
  return { keys, certificates }
}

function open(request: JavaStoreRequest): JavaStoreResult {
  try {
    return request.format === 'JKS' ? openJks(request) : openPkcs12(request)
  } catch (error) {
    if (/password/i.test(String(error))) return { problem: 'store password' }
    return { problem: /unsupported/i.test(String(error)) ? 'algorithm' : 'corrupt' }
  }
}

parentPort?.postMessage(open(workerData as JavaStoreRequest), [])
