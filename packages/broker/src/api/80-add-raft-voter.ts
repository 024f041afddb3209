/**
 * AddRaftVoter v0–1: a replica that has caught up becomes a voter of the metadata quorum (KIP-853). Forwarded to the
 * quorum's leader, which alone knows; answered when the new set is committed, or (v1, KIP-1186) as soon as it is
 * written.
 *
 * Only the quorum's listener counts: the one named CONTROLLER, or the first.
 */
import { pause } from '@trimaran/common'
import type { ControllerRequests } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { needsCluster } from '../access/rules.ts'
import type { Forwarded } from '../forward.ts'
import { forwardChange } from './forward-change.ts'
import { controllerListener } from './55-describe-quorum.ts'
import { handler, type AdminContext } from './handler.ts'
import { logChange } from './audit-log.ts'

type Listener = RequestOf<typeof apis.addRaftVoter>['listeners'][number]

/** RFC 1035 allows no longer host name. */
const hostLengthMax = 255
const askAgainMs = 100
const readyWaitMaxMs = 5_000

export const addRaftVoter = handler({
  api: apis.addRaftVoter,
  versions: { min: 0, max: 1 },
  access: needsCluster('alter'),
  handle: async (request, context: AdminContext) => {
    const { clusterId, voterId, voterDirectoryId, listeners, timeoutMs, ackWhenCommitted } = request
    const place = listeners.find(({ name }) => name === controllerListener) ?? listeners[0]
    const objection = objectionTo(place)
    if (objection !== null || place === undefined) {
      const errorMessage = `Add voter request: ${objection}`
      return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
    }
    const { host, port } = place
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
 * A node that has just started, or has just been taken out of the voters, needs a moment until the controller knows it
 * as a replica that keeps up. Clients do not ask again, so the request waits for that here, for at most half of its
 * timeout.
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
      forwarded.kind === 'answered' && forwarded.response.errorCode === errorCodes.REQUEST_TIMED_OUT
    if (!isNotReady || clock.monotonicMs() + askAgainMs > deadlineMs) return forwarded
    await pause(clock, askAgainMs)
  }
}

function objectionTo(place: Listener | undefined): string | null {
  if (place === undefined) return 'it names no listener, so nobody could reach the voter.'
  const { name, host, port } = place
  if (host === '' || host.length > hostLengthMax || /[\s\p{Cc}]/u.test(host))
    return `listener ${name} has no host that could be reached.`
  return port === 0 ? `listener ${name} has port 0.` : null
}
