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
 * DescribeLogDirs tells what lies in a broker's log directories (KIP-113).
 *
 * v2 flexible · v3 error for the whole answer · v4 disk sizes (KIP-827) · v5 cordoned directories
 * (KIP-1066)
 */
export const describeLogDirs = api({
  key: 35,
  name: 'DescribeLogDirs',
  versions: '1-5',
  flexible: '2+',
  request: {
    /** Null asks for all topics. */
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
    /** The error may be CLUSTER_AUTHORIZATION_FAILED. */
    errorCode: since('3+', int16),
    results: array(
      struct({
        /** The error may be KAFKA_STORAGE_ERROR: the directory is offline. */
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
                 * The number of records that the replica is behind the high watermark, or a future one behind the
                 * current.
                 */
                offsetLag: int64,
                /** This is true if the replica is being moved here from another directory. */
                isFutureKey: boolean,
              }),
            ),
          }),
        ),
        /** Size of the volume, or -1 if it is unknown. */
        totalBytes: since('4+', int64, -1),
        /** Room on the volume for this process, or -1 if it is unknown. */
        usableBytes: since('4+', int64, -1),
        /** This is true if no new partitions are placed here. */
        isCordoned: since('5+', boolean),
      }),
    ),
  },
})
