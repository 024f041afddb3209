/** Completes the arguments that programs of earlier releases pass to `handle` and `relay`. */
import { anonymousPrincipal } from '@trimaran/common'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import type { ClientRequest } from '@trimaran/transport/rpc/client-request'

/** A connection of release 0.1, which had no authentication. It is anonymous and unencrypted. */
export interface LegacyConnection extends Omit<
  ConnectionContext,
  'principal' | 'securityProtocol'
> {
  readonly principal?: never
  readonly securityProtocol?: never
  /** @deprecated Use `pendingProduce`. */
  produceGate?: Promise<void> | undefined
}

/** Completes the object in place, because the broker keeps the connection's state in it. */
export function completeConnection(given: ConnectionContext | LegacyConnection): ConnectionContext {
  if (given.securityProtocol !== undefined) return given
  given.pendingProduce = given.produceGate
  Object.defineProperty(given, 'produceGate', {
    get: () => given.pendingProduce,
    set: (gate: Promise<void> | undefined) => {
      given.pendingProduce = gate
    },
  })
  // A null principal, which means that authentication is pending, must stay null.
  const { principal = anonymousPrincipal } = given
  const connection: Omit<LegacyConnection, 'principal' | 'securityProtocol'> = given
  return Object.assign(connection, { principal, securityProtocol: 'PLAINTEXT' as const })
}

/** Release 0.3 had no `registryTopic`. */
export type RelayRequest = Omit<ClientRequest, 'registryTopic'> & {
  readonly registryTopic?: string | null
}

export const completeRequest = (request: RelayRequest): ClientRequest => ({
  ...request,
  registryTopic: request.registryTopic ?? null,
})
