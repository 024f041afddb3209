import { anonymousPrincipal, schedulerOf, type Steps } from '@trimaran/common'
import type { ChangeOrigin, ControllerRequests } from '@trimaran/metadata'
import { errorCodes, apiByKey } from '@trimaran/protocol'
import { forward, type Forwarded } from './forward.ts'
import type { AdminContext, RequestOrigin } from '../dispatch/context.ts'

/** Limits the client-supplied id, which is written to the metadata log with every change. */
const clientIdLengthMax = 100

/**
 * Identifies the client that requested a change, for the event journal. `isImplicit` is true for
 * automatic topic creation, where the client only referenced an unknown topic.
 */
export const buildChangeOrigin = (
  { connection, header }: RequestOrigin,
  isImplicit = false,
): ChangeOrigin => ({
  principal: connection.principal ?? anonymousPrincipal,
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

function* noSteps(): Steps {}

/**
 * A large request is split into parts, each of which is a separate controller request. Returns a
 * function that forwards one part. All parts share the request's timeout. A part that is sent with
 * no time left could still succeed, so later parts fail without being sent once the deadline has
 * passed.
 */
export function createPartForwarder<K extends keyof ControllerRequests>(
  context: AdminContext,
  kind: K,
  timeoutMs: number,
): (part: ControllerRequests[K]['request']) => Promise<Forwarded<K>> {
  const deadlineMs = context.clock.monotonicMs() + timeoutMs
  let sentCount = 0
  const job = { name: apiByKey(context.header.apiKey)?.name ?? kind, client: context.connection }
  return async part => {
    // A controller on this node rejects or validates a part without returning to the event loop.
    if (sentCount > 0) await schedulerOf(context.clock).enqueue(job, noSteps())
    const remainingMs = deadlineMs - context.clock.monotonicMs()
    // A client that sets no timeout still expects its change to be made.
    if (sentCount++ === 0 || timeoutMs <= 0 || remainingMs > 0)
      return forwardChange(context, kind, part, remainingMs)
    const errorMessage = 'The request timed out before this change was sent to the controller.'
    return {
      kind: 'failed',
      errorCode: errorCodes.REQUEST_TIMED_OUT,
      errorMessage,
    }
  }
}
