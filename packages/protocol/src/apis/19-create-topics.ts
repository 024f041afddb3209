import {
  api,
  array,
  boolean,
  int16,
  int32,
  int8,
  nullable,
  since,
  string,
  struct,
  tagged,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/**
 * CreateTopics creates topics. Brokers forward it to the controller.
 *
 * Version history:
 * - v2: throttle time
 * - v4: default partition count and replication factor (KIP-464)
 * - v5: flexible, the response describes the created topic (KIP-525)
 * - v6: THROTTLING_QUOTA_EXCEEDED (KIP-599)
 * - v7: topic id
 */
export const createTopics = api({
  key: 19,
  name: 'CreateTopics',
  versions: '2-7',
  flexible: '5+',
  request: {
    topics: array(
      struct({
        name: string,
        /** -1 means num.partitions of the broker, or the number of `assignments`. */
        numPartitions: int32,
        /**
         * -1 means default.replication.factor of the broker, or the number of replicas in
         * `assignments`.
         */
        replicationFactor: int16,
        /**
         * The list has all partitions from 0 on. If it is empty, the controller places the
         * replicas.
         */
        assignments: array(
          struct({
            partitionIndex: int32,
            /** The first one is the preferred leader. */
            brokerIds: array(int32),
          }),
        ),
        configs: array(
          struct({
            name: string,
            value: nullable(string),
          }),
        ),
      }),
    ),
    timeoutMs: int32,
    validateOnly: boolean,
  },
  response: {
    throttleTimeMs,
    topics: array(
      struct({
        name: string,
        topicId: since('7+', uuid),
        /**
         * Possible errors:
         * - INVALID_TOPIC_EXCEPTION: invalid name
         * - INVALID_REQUEST: listed twice
         * - TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS, INVALID_REPLICATION_FACTOR,
         *   INVALID_REPLICA_ASSIGNMENT, INVALID_CONFIG, POLICY_VIOLATION, REQUEST_TIMED_OUT,
         *   NOT_CONTROLLER, THROTTLING_QUOTA_EXCEEDED, TOPIC_AUTHORIZATION_FAILED,
         *   CLUSTER_AUTHORIZATION_FAILED
         */
        errorCode: int16,
        errorMessage: nullable(string),
        /**
         * TOPIC_AUTHORIZATION_FAILED if the caller may not describe the configs, which are then
         * null.
         */
        topicConfigErrorCode: tagged(0, '5+', int16),
        numPartitions: since('5+', int32, -1),
        replicationFactor: since('5+', int16, -1),
        configs: since(
          '5+',
          nullable(
            array(
              struct({
                name: string,
                value: nullable(string),
                readOnly: boolean,
                /**
                 * 1 = topic, 2 = dynamic broker, 3 = dynamic default broker, 4 = static broker, 5 =
                 * default.
                 */
                configSource: int8,
                isSensitive: boolean,
              }),
            ),
          ),
        ),
      }),
    ),
  },
})
