/**
 * AddRaftVoter v0–1: promotes a caught-up replica to a voter of the metadata quorum (KIP-853).
 * Forwarded to the quorum leader. The response is sent once the new voter set is committed, or
 * optionally once it is written (v1, KIP-1186).
 *
 * Only one listener is used: the one named CONTROLLER, or else the first.
 */
import { sleepFor } from '@trimaran/common'
import type { ControllerRequests } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import type { Forwarded } from '../admin/forward.ts'
import { forwardChange } from '../admin/forward-change.ts'
import { controllerListener } from './55-describe-quorum.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { logChange } from '../admin/audit-log.ts'

type Listener = RequestOf<typeof apis.addRaftVoter>['listeners'][number]

/** The maximum host name length in RFC 1035. */
const hostLengthMax = 255
const retryIntervalMs = 100
const readyWaitMaxMs = 5_000

export const addRaftVoter = handler({
  api: apis.addRaftVoter,
  versions: { min: 0, max: 1 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: AdminContext) => {
    const { clusterId, voterId, voterDirectoryId, listeners, timeoutMs, ackWhenCommitted } = request
    const listener = listeners.find(({ name }) => name === controllerListener) ?? listeners[0]
    const problem = validateListener(listener)
    if (problem !== null || listener === undefined) {
      const errorMessage = `Add voter request: ${problem}`
      return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
    }
    const { host, port } = listener
    const voter = { nodeId: voterId, directoryId: voterDirectoryId, host, port }
    const forwarded = await addOnceReady(
      { clusterId, ...voter, waitsForCommit: ackWhenCommitted ?? true },
      timeoutMs,
      context,
    )
    const { errorCode, errorMessage } = forwarded.kind === 'failed' ? forwarded : forwarded.response
    if (errorCode === errorCodes.NONE) logChange(context, 'voter added', [`${voterId}`])
    return { errorCode, errorMessage }
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null }),
})

/**
 * Forwards the request, and retries while the controller returns REQUEST_TIMED_OUT. If the new
 * voter has just started, or was just removed from the voters, the controller needs a moment to see
 * that it is caught up. Clients do not retry, so this does, for up to half of the request timeout.
 */
async function addOnceReady(
  request: ControllerRequests['addRaftVoter']['request'],
  timeoutMs: number,
  context: AdminContext,
): Promise<Forwarded<'addRaftVoter'>> {
  const { clock } = context
  const deadlineMs = clock.monotonicMs() + Math.min(timeoutMs / 2, readyWaitMaxMs)
  for (;;) {
    const forwarded = await forwardChange(context, 'addRaftVoter', request, timeoutMs)
    const isNotReady =
      forwarded.kind === 'responded' &&
      forwarded.response.errorCode === errorCodes.REQUEST_TIMED_OUT
    if (!isNotReady || clock.monotonicMs() + retryIntervalMs > deadlineMs) return forwarded
    await sleepFor(clock, retryIntervalMs)
  }
}

function validateListener(listener: Listener | undefined): string | null {
  if (listener === undefined) return 'at least one listener is required.'
  const { name, host, port } = listener
  if (host === '' || host.length > hostLengthMax || /[\s\p{Cc}]/u.test(host))
    return `listener ${name} has an invalid host name.`
  return port === 0 ? `listener ${name} has port 0.` : null
}
