import { ClientError, type ClientSecurity } from '@trimaran/client'
import type { PasswordLogin } from '@trimaran/client/security'
import type { Account } from './host.ts'

export type Mechanism = PasswordLogin['mechanism']

/** These come first that do not show the password to the broker. */
export const passwordMechanisms: readonly Mechanism[] = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN']

/** A user may have a password for only one mechanism, so each is tried. Returns null if all are refused. */
export async function byAnyMechanism<T>(
  mechanisms: readonly Mechanism[],
  { user, password }: Account,
  attempt: (sasl: NonNullable<ClientSecurity['sasl']>) => Promise<T>,
): Promise<T | null> {
  // PLAIN separates its parts with this character.
  if (user === '' || `${user}${password}`.includes('\0')) return null
  for (const mechanism of mechanisms) {
    try {
      return await attempt({ mechanism, username: user, password })
    } catch (error) {
      const isRefused =
        error instanceof ClientError &&
        error.problem.kind === 'authentication' &&
        /^The login to | does not take /.test(error.message)
      if (!isRefused) throw error
    }
  }
  return null
}
