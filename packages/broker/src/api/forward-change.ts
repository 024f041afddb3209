import { anonymous } from '@trimaran/common'
import type { ChangeOrigin, ControllerRequests } from '@trimaran/metadata'
import { forward, type Forwarded } from '../forward.ts'
import type { AdminContext, RequestOrigin } from './handler.ts'

/** Limits the client-supplied id, which is written to the metadata log with every change. */
const clientIdLengthMax = 100

export const buildChangeOrigin = (
  { connection, header }: RequestOrigin,
  isImplicit = false,
): ChangeOrigin => ({
  principal: connection.principal ?? anonymous,
  clientId: (header.clientId ?? '').slice(0, clientIdLengthMax).toWellFormed(),
  host: connection.remoteAddress,
  isImplicit,
})

/** Forwards a change to the controller, with the client's identity for the event journal. */
export function forwardChange<K extends keyof ControllerRequests>(
  context: AdminContext,
  kind: K,
  change: ControllerRequests[K]['request'],
  timeoutMs: number,
): Promise<Forwarded<K>> {
  return forward(
    context.controller,
    kind,
    { ...change, asker: buildChangeOrigin(context) },
    timeoutMs,
  )
}
