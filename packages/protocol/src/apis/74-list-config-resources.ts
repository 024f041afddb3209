import { api, array, int8, int16, int32, since, string, struct } from '../schema.ts'

/**
 * ListConfigResources names what has a configuration of its own (KIP-1142). Version 0 is
 * ListClientMetricsResources, and knows no other kind.
 */
export const listConfigResources = api({
  key: 74,
  name: 'ListConfigResources',
  versions: '0-1',
  flexible: '0+',
  request: {
    /** 2 topic · 4 broker · 8 broker logger · 16 client metrics · 32 group. None: all of them. */
    resourceTypes: since('1+', array(int8)),
  },
  response: {
    throttleTimeMs: int32,
    /** UNSUPPORTED_VERSION for a type that is none · CLUSTER_AUTHORIZATION_FAILED. */
    errorCode: int16,
    configResources: array(
      struct({
        resourceName: string,
        resourceType: since('1+', int8, 16),
      }),
    ),
  },
})
