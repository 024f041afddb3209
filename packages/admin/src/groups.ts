import {
  apis,
  errorCodes,
  decodeVersioned,
  consumerProtocolAssignment,
  ProtocolError,
  type IncomingResponseOf,
} from '@trimaran/protocol'
import type { ClusterClient, AssignedPartition } from '@trimaran/client'
import { requireSuccess, retryUnlessSuccess, type ResponseStatus } from './client.ts'
import { byPartition, byTopic, type PartitionOutcome } from './partitions.ts'

export interface ListedGroup {
  readonly groupId: string
  readonly protocolType: string
  /** The state and the type are empty if the broker is too old to tell them. */
  readonly state: string
  readonly type: string
  readonly coordinatorId: number
}

export interface DescribedMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly assignment: readonly AssignedPartition[]
}

export interface DescribedGroup {
  readonly groupId: string
  readonly protocolType: string
  readonly state: string
  readonly assignor: string
  readonly coordinator: { readonly nodeId: number; readonly address: string }
  readonly members: readonly DescribedMember[]
}

/** Groups that only store offsets count too. Those of Connect, Schema Registry and others assign no partitions. */
export const isOfConsumers = ({ protocolType }: { readonly protocolType: string }): boolean =>
  protocolType === 'consumer' || protocolType === ''

/** Returns every group of every coordinator, by name. */
export const listGroups = (client: ClusterClient): Promise<ListedGroup[]> =>
  client.retry(async () => {
    const { brokers } = await client.metadata([])
    const lists = await Promise.all(
      brokers.map(async ({ nodeId }) => {
        const response = await (await client.broker(nodeId)).request(apis.listGroups, {})
        retryUnlessSuccess(response)
        return response.groups.map(({ groupId, protocolType, groupState, groupType }) => ({
          groupId,
          protocolType,
          state: groupState,
          type: groupType,
          coordinatorId: nodeId,
        }))
      }),
    )
    return lists.flat().toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1))
  })

/** Returns null if there is no such group. */
export const describeGroup = (
  client: ClusterClient,
  groupId: string,
): Promise<DescribedGroup | null> =>
  client.retry(async () => {
    const nodeId = await client.findCoordinator('group', groupId)
    const coordinator = await client.broker(nodeId)
    const { groups } = await coordinator.request(apis.describeGroups, { groups: [groupId] })
    const [group] = groups
    if (group === undefined || group.errorCode === errorCodes.GROUP_ID_NOT_FOUND) return null
    retryUnlessSuccess(group)
    if (group.groupState === 'Dead') return null
    return {
      groupId,
      protocolType: group.protocolType,
      state: group.groupState,
      assignor: group.protocolData,
      coordinator: { nodeId, address: `${coordinator.host}:${coordinator.port}` },
      members: membersOf(group),
    }
  })

export const membersOf = (
  group: IncomingResponseOf<typeof apis.describeGroups>['groups'][number],
): DescribedMember[] =>
  group.members.map(member => ({
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    host: member.clientHost,
    assignment: isOfConsumers(group) ? assignmentOf(member.memberAssignment) : [],
  }))

/** A group's leader may assign any bytes, and one such group must not end the list of all. */
function assignmentOf(encoded: Uint8Array): AssignedPartition[] {
  if (encoded.length === 0) return []
  try {
    return decodeVersioned(consumerProtocolAssignment, encoded)
      .assignedPartitions.flatMap(({ topic, partitions }) =>
        partitions.map(partition => ({ topic, partition })),
      )
      .toSorted(byPartition)
  } catch (error) {
    if (error instanceof ProtocolError) return []
    throw error
  }
}

/** Resolves to the error code. */
export async function deleteGroup(client: ClusterClient, groupId: string): Promise<number> {
  const coordinator = await client.coordinator(groupId)
  const { results } = await coordinator.request(apis.deleteGroups, { groupsNames: [groupId] })
  return results[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
}

/** Forgets committed offsets. If the group as a whole is refused, so is each of the partitions. */
export async function deleteOffsets(
  client: ClusterClient,
  groupId: string,
  partitions: readonly AssignedPartition[],
): Promise<ResponseStatus & { readonly outcomes: PartitionOutcome[] }> {
  const coordinator = await client.coordinator(groupId)
  const { errorCode, topics } = await coordinator.request(apis.offsetDelete, {
    groupId,
    topics: byTopic(partitions, ({ partition }) => ({ partitionIndex: partition })),
  })
  if (errorCode !== errorCodes.NONE)
    return { errorCode, outcomes: partitions.map(each => ({ ...each, errorCode })) }
  const outcomes = topics.flatMap(({ name, partitions: told }) =>
    told.map(each => ({ topic: name, partition: each.partitionIndex, errorCode: each.errorCode })),
  )
  return { errorCode, outcomes }
}

/** Removes all members, without waiting until their sessions end. */
export async function removeMembers(
  client: ClusterClient,
  { groupId, members }: DescribedGroup,
): Promise<void> {
  const coordinator = await client.coordinator(groupId)
  const leaving = members.map(({ memberId, instanceId }) => ({
    memberId,
    groupInstanceId: instanceId,
  }))
  const request = { groupId, memberId: '', members: leaving }
  requireSuccess({ ...(await coordinator.request(apis.leaveGroup, request)), groupId })
}
