/** Selects the console's schema registry, and authorizes the user to browse it. */
import type { ClusterClient } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { httpTransport, RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { HttpError, permissionDenied } from '../http-error.ts'
import { describeOutage } from '../outage.ts'
import type { RequestContext } from '../route.ts'

export type RegistryKind = 'built-in' | 'external'

export const registryTimeoutMs = 3000
/** Limits all the registry requests for one screen together. */
const browseTimeoutMs = 10_000

/** Errors name the setting instead of the URL, which users may not be authorized to see. */
const urlSetting = 'console.schema.registry.url'

export const externalTransport = (url: string, responseBytesMax?: number) =>
  httpTransport(url, { label: urlSetting, timeoutMs: registryTimeoutMs, responseBytesMax })

const isUnavailable = ({ failure, status }: RegistryClientError): boolean =>
  failure === 'unreachable' || (status ?? 0) >= 500

/** Returns the error's message with a full stop, followed by what to check if that is known. */
export function explainExternalFailure(error: RegistryClientError): string {
  const { message, failure, status } = error
  if (status === 401 || status === 403) return `${message}. Check the credentials in ${urlSetting}.`
  if (isUnavailable(error)) return `${message}. Check that the registry is running and healthy.`
  if (status === 404 || failure === 'notJson')
    return `${message}. Check that ${urlSetting} is the address of a schema registry.`
  return `${message}.`
}

/**
 * Runs `read` if the user has READ on the schemas topic. Returns null if there is no registry.
 * Nothing is cached, so an ACL change applies immediately.
 */
export async function browseRegistry<T>(
  context: RequestContext,
  read: (client: RegistryClient, kind: RegistryKind) => Promise<T>,
): Promise<T | null> {
  const { schemaRegistryUrl: url, schemasTopic } = context.settings
  const transport = url === null ? context.builtInRegistry : externalTransport(url)
  if (transport === null) return null
  // The built-in registry authorizes each request as the user. An external registry sees only the
  // console's credentials, so the console checks the user's ACLs itself.
  if (url !== null) await requireRead(context.client, schemasTopic)
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(browseTimeoutMs)])
  const client = new RegistryClient(request => transport(request, signal))
  try {
    return await read(client, url === null ? 'built-in' : 'external')
  } catch (error) {
    if (!(error instanceof RegistryClientError)) throw error
    if (url === null && error.status === 403)
      throw permissionDenied(['read', 'topic', schemasTopic])
    const reason = url === null ? `${error.message}.` : explainExternalFailure(error)
    // The built-in registry stores its schemas in the cluster, so it fails when the cluster does.
    const causes = url === null && isUnavailable(error) ? await describeOutage(context) : []
    throw new HttpError(
      503,
      causes.length === 0
        ? `Schemas cannot be loaded: ${reason}`
        : `Schemas cannot be loaded. ${causes.join(' ')} Details: ${reason}`,
    )
  }
}

/**
 * Throws unless the user has READ on the topic, which need not exist. Metadata reports no
 * permissions for a missing topic, so this fetches a partition that cannot exist: brokers authorize
 * a fetch before they look for the partition.
 */
async function requireRead(client: ClusterClient, topic: string): Promise<void> {
  const lastVersionWithTopicNames = 12
  const broker = await client.quickestBroker()
  const { responses } = await broker.requestUpTo(apis.fetch, lastVersionWithTopicNames, {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 0,
    isolationLevel: 0,
    topics: [
      { topic, partitions: [{ partition: 2 ** 31 - 1, fetchOffset: 0, partitionMaxBytes: 0 }] },
    ],
  })
  const errorCode = responses[0]?.partitions[0]?.errorCode
  if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return
  if (errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED)
    throw permissionDenied(['read', 'topic', topic])
  throw new HttpError(503, `The broker did not confirm READ on topic ${topic}. Try again.`)
}
