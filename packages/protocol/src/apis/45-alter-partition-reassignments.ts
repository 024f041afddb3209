import {
  api,
  array,
  boolean,
  int16,
  int32,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * AlterPartitionReassignments starts or cancels partition reassignments (KIP-455).
 *
 * Version history:
 * - v1: can forbid changing the replication factor (KIP-860)
 */
export const alterPartitionReassignments = api({
  key: 45,
  name: 'AlterPartitionReassignments',
  versions: '0-1',
  flexible: '0+',
  request: {
    timeoutMs: int32,
    /** If this is false, an assignment of another size gets INVALID_REPLICATION_FACTOR. */
    allowReplicationFactorChange: since('1+', boolean, true),
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * The target replicas, in order of preference. Null cancels the ongoing reassignment.
             */
            replicas: nullable(array(int32)),
          }),
        ),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    allowReplicationFactorChange: since('1+', boolean, true),
    /** Possible errors: CLUSTER_AUTHORIZATION_FAILED, NOT_CONTROLLER, REQUEST_TIMED_OUT. */
    errorCode: int16,
    errorMessage: nullable(string),
    responses: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors:
             * - NO_REASSIGNMENT_IN_PROGRESS: there is nothing to cancel
             * - INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR, UNKNOWN_TOPIC_OR_PARTITION
             */
            errorCode: int16,
            errorMessage: nullable(string),
          }),
        ),
      }),
    ),
  },
})
