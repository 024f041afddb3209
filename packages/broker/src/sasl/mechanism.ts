import type { Clock, HashAlgorithm, Hashing, Principal } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'

export interface SaslServices {
  readonly clusterId: string
  readonly clock: Clock
  readonly hashing: Hashing
  image(): Image
}

export interface Accepted {
  readonly kind: 'accepted'
  readonly principal: Principal
  /** The server's last message. */
  readonly bytes: Uint8Array
  /** When the credential expires, by the wall clock. */
  readonly expiresAtMs?: number
  readonly isToken?: boolean
}

export interface Refused {
  readonly kind: 'refused'
  /** For the operator. It quotes nothing that the client has sent, which may be a password in the wrong field. */
  readonly reason: string
  /** For the client. It is the same whether or not the user exists. */
  readonly message?: string
  /** The mechanism tells of the failure in a message of its own, which the client acknowledges. */
  readonly challenge?: Uint8Array
}

export type Step =
  | Accepted
  | Refused
  | { readonly kind: 'challenge'; readonly bytes: Uint8Array; readonly next: Exchange }

/** Takes the client's next message. It throws CloseConnection if it cannot judge, because a refusal is fatal to clients. */
export type Exchange = (message: Uint8Array, services: SaslServices) => Step | Promise<Step>

/** A mechanism as one listener offers it. */
export interface SaslMechanism {
  readonly first: Exchange
  /** The value of `connections.max.reauth.ms`; 0 for sessions without an end. */
  readonly sessionMaxMs: number
}

/** Checks the token of OAUTHBEARER. It throws CloseConnection if it has no keys to check with. */
export type TokenVerifier = (
  token: string,
) => Promise<{ readonly user: string; readonly expiresAtMs: number } | { readonly reason: string }>

/** PBKDF2, which takes milliseconds and so runs off the event loop. */
export type SaltPassword = (
  algorithm: HashAlgorithm,
  password: string,
  salt: Uint8Array,
  iterations: number,
) => Promise<Uint8Array>

export const refused = (reason: string): Refused => ({ kind: 'refused', reason })
