/** Parses a JSON Web Key Set, and selects the keys that may verify a token. */
import type { JwksConfig } from '@trimaran/config/sasl-oauth'
import { createLocalJWKSet, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose'

export interface KeySet {
  readonly select: JWTVerifyGetKey
  /** Why the set can verify no token, or null. It continues a sentence about the set. */
  readonly problem: string | null
}

/**
 * A JSON.parse reviver that keeps only `verify` in `key_ops`. Providers may list the operations of
 * the whole key pair, and WebCrypto rejects `sign` on a public key.
 */
const verifyOnly = (name: string, value: unknown): unknown =>
  name === 'key_ops' && Array.isArray(value) ? value.filter(each => each === 'verify') : value

/** Throws if the text is not a key set. */
export function parseKeySet(text: string, selection: JwksConfig['selection']): KeySet {
  const all = createLocalJWKSet(JSON.parse(text, verifyOnly) as JSONWebKeySet)
  if (all.jwks().keys.length === 0) return { select: all, problem: 'is empty' }
  if (selection === undefined) return { select: all, problem: null }
  // An empty `kid` stands for a missing one, which must match only a key without one.
  const keys = all
    .jwks()
    .keys.filter(({ use }) => selection.ignoresUse || use === 'sig')
    .map(key => ({ ...key, use: 'sig', kid: key.kid ?? '' }))
  const selected = createLocalJWKSet({ keys })
  return {
    select: (header, token) => selected({ ...header, kid: header.kid ?? '' }, token),
    problem: keys.length === 0 ? 'has no key with "use": "sig"' : null,
  }
}
