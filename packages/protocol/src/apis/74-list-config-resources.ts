import { api, array, int16, int8, since, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * ListConfigResources lists the resources that have configs (KIP-1142). Version 0 is
 * ListClientMetricsResources, which lists only client metrics.
 */
export const listConfigResources = api({
  key: 74,
  name: 'ListConfigResources',
  versions: '0-1',
  flexible: '0+',
  request: {
    /**
     * 2 = topic, 4 = broker, 8 = broker logger, 16 = client metrics, 32 = group. An empty list
     * means all.
     */
    resourceTypes: since('1+', array(int8)),
  },
  response: {
    throttleTimeMs,
    /** Possible errors: UNSUPPORTED_VERSION for an unknown type, CLUSTER_AUTHORIZATION_FAILED. */
    errorCode: int16,
    configResources: array(
      struct({
        resourceName: string,
        resourceType: since('1+', int8, 16),
      }),
    ),
  },
})
