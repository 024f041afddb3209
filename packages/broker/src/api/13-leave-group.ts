/**
 * LeaveGroup v0–5: removes members from a classic group. v3 adds batching and static members
 * (KIP-345), and v5 the reason (KIP-800). Before v3, the single member's error is the top-level
 * error.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { requireGroupAccess } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'

const firstVersionWithMembers = 3

export const leaveGroup = handler({
  api: apis.leaveGroup,
  versions: { min: 0, max: 5 },
  access: requireGroupAccess('read'),
  handle: async (request, context) => {
    const isBatched = context.header.apiVersion >= firstVersionWithMembers
    const { errorCode, members } = await context.groups.leaveGroup({
      groupId: request.groupId,
      members: isBatched
        ? request.members
        : [{ memberId: request.memberId, groupInstanceId: null, reason: null }],
    })
    if (isBatched) return { errorCode, members }
    return { errorCode: errorCode || (members[0]?.errorCode ?? errorCodes.NONE) }
  },
  errorResponse: ({ members }, errorCode) => ({
    errorCode,
    members: members.map(({ memberId, groupInstanceId }) => ({
      memberId,
      groupInstanceId,
      errorCode,
    })),
  }),
})
