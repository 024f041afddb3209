import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata, AssignedPartition } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import {
  describeGroup,
  isOfConsumers,
  listGroups,
  type DescribedGroup,
  type ListedGroup,
} from '@trimaran/admin/groups'
import { partitionsOfTopics } from '@trimaran/admin/partitions'
import { Refusal, throwIfRefused } from '../errors.ts'

/** Returns every group, with its state and its type as Kafka's tools spell them. */
export const listedGroups = async (client: ClusterClient): Promise<ListedGroup[]> =>
  (await listGroups(client)).map(group => ({
    ...group,
    state: group.state || 'Unknown',
    type: group.type.replace(/^./, first => first.toUpperCase()) || 'Unknown',
  }))

/** Returns null if there is no such group, and throws for a group that is not one of consumers. */
export async function consumerGroup(
  client: ClusterClient,
  groupId: string,
): Promise<DescribedGroup | null> {
  const group = await describeGroup(client, groupId)
  if (group === null || isOfConsumers(group)) return group
  throw new Error(`GroupId ${groupId} is not a consumer group (${group.protocolType}).`)
}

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
  const [topic = '', partitions] = text.split(/:(.*)/s)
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
