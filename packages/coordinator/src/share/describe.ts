import { errorCodes } from '@trimaran/protocol'
import type { ModernGroupContext } from '../modern/group-type.ts'
import { noPartitions } from '../modern/target.ts'
import { toTopicPartitions } from './records.ts'
import { type DescribedShareGroup, toShareOutcome } from './requests.ts'
import { notFoundMessage, findShareGroup } from './share-group.ts'

export const describeGroupError = (
  groupId: string,
  errorCode: number,
  errorMessage: string | null = null,
): DescribedShareGroup => ({
  ...toShareOutcome(errorCode, errorMessage),
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
})

export function describeShareGroup(
  context: ModernGroupContext,
  groupId: string,
): DescribedShareGroup {
  const group = findShareGroup(context, groupId)
  if (group === undefined)
    return describeGroupError(
      groupId,
      errorCodes.GROUP_ID_NOT_FOUND,
      notFoundMessage(context, groupId),
    )
  const view = context.topics()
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
    ...toShareOutcome(errorCodes.NONE),
    groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: 'simple',
    members,
  }
}
