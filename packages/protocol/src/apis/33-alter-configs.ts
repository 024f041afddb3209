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
 * AlterConfigs replaces all dynamic configs of a resource, so omitted keys revert to their
 * defaults. IncrementalAlterConfigs (44) supersedes it (KIP-339).
 *
 * Version history:
 * - v1: responds before throttling (KIP-219)
 * - v2: flexible
 */
export const alterConfigs = api({
  key: 33,
  name: 'AlterConfigs',
  versions: '0-2',
  flexible: '2+',
  request: {
    resources: array(
      struct({
        /** 2 = topic, 4 = broker, 8 = broker logger, 16 = client metrics, 32 = group. */
        resourceType: int8,
        resourceName: string,
        configs: array(
          struct({
            name: string,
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
         * - INVALID_REQUEST: a resource listed twice, a type that is not known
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
