/**
 * ShareGroupDescribe v1: returns the state, epochs, members and assignments of share groups that
 * this broker coordinates. Other group types get GROUP_ID_NOT_FOUND. Duplicate groups are returned
 * once.
 *
 * A group that is assigned a topic the client may not describe fails with
 * TOPIC_AUTHORIZATION_FAILED.
 */
import { apis } from '@trimaran/protocol'
import { operationsNotRequested } from '../access/caller.ts'
import { authorizeEach } from '../access/rules.ts'
import { assignedTopicsOf, describeAuthorizedGroups } from '../groups/described-groups.ts'
import { handler } from '../dispatch/handler.ts'

export const shareGroupDescribe = handler({
  api: apis.shareGroupDescribe,
  versions: { min: 1, max: 1 },
  access: (request, { caller }) =>
    authorizeEach(request, 'groupIds', 'groups', groupId =>
      caller.check('describe', 'group', groupId),
    ),
  handle: (request, { shareGroups, caller }) =>
    describeAuthorizedGroups(
      request,
      caller,
      groupId => shareGroups.describe(groupId),
      failed,
      assignedTopicsOf,
    ),
  errorResponse: ({ groupIds }, errorCode) => ({
    groups: groupIds.map(groupId => failed(groupId, errorCode, null)),
  }),
})

const failed = (groupId: string, errorCode: number, errorMessage: string | null) => ({
  errorCode,
  errorMessage,
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
  authorizedOperations: operationsNotRequested,
})
