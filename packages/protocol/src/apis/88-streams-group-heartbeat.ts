import {
  api,
  array,
  boolean,
  int16,
  int32,
  int8,
  nullable,
  saturatedInt64,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'
import { keyValues, subtopologies, taskIds, taskOffsets, userEndpoint } from './streams-structs.ts'

const topicPartitions = array(struct({ topic: string, partitions: array(int32) }))

/**
 * StreamsGroupHeartbeat joins, maintains membership in, or leaves a streams group (KIP-1071). A
 * request field that is null or -1 is unchanged since the member's last heartbeat.
 *
 * Version history:
 * - v1: topology descriptions (KIP-1331), and the status for missing client tags
 */
export const streamsGroupHeartbeat = api({
  key: 88,
  name: 'StreamsGroupHeartbeat',
  versions: '0-1',
  flexible: '0+',
  request: {
    groupId: string,
    memberId: string,
    /** 0 joins the group, -1 leaves it, and -2 is a static member leaving temporarily. */
    memberEpoch: int32,
    /** The epoch of the last `partitionsByUserEndpoint` that the member received. */
    endpointInformationEpoch: int32,
    instanceId: nullable(string),
    rackId: nullable(string),
    /** How long the member may take to revoke tasks. */
    rebalanceTimeoutMs: int32,
    /** Sent only to join. */
    topology: nullable(struct({ epoch: int32, subtopologies })),
    /** The tasks that the member currently owns. The three lists are all null or all set. */
    activeTasks: nullable(taskIds),
    standbyTasks: nullable(taskIds),
    warmupTasks: nullable(taskIds),
    /** Identifies the instance. Each of its stream threads is a member. */
    processId: nullable(string),
    userEndpoint: nullable(userEndpoint),
    clientTags: nullable(keyValues),
    taskOffsets: nullable(taskOffsets),
    taskEndOffsets: nullable(taskOffsets),
    /** Requests that all members shut down. */
    shutdownApplication: boolean,
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH: rejoin
     * - COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR,
     *   UNRELEASED_INSTANCE_ID, FENCED_INSTANCE_ID, GROUP_ID_NOT_FOUND, GROUP_MAX_SIZE_REACHED,
     *   STREAMS_INVALID_TOPOLOGY, INVALID_REQUEST, UNSUPPORTED_VERSION,
     *   GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED
     */
    errorCode: int16,
    errorMessage: nullable(string),
    memberId: string,
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    acceptableRecoveryLagLegacy: since('0', int32),
    taskOffsetIntervalMs: int32,
    acceptableRecoveryLag: since('1+', saturatedInt64, -1),
    /**
     * The codes are 0 = stale topology, 1 = missing source topics, 2 = incorrectly partitioned
     * topics, 3 = missing internal topics, 4 = shut down the application, 5 = assignment delayed,
     * 6 = missing client tags (v1).
     */
    status: nullable(array(struct({ statusCode: int8, statusDetail: string }))),
    /** Null if the assignment is unchanged. */
    activeTasks: nullable(taskIds),
    standbyTasks: nullable(taskIds),
    warmupTasks: nullable(taskIds),
    topologyDescriptionRequired: since('1+', boolean),
    endpointInformationEpoch: int32,
    /** One entry per member that has an endpoint, or null if nothing changed. */
    partitionsByUserEndpoint: nullable(
      array(
        struct({
          userEndpoint,
          activePartitions: topicPartitions,
          standbyPartitions: topicPartitions,
        }),
      ),
    ),
  },
})
