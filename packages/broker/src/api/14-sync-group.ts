/**
 * SyncGroup v0–5: the group leader sends the assignment for a generation, and each member receives
 * its part once the assignment is stored.
 *
 * v3 adds static members (KIP-345). v5 requires a protocol type and name that match the group's
 * (KIP-559).
 */
import { emptyBytes } from '@trimaran/common'
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { requireGroupAccess } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'

const firstVersionWithProtocol = 5

export const syncGroup = handler({
  api: apis.syncGroup,
  versions: { min: 0, max: 5 },
  access: requireGroupAccess('read'),
  handle: async (request, context) => {
    const { protocolType, protocolName } = request
    const requiresProtocol = context.header.apiVersion >= firstVersionWithProtocol
    if (requiresProtocol && (protocolType === null || protocolName === null)) {
      return failed(request, errorCodes.INCONSISTENT_GROUP_PROTOCOL)
    }
    return { ...(await context.groups.syncGroup(request)) }
  },
  errorResponse: failed,
})

function failed(_request: unknown, errorCode: number): ResponseOf<typeof apis.syncGroup> {
  return { errorCode, assignment: emptyBytes }
}
