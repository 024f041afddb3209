/**
 * ConsumerGroupDescribe v0–1: returns the state, epochs, members and assignments of consumer groups
 * that this broker coordinates. Other group types get GROUP_ID_NOT_FOUND. v1 adds each member's
 * protocol (KIP-1099).
 *
 * A group that is assigned a topic the client may not describe fails with
 * TOPIC_AUTHORIZATION_FAILED. Duplicate groups are returned once.
 */
import { consumerGroupError, describeConsumerGroup } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { operationsNotRequested } from '../access/caller.ts'
import { authorizeEach } from '../access/rules.ts'
import { assignedTopicsOf, describeAuthorizedGroups } from '../groups/described-groups.ts'
import { handler } from '../dispatch/handler.ts'

const failed = (...error: Parameters<typeof consumerGroupError>) => ({
  ...consumerGroupError(...error),
  authorizedOperations: operationsNotRequested,
})

export const consumerGroupDescribe = handler({
  api: apis.consumerGroupDescribe,
  versions: { min: 0, max: 1 },
  access: (request, { caller }) =>
    authorizeEach(request, 'groupIds', 'groups', groupId =>
      caller.check('describe', 'group', groupId),
    ),
  handle: (request, { groups, caller }) =>
    describeAuthorizedGroups(
      request,
      caller,
      groupId => describeConsumerGroup(groups, groupId),
      failed,
      assignedTopicsOf,
    ),
  errorResponse: ({ groupIds }, errorCode) => ({
    groups: groupIds.map(groupId => failed(groupId, errorCode)),
  }),
})
