/**
 * The records of consumer groups (KIP-848) and share groups (KIP-932) in `__consumer_offsets`. This
 * is a public format, which the Apache Kafka tools read. A null value is a tombstone. Offsets and
 * classic groups are in consumer-offsets.ts.
 */
import {
  array,
  bytes,
  int32,
  int64,
  int8,
  nullable,
  saturatedInt64,
  string,
  struct,
  tagged,
  uuid,
} from '../schema.ts'
import { type RecordSchema, recordSchema } from './record-schema.ts'

const groupKey = { groupId: string }
const memberKey = { groupId: string, memberId: string }
const topicPartitions = array(struct({ topicId: uuid, partitions: array(int32) }))
const namedPartitions = array(
  struct({ topicId: uuid, topicName: string, partitions: array(int32) }),
)

const ownedPartitions = array(
  struct({
    topicId: uuid,
    partitions: array(int32),
    /** For each partition, the epoch at which the member got it (KIP-1251). */
    assignmentEpochs: tagged(0, '0+', nullable(array(int32))),
  }),
)

/**
 * The hash of the subscribed topics' metadata (KIP-1101). Kafka's hashes have 64 bits. One beyond
 * ±2^53 is clamped when it is read, so it differs from the hash that Trimaran computes and causes
 * one extra rebalance.
 */
const metadataHash = saturatedInt64

const targetMetadata = {
  assignmentEpoch: int32,
  /** When the target was computed (KIP-1263), or 0 if that is unknown. */
  assignmentTimestamp: tagged(0, '0+', int64),
}

export const consumerGroupMetadataRecord = recordSchema({
  type: 3,
  name: 'ConsumerGroupMetadata',
  key: groupKey,
  value: { epoch: int32, metadataHash: tagged(0, '0+', metadataHash) },
})

/**
 * Obsolete: the metadata hash in record type 3 has replaced it (KIP-1101). This record is read and
 * deleted, but never written.
 */
export const consumerGroupPartitionMetadataRecord = recordSchema({
  type: 4,
  name: 'ConsumerGroupPartitionMetadata',
  key: groupKey,
  value: {
    topics: array(
      struct({
        topicId: uuid,
        topicName: string,
        numPartitions: int32,
        partitionMetadata: array(struct({ partition: int32, racks: array(string) })),
      }),
    ),
  },
})

export const consumerGroupMemberMetadataRecord = recordSchema({
  type: 5,
  name: 'ConsumerGroupMemberMetadata',
  key: memberKey,
  value: {
    instanceId: nullable(string),
    rackId: nullable(string),
    clientId: string,
    clientHost: string,
    subscribedTopicNames: array(string),
    subscribedTopicRegex: nullable(string),
    rebalanceTimeoutMs: int32,
    serverAssignor: nullable(string),
    /** Null unless the member uses the classic protocol. */
    classicMemberMetadata: tagged(
      0,
      '0+',
      nullable(
        struct({
          sessionTimeoutMs: int32,
          supportedProtocols: array(struct({ name: string, metadata: bytes })),
        }),
      ),
    ),
  },
})

export const consumerGroupTargetAssignmentMetadataRecord = recordSchema({
  type: 6,
  name: 'ConsumerGroupTargetAssignmentMetadata',
  key: groupKey,
  value: targetMetadata,
})

export const consumerGroupTargetAssignmentMemberRecord = recordSchema({
  type: 7,
  name: 'ConsumerGroupTargetAssignmentMember',
  key: memberKey,
  value: { topicPartitions },
})

export const consumerGroupCurrentMemberAssignmentRecord = recordSchema({
  type: 8,
  name: 'ConsumerGroupCurrentMemberAssignment',
  key: memberKey,
  value: {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    /**
     * 0 = stable, 1 = has unrevoked partitions, 2 = waiting for other members to release
     * partitions.
     */
    state: int8,
    assignedPartitions: ownedPartitions,
    partitionsPendingRevocation: ownedPartitions,
  },
})

export const shareGroupMemberMetadataRecord = recordSchema({
  type: 10,
  name: 'ShareGroupMemberMetadata',
  key: memberKey,
  value: {
    rackId: nullable(string),
    clientId: string,
    clientHost: string,
    subscribedTopicNames: array(string),
  },
})

export const shareGroupMetadataRecord = recordSchema({
  type: 11,
  name: 'ShareGroupMetadata',
  key: groupKey,
  value: { epoch: int32, metadataHash },
})

export const shareGroupTargetAssignmentMetadataRecord = recordSchema({
  type: 12,
  name: 'ShareGroupTargetAssignmentMetadata',
  key: groupKey,
  value: targetMetadata,
})

export const shareGroupTargetAssignmentMemberRecord = recordSchema({
  type: 13,
  name: 'ShareGroupTargetAssignmentMember',
  key: memberKey,
  value: { topicPartitions },
})

export const shareGroupCurrentMemberAssignmentRecord = recordSchema({
  type: 14,
  name: 'ShareGroupCurrentMemberAssignment',
  key: memberKey,
  value: {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    state: int8,
    assignedPartitions: topicPartitions,
  },
})

/** The partitions for which the group has state at the share coordinator. */
export const shareGroupStatePartitionMetadataRecord = recordSchema({
  type: 15,
  name: 'ShareGroupStatePartitionMetadata',
  key: groupKey,
  value: {
    initializingTopics: namedPartitions,
    initializedTopics: namedPartitions,
    deletingTopics: array(struct({ topicId: uuid, topicName: string })),
  },
})

/** The topics that a pattern matched at a version of the metadata. */
export const consumerGroupRegularExpressionRecord = recordSchema({
  type: 16,
  name: 'ConsumerGroupRegularExpression',
  key: { groupId: string, regularExpression: string },
  value: { topics: array(string), version: int64, timestamp: int64 },
})

export const groupRecordSchemas: readonly RecordSchema[] = [
  consumerGroupMetadataRecord,
  consumerGroupPartitionMetadataRecord,
  consumerGroupMemberMetadataRecord,
  consumerGroupTargetAssignmentMetadataRecord,
  consumerGroupTargetAssignmentMemberRecord,
  consumerGroupCurrentMemberAssignmentRecord,
  shareGroupMemberMetadataRecord,
  shareGroupMetadataRecord,
  shareGroupTargetAssignmentMetadataRecord,
  shareGroupTargetAssignmentMemberRecord,
  shareGroupCurrentMemberAssignmentRecord,
  shareGroupStatePartitionMetadataRecord,
  consumerGroupRegularExpressionRecord,
]
