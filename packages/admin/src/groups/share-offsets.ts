/**
 * Reads and changes the offsets of share groups. Every record before the start offset has been
 * acknowledged or archived. Later records may have been too, because they are acknowledged
 * individually.
 */
import type { AssignedPartition, ClusterClient, KafkaConnection } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { requireSuccess, retryUnlessSuccess, type ResponseStatus } from '../client.ts'
import { comparePartitions, groupByTopic } from '../partitions.ts'

export interface ShareOffset extends AssignedPartition {
  /** The start offset and its leader epoch are null until the group has stored its position. */
  readonly offset: number | null
  readonly leaderEpoch: number | null
  /** The records that are neither accepted nor archived. */
  readonly lag: number | null
}

export interface ShareOffsets extends ResponseStatus {
  readonly groupId: string
  readonly offsets: readonly ShareOffset[]
}

const nullIfNegative = (value: number): number | null => (value < 0 ? null : value)

export async function describeShareOffsets(
  coordinator: KafkaConnection,
  groupIds: readonly string[],
): Promise<ShareOffsets[]> {
  const request = { groups: groupIds.map(groupId => ({ groupId, topics: null })) }
  const { groups } = await coordinator.request(apis.describeShareGroupOffsets, request)
  return groups.map(({ groupId, errorCode, errorMessage, topics }) => ({
    groupId,
    errorMessage,
    // An offset that is temporarily unavailable must not look like one that does not exist.
    errorCode:
      errorCode ||
      (topics.flatMap(each => each.partitions).find(isTransientFailure)?.errorCode ??
        errorCodes.NONE),
    offsets: topics
      .flatMap(({ topicName: topic, partitions }) =>
        partitions.map(each => ({
          topic,
          partition: each.partitionIndex,
          offset: nullIfNegative(each.startOffset),
          leaderEpoch: nullIfNegative(each.leaderEpoch),
          lag: nullIfNegative(each.lag),
        })),
      )
      .toSorted(comparePartitions),
  }))
}

const isTransientFailure = ({ errorCode }: ResponseStatus): boolean =>
  errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS ||
  errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE ||
  errorCode === errorCodes.NOT_COORDINATOR

/** Returns every partition for which the group has state. */
export const fetchShareOffsets = (
  client: ClusterClient,
  groupId: string,
): Promise<readonly ShareOffset[]> =>
  client.retry(async () => {
    const [group] = await describeShareOffsets(await client.coordinator(groupId), [groupId])
    if (group === undefined || group.errorCode === errorCodes.GROUP_ID_NOT_FOUND) return []
    retryUnlessSuccess(group)
    return group.offsets
  })

/**
 * Sets the start offsets, creating the group if needed. The coordinator rejects this while the
 * group has members.
 */
export const alterShareOffsets = (
  client: ClusterClient,
  groupId: string,
  offsets: readonly (AssignedPartition & { readonly offset: number })[],
): Promise<void> =>
  client.retry(async () => {
    const topics = groupByTopic(offsets, ({ partition, offset }) => ({
      partitionIndex: partition,
      startOffset: offset,
    })).map(({ name, partitions }) => ({ topicName: name, partitions }))
    const coordinator = await client.coordinator(groupId)
    const response = await coordinator.request(apis.alterShareGroupOffsets, { groupId, topics })
    retryUnlessSuccess({ ...response, groupId })
    for (const { topicName: topic, partitions } of response.responses)
      for (const each of partitions)
        (isTransientFailure(each) ? retryUnlessSuccess : requireSuccess)({ ...each, topic })
  })

/** Deletes the group's offsets for these topics. A group-level error is repeated for each topic. */
export async function deleteShareOffsets(
  client: ClusterClient,
  groupId: string,
  topics: readonly string[],
): Promise<{ errorCode: number; outcomes: { topic: string; errorCode: number }[] }> {
  const coordinator = await client.coordinator(groupId)
  const { errorCode, responses } = await coordinator.request(apis.deleteShareGroupOffsets, {
    groupId,
    topics: topics.map(topicName => ({ topicName })),
  })
  const outcomes =
    errorCode === errorCodes.NONE
      ? responses.map(each => ({ topic: each.topicName, errorCode: each.errorCode }))
      : topics.map(topic => ({ topic, errorCode }))
  return { errorCode, outcomes }
}
