/**
 * ShareGroupDescribe v1: state, epochs, members and assignments of share groups that this broker coordinates. A group of
 * another type is GROUP_ID_NOT_FOUND. A name that is given twice is taken once.
 *
 * A group whose members are assigned a topic that the client may not describe is TOPIC_AUTHORIZATION_FAILED as a whole.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { authorizedOperations, notAsked } from '../access/caller.ts'
import { each } from '../access/rules.ts'
import { handler } from './handler.ts'

export const shareGroupDescribe = handler({
  api: apis.shareGroupDescribe,
  versions: { min: 1, max: 1 },
  access: (request, { caller }) =>
    each(request, 'groupIds', 'groups', groupId => caller.check('describe', 'group', groupId)),
  handle: async ({ groupIds, includeAuthorizedOperations }, { shareGroups, caller }) => {
    const describe = async (groupId: string) => {
      const group = await shareGroups.describe(groupId)
      const assigned = group.members.flatMap(({ assignment }) => assignment.topicPartitions)
      const names = new Set(assigned.map(({ topicName }) => topicName))
      if ([...names].some(name => caller.check('describe', 'topic', name) !== errorCodes.NONE))
        return failed(
          groupId,
          errorCodes.TOPIC_AUTHORIZATION_FAILED,
          'The group reads a topic that the client may not describe.',
        )
      const isAsked = includeAuthorizedOperations && group.errorCode === errorCodes.NONE
      return {
        ...group,
        authorizedOperations: isAsked ? authorizedOperations(caller, 'group', groupId) : notAsked,
      }
    }
    return { groups: await Promise.all([...new Set(groupIds)].map(describe)) }
  },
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
  authorizedOperations: notAsked,
})
