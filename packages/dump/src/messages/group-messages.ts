import {
  array,
  groupMetadataValue,
  groupRecordSchemas,
  int16,
  int32,
  int64,
  int8,
  nullable,
  offsetCommitValue,
  string,
  struct,
  tagged,
  uint16,
} from '@trimaran/protocol'
import {
  defineKeyedMessages,
  toKeyedMessages,
  keyMessage,
  type KeyedMessages,
} from './keyed-messages.ts'

const groupKey = { groupId: string }
const memberKey = { groupId: string, memberId: string }
const partitionKey = { group: string, topic: string, partition: int32 }
const targetAssignment = { assignmentEpoch: int32, assignmentTimestamp: tagged(0, '0+', int64) }
const tasks = array(struct({ subtopologyId: string, partitions: array(int32) }))
const tasksWithEpochs = array(
  struct({
    subtopologyId: string,
    partitions: array(int32),
    assignmentEpochs: tagged(0, '0+', nullable(array(int32)), []),
  }),
)
const internalTopics = array(
  struct({
    name: string,
    partitions: int32,
    replicationFactor: int16,
    topicConfigs: array(struct({ key: string, value: string })),
  }),
)

/** The key and value schemas of `__consumer_offsets` by record type, as of Kafka 4.3.1. */
export const groupMessages: ReadonlyMap<number, KeyedMessages> = new Map<number, KeyedMessages>([
  [
    0,
    {
      key: keyMessage('LegacyOffsetCommitKey', partitionKey),
      value: keyMessage('LegacyOffsetCommitValue', {
        offset: int64,
        metadata: string,
        commitTimestamp: int64,
      }),
    },
  ],
  [
    1,
    {
      key: keyMessage('OffsetCommitKey', partitionKey),
      value: offsetCommitValue,
    },
  ],
  [
    2,
    {
      key: keyMessage('GroupMetadataKey', { group: string }),
      value: groupMetadataValue,
    },
  ],
  ...groupRecordSchemas.map(toKeyedMessages),
  defineKeyedMessages(17, 'StreamsGroupMetadata', groupKey, {
    epoch: int32,
    metadataHash: int64,
    validatedTopologyEpoch: tagged(0, '0+', int32, -1),
    lastAssignmentConfigs: tagged(
      1,
      '0+',
      nullable(array(struct({ key: string, value: string }))),
      [],
    ),
  }),
  defineKeyedMessages(19, 'StreamsGroupMemberMetadata', memberKey, {
    instanceId: nullable(string),
    rackId: nullable(string),
    clientId: string,
    clientHost: string,
    rebalanceTimeoutMs: int32,
    topologyEpoch: int32,
    processId: string,
    userEndpoint: nullable(struct({ host: string, port: uint16 })),
    clientTags: array(struct({ key: string, value: string })),
  }),
  defineKeyedMessages(20, 'StreamsGroupTargetAssignmentMetadata', groupKey, targetAssignment),
  defineKeyedMessages(21, 'StreamsGroupTargetAssignmentMember', memberKey, {
    activeTasks: tasks,
    standbyTasks: tasks,
    warmupTasks: tasks,
  }),
  defineKeyedMessages(22, 'StreamsGroupCurrentMemberAssignment', memberKey, {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    state: int8,
    activeTasks: tasksWithEpochs,
    standbyTasks: tasksWithEpochs,
    warmupTasks: tasksWithEpochs,
    activeTasksPendingRevocation: tasksWithEpochs,
    standbyTasksPendingRevocation: tasksWithEpochs,
    warmupTasksPendingRevocation: tasksWithEpochs,
  }),
  defineKeyedMessages(23, 'StreamsGroupTopology', groupKey, {
    epoch: int32,
    subtopologies: array(
      struct({
        subtopologyId: string,
        sourceTopics: array(string),
        sourceTopicRegex: array(string),
        stateChangelogTopics: internalTopics,
        repartitionSinkTopics: array(string),
        repartitionSourceTopics: internalTopics,
        copartitionGroups: array(
          struct({
            sourceTopics: array(int16),
            sourceTopicRegex: array(int16),
            repartitionSourceTopics: array(int16),
          }),
        ),
      }),
    ),
  }),
])
