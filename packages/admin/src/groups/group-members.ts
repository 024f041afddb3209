/** One model of group members for the describe APIs of all group types. */
import type { AssignedPartition, KafkaConnection } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import {
  apis,
  consumerProtocolAssignment,
  decodeVersioned,
  errorCodes,
  ProtocolError,
  type IncomingResponseOf,
} from '@trimaran/protocol'
import { comparePartitions } from '../partitions.ts'
import {
  taskPartitionsIn,
  toStreamsMember,
  toTopology,
  type StreamsGroupResult,
  type StreamsMember,
  type Topology,
} from './streams-groups.ts'

export const groupTypes = ['classic', 'consumer', 'share', 'streams'] as const
export type GroupType = (typeof groupTypes)[number]

/** A broker that lacks one of these APIs has no groups of that type. */
export const describeApis = {
  consumer: apis.consumerGroupDescribe,
  share: apis.shareGroupDescribe,
  streams: apis.streamsGroupDescribe,
}

export interface DescribedMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  /**
   * The partitions the member owns, including those it has yet to revoke. In a share group, other
   * members may read them too. In a streams group, they are those of its active tasks.
   */
  readonly assignment: readonly AssignedPartition[]
  /** Null in a classic group. */
  readonly epoch: number | null
  /** The target assignment. Null unless this is a consumer or streams group. */
  readonly target: readonly AssignedPartition[] | null
  /** True for a member of a consumer group that still uses the classic protocol. */
  readonly isMigrating: boolean
  /** Only in a streams group. */
  readonly streams?: StreamsMember
}

export interface Membership {
  readonly groupId: string
  readonly errorCode: number
  readonly type: GroupType
  readonly protocolType: string
  readonly state: string
  readonly assignor: string
  /** The group epoch and the epoch of the target assignment. Both are null for a classic group. */
  readonly epoch: number | null
  readonly assignmentEpoch: number | null
  readonly members: readonly DescribedMember[]
  /** A bit field of ACL operations, or negative if not reported. */
  readonly authorizedOperations: number
  /** Only for a streams group, which keeps its topology while it is empty. */
  readonly topology?: Topology | null
}

type ResponseOf<Name extends keyof typeof apis> = IncomingResponseOf<(typeof apis)[Name]>
type ConsumerOrShareGroup = ResponseOf<
  'consumerGroupDescribe' | 'shareGroupDescribe'
>['groups'][number]

/**
 * Includes groups that only store offsets. Excludes Connect, Schema Registry and other groups that
 * assign no partitions.
 */
export const isConsumerGroup = ({ protocolType }: { readonly protocolType: string }): boolean =>
  protocolType === 'consumer' || protocolType === ''

/**
 * Describes the groups of this type. Other groups are omitted, or returned with GROUP_ID_NOT_FOUND
 * or the state Dead.
 */
export async function describeMemberships(
  coordinator: KafkaConnection,
  type: GroupType,
  groupIds: readonly string[],
  includeAuthorizedOperations = false,
): Promise<Membership[]> {
  if (type === 'classic') {
    const request = { groups: groupIds, includeAuthorizedOperations }
    return (await coordinator.request(apis.describeGroups, request)).groups.map(classicMembership)
  }
  if (coordinator.versionOf(describeApis[type]) === null) return []
  const groups = await requestMemberships(coordinator, type, {
    groupIds,
    includeAuthorizedOperations,
  })
  // These errors mean that no such group exists: either the protocol is disabled, or the id is
  // empty, which only classic groups allow.
  return groups.filter(
    ({ errorCode }) =>
      errorCode !== errorCodes.UNSUPPORTED_VERSION && errorCode !== errorCodes.INVALID_GROUP_ID,
  )
}

async function requestMemberships(
  coordinator: KafkaConnection,
  type: keyof typeof describeApis,
  request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean },
): Promise<Membership[]> {
  if (type === 'streams')
    return (await coordinator.request(describeApis[type], request)).groups.map(streamsMembership)
  const { groups } = await (type === 'share'
    ? coordinator.request(describeApis[type], request)
    : coordinator.request(describeApis[type], request))
  return groups.map(group => consumerOrShareMembership(type, group))
}

function classicMembership(group: ResponseOf<'describeGroups'>['groups'][number]): Membership {
  return {
    groupId: group.groupId,
    errorCode: group.errorCode,
    type: 'classic',
    protocolType: group.protocolType,
    state: group.groupState,
    assignor: group.protocolData,
    epoch: null,
    assignmentEpoch: null,
    authorizedOperations: group.authorizedOperations,
    members: group.members.map(member => ({
      memberId: member.memberId,
      instanceId: member.groupInstanceId,
      clientId: member.clientId,
      host: member.clientHost,
      assignment: isConsumerGroup(group) ? decodeAssignment(member.memberAssignment) : [],
      epoch: null,
      target: null,
      isMigrating: false,
    })),
  }
}

/**
 * A group leader can assign arbitrary bytes, and one such group must not fail the whole listing.
 */
function decodeAssignment(encoded: Uint8Array): AssignedPartition[] {
  if (encoded.length === 0) return []
  try {
    return decodeVersioned(consumerProtocolAssignment, encoded)
      .assignedPartitions.flatMap(({ topic, partitions }) =>
        partitions.map(partition => ({ topic, partition })),
      )
      .toSorted(comparePartitions)
  } catch (error) {
    if (error instanceof ProtocolError) return []
    throw error
  }
}

const classicMemberType = 0

function consumerOrShareMembership(type: GroupType, group: ConsumerOrShareGroup): Membership {
  return {
    groupId: group.groupId,
    errorCode: group.errorCode,
    type,
    protocolType: type,
    state: group.groupState,
    assignor: group.assignorName,
    epoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    authorizedOperations: group.authorizedOperations,
    members: group.members.map(member => ({
      memberId: member.memberId,
      instanceId: 'instanceId' in member ? member.instanceId : null,
      clientId: member.clientId,
      host: member.clientHost,
      assignment: flattenAssignment(member.assignment),
      epoch: member.memberEpoch,
      target: 'targetAssignment' in member ? flattenAssignment(member.targetAssignment) : null,
      isMigrating: 'memberType' in member && member.memberType === classicMemberType,
    })),
  }
}

function streamsMembership(group: StreamsGroupResult): Membership {
  const topology = toTopology(group)
  const partitionsOf = taskPartitionsIn(topology)
  return {
    groupId: group.groupId,
    errorCode: group.errorCode,
    type: 'streams',
    protocolType: 'streams',
    state: group.groupState,
    assignor: group.assignorName ?? '',
    epoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    authorizedOperations: group.authorizedOperations,
    topology,
    members: group.members.map(member => {
      const streams = toStreamsMember(member, group.assignmentEpoch)
      return {
        memberId: member.memberId,
        instanceId: member.instanceId,
        clientId: member.clientId,
        host: member.clientHost,
        assignment: partitionsOf(streams.tasks.active),
        epoch: member.memberEpoch,
        target: partitionsOf(streams.targetTasks.active),
        isMigrating: member.isClassic,
        streams,
      }
    }),
  }
}

const flattenAssignment = (assignment: ConsumerOrShareGroup['members'][number]['assignment']) =>
  assignment.topicPartitions
    .flatMap(({ topicName: topic, partitions }) =>
      partitions.map(partition => ({ topic, partition })),
    )
    .toSorted(comparePartitions)

/**
 * Returns the partitions that a member must revoke (`givesUp`) and acquire (`waitsFor`) to reach
 * its target assignment. The field names appear in `groups describe --json`.
 */
export function pendingAssignmentChanges({
  assignment,
  target,
}: DescribedMember): Record<'givesUp' | 'waitsFor', AssignedPartition[]> {
  const [owned, targeted] = [assignment, target ?? assignment].map(
    each => new Set(each.map(toPartitionName)),
  )
  return {
    givesUp: assignment.filter(each => !targeted?.has(toPartitionName(each))),
    waitsFor: (target ?? []).filter(each => !owned?.has(toPartitionName(each))),
  }
}

/** Formats partitions as `orders:0,1;payments:3`, as Kafka's tools do. */
export const assignmentText = (partitions: readonly AssignedPartition[]): string =>
  [...Map.groupBy(partitions, ({ topic }) => topic)]
    .map(
      ([topic, topicPartitions]) =>
        `${topic}:${topicPartitions.map(({ partition }) => partition).join(',')}`,
    )
    .join(';')
