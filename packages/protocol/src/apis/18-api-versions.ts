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
  tagged,
} from '../schema.ts'

const servedApis = array(struct({ apiKey: int16, minVersion: int16, maxVersion: int16 }))

/**
 * ApiVersions lists the APIs and versions that this server supports. It is allowed before
 * authentication. A request with an unknown version gets a v0 response.
 *
 * Version history:
 * - v1: throttle time
 * - v3: flexible, client software, features (KIP-511, KIP-584)
 * - v4: supported features whose minimum is 0
 * - v5: the expected cluster and node, REBOOTSTRAP_REQUIRED (KIP-1242)
 */
export const apiVersions = api({
  key: 18,
  name: 'ApiVersions',
  versions: '0-5',
  flexible: '3+',
  request: {
    /** The name may have letters, digits, "-" and ".". Anything else is an INVALID_REQUEST. */
    clientSoftwareName: since('3+', string),
    clientSoftwareVersion: since('3+', string),
    /** The node that the client expects. It must set both fields or neither. */
    clusterId: since('5+', nullable(string)),
    nodeId: since('5+', int32, -1),
  },
  response: {
    /**
     * UNSUPPORTED_VERSION is sent as a v0 response that lists the supported ApiVersions versions.
     * For INVALID_REQUEST, see the request.
     */
    errorCode: int16,
    apiKeys: servedApis,
    throttleTimeMs: since('1+', int32),
    /** Before v4 the list leaves out features whose minimum is 0, which old clients cannot read. */
    supportedFeatures: tagged(
      0,
      '3+',
      array(
        struct({
          name: string,
          minVersion: int16,
          maxVersion: int16,
        }),
      ),
    ),
    /** The metadata offset of `finalizedFeatures`. If it is -1, clients ignore that list. */
    finalizedFeaturesEpoch: tagged(1, '3+', int64, -1),
    finalizedFeatures: tagged(
      2,
      '3+',
      array(
        struct({
          name: string,
          maxVersionLevel: int16,
          minVersionLevel: int16,
        }),
      ),
    ),
    /** The flag is only for migrations from ZooKeeper, so it is always false. */
    zkMigrationReady: tagged(3, '3+', boolean),
    /**
     * Trimaran's private APIs (see `private.ts`). Kafka has no such field, and its clients skip
     * unknown tags.
     */
    privateApiKeys: tagged(32_000, '3+', servedApis),
  },
})
