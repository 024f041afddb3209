/**
 * The accounts that SCRAM verifies a proof against: a user, a delegation token, or a decoy for an
 * unknown name. Kafka rejects an unknown name immediately, which allows user enumeration. A decoy
 * goes through both steps and does the same work.
 */
import { userPrincipal } from '@trimaran/common'
import {
  delegationTokenHmac,
  deriveScramKeys,
  scramAlgorithms,
  type ScramCredential,
  type ScramMechanism,
} from '../scram-mechanisms.ts'
import { base64, hex, decodeUtf8, utf8 } from './encodings.ts'
import type {
  Accepted,
  CredentialImage,
  SaltPassword,
  SaslServices,
  TokenCredential,
} from './mechanism.ts'

export type ScramKeys = Pick<ScramCredential, 'storedKey' | 'serverKey'>

export interface ScramAccount {
  readonly salt: Uint8Array
  readonly iterations: number
  /**
   * Looks up the account's keys. It is called only on the client's final message, because the
   * credential may have been deleted since the first.
   */
  resolve(): ResolvedAccount | Promise<ResolvedAccount>
}

interface ResolvedAccount {
  readonly keys: ScramKeys
  /** Null for a decoy. */
  readonly identity: Omit<Accepted, 'kind' | 'bytes'> | null
  /** The reason to log if the proof is invalid. */
  readonly failureReason: string
}

const defaultIterations = 4096

const decoy = (failureReason: string): ResolvedAccount => ({
  keys: { storedKey: new Uint8Array(32), serverKey: new Uint8Array(32) },
  identity: null,
  failureReason,
})

export function userAccount(
  user: string,
  mechanism: ScramMechanism,
  services: Omit<SaslServices, 'clock'>,
): ScramAccount {
  const credential = (): ScramCredential | undefined =>
    services.image().scramCredentials.get(user)?.get(mechanism)
  const decoyParameters = decoySalt(user, mechanism, services)
  const { salt, iterations } = credential() ?? decoyParameters
  const resolve = (): ResolvedAccount => {
    const keys = credential()
    if (keys === undefined) return decoy(`the user has no credential for ${mechanism}`)
    const identity = {
      principal: userPrincipal(user),
      credential: { kind: 'scram', user, mechanism } as const,
      isOutdated: () => hex(credential()?.storedKey ?? new Uint8Array()) !== hex(keys.storedKey),
    }
    return { keys, identity, failureReason: `the password of ${user} is wrong` }
  }
  return { salt, iterations, resolve }
}

/**
 * Generates the salt for an unknown user. It is the same on every node and in every attempt, and
 * has the format and iteration count of a real credential.
 */
function decoySalt(
  user: string,
  mechanism: ScramMechanism,
  { hashing, image, clusterId }: Omit<SaslServices, 'clock'>,
): Pick<ScramAccount, 'salt' | 'iterations'> {
  const sample = sampleCredential(image().scramCredentials, mechanism)
  // The key is missing only if no user exists, in which case there is nothing to hide.
  const key = image().scramDecoyKey ?? utf8(clusterId)
  const bytes = hashing.hmac('sha512', key, utf8(`${mechanism},${user}`))
  const iterations = sample?.iterations ?? defaultIterations
  if (sample !== undefined && !javaSalt.test(decodeUtf8(sample.salt) ?? ''))
    return { salt: bytes.subarray(0, sample.salt.length), iterations }
  const number = BigInt.asUintN(130, BigInt(`0x${hex(bytes)}`))
  return { salt: utf8(number.toString(36)), iterations }
}

/** Matches the salts that Kafka's tools generate: 130 random bits in base 36. */
const javaSalt = /^[0-9a-z]{20,26}$/

const sampleCredentials = new WeakMap<object, Map<ScramMechanism, ScramCredential>>()

function sampleCredential(
  users: CredentialImage['scramCredentials'],
  mechanism: ScramMechanism,
): ScramCredential | undefined {
  let first = sampleCredentials.get(users)
  if (first === undefined) {
    first = new Map()
    for (const credentials of users.values())
      for (const [name, credential] of credentials)
        if (!first.has(name)) first.set(name, credential)
    sampleCredentials.set(users, first)
  }
  return first.get(mechanism)
}

/**
 * A token authenticates with its id as the user name and its HMAC as the password. The principal is
 * the token's owner.
 */
export class DelegationTokens {
  readonly #secretKey: string
  readonly #saltPassword: SaltPassword
  /**
   * Caches derived keys, so that PBKDF2 runs once per existing token, however often clients use it.
   */
  readonly #keys = new WeakMap<TokenCredential, { [M in ScramMechanism]?: Promise<ScramKeys> }>()

  constructor(secretKey: string, saltPassword: SaltPassword) {
    this.#secretKey = secretKey
    this.#saltPassword = saltPassword
  }

  account(tokenId: string, mechanism: ScramMechanism, services: SaslServices): ScramAccount {
    const { hashing, clock } = services
    // The password is an HMAC-SHA-512, so no token id can make this salt equal a password.
    const salt = hashing.hmac('sha256', utf8(this.#secretKey), utf8(`salt,${tokenId}`))
    const derive = async (): Promise<ScramKeys> => {
      const password = base64(delegationTokenHmac(hashing, this.#secretKey, tokenId))
      const salted = await this.#saltPassword(
        scramAlgorithms[mechanism],
        password,
        salt,
        defaultIterations,
      )
      return deriveScramKeys(hashing, mechanism, salted)
    }
    const resolve = async (): Promise<ResolvedAccount> => {
      const token = services.image().delegationTokens.get(tokenId)
      if (token === undefined) return decoy('the delegation token does not exist')
      const expiresAtMs = Math.min(token.expiryTimestampMs, token.maxTimestampMs)
      if (expiresAtMs <= clock.wallMs()) return decoy('the delegation token has expired')
      const keysByMechanism = this.#keys.get(token) ?? {}
      this.#keys.set(token, keysByMechanism)
      return {
        keys: await (keysByMechanism[mechanism] ??= derive()),
        identity: {
          principal: token.owner,
          expiresAtMs,
          isToken: true,
          credential: { kind: 'token', tokenId },
          isOutdated: () => services.image().delegationTokens.get(tokenId) === undefined,
        },
        failureReason: `the HMAC of delegation token ${tokenId} is wrong`,
      }
    }
    return { salt, iterations: defaultIterations, resolve }
  }
}
