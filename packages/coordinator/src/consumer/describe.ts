import { errorCodes } from '@trimaran/protocol'
import type { ModernGroupContext } from '../modern/group-type.ts'
import { noPartitions, type Partitions } from '../modern/target.ts'
import { mergePartitions } from '../reconciliation/current-assignment.ts'
import { findConsumerGroup } from './group.ts'
import {
  consumerGroupError,
  type DescribeConsumerGroupResponse,
  type DescribedAssignment,
} from './requests.ts'

const memberTypes = { classic: 0, consumer: 1 } as const

export function describe(
  context: ModernGroupContext,
  groupId: string,
): DescribeConsumerGroupResponse {
  const group = findConsumerGroup(context, groupId)
  if (group === undefined) {
    const problem = context.summaryOf(groupId) === null ? 'not found' : 'is not a consumer group'
    return consumerGroupError(
      groupId,
      errorCodes.GROUP_ID_NOT_FOUND,
      `Group ${groupId} ${problem}.`,
    )
  }
  const topics = context.topics()
  const named = (all: Partitions): DescribedAssignment => ({
    topicPartitions: [...all].flatMap(([topicId, partitions]) => {
      const topicName = topics.byId(topicId)?.name
      return topicName === undefined ? [] : [{ topicId, topicName, partitions }]
    }),
  })
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName: group.preferredAssignor(context.config.settingsOf(groupId).consumer.assignors),
    members: Array.from(group.members, ([memberId, memberMetadata]) => {
      const { instanceId, rackId, clientId, clientHost, topicNames, pattern, classic } =
        memberMetadata
      const { epoch, assigned, revoking } = group.currentAssignmentOf(memberId)
      return {
        memberId,
        instanceId,
        rackId,
        memberEpoch: epoch,
        clientId,
        clientHost,
        subscribedTopicNames: topicNames,
        subscribedTopicRegex: pattern,
        assignment: named(mergePartitions(assigned, revoking)),
        targetAssignment: named(group.targets.get(memberId) ?? noPartitions),
        memberType: classic === null ? memberTypes.consumer : memberTypes.classic,
      }
    }),
  }
}
