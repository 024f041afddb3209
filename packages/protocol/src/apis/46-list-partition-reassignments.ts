import { api, array, int16, int32, nullable, string, struct, throttleTimeMs } from '../schema.ts'

/** ListPartitionReassignments lists the ongoing partition reassignments (KIP-455). */
export const listPartitionReassignments = api({
  key: 46,
  name: 'ListPartitionReassignments',
  versions: '0',
  flexible: '0+',
  request: {
    timeoutMs: int32,
    /** Null means all topics. */
    topics: nullable(
      array(
        struct({
          name: string,
          partitionIndexes: array(int32),
        }),
      ),
    ),
  },
  response: {
    throttleTimeMs,
    /** Possible errors: CLUSTER_AUTHORIZATION_FAILED, NOT_CONTROLLER, REQUEST_TIMED_OUT. */
    errorCode: int16,
    errorMessage: nullable(string),
    /** Only partitions with an ongoing reassignment. */
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /** Old and new replicas together. */
            replicas: array(int32),
            addingReplicas: array(int32),
            removingReplicas: array(int32),
          }),
        ),
      }),
    ),
  },
})
