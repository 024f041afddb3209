import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * DescribeLogDirs lists the replicas in a broker's log directories (KIP-113).
 *
 * Version history:
 * - v2: flexible
 * - v3: top-level error code
 * - v4: disk sizes (KIP-827)
 * - v5: cordoned directories (KIP-1066)
 */
export const describeLogDirs = api({
  key: 35,
  name: 'DescribeLogDirs',
  versions: '1-5',
  flexible: '2+',
  request: {
    /** Null means all topics. */
    topics: nullable(
      array(
        struct({
          topic: string,
          partitions: array(int32),
        }),
      ),
    ),
  },
  response: {
    throttleTimeMs,
    /** Possible errors: CLUSTER_AUTHORIZATION_FAILED. */
    errorCode: since('3+', int16),
    results: array(
      struct({
        /** Possible errors: KAFKA_STORAGE_ERROR: the directory is offline. */
        errorCode: int16,
        logDir: string,
        topics: array(
          struct({
            name: string,
            partitions: array(
              struct({
                partitionIndex: int32,
                /** The size of the partition's segments in bytes. */
                partitionSize: int64,
                /**
                 * The replica's lag behind the high watermark or, for a future replica, behind the
                 * current replica.
                 */
                offsetLag: int64,
                /** True if the replica is being moved here from another directory. */
                isFutureKey: boolean,
              }),
            ),
          }),
        ),
        /** Size of the volume, or -1 if it is unknown. */
        totalBytes: since('4+', int64, -1),
        /** Free space on the volume available to this process, or -1 if it is unknown. */
        usableBytes: since('4+', int64, -1),
        /** True if no new partitions are placed here. */
        isCordoned: since('5+', boolean),
      }),
    ),
  },
})
