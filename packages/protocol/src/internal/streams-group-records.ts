/**
 * The records of streams groups (KIP-1071) in `__consumer_offsets`. This is a public format, which
 * the Apache Kafka tools read. A null value is a tombstone.
 */
import { keyValues, subtopologies, taskIds, userEndpoint } from '../apis/streams-structs.ts'
import {
  array,
  int32,
  int64,
  int8,
  nullable,
  saturatedInt64,
  string,
  struct,
  tagged,
} from '../schema.ts'
import { type RecordSchema, recordSchema } from './record-schema.ts'

const groupKey = { groupId: string }
const memberKey = { groupId: string, memberId: string }

const ownedTasks = array(
  struct({
    subtopologyId: string,
    partitions: array(int32),
    /** For each active task, the epoch at which the member got it. */
    assignmentEpochs: tagged(0, '0+', nullable(array(int32))),
  }),
)

export const streamsGroupMetadataRecord = recordSchema({
  type: 17,
  name: 'StreamsGroupMetadata',
  key: groupKey,
  value: {
    epoch: int32,
    /** A hash from Kafka is clamped, as in a consumer group. */
    metadataHash: saturatedInt64,
    /** The topology's epoch if all its topics exist with the right partition counts, or -1. */
    validatedTopologyEpoch: tagged(0, '0+', int32, -1),
    lastAssignmentConfigs: tagged(1, '0+', nullable(keyValues)),
    /** The state of Kafka's plugin for topology descriptions (KIP-1331). */
    storedDescriptionTopologyEpoch: tagged(2, '0+', int32, -1),
    failedDescriptionTopologyEpoch: tagged(3, '0+', int32, -1),
  },
})

export const streamsGroupMemberMetadataRecord = recordSchema({
  type: 19,
  name: 'StreamsGroupMemberMetadata',
  key: memberKey,
  value: {
    instanceId: nullable(string),
    rackId: nullable(string),
    clientId: string,
    clientHost: string,
    rebalanceTimeoutMs: int32,
    topologyEpoch: int32,
    processId: string,
    userEndpoint: nullable(userEndpoint),
    clientTags: keyValues,
  },
})

export const streamsGroupTargetAssignmentMetadataRecord = recordSchema({
  type: 20,
  name: 'StreamsGroupTargetAssignmentMetadata',
  key: groupKey,
  value: { assignmentEpoch: int32, assignmentTimestamp: tagged(0, '0+', int64) },
})

export const streamsGroupTargetAssignmentMemberRecord = recordSchema({
  type: 21,
  name: 'StreamsGroupTargetAssignmentMember',
  key: memberKey,
  value: { activeTasks: taskIds, standbyTasks: taskIds, warmupTasks: taskIds },
})

export const streamsGroupCurrentMemberAssignmentRecord = recordSchema({
  type: 22,
  name: 'StreamsGroupCurrentMemberAssignment',
  key: memberKey,
  value: {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    /** 1 = stable, 2 = unrevoked tasks, 3 = unreleased tasks, 127 = unknown. */
    state: int8,
    activeTasks: ownedTasks,
    standbyTasks: ownedTasks,
    warmupTasks: ownedTasks,
    activeTasksPendingRevocation: ownedTasks,
    standbyTasksPendingRevocation: ownedTasks,
    warmupTasksPendingRevocation: ownedTasks,
  },
})

export const streamsGroupTopologyRecord = recordSchema({
  type: 23,
  name: 'StreamsGroupTopology',
  key: groupKey,
  value: { epoch: int32, subtopologies },
})

export const streamsGroupRecordSchemas: readonly RecordSchema[] = [
  streamsGroupMetadataRecord,
  streamsGroupMemberMetadataRecord,
  streamsGroupTargetAssignmentMetadataRecord,
  streamsGroupTargetAssignmentMemberRecord,
  streamsGroupCurrentMemberAssignmentRecord,
  streamsGroupTopologyRecord,
]
