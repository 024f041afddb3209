/**
 * RemoveRaftVoter v0: removes a voter from the metadata quorum (KIP-853). It does not rejoin until
 * it is added explicitly. Forwarded to the quorum leader, which may remove itself. The response is
 * sent once the new voter set is committed.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { forwardChange } from '../admin/forward-change.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { logChange } from '../admin/audit-log.ts'

export const removeRaftVoter = handler({
  api: apis.removeRaftVoter,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: AdminContext) => {
    const { clusterId, voterId, voterDirectoryId } = request
    const forwarded = await forwardChange(
      context,
      'removeRaftVoter',
      { clusterId, nodeId: voterId, directoryId: voterDirectoryId },
      context.config.requestTimeoutMs,
    )
    const { errorCode, errorMessage } = forwarded.kind === 'failed' ? forwarded : forwarded.response
    if (errorCode === errorCodes.NONE) logChange(context, 'voter removed', [`${voterId}`])
    return { errorCode, errorMessage }
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null }),
})
