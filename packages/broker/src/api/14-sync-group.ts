/**
 * SyncGroup v0–5: the leader of a group sends the assignment of a generation, and each member gets its part once it is
 * stored.
 *
 * v3 static members (KIP-345) · v5 protocol type and name, which must be there and be those of the group (KIP-559).
 */
import { emptyBytes } from '@trimaran/common'
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { needsGroup } from '../access/rules.ts'
import { handler } from './handler.ts'

const firstVersionWithProtocol = 5

export const syncGroup = handler({
  api: apis.syncGroup,
  versions: { min: 0, max: 5 },
  access: needsGroup('read'),
  handle: async (request, context) => {
    const { protocolType, protocolName } = request
    const mustName = context.header.apiVersion >= firstVersionWithProtocol
    if (mustName && (protocolType === null || protocolName === null)) {
      return failed(request, errorCodes.INCONSISTENT_GROUP_PROTOCOL)
    }
    return { ...(await context.groups.syncGroup(request)) }
  },
  errorResponse: failed,
})

function failed(_request: unknown, errorCode: number): ResponseOf<typeof apis.syncGroup> {
  return { errorCode, assignment: emptyBytes }
}
