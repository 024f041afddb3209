import { api, array, int16, int32, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * AlterReplicaLogDirs moves replicas between the log directories of one broker (KIP-113).
 *
 * Version history:
 * - v2: flexible
 */
export const alterReplicaLogDirs = api({
  key: 34,
  name: 'AlterReplicaLogDirs',
  versions: '1-2',
  flexible: '2+',
  request: {
    dirs: array(
      struct({
        /** The absolute path of the destination. */
        path: string,
        topics: array(struct({ name: string, partitions: array(int32) })),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    results: array(
      struct({
        topicName: string,
        partitions: array(struct({ partitionIndex: int32, errorCode: int16 })),
      }),
    ),
  },
})
