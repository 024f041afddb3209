/** Helpers shared by the scripts for consumer, share and streams groups. */
import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata, AssignedPartition } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { isConsumerGroup } from '@trimaran/admin/group-members'
import {
  describeGroup,
  listGroups,
  type DescribedGroup,
  type ListedGroup,
} from '@trimaran/admin/groups'
import { partitionsOfTopics } from '@trimaran/admin/partitions'
import { KafkaApiError, throwIfError } from '../errors.ts'
import type { ScriptOptions } from '../options.ts'

/** Returns every group, with its state and its type as Kafka's tools spell them. */
export const listGroupsForDisplay = async (client: ClusterClient): Promise<ListedGroup[]> =>
  (await listGroups(client)).map(group => ({
    ...group,
    state: group.state || 'Unknown',
    type: group.type.replace(/^./, first => first.toUpperCase()) || 'Unknown',
  }))

/** Returns null if the group does not exist, and throws if it is not a consumer group. */
export const describeConsumerGroup = async (
  client: ClusterClient,
  groupId: string,
): Promise<DescribedGroup | null> => checkConsumerGroup(await describeGroup(client, groupId))

/** Also accepts a streams group, whose offsets Kafka's tools reset like those of consumers. */
export async function describeCommittingGroup(
  client: ClusterClient,
  groupId: string,
): Promise<DescribedGroup | null> {
  const group = await describeGroup(client, groupId)
  return group?.type === 'streams' ? group : checkConsumerGroup(group)
}

export async function requireStreamsGroup(
  client: ClusterClient,
  groupId: string,
): Promise<DescribedGroup> {
  const group = await describeGroup(client, groupId)
  if (group?.type === 'streams') return group
  const problem = group === null ? 'not found' : 'is not a streams group'
  throw new KafkaApiError(errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} ${problem}.`)
}

function checkConsumerGroup(group: DescribedGroup | null): DescribedGroup | null {
  if (group === null || isConsumerGroup(group)) return group
  const { groupId } = group
  if (group.type !== 'classic')
    throw new KafkaApiError(
      errorCodes.GROUP_ID_NOT_FOUND,
      `Group ${groupId} is not a consumer group.`,
    )
  throw new Error(`GroupId ${groupId} is not a consumer group (${group.protocolType}).`)
}

/** @throws KafkaApiError if the topic does not exist */
export async function requireTopic(client: ClusterClient, name: string): Promise<TopicMetadata> {
  const [topic] = (await client.metadata([name])).topics
  if (topic === undefined) throw new KafkaApiError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  throwIfError(topic)
  return topic
}

/** Returns the partitions that `topic` or `topic:0,1` names. */
export async function resolveTopicPartitions(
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
  return partitionsOfTopics([await requireTopic(client, topic)])
}

/**
 * Parses a comma-separated filter case-insensitively against `validValues`. Returns null if it is
 * not set.
 */
export function parseListFilter(
  options: ScriptOptions,
  name: string,
  validValues: string,
): readonly string[] | null {
  const text = options.value(name)
  if (text === undefined || text === '') return null
  return text.split(',').map(word => {
    const found = validValues
      .split(',')
      .find(each => each.toLowerCase() === word.trim().toLowerCase())
    if (found !== undefined) return found
    throw new UsageError(
      `Invalid ${name} list '${text}'. Valid ${name}s are: ${validValues.replaceAll(',', ', ')}`,
    )
  })
}

/** Kafka's group tools print errors on stdout. */
export function printError(message: string, stream: NodeJS.WriteStream = process.stdout): void {
  stream.write(`\nError: ${printable(message)}\n`)
}

export const quoteGroupIds = (groupIds: readonly string[]): string =>
  `'${groupIds.map(printable).join("', '")}'`

export function printDeletions(
  kind: 'consumer' | 'share' | 'streams',
  outcomes: readonly { readonly groupId: string; readonly failure: string | null }[],
): void {
  const deleted = outcomes.filter(each => each.failure === null).map(({ groupId }) => groupId)
  if (deleted.length === outcomes.length)
    return printLine(
      `Deletion of requested ${kind} groups (${quoteGroupIds(deleted)}) was successful.`,
    )
  printLine(`\nError: Deletion of some ${kind} groups failed:`)
  for (const { groupId, failure } of outcomes)
    if (failure !== null)
      printLine(
        `* Group ${quoteGroupIds([groupId])} could not be deleted due to: ${printable(failure)}`,
      )
  const end = kind === 'streams' ? '.' : ''
  if (deleted.length > 0)
    printLine(`\nThese ${kind} groups were deleted successfully: ${quoteGroupIds(deleted)}${end}`)
}
