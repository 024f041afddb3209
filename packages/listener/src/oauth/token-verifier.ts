/** Verifies OAUTHBEARER JWTs. This file and jose are loaded only if that mechanism is enabled. */
import type { Clock, LogEvent } from '@trimaran/common'
import {
  errors,
  type JWTPayload,
  jwtVerify,
  type JWTVerifyGetKey,
  type JWTVerifyOptions,
  UnsecuredJWT,
} from 'jose'
import type {
  BearerConfig,
  SignedTokenConfig,
  UnsignedTokenConfig,
} from '@trimaran/config/sasl-oauth'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { TokenVerifier } from '@trimaran/protocol/sasl'
import { InvalidTokenError } from './invalid-token.ts'
import { Jwks } from './jwks.ts'
import { checkStrimziClaims, readStrimziUser } from './strimzi-claims.ts'

/**
 * The accepted signature algorithms. `none` is excluded, and so is HS256, with which anyone could
 * sign a token using the public key.
 */
const algorithms = ['RS', 'PS', 'ES'].flatMap(family => [256, 384, 512].map(bits => family + bits))

/** Bounds the signature checks that one unauthenticated client can cause. */
const candidateKeysMax = 8

export interface OpenTokenVerifier {
  readonly verify: TokenVerifier
  /** Returns why no token can be verified, or null. */
  problem(): string | null
  close(): void
}

/** Throws BAD_CONFIG. */
export async function openTokenVerifier(
  config: BearerConfig,
  clock: Clock,
  logEvent: LogEvent,
): Promise<OpenTokenVerifier> {
  if (config.kind === 'unsigned') {
    const verify = createVerifier(config, async token => unsignedClaims(token, config, clock))
    return { verify, problem: () => null, close: () => {} }
  }
  const jwks = await Jwks.open(config.keys, clock, logEvent)
  const verify = createVerifier(config, token => signedClaims(token, config, jwks, clock))
  return { verify, problem: () => jwks.problem, close: () => jwks.close() }
}

/** Throws what `openTokenVerifier` would throw. It opens no connection. */
export async function checkTokenVerifier(config: BearerConfig, clock: Clock): Promise<void> {
  if (config.kind === 'signed') await Jwks.check(config.keys, clock)
}

/** Returns why a verifier could not load its key file or trust store, or null. */
export const findKeyFileProblem = async (config: BearerConfig): Promise<string | null> =>
  config.kind === 'signed' ? Jwks.findFileProblem(config.keys) : null

const createVerifier =
  (config: BearerConfig, claimsOf: (token: string) => Promise<JWTPayload>): TokenVerifier =>
  async token => {
    try {
      const claims = await claimsOf(token)
      if (config.kind === 'signed' && config.requiresBearerType) checkBearerType(claims)
      return { user: readUser(claims, config), expiresAtMs: (claims.exp ?? 0) * 1000 }
    } catch (error) {
      if (error instanceof CloseConnection) throw error
      return { reason: describeError(error) }
    }
  }

/** Keycloak signs ID tokens with the same keys as access tokens. */
function checkBearerType(claims: JWTPayload): void {
  if (claims['typ' in claims ? 'typ' : 'token_type'] !== 'Bearer')
    throw new InvalidTokenError('the claim typ or token_type of the token is not Bearer')
}

function readUser(claims: JWTPayload, config: BearerConfig): string {
  if (config.kind === 'signed' && config.strimzi)
    return readStrimziUser(claims, config.strimzi.userClaims)
  const user = claims[config.userClaim]
  if (typeof user === 'string' && user.trim() !== '') return user
  throw new InvalidTokenError(`the token has no user in the claim ${config.userClaim}`)
}

/** jose's messages may quote the token header, which is untrusted input. */
function describeError(error: unknown): string {
  if (error instanceof InvalidTokenError) return error.message
  if (error instanceof errors.JWTExpired) return 'the token has expired'
  if (error instanceof errors.JWTClaimValidationFailed)
    return `the claim ${error.claim} of the token is ${error.reason === 'missing' ? 'missing' : 'not as expected'}`
  return `the token is not valid (${error instanceof errors.JOSEError ? error.code : 'its key cannot be used'})`
}

const clockOptions = ({ skewMs }: BearerConfig, clock: Clock) => ({
  clockTolerance: skewMs / 1000,
  currentDate: new Date(clock.wallMs()),
})

async function signedClaims(
  token: string,
  config: SignedTokenConfig,
  jwks: Jwks,
  clock: Clock,
): Promise<JWTPayload> {
  const { audiences, issuer, strimzi } = config
  const common = { ...clockOptions(config, clock), algorithms, ...(issuer !== null && { issuer }) }
  if (strimzi !== undefined) {
    const claims = await verifyWithKeySet(token, jwks, { ...common, requiredClaims: ['exp'] })
    checkStrimziClaims(claims, audiences, clock.wallMs())
    return claims
  }
  const payload = await verifyWithKeySet(token, jwks, {
    ...common,
    requiredClaims: ['exp', 'iat'],
    ...(audiences.length > 0 && { audience: [...audiences] }),
  })
  // As in Kafka, a token with an audience is rejected if no audience is configured. Otherwise any
  // token from the provider would be accepted, even one issued for another application.
  if (audiences.length === 0 && payload.aud !== undefined && !config.allowsUnverifiedAudience)
    throw new InvalidTokenError(
      'the token has an audience, but sasl.oauthbearer.expected.audience is not set',
    )
  return payload
}

/**
 * Verifies the token, trying each matching key. Several keys match if the provider lists one twice,
 * reuses a `kid`, or the token has no `kid`.
 */
async function verifyWithKeySet(
  token: string,
  jwks: Jwks,
  options: JWTVerifyOptions,
): Promise<JWTPayload> {
  try {
    return (await jwtVerify(token, keyResolver(jwks), options)).payload
  } catch (candidates) {
    if (!(candidates instanceof errors.JWKSMultipleMatchingKeys)) throw candidates
    let count = 0
    for await (const key of candidates) {
      if (++count > candidateKeysMax) throw candidates
      try {
        return (await jwtVerify(token, key, options)).payload
      } catch (error) {
        if (!(error instanceof errors.JWSSignatureVerificationFailed)) throw error
      }
    }
    throw new errors.JWSSignatureVerificationFailed()
  }
}

const keyResolver =
  (jwks: Jwks): JWTVerifyGetKey =>
  async (header, token) => {
    const unavailable = (): never => {
      throw new CloseConnection('the keys for OAUTHBEARER cannot be read')
    }
    const cachedKeys = (await jwks.keys()) ?? unavailable()
    try {
      return await cachedKeys.select(header, token)
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error
      const refreshedKeys = await jwks.keysAfterMiss()
      if (refreshedKeys === null || jwks.isStale) return unavailable()
      return refreshedKeys.select(header, token)
    }
  }

function unsignedClaims(token: string, config: UnsignedTokenConfig, clock: Clock): JWTPayload {
  // Kafka also accepts a token without the dot before the empty signature.
  const fullToken = token.split('.', 3).length === 2 ? `${token}.` : token
  const { payload } = UnsecuredJWT.decode(fullToken, {
    ...clockOptions(config, clock),
    requiredClaims: ['exp'],
  })
  const scopes = [payload[config.scopeClaim]].flat()
  if (!config.requiredScopes.every(scope => scopes.includes(scope)))
    throw new InvalidTokenError(
      'the token is missing a scope listed in unsecuredValidatorRequiredScope',
    )
  return payload
}
