import { anonymous } from '@trimaran/common'
import type { Asker, ControllerRequests } from '@trimaran/metadata'
import { forward, type Forwarded } from '../forward.ts'
import type { AdminContext, RequestOrigin } from './handler.ts'

/** A client chooses its id, and the id goes into the metadata log with every change. */
const clientIdLengthMax = 100

export const askerOf = ({ connection, header }: RequestOrigin, isImplicit = false): Asker => ({
  principal: connection.principal ?? anonymous,
  clientId: (header.clientId ?? '').slice(0, clientIdLengthMax).toWellFormed(),
  host: connection.remoteAddress,
  isImplicit,
})

/** Passes a client's change on to the controller, and names the client for the journal. */
export function forwardChange<K extends keyof ControllerRequests>(
  context: AdminContext,
  kind: K,
  change: ControllerRequests[K]['request'],
  timeoutMs: number,
): Promise<Forwarded<K>> {
  return forward(context.controller, kind, { ...change, asker: askerOf(context) }, timeoutMs)
}
