import {
  api,
  array,
  boolean,
  int16,
  int8,
  nullable,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * IncrementalAlterConfigs changes individual config keys and leaves the rest unchanged (KIP-339).
 *
 * Version history:
 * - v1: flexible
 */
export const incrementalAlterConfigs = api({
  key: 44,
  name: 'IncrementalAlterConfigs',
  versions: '0-1',
  flexible: '1+',
  request: {
    resources: array(
      struct({
        /** 2 = topic, 4 = broker, 8 = broker logger, 16 = client metrics, 32 = group. */
        resourceType: int8,
        /** A broker's name is its id. An empty name means the default of all brokers. */
        resourceName: string,
        configs: array(
          struct({
            name: string,
            /** 0 = set, 1 = delete, 2 = append to a list, 3 = subtract from a list. */
            configOperation: int8,
            value: nullable(string),
          }),
        ),
      }),
    ),
    validateOnly: boolean,
  },
  response: {
    throttleTimeMs,
    responses: array(
      struct({
        /**
         * Possible errors:
         * - INVALID_REQUEST: a resource or key listed twice, a type or operation that is not known
         * - INVALID_CONFIG, UNKNOWN_TOPIC_OR_PARTITION, POLICY_VIOLATION,
         *   TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED
         */
        errorCode: int16,
        errorMessage: nullable(string),
        resourceType: int8,
        resourceName: string,
      }),
    ),
  },
})
