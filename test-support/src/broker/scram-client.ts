import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'

const algorithmOf = (mechanism: string) => (mechanism.endsWith('256') ? 'sha256' : 'sha512')

function keysOf(mechanism: string, password: string, salt: Uint8Array, iterations: number) {
  const algorithm = algorithmOf(mechanism)
  const hmac = (key: Uint8Array, text: string) => createHmac(algorithm, key).update(text).digest()
  const salted = pbkdf2Sync(password, salt, iterations, algorithm === 'sha256' ? 32 : 64, algorithm)
  const clientKey = hmac(salted, 'Client Key')
  const storedKey = createHash(algorithm).update(clientKey).digest()
  return { hmac, clientKey, storedKey, serverKey: hmac(salted, 'Server Key') }
}

export function scramCredential(
  mechanism: string,
  password: string,
  salt: Uint8Array,
  iterations = 4096,
) {
  const { storedKey, serverKey } = keysOf(mechanism, password, salt, iterations)
  return { salt, iterations, storedKey, serverKey }
}

export interface ScramVariant {
  readonly header?: string
  readonly extensions?: string
  readonly binding?: string
  readonly nonce?: (whole: string, own: string) => string
  readonly iterations?: number
}

/**
 * A client of RFC 5802 that shares no code with the product. A variant changes one part, and still
 * signs what it sends.
 */
export function scramClient(
  mechanism: string,
  name: string,
  password: string,
  variant: ScramVariant = {},
) {
  const { header = 'n,,', extensions = '', nonce = whole => whole } = variant
  const bare = `n=${name},r=own-nonce${extensions}`
  const final = (serverFirst: string) => {
    const [, whole, salt, iterationCount] = /^r=([^,]+),s=([^,]+),i=(\d+)$/.exec(serverFirst)
    const iterations = variant.iterations ?? Number(iterationCount)
    const { hmac, ...keys } = keysOf(mechanism, password, Buffer.from(salt, 'base64'), iterations)
    const start = `c=${btoa(variant.binding ?? header)},r=${nonce(whole, 'own-nonce')}`
    const signed = `${bare},${serverFirst},${start}`
    const proof = hmac(keys.storedKey, signed).map((byte, at) => byte ^ keys.clientKey[at])
    return {
      message: `${start},p=${proof.toString('base64')}`,
      expected: `v=${hmac(keys.serverKey, signed).toString('base64')}`,
    }
  }
  return { first: header + bare, final }
}
