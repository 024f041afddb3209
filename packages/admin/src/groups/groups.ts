/** Lists, describes and deletes groups, and removes their offsets and members. */
import { apis, errorCodes } from '@trimaran/protocol'
import type { ClusterClient, AssignedPartition, KafkaConnection } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { requireSuccess, retryUnlessSuccess, type ResponseStatus } from '../client.ts'
import {
  describeMemberships,
  groupTypes,
  type DescribedMember,
  type Membership,
} from './group-members.ts'
import { fetchLeaders, groupByTopic, type PartitionOutcome } from '../partitions.ts'

export interface ListedGroup {
  readonly groupId: string
  readonly protocolType: string
  /** The state and type are empty if the broker is too old to report them. */
  readonly state: string
  readonly type: string
  readonly coordinatorId: number
}

export interface DescribedGroup extends Membership {
  readonly coordinator: { readonly nodeId: number; readonly address: string }
}

/** Sends one ListGroups request to one coordinator. */
export async function requestGroups(
  coordinator: KafkaConnection,
  coordinatorId: number,
): Promise<ResponseStatus & { readonly groups: readonly ListedGroup[] }> {
  const response = await coordinator.request(apis.listGroups, {})
  const groups = response.groups.map(({ groupId, protocolType, groupState, groupType }) => ({
    groupId,
    protocolType,
    state: groupState,
    type: groupType,
    coordinatorId,
  }))
  return { errorCode: response.errorCode, groups }
}

/** Returns the groups of all coordinators, sorted by id. */
export const listGroups = (client: ClusterClient): Promise<ListedGroup[]> =>
  client.retry(async () => {
    const { brokers } = await client.metadata([])
    const lists = await Promise.all(
      brokers.map(async ({ nodeId }) => {
        const response = await requestGroups(await client.broker(nodeId), nodeId)
        retryUnlessSuccess(response)
        return response.groups
      }),
    )
    return lists.flat().toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1))
  })

/** Describes a group of any type; returns null if there is none. */
export const describeGroup = (
  client: ClusterClient,
  groupId: string,
): Promise<DescribedGroup | null> =>
  client.retry(async () => {
    const nodeId = await client.findCoordinator('group', groupId)
    const coordinator = await client.broker(nodeId)
    const address = `${coordinator.host}:${coordinator.port}`
    for (const type of groupTypes) {
      const [group] = await describeMemberships(coordinator, type, [groupId])
      if (group === undefined || group.errorCode === errorCodes.GROUP_ID_NOT_FOUND) continue
      retryUnlessSuccess(group)
      if (group.state === 'Dead') continue
      const members =
        type === 'streams' ? await omitAbsentPartitions(client, group.members) : group.members
      return { ...group, members, coordinator: { nodeId, address } }
    }
    return null
  })

/** The tasks of a streams group also cover partition numbers that a smaller topic lacks. */
async function omitAbsentPartitions(
  client: ClusterClient,
  members: readonly DescribedMember[],
): Promise<readonly DescribedMember[]> {
  const all = members.flatMap(({ assignment, target }) => [...assignment, ...(target ?? [])])
  if (all.length === 0) return members
  const leaders = await fetchLeaders(client, all)
  const exists = (each: AssignedPartition): boolean => leaders.has(toPartitionName(each))
  return members.map(member => ({
    ...member,
    assignment: member.assignment.filter(exists),
    target: member.target?.filter(exists) ?? null,
  }))
}

/** Resolves to the error code. */
export async function deleteGroup(client: ClusterClient, groupId: string): Promise<number> {
  const coordinator = await client.coordinator(groupId)
  const { results } = await coordinator.request(apis.deleteGroups, { groupsNames: [groupId] })
  return results[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
}

/** Deletes committed offsets. A group-level error is repeated for every partition. */
export async function deleteOffsets(
  client: ClusterClient,
  groupId: string,
  partitions: readonly AssignedPartition[],
): Promise<ResponseStatus & { readonly outcomes: PartitionOutcome[] }> {
  const coordinator = await client.coordinator(groupId)
  const { errorCode, topics } = await coordinator.request(apis.offsetDelete, {
    groupId,
    topics: groupByTopic(partitions, ({ partition }) => ({ partitionIndex: partition })),
  })
  if (errorCode !== errorCodes.NONE)
    return { errorCode, outcomes: partitions.map(each => ({ ...each, errorCode })) }
  const outcomes = topics.flatMap(({ name, partitions: partitionResults }) =>
    partitionResults.map(each => ({
      topic: name,
      partition: each.partitionIndex,
      errorCode: each.errorCode,
    })),
  )
  return { errorCode, outcomes }
}

/** Removes all members without waiting for their sessions to time out. */
export async function removeMembers(
  client: ClusterClient,
  { groupId, type, members }: DescribedGroup,
): Promise<void> {
  const coordinator = await client.coordinator(groupId)
  if (type === 'streams') {
    // LeaveGroup does not apply to a streams group, whose members leave with a heartbeat.
    for (const { memberId, instanceId } of members) {
      const request = streamsLeaveRequest(groupId, memberId, instanceId)
      const response = await coordinator.request(apis.streamsGroupHeartbeat, request)
      if (response.errorCode !== errorCodes.UNKNOWN_MEMBER_ID)
        requireSuccess({ ...response, groupId })
    }
    return
  }
  const leaving = members.map(({ memberId, instanceId }) => ({
    memberId,
    groupInstanceId: instanceId,
  }))
  const request = { groupId, memberId: '', members: leaving }
  requireSuccess({ ...(await coordinator.request(apis.leaveGroup, request)), groupId })
}

const streamsLeaveRequest = (groupId: string, memberId: string, instanceId: string | null) => ({
  groupId,
  memberId,
  instanceId,
  memberEpoch: -1,
  endpointInformationEpoch: -1,
  shutdownApplication: false,
  rackId: null,
  rebalanceTimeoutMs: -1,
  topology: null,
  activeTasks: null,
  standbyTasks: null,
  warmupTasks: null,
  processId: null,
  userEndpoint: null,
  clientTags: null,
  taskOffsets: null,
  taskEndOffsets: null,
})
