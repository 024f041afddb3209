import type { Hashing } from '@trimaran/common'

/** The SCRAM mechanism codes used in requests and in the metadata. */
export const scramMechanisms = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 } as const

export type ScramMechanism = keyof typeof scramMechanisms

export const scramMechanismOf = (code: number): ScramMechanism | undefined =>
  code === 1 ? 'SCRAM-SHA-256' : code === 2 ? 'SCRAM-SHA-512' : undefined

const encoder = new TextEncoder()

export const scramAlgorithms = { 'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-512': 'sha512' } as const

/** Derives the two keys that a server stores for a salted password (RFC 5802, section 3). */
export function deriveScramKeys(
  hashing: Hashing,
  mechanism: ScramMechanism,
  saltedPassword: Uint8Array,
): { readonly storedKey: Uint8Array; readonly serverKey: Uint8Array } {
  const algorithm = scramAlgorithms[mechanism]
  const deriveKey = (name: string) => hashing.hmac(algorithm, saltedPassword, encoder.encode(name))
  return {
    storedKey: hashing.hash(algorithm, deriveKey('Client Key')),
    serverKey: deriveKey('Server Key'),
  }
}

/** A delegation token authenticates with SCRAM, using this HMAC in base64 as its password. */
export const delegationTokenHmac = (
  hashing: Hashing,
  secretKey: string,
  tokenId: string,
): Uint8Array => hashing.hmac('sha512', encoder.encode(secretKey), encoder.encode(tokenId))

/** What a server needs to verify a password (RFC 5802). Both keys are secrets. */
export interface ScramCredential {
  readonly salt: Uint8Array
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
  readonly iterations: number
}
