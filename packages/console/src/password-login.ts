import { type ClientOptions, type ClientSecurity, ClusterClient } from '@trimaran/client'
import { SaslRejectedError } from '@trimaran/client/errors'
import type { PasswordLogin } from '@trimaran/client/security'
import type { Account } from './environment.ts'
import { clientId } from './scopes.ts'

type Mechanism = PasswordLogin['mechanism']

/** Mechanisms that do not reveal the password to the broker come first. */
export const passwordMechanisms: readonly Mechanism[] = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN']

/**
 * Verifies a password by authenticating to a broker. A user may have credentials for only some
 * mechanisms, so each is tried. Returns the security settings that succeeded, or null.
 */
export async function verifyPassword(
  options: ClientOptions,
  mechanisms: readonly Mechanism[],
  { user, password }: Account,
): Promise<ClientSecurity | null> {
  // PLAIN uses NUL as its field separator.
  if (user === '' || `${user}${password}`.includes('\0')) return null
  for (const mechanism of mechanisms) {
    const security = { ...options.security, sasl: { mechanism, username: user, password } }
    const client = new ClusterClient({ ...options, clientId, security })
    try {
      await client.anyBroker()
      return security
    } catch (error) {
      // Other authentication errors, such as a rejected certificate, are not the user's fault.
      if (!(error instanceof SaslRejectedError)) throw error
    } finally {
      await client.close()
    }
  }
  return null
}
