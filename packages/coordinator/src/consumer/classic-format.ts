/**
 * Converts between consumer group state and the subscription and assignment bytes of JoinGroup and
 * SyncGroup.
 */
import { emptyBytes } from '@trimaran/common'
import {
  type ConsumerAssignment,
  type ConsumerSubscription,
  decodeConsumerAssignment,
  decodeConsumerSubscription,
  encodeConsumerAssignment,
  ProtocolError,
  Reader,
} from '@trimaran/protocol'
import { storedStringLengthMax } from '../config.ts'
import type { Member } from '../group/member.ts'
import type { Partitions } from '../modern/target.ts'
import type { TopicsView } from '../modern/topics.ts'
import { type MemberMetadata, sortedNames, type TopicPartitions } from './member.ts'

const assignmentVersionMax = 3

function tryDecode<T>(decode: (bytes: Uint8Array) => T, bytes: Uint8Array): T | null {
  try {
    return decode(bytes)
  } catch (error) {
    if (error instanceof ProtocolError) return null
    throw error
  }
}

/** Converts topic names to IDs, omitting topics and partitions that do not exist. */
export const byTopicId = (
  named: ConsumerSubscription['ownedPartitions'],
  topics: TopicsView,
): TopicPartitions =>
  named.flatMap(({ topic: name, partitions }) => {
    const topic = topics.byName(name)
    if (topic === undefined) return []
    return [
      {
        topicId: topic.id,
        partitions: partitions.filter(each => each >= 0 && each < topic.partitionCount),
      },
    ]
  })

type ClassicMember = Pick<
  Member,
  | 'groupInstanceId'
  | 'clientId'
  | 'clientHost'
  | 'sessionTimeoutMs'
  | 'rebalanceTimeoutMs'
  | 'protocols'
>

/**
 * Decodes the subscription in the member's first protocol. Returns null if it is malformed or too
 * large to store.
 */
export function readClassicMember(
  member: ClassicMember,
  topics: TopicsView,
): { readonly memberMetadata: MemberMetadata; readonly reported: TopicPartitions } | null {
  const {
    groupInstanceId: instanceId,
    clientId,
    clientHost,
    sessionTimeoutMs,
    rebalanceTimeoutMs,
    protocols,
  } = member
  const subscription = tryDecode(decodeConsumerSubscription, protocols[0]?.metadata ?? emptyBytes)
  if (subscription === null) return null
  const rackId = subscription.rackId || null
  if ([rackId ?? '', ...subscription.topics].some(text => text.length > storedStringLengthMax))
    return null
  return {
    memberMetadata: {
      instanceId,
      rackId,
      clientId,
      clientHost,
      topicNames: sortedNames(subscription.topics),
      pattern: '',
      rebalanceTimeoutMs,
      assignor: null,
      classic: { sessionTimeoutMs, protocols },
    },
    reported: byTopicId(subscription.ownedPartitions, topics),
  }
}

/** A group leader may send an empty assignment. Returns null if the bytes are malformed. */
export const readAssignment = (bytes: Uint8Array): ConsumerAssignment | null =>
  bytes.length === 0
    ? { assignedPartitions: [], userData: null }
    : tryDecode(decodeConsumerAssignment, bytes)

/** Encodes the partitions in the version of the member's own subscription. */
export function encodeAssignment(
  { classic }: MemberMetadata,
  partitions: Partitions,
  topics: TopicsView,
): Uint8Array {
  const assignedPartitions = [...partitions].flatMap(([topicId, each]) => {
    const topic = topics.byId(topicId)?.name
    return topic === undefined ? [] : [{ topic, partitions: each }]
  })
  const version =
    tryDecode(bytes => new Reader(bytes).int16(), classic?.protocols[0]?.metadata ?? emptyBytes) ??
    0
  return encodeConsumerAssignment(
    { assignedPartitions, userData: null },
    Math.max(0, Math.min(version, assignmentVersionMax)),
  )
}
