import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { compareStrings } from '../assignors/assignor.ts'
import type { MemberAssignment } from '../member-assignments.ts'
import type { ModernGroupContext } from '../modern/group-type.ts'
import { noPartitions } from '../modern/target.ts'
import { mergePartitions } from '../reconciliation/current-assignment.ts'
import { inputPartitionsOf } from './endpoints.ts'
import { findStreamsGroup, type StreamsGroup } from './group.ts'
import type { DescribedStreamsGroup } from './requests.ts'
import { roleOf, type Tasks, toTaskLists } from './tasks.ts'
import type { ResolvedTopology } from './topic-resolution.ts'
import { type InternalTopic, sortedById } from './topology.ts'

const ownedTasksOf = (group: StreamsGroup, memberId: string): Tasks =>
  mergePartitions(group.currentAssignmentOf(memberId).assigned)

export function describeExisting(
  context: ModernGroupContext,
  groupId: string,
): DescribedStreamsGroup {
  const group = must(findStreamsGroup(context, groupId), 'the group is not a streams group')
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName: 'sticky',
    topology:
      group.topology === undefined ? null : describeTopology(group.resolve(context.topics())),
    members: Array.from(group.members, ([memberId, member]) => ({
      ...member,
      memberId,
      memberEpoch: group.currentAssignmentOf(memberId).epoch,
      taskOffsets: [],
      taskEndOffsets: [],
      ...group.transient.offsetsByMember.get(memberId),
      assignment: toTaskLists(ownedTasksOf(group, memberId)),
      targetAssignment: toTaskLists(group.targets.get(memberId) ?? noPartitions),
      isClassic: false,
    })),
  }
}

/** The internal topics have the partition counts that the client declared, until they are ready. */
function describeTopology({
  topology,
  problem,
  internalCounts,
}: ResolvedTopology): DescribedStreamsGroup['topology'] {
  const described = (topics: readonly InternalTopic[]) =>
    topics
      .map(topic =>
        problem === null ? { ...topic, partitions: internalCounts.get(topic.name) ?? 0 } : topic,
      )
      .sort((a, b) => compareStrings(a.name, b.name))
  return {
    epoch: topology.epoch,
    subtopologies: sortedById(topology.subtopologies).map(each => ({
      subtopologyId: each.subtopologyId,
      sourceTopics: each.sourceTopics.toSorted(),
      repartitionSinkTopics: each.repartitionSinkTopics.toSorted(),
      stateChangelogTopics: described(each.stateChangelogTopics),
      repartitionSourceTopics: described(each.repartitionSourceTopics),
    })),
  }
}

/** The partitions that the members' active tasks read. */
export function streamsAssignments(
  context: ModernGroupContext,
  groupId: string,
): MemberAssignment[] {
  const group = findStreamsGroup(context, groupId)
  const topology = group?.topology
  if (group === undefined || topology === undefined) return []
  const topics = context.topics()
  const inputsOf = (tasks: Tasks) =>
    inputPartitionsOf(new Map([...tasks].filter(([key]) => roleOf(key) === 'active')), {
      topology,
      topics,
    }).map(({ topic, partitions }) => ({ topicName: topic, partitions }))
  return Array.from(group.members, ([memberId, { clientId }]) => ({
    memberId,
    clientId,
    assigned: inputsOf(ownedTasksOf(group, memberId)),
    target: inputsOf(group.targets.get(memberId) ?? noPartitions),
  }))
}
