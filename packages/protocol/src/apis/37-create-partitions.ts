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
 * CreatePartitions adds partitions to topics. Brokers pass it on to the controller.
 *
 * v1 answers before it throttles (KIP-219) · v2 flexible · v3 THROTTLING_QUOTA_EXCEEDED (KIP-599)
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
        /** The list has one entry per new partition. If it is null, the controller places the replicas. */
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
         * The error may be INVALID_PARTITIONS: not more than there are · INVALID_REPLICA_ASSIGNMENT ·
         * UNKNOWN_TOPIC_OR_PARTITION · INVALID_REQUEST: named twice · REASSIGNMENT_IN_PROGRESS · POLICY_VIOLATION ·
         * REQUEST_TIMED_OUT · NOT_CONTROLLER · THROTTLING_QUOTA_EXCEEDED · TOPIC_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        errorMessage: nullable(string),
      }),
    ),
  },
})
