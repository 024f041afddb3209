/**
 * ApiVersions v0–4: which keys and versions this broker serves. The answer is the table of handlers itself, so what is
 * advertised works.
 *
 * - A version that is not served is answered in v0 with UNSUPPORTED_VERSION and this key alone (KIP-511, in dispatch.ts).
 * - v3+ carries the client's software name and version, kept on the connection; malformed → INVALID_REQUEST (KIP-511).
 * - Produce is advertised from 0 though 0–2 are refused: old librdkafka reads "compression allowed" from it
 *   (KAFKA-18659).
 * - v0–3 do not list a feature as supported if its lowest version is 0 (KAFKA-17011), but do list it as finalized.
 * - The private apis are not in the list. Trimaran's own client is told of them in a tagged field.
 * - The apis of a feature that is off are listed all the same, as in Kafka (feature-gate.ts).
 */
import { featuresOf, Settings } from '@trimaran/metadata'
import {
  apis,
  errorCodes,
  isPrivateKey,
  ownSoftwareName,
  type ResponseOf,
} from '@trimaran/protocol'
import { needsNothing } from '../access/rules.ts'
import { handler, type AdminContext, type Handler, type VersionRange } from './handler.ts'

const softwarePattern = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/
/** KIP-511 sets no limit. A longer text is taken for malformed. */
const softwareLengthMax = 256

const isSoftwareText = (text: string): boolean =>
  text.length <= softwareLengthMax && softwarePattern.test(text)

export interface AdvertisedApi {
  readonly apiKey: number
  readonly minVersion: number
  readonly maxVersion: number
}

/** Keys whose lowest advertised version is below the lowest served one, with the reason in the head comment. */
const advertisedFromZero: ReadonlySet<number> = new Set([apis.produce.key])

export function advertised(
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

/** `table` is a function, because the table has this handler in it. */
export const apiVersions = (table: () => readonly AdvertisedApi[]): Handler<AdminContext> =>
  handler({
    api: apis.apiVersions,
    versions: { min: 0, max: 4 },
    access: needsNothing,
    handle: (request, context: AdminContext) => {
      const { apiVersion } = context.header
      if (apiVersion >= 3) {
        const { clientSoftwareName: name, clientSoftwareVersion: version } = request
        if (!isSoftwareText(name) || !isSoftwareText(version)) {
          return failed(request, errorCodes.INVALID_REQUEST)
        }
        context.connection.clientSoftware = { name, version }
      }
      const isOwnClient = request.clientSoftwareName === ownSoftwareName
      const features = featuresOf(context.image(), new Settings(context.config.properties))
      const finalized = features.filter(feature => feature.finalizedVersion > 0)
      const supported = features.filter(feature => apiVersion >= 4 || feature.minVersion > 0)
      return {
        errorCode: errorCodes.NONE,
        apiKeys: table().filter(({ apiKey }) => !isPrivateKey(apiKey)),
        privateApiKeys: table().filter(({ apiKey }) => isOwnClient && isPrivateKey(apiKey)),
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
