/**
 * The current assignments of a group of any type, for diagnostics. They may include uncommitted
 * changes, which clients never see.
 */
import { readAssignment } from './consumer/classic-format.ts'
import { describe } from './consumer/describe.ts'
import { describeGroup } from './group/describe.ts'
import type { GroupShard } from './group/group-shard.ts'
import { describeShareGroup } from './share-groups.lazy.ts'
import { streamsAssignments } from './streams-groups.lazy.ts'

type Topics = readonly { readonly topicName: string; readonly partitions: readonly number[] }[]

export interface MemberAssignment {
  readonly memberId: string
  readonly clientId: string
  readonly assigned: Topics
  /** Differs from `assigned` only in a consumer or streams group. */
  readonly target: Topics
}

export function assignmentsOf(shard: GroupShard, groupId: string): MemberAssignment[] {
  const context = shard.decisionExecutor
  const summary = context.summaryOf(groupId)
  if (summary?.type === 'consumer')
    return describe(context, groupId).members.map(
      ({ memberId, clientId, assignment, targetAssignment }) => ({
        memberId,
        clientId,
        assigned: assignment.topicPartitions,
        target: targetAssignment.topicPartitions,
      }),
    )
  if (summary?.type === 'streams') return streamsAssignments(context, groupId)
  if (summary?.type === 'share')
    return describeShareGroup(context, groupId).members.map(({ memberId, clientId, assignment }) =>
      reconciledAssignment(memberId, clientId, assignment.topicPartitions),
    )
  return describeGroup(shard.peek(groupId)).members.map(
    ({ memberId, clientId, memberAssignment }) =>
      reconciledAssignment(
        memberId,
        clientId,
        summary?.protocolType === 'consumer' ? decodeTopics(memberAssignment) : [],
      ),
  )
}

const reconciledAssignment = (
  memberId: string,
  clientId: string,
  assigned: Topics,
): MemberAssignment => ({
  memberId,
  clientId,
  assigned,
  target: assigned,
})

const decodeTopics = (assignment: Uint8Array): Topics =>
  readAssignment(assignment)?.assignedPartitions.map(({ topic, partitions }) => ({
    topicName: topic,
    partitions,
  })) ?? []
