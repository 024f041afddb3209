/** The interface between `SaslSession` and the SASL mechanisms. */
import type { Clock, Hashing, Principal } from '@trimaran/common'
import type { ScramCredential, ScramMechanism } from '../scram-mechanisms.ts'

/** The fields of a delegation token that authentication checks. */
export interface TokenCredential {
  readonly owner: Principal
  readonly expiryTimestampMs: number
  readonly maxTimestampMs: number
}

type UserCredentials = ReadonlyMap<ScramMechanism, ScramCredential>

/** The part of the metadata image that holds credentials. */
export interface CredentialImage {
  readonly scramCredentials: {
    get(user: string): UserCredentials | undefined
    values(): Iterable<UserCredentials>
  }
  readonly scramDecoyKey: Uint8Array | null
  readonly delegationTokens: { get(tokenId: string): TokenCredential | undefined }
}

export interface SaslServices {
  readonly clusterId: string
  readonly clock: Clock
  readonly hashing: Hashing
  image(): CredentialImage
}

/** Names a credential in the metadata, which an administrator can revoke. */
export type StoredCredential =
  | { readonly kind: 'scram'; readonly user: string; readonly mechanism: ScramMechanism }
  | { readonly kind: 'token'; readonly tokenId: string }

export interface Accepted {
  readonly kind: 'accepted'
  readonly principal: Principal
  /** The server's last message. */
  readonly bytes: Uint8Array
  /** When the credential expires, by the wall clock. */
  readonly expiresAtMs?: number
  readonly isToken?: boolean
  /** Absent for PLAIN and OAUTHBEARER, whose credentials are not in the metadata. */
  readonly credential?: StoredCredential
  /** Returns true if the credential has been changed or deleted since it was looked up. */
  readonly isOutdated?: () => boolean
}

export interface Rejected {
  readonly kind: 'rejected'
  /**
   * Shown to the operator. It never quotes client input, which could be a password in the wrong
   * field.
   */
  readonly reason: string
  /** Sent to the client. It does not reveal whether the user exists. */
  readonly message?: string
  /** For mechanisms that report failure in a challenge, which the client must acknowledge. */
  readonly challenge?: Uint8Array
}

/** The result of processing one SASL message from the client. */
export type Step =
  | Accepted
  | Rejected
  | { readonly kind: 'challenge'; readonly bytes: Uint8Array; readonly next: Exchange }

/**
 * Processes the client's next message. If it cannot decide, it throws CloseConnection, because
 * clients treat an authentication failure as fatal.
 */
export type Exchange = (message: Uint8Array, services: SaslServices) => Step | Promise<Step>

/** A mechanism as configured on one listener. */
export interface SaslMechanism {
  /** Processes the client's first message. */
  readonly first: Exchange
  /** The value of `connections.max.reauth.ms`, or 0 if sessions never expire. */
  readonly sessionMaxMs: number
}

/** Verifies an OAUTHBEARER token. Throws CloseConnection if no verification keys are available. */
export type TokenVerifier = (
  token: string,
) => Promise<{ readonly user: string; readonly expiresAtMs: number } | { readonly reason: string }>

export type { SaltPassword } from './configured-credentials.ts'

export const rejectedStep = (reason: string): Rejected => ({ kind: 'rejected', reason })
