/** SCRAM (RFC 5802) as Kafka implements it: no channel binding and no SASLprep normalization. */
import { createHash, createHmac, pbkdf2, randomBytes, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import type { PasswordLogin } from '../security/security.ts'
import { SaslFailure, type Mechanism } from './mechanism.ts'

/**
 * With fewer iterations, a malicious broker could cheaply brute-force the password from the proof.
 */
const iterationsMin = 4096
/** Kafka allows at most 16,384. This limit costs about one second of CPU time. */
const iterationsMax = 1_000_000
/**
 * The cache limit for salted passwords. A user has one salt per cluster, or briefly two during a
 * password change.
 */
const cachedSaltsMax = 4

const saltedPasswords = new WeakMap<PasswordLogin, Map<string, Promise<Buffer>>>()

export interface Challenge {
  readonly nonce: string
  readonly salt: string
  readonly iterations: number
}

export const scram =
  (credentials: PasswordLogin, clientNonce = randomBytes(24).toString('hex')): Mechanism =>
  async send => {
    const hash = hashAlgorithmOf(credentials)
    const hmac = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest()
    const name = credentials.username.replaceAll('=', '=3D').replaceAll(',', '=2C')
    const clientFirstBare = `n=${name},r=${clientNonce}${credentials.isDelegationToken === true ? ',tokenauth=true' : ''}`
    const serverFirst = await send(`n,,${clientFirstBare}`)
    const challenge = parseChallenge(serverFirst, clientNonce)
    const salted = await saltedPassword(credentials, challenge)
    const clientFinalWithoutProof = `c=biws,r=${challenge.nonce}`
    const authMessage = `${clientFirstBare},${serverFirst},${clientFinalWithoutProof}`
    const clientKey = hmac(salted, 'Client Key')
    const signature = hmac(createHash(hash).update(clientKey).digest(), authMessage)
    const proof = Buffer.from(clientKey.map((byte, index) => byte ^ (signature[index] as number)))
    const serverFinal = await send(`${clientFinalWithoutProof},p=${proof.toString('base64')}`)
    if (serverFinal.startsWith('e=')) throw new SaslFailure(serverFinal.slice(2))
    const received = Buffer.from(/^v=([^,]*)/.exec(serverFinal)?.[1] ?? '', 'base64')
    const expected = hmac(hmac(salted, 'Server Key'), authMessage)
    if (received.length !== expected.length || !timingSafeEqual(received, expected))
      throw new SaslFailure(
        'the server signature is invalid, so the broker does not know the password and may be an impostor',
      )
  }

const hashAlgorithmOf = ({ mechanism }: PasswordLogin): string =>
  mechanism === 'SCRAM-SHA-256' ? 'sha256' : 'sha512'

/** @throws SaslFailure if the text is not a valid server-first-message for this nonce */
export function parseChallenge(text: string, clientNonce: string): Challenge {
  const [, nonce, salt, digits] = /^r=([^,]+),s=([A-Za-z0-9+/]+=*),i=(\d+)(?:,|$)/.exec(text) ?? []
  if (nonce === undefined || salt === undefined)
    throw new SaslFailure('the response is not a SCRAM message')
  if (!nonce.startsWith(clientNonce) || nonce.length === clientNonce.length)
    throw new SaslFailure('the server nonce does not extend the client nonce')
  const iterations = Number(digits)
  if (iterations < iterationsMin || iterations > iterationsMax)
    throw new SaslFailure(
      `the broker requested ${iterations} iterations, outside the range ${iterationsMin} to ${iterationsMax}`,
    )
  return { nonce, salt, iterations }
}

/** PBKDF2 takes milliseconds, so it runs in the thread pool, and once for all connections. */
function saltedPassword(
  credentials: PasswordLogin,
  { salt, iterations }: Challenge,
): Promise<Buffer> {
  const cache = saltedPasswords.get(credentials) ?? new Map<string, Promise<Buffer>>()
  saltedPasswords.set(credentials, cache)
  const key = `${iterations} ${salt}`
  let salted = cache.get(key)
  if (salted === undefined) {
    if (cache.size >= cachedSaltsMax) cache.clear()
    const hash = hashAlgorithmOf(credentials)
    const keyBytes = hash === 'sha256' ? 32 : 64
    salted = promisify(pbkdf2)(
      credentials.password,
      Buffer.from(salt, 'base64'),
      iterations,
      keyBytes,
      hash,
    )
    cache.set(key, salted)
  }
  return salted
}
