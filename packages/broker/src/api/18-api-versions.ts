/**
 * ApiVersions v0–5: returns the supported API keys and versions. The list is derived from the
 * handler table, so everything advertised is implemented.
 *
 * - An unsupported version gets a v0 response with UNSUPPORTED_VERSION and only this key (KIP-511,
 *   in dispatch.ts).
 * - v3+ carries the client software name and version, which are stored on the connection. Malformed
 *   values are INVALID_REQUEST (KIP-511).
 * - v5 may name the cluster and node that the client expects. Any other node responds with
 *   REBOOTSTRAP_REQUIRED (KIP-1242). Unlike in Kafka, controller listeners check this too.
 * - Produce is advertised from v0 although v0–2 are rejected, because old librdkafka uses that to
 *   detect compression support (KAFKA-18659).
 * - v0–3 omit features with minimum version 0 from the supported list (KAFKA-17011), but still list
 *   them as finalized.
 * - Private APIs are not listed. Trimaran's own client receives them in a tagged field.
 * - As in Kafka, the APIs of a disabled feature are still listed (feature-gate.ts).
 */
import { collectFeatures, enforcesSubnets, Settings } from '@trimaran/metadata'
import {
  apis,
  errorCodes,
  isPrivateKey,
  subnetAclsFeature,
  trimaranSoftwareName,
  type ResponseOf,
} from '@trimaran/protocol'
import { allowAll } from '../access/rules.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler, type Handler, type VersionRange } from '../dispatch/handler.ts'

const softwarePattern = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/
/** KIP-511 sets no limit. Longer values are treated as malformed. */
const softwareLengthMax = 256

const isValidSoftwareField = (text: string): boolean =>
  text.length <= softwareLengthMax && softwarePattern.test(text)

/** Tools that evaluate ACLs need to know whether subnets match. */
const subnetAcls = { name: subnetAclsFeature, minVersion: 0, maxVersion: 1, finalizedVersion: 1 }

export interface AdvertisedApi {
  readonly apiKey: number
  readonly minVersion: number
  readonly maxVersion: number
}

/**
 * Keys advertised below their lowest supported version. See the comment at the top of this file.
 */
const advertisedFromZero: ReadonlySet<number> = new Set([apis.produce.key])

export function listAdvertisedApis(
  handlers: Iterable<{ readonly api: { readonly key: number }; readonly versions: VersionRange }>,
): AdvertisedApi[] {
  return [...handlers]
    .map(({ api, versions }) => ({
      apiKey: api.key,
      minVersion: advertisedFromZero.has(api.key) ? 0 : versions.min,
      maxVersion: versions.max,
    }))
    .sort((a, b) => a.apiKey - b.apiKey)
}

/** `table` is a function because the table itself contains this handler. */
export const apiVersions = (
  advertisedApis: () => readonly AdvertisedApi[],
): Handler<AdminContext> =>
  handler({
    api: apis.apiVersions,
    versions: { min: 0, max: 5 },
    access: allowAll,
    handle: (request, context: AdminContext) => {
      const { apiVersion } = context.header
      if (apiVersion >= 3) {
        const { clientSoftwareName: name, clientSoftwareVersion: version } = request
        if (!isValidSoftwareField(name) || !isValidSoftwareField(version)) {
          return failed(request, errorCodes.INVALID_REQUEST)
        }
        context.connection.clientSoftware = { name, version }
      }
      const { clusterId, nodeId } = request
      if ((clusterId === null) !== (nodeId === -1))
        return failed(request, errorCodes.INVALID_REQUEST)
      if (clusterId !== null && (clusterId !== context.clusterId || nodeId !== context.nodeId))
        return failed(request, errorCodes.REBOOTSTRAP_REQUIRED)
      const isTrimaranClient = request.clientSoftwareName === trimaranSoftwareName
      const features = collectFeatures(context.image(), new Settings(context.config.properties))
      const finalized = features.filter(feature => feature.finalizedVersion > 0)
      if (isTrimaranClient && enforcesSubnets(context.image())) finalized.push(subnetAcls)
      const supported = features.filter(feature => apiVersion >= 4 || feature.minVersion > 0)
      return {
        errorCode: errorCodes.NONE,
        apiKeys: advertisedApis().filter(({ apiKey }) => !isPrivateKey(apiKey)),
        privateApiKeys: advertisedApis().filter(
          ({ apiKey }) => isTrimaranClient && isPrivateKey(apiKey),
        ),
        supportedFeatures: supported.map(({ name, minVersion, maxVersion }) => ({
          name,
          minVersion,
          maxVersion,
        })),
        finalizedFeaturesEpoch: context.image().endOffset,
        finalizedFeatures: finalized.map(({ name, finalizedVersion }) => ({
          name,
          maxVersionLevel: finalizedVersion,
          minVersionLevel: finalizedVersion,
        })),
      }
    },
    errorResponse: failed,
  })

function failed(_request: unknown, errorCode: number): ResponseOf<typeof apis.apiVersions> {
  return { errorCode, apiKeys: [] }
}
