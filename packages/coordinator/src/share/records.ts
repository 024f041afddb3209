/**
 * Share group records in `__consumer_offsets` (key types 10 to 15). A null value is a tombstone.
 */
import type { TopicId } from '@trimaran/common'
import {
  shareGroupCurrentMemberAssignmentRecord as currentSchema,
  shareGroupMemberMetadataRecord as memberSchema,
  shareGroupMetadataRecord as epochSchema,
  shareGroupStatePartitionMetadataRecord as stateSchema,
  shareGroupTargetAssignmentMemberRecord as targetSchema,
  shareGroupTargetAssignmentMetadataRecord as targetEpochSchema,
} from '@trimaran/protocol'
import type { Partitions } from '../modern/target.ts'
import type { EncodedRecord } from '../shard/stored-state.ts'

export interface ShareMember {
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[]
}

export interface GroupEpoch {
  readonly epoch: number
  readonly metadataHash: number
}

export interface TargetEpoch {
  readonly assignmentEpoch: number
  readonly assignmentTimestamp: number
}

/** The assignment last sent to a member. */
export interface CurrentAssignment {
  readonly memberEpoch: number
  /** The last epoch that the member is known to have received; 0 if there is none. */
  readonly previousMemberEpoch: number
  readonly assigned: Partitions
}

/** The partitions of one topic that have, or may have, share state for the group. */
export interface TopicState {
  readonly name: string
  readonly initializing: readonly number[]
  /** Only these partitions are assigned. */
  readonly initialized: readonly number[]
  /** A topic that is being deleted has no partitions in either list. */
  readonly isDeleting: boolean
}
export type TopicStates = ReadonlyMap<TopicId, TopicState>

/** A record whose key is the group ID. */
interface GroupKeyedRecord<Kind, Value> {
  readonly kind: Kind
  readonly groupId: string
  readonly value: Value | null
}
/** A record whose key is the group ID and a member ID. */
interface MemberKeyedRecord<Kind, Value> extends GroupKeyedRecord<Kind, Value> {
  readonly memberId: string
}

export type ShareRecord =
  | MemberKeyedRecord<'shareMember', ShareMember>
  | GroupKeyedRecord<'shareEpoch', GroupEpoch>
  | GroupKeyedRecord<'shareTargetEpoch', TargetEpoch>
  | MemberKeyedRecord<'shareTarget', Partitions>
  | MemberKeyedRecord<'shareCurrent', CurrentAssignment>
  | GroupKeyedRecord<'shareTopics', TopicStates>

/**
 * Share group members never revoke or wait for partitions, so their stored state is always STABLE.
 */
const stable = 0

export interface TopicPartitions {
  readonly topicId: TopicId
  readonly partitions: readonly number[]
}

export const toTopicPartitions = (partitions: Partitions): TopicPartitions[] =>
  Array.from(partitions, ([topicId, each]) => ({ topicId, partitions: each }))

export const sortedUnique = (numbers: Iterable<number>): number[] =>
  [...new Set(numbers)].sort((a, b) => a - b)

export const sortedNames = (names: readonly string[]): string[] => [...new Set(names)].sort()

const toPartitionMap = (list: readonly TopicPartitions[]): Partitions =>
  new Map(
    list
      .filter(({ partitions }) => partitions.length > 0)
      .map(({ topicId, partitions }) => [topicId, sortedUnique(partitions)]),
  )

export function encodeShareRecord(record: ShareRecord): EncodedRecord {
  switch (record.kind) {
    case 'shareMember':
      return {
        key: memberSchema.encodeKey(record),
        value: record.value && memberSchema.encodeValue(record.value),
      }
    case 'shareEpoch':
      return {
        key: epochSchema.encodeKey(record),
        value: record.value && epochSchema.encodeValue(record.value),
      }
    case 'shareTargetEpoch':
      return {
        key: targetEpochSchema.encodeKey(record),
        value: record.value && targetEpochSchema.encodeValue(record.value),
      }
    case 'shareTarget':
      return {
        key: targetSchema.encodeKey(record),
        value:
          record.value &&
          targetSchema.encodeValue({ topicPartitions: toTopicPartitions(record.value) }),
      }
    case 'shareCurrent':
      return {
        key: currentSchema.encodeKey(record),
        value: record.value && encodeCurrent(record.value),
      }
    case 'shareTopics':
      return {
        key: stateSchema.encodeKey(record),
        value: record.value && encodeTopics(record.value),
      }
    default:
      return record satisfies never
  }
}

const encodeCurrent = ({ assigned, ...epochs }: CurrentAssignment): Uint8Array =>
  currentSchema.encodeValue({
    ...epochs,
    state: stable,
    assignedPartitions: toTopicPartitions(assigned),
  })

function encodeTopics(topics: TopicStates): Uint8Array {
  const all = Array.from(topics, ([topicId, topic]) => ({
    ...topic,
    topicId,
    topicName: topic.name,
  }))
  const topicsWith = (list: 'initializing' | 'initialized') =>
    all
      .filter(topic => topic[list].length > 0)
      .map(topic => ({ ...topic, partitions: topic[list] }))
  return stateSchema.encodeValue({
    initializingTopics: topicsWith('initializing'),
    initializedTopics: topicsWith('initialized'),
    deletingTopics: all.filter(({ isDeleting }) => isDeleting),
  })
}

/** Throws ProtocolError. */
export function decodeShareRecord(key: Uint8Array, value: Uint8Array | null): ShareRecord | null {
  switch (key[1]) {
    case memberSchema.type:
      return {
        kind: 'shareMember',
        ...memberSchema.decodeKey(key),
        value: value && decodeMember(value),
      }
    case epochSchema.type:
      return {
        kind: 'shareEpoch',
        ...epochSchema.decodeKey(key),
        value: value && epochSchema.decodeValue(value),
      }
    case targetEpochSchema.type:
      return {
        kind: 'shareTargetEpoch',
        ...targetEpochSchema.decodeKey(key),
        value: value && targetEpochSchema.decodeValue(value),
      }
    case targetSchema.type:
      return {
        kind: 'shareTarget',
        ...targetSchema.decodeKey(key),
        value: value && toPartitionMap(targetSchema.decodeValue(value).topicPartitions),
      }
    case currentSchema.type:
      return {
        kind: 'shareCurrent',
        ...currentSchema.decodeKey(key),
        value: value && decodeCurrent(value),
      }
    case stateSchema.type:
      return {
        kind: 'shareTopics',
        ...stateSchema.decodeKey(key),
        value: value && decodeTopics(value),
      }
    default:
      return null
  }
}

function decodeMember(bytes: Uint8Array): ShareMember {
  const member = memberSchema.decodeValue(bytes)
  return { ...member, subscribedTopicNames: sortedNames(member.subscribedTopicNames) }
}

function decodeCurrent(bytes: Uint8Array): CurrentAssignment {
  const { memberEpoch, previousMemberEpoch, assignedPartitions } = currentSchema.decodeValue(bytes)
  return { memberEpoch, previousMemberEpoch, assigned: toPartitionMap(assignedPartitions) }
}

export const emptyTopicState = (name: string): TopicState => ({
  name,
  initializing: [],
  initialized: [],
  isDeleting: false,
})

function decodeTopics(bytes: Uint8Array): TopicStates {
  const { initializingTopics, initializedTopics, deletingTopics } = stateSchema.decodeValue(bytes)
  const topics = new Map<TopicId, TopicState>()
  for (const { topicId, topicName, partitions } of initializingTopics)
    topics.set(topicId, { ...emptyTopicState(topicName), initializing: sortedUnique(partitions) })
  for (const { topicId, topicName, partitions } of initializedTopics) {
    const topic = topics.get(topicId) ?? emptyTopicState(topicName)
    topics.set(topicId, { ...topic, initialized: sortedUnique(partitions) })
  }
  for (const { topicId, topicName } of deletingTopics)
    topics.set(topicId, { ...emptyTopicState(topicName), isDeleting: true })
  return topics
}
