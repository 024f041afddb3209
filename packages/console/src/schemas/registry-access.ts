/** Selects the console's schema registry, and authorizes the user to browse it. */
import type { ClusterClient } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { httpTransport, RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { HttpError, permissionDenied } from '../http-error.ts'
import type { RequestContext } from '../route.ts'

export type RegistryKind = 'built-in' | 'external'

export const registryTimeoutMs = 3000
/** Limits all the registry requests for one screen together. */
const browseTimeoutMs = 10_000

/** Errors name the setting instead of the URL, which users may not be authorized to see. */
export const externalTransport = (url: string, responseBytesMax?: number) =>
  httpTransport(url, {
    label: 'console.schema.registry.url',
    timeoutMs: registryTimeoutMs,
    responseBytesMax,
  })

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
    throw new HttpError(503, `Schemas cannot be loaded: ${error.message}.`)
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
