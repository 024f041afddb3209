/**
 * The records of a consumer group in `__consumer_offsets`, in Kafka's format. A null value is a
 * tombstone.
 */
import {
  consumerGroupCurrentMemberAssignmentRecord as currentAssignmentSchema,
  consumerGroupMemberMetadataRecord as memberSchema,
  consumerGroupMetadataRecord as epochSchema,
  consumerGroupPartitionMetadataRecord as legacySchema,
  consumerGroupRegularExpressionRecord as patternSchema,
  consumerGroupTargetAssignmentMemberRecord as targetSchema,
  consumerGroupTargetAssignmentMetadataRecord as targetEpochSchema,
  Reader,
  type RecordValueOf,
} from '@trimaran/protocol'
import type { Partitions } from '../modern/target.ts'
import type { EncodedRecord } from '../shard/stored-state.ts'
import {
  type CurrentAssignment,
  type MemberState,
  type OwnedPartitions,
  OwnedPartitionsBuilder,
} from '../reconciliation/current-assignment.ts'
import type { GroupEpoch, KeyedRecord, TargetEpoch } from '../reconciliation/reconciling-group.ts'
import { type MemberMetadata, sortedNames, toTopicPartitions } from './member.ts'

export interface ResolvedPattern {
  /** Sorted. */
  readonly topicNames: readonly string[]
  /** The `TopicsView.version` against which the pattern was resolved. */
  readonly version: number
  readonly timestampMs: number
}

export type ConsumerRecord =
  | KeyedRecord<'consumerEpoch', GroupEpoch>
  | KeyedRecord<'consumerTargetEpoch', TargetEpoch>
  | KeyedRecord<'consumerMember', MemberMetadata>
  | KeyedRecord<'consumerTarget', Partitions>
  | KeyedRecord<'consumerCurrentAssignment', CurrentAssignment>
  | KeyedRecord<'consumerPattern', ResolvedPattern>
  /** Kafka wrote this record before 4.1. It is kept only so that it is deleted with its group. */
  | KeyedRecord<'consumerLegacy', Uint8Array>

const states: readonly MemberState[] = ['stable', 'unrevoked', 'unreleased']
const unknownStateCode = 127

export function encodeConsumerRecord(record: ConsumerRecord): EncodedRecord {
  const { kind, groupId, key: memberId, value } = record
  switch (kind) {
    case 'consumerEpoch':
      return {
        key: epochSchema.encodeKey({ groupId }),
        value: value && epochSchema.encodeValue(value),
      }
    case 'consumerTargetEpoch':
      return {
        key: targetEpochSchema.encodeKey({ groupId }),
        value:
          value &&
          targetEpochSchema.encodeValue({
            assignmentEpoch: value.epoch,
            assignmentTimestamp: value.timestampMs,
          }),
      }
    case 'consumerMember':
      return {
        key: memberSchema.encodeKey({ groupId, memberId }),
        value: value && encodeMemberMetadata(value),
      }
    case 'consumerTarget':
      return {
        key: targetSchema.encodeKey({ groupId, memberId }),
        value: value && targetSchema.encodeValue({ topicPartitions: toTopicPartitions(value) }),
      }
    case 'consumerCurrentAssignment':
      return {
        key: currentAssignmentSchema.encodeKey({ groupId, memberId }),
        value: value && encodeCurrentAssignment(value),
      }
    case 'consumerPattern':
      return {
        key: patternSchema.encodeKey({ groupId, regularExpression: record.key }),
        value:
          value &&
          patternSchema.encodeValue({
            topics: value.topicNames,
            version: value.version,
            timestamp: value.timestampMs,
          }),
      }
    case 'consumerLegacy':
      return { key: legacySchema.encodeKey({ groupId }), value }
    default:
      return kind satisfies never
  }
}

/** Throws ProtocolError. */
export function decodeConsumerRecord(
  key: Uint8Array,
  bytes: Uint8Array | null,
): ConsumerRecord | null {
  const decodeGroupKey = (schema: { decodeKey(key: Uint8Array): { groupId: string } }) => ({
    groupId: schema.decodeKey(key).groupId,
    key: '',
  })
  const decodeMemberKey = (schema: {
    decodeKey(key: Uint8Array): { groupId: string; memberId: string }
  }) => {
    const { groupId, memberId } = schema.decodeKey(key)
    return { groupId, key: memberId }
  }
  switch (new Reader(key).int16()) {
    case epochSchema.type:
      return {
        kind: 'consumerEpoch',
        ...decodeGroupKey(epochSchema),
        value: bytes && epochSchema.decodeValue(bytes),
      }
    case targetEpochSchema.type: {
      const stored = bytes && targetEpochSchema.decodeValue(bytes)
      const value = stored && {
        epoch: stored.assignmentEpoch,
        timestampMs: stored.assignmentTimestamp,
      }
      return { kind: 'consumerTargetEpoch', ...decodeGroupKey(targetEpochSchema), value }
    }
    case memberSchema.type:
      return {
        kind: 'consumerMember',
        ...decodeMemberKey(memberSchema),
        value: bytes && decodeMemberMetadata(bytes),
      }
    case targetSchema.type:
      return {
        kind: 'consumerTarget',
        ...decodeMemberKey(targetSchema),
        value: bytes && decodeTarget(bytes),
      }
    case currentAssignmentSchema.type:
      return {
        kind: 'consumerCurrentAssignment',
        ...decodeMemberKey(currentAssignmentSchema),
        value: bytes && decodeCurrentAssignment(bytes),
      }
    case patternSchema.type: {
      const { groupId, regularExpression } = patternSchema.decodeKey(key)
      const stored = bytes && patternSchema.decodeValue(bytes)
      const value = stored && {
        topicNames: sortedNames(stored.topics),
        version: stored.version,
        timestampMs: stored.timestamp,
      }
      return { kind: 'consumerPattern', groupId, key: regularExpression, value }
    }
    case legacySchema.type:
      return {
        kind: 'consumerLegacy',
        ...decodeGroupKey(legacySchema),
        value: bytes && bytes.slice(),
      }
    default:
      return null
  }
}

const encodeMemberMetadata = ({
  topicNames,
  pattern,
  assignor,
  classic,
  ...rest
}: MemberMetadata): Uint8Array =>
  memberSchema.encodeValue({
    ...rest,
    subscribedTopicNames: topicNames,
    subscribedTopicRegex: pattern,
    serverAssignor: assignor,
    classicMemberMetadata: classic && {
      sessionTimeoutMs: classic.sessionTimeoutMs,
      supportedProtocols: classic.protocols,
    },
  })

function decodeMemberMetadata(bytes: Uint8Array): MemberMetadata {
  const stored = memberSchema.decodeValue(bytes)
  const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs } = stored
  const classic = stored.classicMemberMetadata
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    topicNames: sortedNames(stored.subscribedTopicNames),
    pattern: stored.subscribedTopicRegex ?? '',
    rebalanceTimeoutMs,
    assignor: stored.serverAssignor,
    classic: classic && {
      sessionTimeoutMs: classic.sessionTimeoutMs,
      // Copy the metadata, because a view would retain the entire read buffer.
      protocols: classic.supportedProtocols.map(({ name, metadata }) => ({
        name,
        metadata: metadata.slice(),
      })),
    },
  }
}

const decodeTarget = (bytes: Uint8Array): Partitions =>
  new Map(
    targetSchema
      .decodeValue(bytes)
      .topicPartitions.filter(({ partitions }) => partitions.length > 0)
      .map(({ topicId, partitions }) => [topicId, partitions.toSorted((a, b) => a - b)]),
  )

function encodeCurrentAssignment({
  epoch,
  previousEpoch,
  state,
  assigned,
  revoking,
}: CurrentAssignment): Uint8Array {
  const toWire = (owned: OwnedPartitions) =>
    Array.from(owned, ([topicId, epochs]) => ({
      topicId,
      partitions: [...epochs.keys()],
      assignmentEpochs: [...epochs.values()],
    }))
  return currentAssignmentSchema.encodeValue({
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    state: state === 'unknown' ? unknownStateCode : states.indexOf(state),
    assignedPartitions: toWire(assigned),
    partitionsPendingRevocation: toWire(revoking),
  })
}

function decodeCurrentAssignment(bytes: Uint8Array): CurrentAssignment {
  const stored = currentAssignmentSchema.decodeValue(bytes)
  const fromWire = (
    topics: RecordValueOf<typeof currentAssignmentSchema>['assignedPartitions'],
  ): OwnedPartitions => {
    const builder = new OwnedPartitionsBuilder()
    for (const { topicId, partitions, assignmentEpochs } of topics) {
      // Records from before KIP-1251 have no assignment epochs, so only the current member epoch
      // may commit.
      for (const [index, partition] of partitions.entries())
        builder.put(
          topicId,
          partition,
          assignmentEpochs?.[index] ?? Math.max(stored.memberEpoch, 0),
        )
    }
    return builder
  }
  return {
    epoch: stored.memberEpoch,
    previousEpoch: stored.previousMemberEpoch,
    state: states[stored.state] ?? 'unknown',
    assigned: fromWire(stored.assignedPartitions),
    revoking: fromWire(stored.partitionsPendingRevocation),
  }
}
