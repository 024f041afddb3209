/**
 * StreamsGroupDescribe v0–1: returns the state, topology, members and tasks of streams groups that
 * this broker coordinates. Other group types get GROUP_ID_NOT_FOUND. v1 adds the assignor's name.
 *
 * A group whose topology has a topic that the client may not describe fails with
 * TOPIC_AUTHORIZATION_FAILED. Duplicate groups are returned once. No topology description is
 * stored.
 */
import { describeStreamsGroup, streamsGroupError } from '@trimaran/coordinator'
import { apis, errorCodes } from '@trimaran/protocol'
import { operationsNotRequested } from '../access/caller.ts'
import { authorizeEach } from '../access/rules.ts'
import { topicNamesIn } from '../streams-groups.lazy.ts'
import { describeAuthorizedGroups } from '../groups/described-groups.ts'
import { handler } from '../dispatch/handler.ts'

const descriptionStatuses = { notRequested: 0, notStored: 1 }

const failed = (...error: Parameters<typeof streamsGroupError>) => ({
  ...streamsGroupError(...error),
  authorizedOperations: operationsNotRequested,
})

export const streamsGroupDescribe = handler({
  api: apis.streamsGroupDescribe,
  versions: { min: 0, max: 1 },
  access: (request, { caller }) =>
    authorizeEach(request, 'groupIds', 'groups', groupId =>
      caller.check('describe', 'group', groupId),
    ),
  handle: (request, { groups, caller }) => {
    const describe = async (groupId: string) => {
      const group = await describeStreamsGroup(groups, groupId)
      const isRequested = request.includeTopologyDescription && group.errorCode === errorCodes.NONE
      const topologyDescriptionStatus =
        descriptionStatuses[isRequested ? 'notStored' : 'notRequested']
      return { ...group, topologyDescriptionStatus }
    }
    return describeAuthorizedGroups(request, caller, describe, failed, ({ topology }) =>
      topology?.subtopologies ? topicNamesIn(topology.subtopologies) : [],
    )
  },
  errorResponse: ({ groupIds }, errorCode) => ({
    groups: groupIds.map(groupId => failed(groupId, errorCode)),
  }),
})
