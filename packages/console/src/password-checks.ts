/**
 * A standalone console does not see the cluster's metadata, and brokers keep connections open after
 * a password change. So it learns of a revoked password by authenticating with it again.
 */
import { ClusterClient, type ClientOptions } from '@trimaran/client'
import { SaslRejectedError } from '@trimaran/client/errors'
import { isProgrammingError } from '@trimaran/common'
import type { Login } from './environment.ts'
import { clientId } from './scopes.ts'

const checkIntervalMs = 5_000

interface Logins {
  readonly logins: readonly Pick<Login, 'passwordId' | 'security'>[]
  revokePassword(passwordId: string): void
}

/** Returns a function that stops the checks. */
export function startPasswordChecks(
  options: ClientOptions,
  sessions: Logins,
  onInternalError: (error: unknown) => void,
): () => void {
  const running = new Map<string, ClusterClient>()
  async function check(passwordId: string, security: Login['security']): Promise<void> {
    const client = new ClusterClient({ ...options, clientId, security })
    running.set(passwordId, client)
    try {
      await client.anyBroker()
    } catch (error) {
      // An unreachable cluster says nothing about the password, and serves no data either.
      if (error instanceof SaslRejectedError) sessions.revokePassword(passwordId)
      else if (isProgrammingError(error)) throw error
    } finally {
      running.delete(passwordId)
      await client.close()
    }
  }
  const timer = setInterval(() => {
    for (const { passwordId, security } of sessions.logins)
      if (passwordId !== undefined && !running.has(passwordId))
        check(passwordId, security).catch(onInternalError)
  }, checkIntervalMs).unref()
  return () => {
    clearInterval(timer)
    for (const client of running.values()) void client.close()
  }
}
