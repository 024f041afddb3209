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
} from '../schema.ts'

/**
 * CreatePartitions adds partitions to topics. Brokers forward it to the controller.
 *
 * Version history:
 * - v1: responds before throttling (KIP-219)
 * - v2: flexible
 * - v3: THROTTLING_QUOTA_EXCEEDED (KIP-599)
 */
export const createPartitions = api({
  key: 37,
  name: 'CreatePartitions',
  versions: '0-3',
  flexible: '2+',
  request: {
    topics: array(
      struct({
        name: string,
        /** The new total number of partitions. */
        count: int32,
        /**
         * The list has one entry per new partition. If it is null, the controller places the
         * replicas.
         */
        assignments: nullable(
          array(
            struct({
              brokerIds: array(int32),
            }),
          ),
        ),
      }),
    ),
    timeoutMs: int32,
    validateOnly: boolean,
  },
  response: {
    throttleTimeMs,
    results: array(
      struct({
        name: string,
        /**
         * Possible errors:
         * - INVALID_PARTITIONS: the count must increase
         * - INVALID_REQUEST: listed twice
         * - INVALID_REPLICA_ASSIGNMENT, UNKNOWN_TOPIC_OR_PARTITION, REASSIGNMENT_IN_PROGRESS,
         *   POLICY_VIOLATION, REQUEST_TIMED_OUT, NOT_CONTROLLER, THROTTLING_QUOTA_EXCEEDED,
         *   TOPIC_AUTHORIZATION_FAILED
         */
        errorCode: int16,
        errorMessage: nullable(string),
      }),
    ),
  },
})
