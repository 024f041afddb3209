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
 * AlterPartitionReassignments moves partitions to other replicas, or stops a move (KIP-455). v1 the
 * replication factor can be held (KIP-860)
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
            /** The target replicas, in order of preference. Null cancels the reassignment under way. */
            replicas: nullable(array(int32)),
          }),
        ),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    allowReplicationFactorChange: since('1+', boolean, true),
    /** The error may be CLUSTER_AUTHORIZATION_FAILED · NOT_CONTROLLER · REQUEST_TIMED_OUT. */
    errorCode: int16,
    errorMessage: nullable(string),
    responses: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * The error may be INVALID_REPLICA_ASSIGNMENT · INVALID_REPLICATION_FACTOR · NO_REASSIGNMENT_IN_PROGRESS:
             * there is nothing to stop · UNKNOWN_TOPIC_OR_PARTITION.
             */
            errorCode: int16,
            errorMessage: nullable(string),
          }),
        ),
      }),
    ),
  },
})
