import { errorCodes } from '@trimaran/protocol'
import type { ModernHost } from '../modern/group-type.ts'
import { noPartitions } from '../modern/target.ts'
import { toTopicPartitions } from './records.ts'
import { type DescribedShareGroup, outcomeOf } from './requests.ts'
import { notFoundMessage, shareGroupOf } from './share-group.ts'

export const describeGroupError = (
  groupId: string,
  errorCode: number,
  errorMessage: string | null = null,
): DescribedShareGroup => ({
  ...outcomeOf(errorCode, errorMessage),
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
})

export function describeShareGroup(host: ModernHost, groupId: string): DescribedShareGroup {
  const group = shareGroupOf(host, groupId)
  if (group === undefined)
    return describeGroupError(
      groupId,
      errorCodes.GROUP_ID_NOT_FOUND,
      notFoundMessage(host, groupId),
    )
  const view = host.topics()
  const members = Array.from(group.members, ([memberId, member]) => {
    const current = group.currentAssignments.get(memberId)
    const topicPartitions = toTopicPartitions(current?.assigned ?? noPartitions).flatMap(topic => {
      const topicName = view.byId(topic.topicId)?.name
      return topicName === undefined ? [] : { ...topic, topicName }
    })
    return {
      ...member,
      memberId,
      memberEpoch: current?.memberEpoch ?? 0,
      assignment: { topicPartitions },
    }
  })
  return {
    ...outcomeOf(errorCodes.NONE),
    groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: 'simple',
    members,
  }
}
