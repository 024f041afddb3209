/**
 * ConsumerGroupDescribe v0–1: state, epochs, members and assignments of consumer groups that this broker coordinates. A
 * group of another type is GROUP_ID_NOT_FOUND. v1 the protocol that each member speaks (KIP-1099).
 *
 * A group with partitions of a topic that the client may not describe is TOPIC_AUTHORIZATION_FAILED as a whole. A name
 * that is given twice is taken once.
 */
import { consumerGroupError, describeConsumerGroup } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { notAsked } from '../access/caller.ts'
import { each } from '../access/rules.ts'
import { describedGroups } from './described-groups.ts'
import { handler } from './handler.ts'

const failed = (...error: Parameters<typeof consumerGroupError>) => ({
  ...consumerGroupError(...error),
  authorizedOperations: notAsked,
})

export const consumerGroupDescribe = handler({
  api: apis.consumerGroupDescribe,
  versions: { min: 0, max: 1 },
  access: (request, { caller }) =>
    each(request, 'groupIds', 'groups', groupId => caller.check('describe', 'group', groupId)),
  handle: (request, { groups, caller }) =>
    describedGroups(request, caller, groupId => describeConsumerGroup(groups, groupId), failed),
  errorResponse: ({ groupIds }, errorCode) => ({
    groups: groupIds.map(groupId => failed(groupId, errorCode)),
  }),
})
