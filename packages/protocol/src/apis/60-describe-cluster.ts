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
  throttleTimeMs,
} from '../schema.ts'

/**
 * DescribeCluster returns the brokers, or controllers, and the cluster id (KIP-700).
 *
 * Version history:
 * - v1: endpoint type (KIP-919)
 * - v2: fenced brokers (KIP-1073)
 */
export const describeCluster = api({
  key: 60,
  name: 'DescribeCluster',
  versions: '0-2',
  flexible: '0+',
  request: {
    includeClusterAuthorizedOperations: boolean,
    /** 1 = brokers, 2 = controllers. */
    endpointType: since('1+', int8, 1),
    includeFencedBrokers: since('2+', boolean),
  },
  response: {
    throttleTimeMs,
    /**
     * MISMATCHED_ENDPOINT_TYPE if the listener is of the other type, or UNSUPPORTED_ENDPOINT_TYPE
     * for an unknown type.
     */
    errorCode: int16,
    errorMessage: nullable(string),
    endpointType: since('1+', int8, 1),
    clusterId: string,
    /**
     * A live broker that accepts requests for the controller. For controller endpoints, the active
     * controller or -1.
     */
    controllerId: int32,
    brokers: array(
      struct({
        brokerId: int32,
        host: string,
        port: int32,
        rack: nullable(string),
        isFenced: since('2+', boolean),
      }),
    ),
    /** Bit field of the authorized operations, or INT32_MIN if not requested. */
    clusterAuthorizedOperations: int32,
  },
})
