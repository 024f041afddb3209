import { type ClientOptions, type ClientSecurity, ClusterClient } from '@trimaran/client'
import { SaslRejectedError } from '@trimaran/client/errors'
import type { PasswordLogin } from '@trimaran/client/security'
import type { Account } from './host.ts'
import { clientId } from './scopes.ts'

type Mechanism = PasswordLogin['mechanism']

/** These come first that do not show the password to the broker. */
export const passwordMechanisms: readonly Mechanism[] = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN']

/**
 * Lets a broker check a password. A user may have one for only some mechanisms, so each is tried. Returns the security
 * with which the login has succeeded, or null.
 */
export async function logInOver(
  options: ClientOptions,
  mechanisms: readonly Mechanism[],
  { user, password }: Account,
): Promise<ClientSecurity | null> {
  // PLAIN separates its parts with this character.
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
