/** Reads a verified token's claims by the rules of Strimzi's OAuth plugin. */
import type { UserClaim } from '@trimaran/config/sasl-oauth'
import type { JWTPayload } from 'jose'
import { InvalidTokenError } from './invalid-token.ts'

/** Throws InvalidTokenError. */
export function checkStrimziClaims(
  claims: JWTPayload,
  audiences: readonly string[],
  nowMs: number,
): void {
  // The plugin allows no clock skew after the expiry.
  if (nowMs > (claims.exp ?? 0) * 1000) throw new InvalidTokenError('the token has expired')
  const { aud } = claims
  const given: unknown = typeof aud === 'string' ? aud.split(' ') : aud
  const isExpected = Array.isArray(given) && audiences.some(each => given.includes(each))
  if (audiences.length > 0 && !isExpected)
    throw new InvalidTokenError('the claim aud of the token is not as expected')
}

/** Throws InvalidTokenError. */
export function readStrimziUser(claims: JWTPayload, userClaims: readonly UserClaim[]): string {
  for (const claim of userClaims) {
    const name = readName(claims, claim)
    if (name !== '') return claim.prefix + name
  }
  const names = userClaims.map(({ path }) => path.join('.')).join(' or ')
  throw new InvalidTokenError(`the token has no user in the claim ${names}`)
}

/** Returns an empty string if the claim is missing, or is an object or an array. */
function readName(claims: JWTPayload, { path, isJsonPath }: UserClaim): string {
  const value = path.reduce<unknown>(memberOf, claims)
  if (typeof value === 'string') return isJsonPath ? value.trim() : value
  if (typeof value === 'boolean' || Number.isSafeInteger(value)) return String(value)
  // Different users would share a principal: the plugin's `null`, or a rounded number.
  if ((value === null && !isJsonPath) || typeof value === 'number')
    throw new InvalidTokenError(`the claim ${path.join('.')} of the token is not a user name`)
  return ''
}

const memberOf = (parent: unknown, name: string): unknown =>
  typeof parent === 'object' && parent !== null && Object.hasOwn(parent, name)
    ? (parent as Record<string, unknown>)[name]
    : undefined
