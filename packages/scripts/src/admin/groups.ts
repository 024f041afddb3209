import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import {
  RetriableError,
  type ClusterClient,
  type TopicMetadata,
  type AssignedPartition,
} from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { Refusal, refusalOf, throwIfRefused } from '../errors.ts'
import type { ResponseStatus } from '@trimaran/admin/client'
import { partitionsOfTopics } from '@trimaran/admin/partitions'
import { assignmentOf } from '@trimaran/admin/groups'

export interface ListedGroup {
  readonly groupId: string
  readonly protocolType: string
  readonly state: string
  readonly type: string
}

export interface DescribedMember {
  readonly memberId: string
  readonly instanceId: string
  readonly clientId: string
  readonly host: string
  readonly assignment: readonly AssignedPartition[]
}

export interface DescribedGroup {
  readonly groupId: string
  readonly state: string
  readonly assignor: string
  readonly coordinator: { readonly nodeId: number; readonly address: string }
  readonly members: readonly DescribedMember[]
}

/** Returns every group of every coordinator, by name. */
export async function listedGroups(client: ClusterClient): Promise<ListedGroup[]> {
  const { brokers } = await client.metadata([])
  const responses = await client.retry(() =>
    Promise.all(
      brokers.map(async ({ nodeId }) => {
        const response = await (await client.broker(nodeId)).request(apis.listGroups, {})
        checkOutcome(response)
        return response.groups
      }),
    ),
  )
  return responses
    .flat()
    .map(({ groupId, protocolType, groupState, groupType }) => ({
      groupId,
      protocolType,
      state: groupState || 'Unknown',
      type: groupType.replace(/^./, first => first.toUpperCase()) || 'Unknown',
    }))
    .toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1))
}

/** Returns the groups that kafka-consumer-groups shows: those of consumers, and those that only store offsets. */
export const consumerGroupsOf = (groups: readonly ListedGroup[]): ListedGroup[] =>
  groups.filter(({ protocolType }) => protocolType === 'consumer' || protocolType === '')

/** Throws a RetriableError if a repeated request may succeed, so that the client repeats it; otherwise a Refusal. */
export function checkOutcome(outcome: ResponseStatus): void {
  if (outcome.errorCode === errorCodes.NONE) return
  const refusal = refusalOf(outcome)
  throw errorInfo(outcome.errorCode).retriable ? new RetriableError(refusal.message, true) : refusal
}

/** Throws the refusal GROUP_ID_NOT_FOUND if there is no such group. */
export const describedGroup = (client: ClusterClient, groupId: string): Promise<DescribedGroup> =>
  client.retry(async () => {
    const coordinator = await client.coordinator(groupId)
    const { groups } = await coordinator.request(apis.describeGroups, { groups: [groupId] })
    const [group] = groups
    if (group === undefined || group.groupState === 'Dead')
      throw new Refusal(errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`)
    checkOutcome(group)
    const { protocolType } = group
    if (protocolType !== 'consumer' && protocolType !== '')
      throw new Error(`GroupId ${groupId} is not a consumer group (${protocolType}).`)
    const address = `${coordinator.host}:${coordinator.port}`
    const { brokers } = await client.metadata([])
    const nodeId = brokers.find(({ host, port }) => `${host}:${port}` === address)?.nodeId ?? -1
    return {
      groupId,
      state: group.groupState,
      assignor: group.protocolData,
      coordinator: { nodeId, address },
      members: group.members.map(member => ({
        memberId: member.memberId,
        instanceId: member.groupInstanceId ?? '',
        clientId: member.clientId,
        host: member.clientHost,
        assignment: assignmentOf(member.memberAssignment),
      })),
    }
  })

/** Throws a refusal if there is no such topic. */
export async function knownTopic(client: ClusterClient, name: string): Promise<TopicMetadata> {
  const [topic] = (await client.metadata([name])).topics
  if (topic === undefined) throw new Refusal(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  throwIfRefused(topic)
  return topic
}

/** Returns the partitions that `topic` or `topic:0,1` names. */
export async function partitionsNamed(
  client: ClusterClient,
  text: string,
): Promise<AssignedPartition[]> {
  const [topic = '', partitions] = text.split(':')
  if (partitions !== undefined) {
    return partitions.split(',').map(each => {
      const partition = /^\s*\d+\s*$/.test(each) ? Number(each) : -1
      if (partition < 0)
        throw new UsageError(`Invalid partition '${each}' specified in topic arg '${text}'`)
      return { topic, partition }
    })
  }
  return partitionsOfTopics([await knownTopic(client, topic)])
}
