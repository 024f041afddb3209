import type { HashAlgorithm } from '@trimaran/common'

/** PBKDF2, which takes milliseconds and so runs off the event loop. */
export type SaltPassword = (
  algorithm: HashAlgorithm,
  password: string,
  salt: Uint8Array,
  iterations: number,
) => Promise<Uint8Array>

/**
 * The credentials in a node's static configuration. A restore uses them as evidence that a password
 * was not revoked. Without this port, the operator has to confirm the password.
 */
export interface ConfiguredCredentials {
  /** The salts in `initial.scram.credentials`, in base64. */
  initialSalts(): string[]
  /** The user's passwords in `initial.scram.credentials` and in JAAS configs. */
  passwordsOf(user: string): string[]
  readonly saltPassword: SaltPassword
}
