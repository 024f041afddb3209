import {
  api,
  array,
  boolean,
  int16,
  int32,
  nullable,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/**
 * DescribeTopicPartitions lists topics page by page, with their eligible leader replicas (KIP-966).
 */
export const describeTopicPartitions = api({
  key: 75,
  name: 'DescribeTopicPartitions',
  versions: '0',
  flexible: '0+',
  request: {
    /** An empty list means all topics, in order of their names. */
    topics: array(
      struct({
        name: string,
      }),
    ),
    /** Maximum partitions per response. The broker may have a lower limit. */
    responsePartitionLimit: int32,
    /** Where the page begins; null for the first one. */
    cursor: nullable(
      struct({
        topicName: string,
        partitionIndex: int32,
      }),
    ),
  },
  response: {
    throttleTimeMs,
    topics: array(
      struct({
        /**
         * Possible errors: UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION,
         * TOPIC_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        name: nullable(string),
        topicId: uuid,
        isInternal: boolean,
        partitions: array(
          struct({
            /** Possible errors: LEADER_NOT_AVAILABLE, LISTENER_NOT_FOUND. */
            errorCode: int16,
            partitionIndex: int32,
            /** -1 if there is no leader. */
            leaderId: int32,
            leaderEpoch: int32,
            /** The replicas are in order of preference. */
            replicaNodes: array(int32),
            isrNodes: array(int32),
            /**
             * Replicas outside the ISR that are guaranteed to have every committed record; null if
             * unknown.
             */
            eligibleLeaderReplicas: nullable(array(int32)),
            /**
             * The last known eligible leader replicas (ELR), used when none is left. Null if
             * unknown.
             */
            lastKnownElr: nullable(array(int32)),
            offlineReplicas: array(int32),
          }),
        ),
        /** Bit field of the authorized operations, or INT32_MIN if not requested. */
        topicAuthorizedOperations: int32,
      }),
    ),
    /** Where the next page begins; null at the end. */
    nextCursor: nullable(
      struct({
        topicName: string,
        partitionIndex: int32,
      }),
    ),
  },
})
