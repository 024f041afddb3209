import { type LeaderEpoch, type Offset, type TopicId, zeroUuid } from '@trimaran/common'
import {
  decodeConsumerOffsetsKey,
  decodeGroupMetadataValue,
  decodeOffsetCommitValue,
  encodeBatch,
  encodeGroupMetadataKey,
  encodeGroupMetadataValue,
  encodeOffsetCommitKey,
  encodeOffsetCommitValue,
  ProtocolError,
  Reader,
  type RecordToEncode,
  type Writer,
} from '@trimaran/protocol'
import type { ModernRecord } from '../modern/group-type.ts'
import { typeOfKey, typeOfRecord } from '../modern/group-types.ts'
import type { EncodedRecord, RecordProducer } from '../shard/stored-state.ts'

/** One record of `__consumer_offsets`. A null value is a tombstone. */
export type GroupRecord =
  | OffsetRecord
  | { readonly kind: 'group'; readonly groupId: string; readonly value: GroupMetadata | null }
  | ModernRecord

export interface OffsetRecord {
  readonly kind: 'offset'
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  readonly value: CommittedOffset | null
}

export interface CommittedOffset {
  readonly offset: Offset
  /** −1 if the client sent no epoch. */
  readonly leaderEpoch: LeaderEpoch
  readonly metadata: string
  readonly commitTimestampMs: number
  /** −1 if the broker's retention applies. Only OffsetCommit v2 to v4 can set a retention time. */
  readonly expireTimestampMs: number
  /** Distinguishes a deleted topic from a new one with the same name. Absent in old records. */
  readonly topicId?: TopicId | undefined
}

export interface GroupMetadata {
  readonly protocolType: string
  readonly generation: number
  /** Null if the group is empty. */
  readonly protocolName: string | null
  readonly leader: string | null
  readonly currentStateTimestampMs: number
  /**
   * If no member has an assignment, the generation has started but its assignment was not stored
   * yet.
   */
  readonly members: readonly MemberRecord[]
}
export interface MemberRecord {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Old records have −1, which stands for the session timeout. */
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  /** Metadata of the selected protocol. */
  readonly subscription: Uint8Array
  readonly assignment: Uint8Array
}

/**
 * Encodes one uncompressed batch. With a producer it belongs to that producer's transaction, and
 * has no sequence.
 */
export function encodeGroupBatch(
  records: readonly RecordToEncode[],
  producer?: RecordProducer,
): Uint8Array {
  return encodeBatch({
    records,
    producerId: producer?.producerId ?? -1,
    producerEpoch: producer?.producerEpoch ?? -1,
    isTransactional: producer !== undefined,
    isShortLived: true,
  })
}

/** Offsets that are encoded with a `sharedWriter` are views of its buffer. */
export function encodeGroupRecord(record: GroupRecord, sharedWriter?: Writer): EncodedRecord {
  switch (record.kind) {
    case 'offset':
      return {
        key: encodeOffsetCommitKey(record.groupId, record.topic, record.partition, sharedWriter),
        value: record.value === null ? null : encodeOffset(record.value, sharedWriter),
      }
    case 'group':
      return {
        key: encodeGroupMetadataKey(record.groupId),
        value: record.value === null ? null : encodeGroup(record.value),
      }
    default:
      return typeOfRecord(record).encode(record)
  }
}

function encodeOffset(committed: CommittedOffset, sharedWriter?: Writer): Uint8Array {
  const { offset, leaderEpoch, metadata, expireTimestampMs, topicId } = committed
  const value = {
    offset,
    leaderEpoch,
    metadata,
    commitTimestamp: committed.commitTimestampMs,
    expireTimestamp: expireTimestampMs,
    topicId: topicId ?? zeroUuid,
  }
  // Only version 1 has an expiry time, and only clients too old for leader epochs request one. Only
  // version 4 has a topic ID.
  const version = expireTimestampMs >= 0 ? 1 : topicId === undefined ? 3 : 4
  return encodeOffsetCommitValue(value, version, sharedWriter)
}

function encodeGroup(value: GroupMetadata): Uint8Array {
  return encodeGroupMetadataValue({
    protocolType: value.protocolType,
    generation: value.generation,
    protocol: value.protocolName,
    leader: value.leader,
    currentStateTimestamp: value.currentStateTimestampMs,
    members: value.members.map(member => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: member.subscription,
      assignment: member.assignment,
    })),
  })
}

/** Returns null for records of unsupported group types, which are ignored. Throws ProtocolError. */
export function decodeGroupRecord(key: Uint8Array, value: Uint8Array | null): GroupRecord | null {
  const type = typeOfKey(new Reader(key).int16())
  if (type !== undefined) return type.decode(key, value)
  const decoded = decodeConsumerOffsetsKey(key)
  switch (decoded.kind) {
    case 'offsetCommit': {
      const { group: groupId, topic, partition } = decoded
      return {
        kind: 'offset',
        groupId,
        topic,
        partition,
        value: value === null ? null : decodeOffset(value),
      }
    }
    case 'groupMetadata':
      return {
        kind: 'group',
        groupId: decoded.group,
        value: value === null ? null : decodeGroup(value),
      }
    default:
      return null
  }
}

function decodeOffset(bytes: Uint8Array): CommittedOffset {
  const value = decodeOffsetCommitValue(bytes)
  return {
    offset: value.offset as Offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: value.expireTimestamp,
    ...(value.topicId === zeroUuid ? {} : { topicId: value.topicId }),
  }
}

function decodeGroup(bytes: Uint8Array): GroupMetadata {
  const value = decodeGroupMetadataValue(bytes)
  const instanceIds = value.members.flatMap(member => member.groupInstanceId ?? [])
  if (hasDuplicates(value.members.map(member => member.memberId)) || hasDuplicates(instanceIds)) {
    throw new ProtocolError('a group record has a duplicate member')
  }
  return {
    protocolType: value.protocolType,
    generation: value.generation,
    protocolName: value.protocol,
    leader: value.leader,
    currentStateTimestampMs: value.currentStateTimestamp,
    members: value.members.map(member => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeout,
      sessionTimeoutMs: member.sessionTimeout,
      // Copy the bytes, because a view would retain the entire read buffer.
      subscription: member.subscription.slice(),
      assignment: member.assignment.slice(),
    })),
  }
}

const hasDuplicates = (names: readonly string[]): boolean => new Set(names).size !== names.length
