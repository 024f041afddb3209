/** Describes and alters the configs of topics, brokers and groups. */
import { apis } from '@trimaran/protocol'
import { ConnectionError, type ClusterClient } from '@trimaran/client'
import { retryForwarding, type ResponseStatus } from './client.ts'

export const resourceTypes = { topics: 2, brokers: 4, brokerLoggers: 8, groups: 32 } as const

/** The ConfigSource values of DescribeConfigs. */
export const configSources = {
  topic: 1,
  broker: 2,
  allBrokers: 3,
  file: 4,
  default: 5,
  group: 8,
} as const

/** The source of every log level, whether it was set or is inherited. */
const loggerSource = 6

/** A topic, group or broker. An empty broker name means the cluster-wide default. */
export interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** A null value restores the default. */
export type ConfigChange = readonly [key: string, value: string | null]
const operations = { set: 0, delete: 1 }

export const topicResource = (resourceName: string): ConfigResource => ({
  resourceType: resourceTypes.topics,
  resourceName,
})
export const brokerResource = (resourceName: string): ConfigResource => ({
  resourceType: resourceTypes.brokers,
  resourceName,
})
export const loggersResource = (nodeId: string): ConfigResource => ({
  resourceType: resourceTypes.brokerLoggers,
  resourceName: nodeId,
})
export const groupResource = (resourceName: string): ConfigResource => ({
  resourceType: resourceTypes.groups,
  resourceName,
})

/** Returns the source of values that were set for exactly this resource. */
export function overrideSourceOf({ resourceType, resourceName }: ConfigResource): number {
  if (resourceType === resourceTypes.topics) return configSources.topic
  if (resourceType === resourceTypes.groups) return configSources.group
  if (resourceType === resourceTypes.brokerLoggers) return loggerSource
  return resourceName === '' ? configSources.allBrokers : configSources.broker
}

/** Requests all keys unless `keys` is given. */
export async function describeConfigs(
  broker: Pick<ClusterClient, 'request'>,
  resources: readonly ConfigResource[],
  {
    keys,
    includeSynonyms = false,
    includeDocumentation = false,
  }: {
    keys?: readonly string[] | null
    includeSynonyms?: boolean
    includeDocumentation?: boolean
  } = {},
) {
  const { results } = await broker.request(apis.describeConfigs, {
    resources: resources.map(each => ({ ...each, configurationKeys: keys ?? null })),
    includeSynonyms,
    includeDocumentation,
  })
  return results
}

export const alterConfigs = (
  broker: Pick<ClusterClient, 'request'>,
  resources: readonly ConfigResource[],
  changes: readonly ConfigChange[],
  options: { readonly validateOnly?: boolean } = {},
): Promise<readonly ResponseStatus[]> =>
  alterConfigsPerResource(
    broker,
    resources.map(resource => [resource, changes]),
    options,
  )

/** Keeps a request below the limit of 10,000 metadata records, given a few changes per resource. */
const resourcesPerRequestMax = 1000

/** Applies a separate list of changes to each resource. */
export async function alterConfigsPerResource(
  broker: Pick<ClusterClient, 'request'>,
  alterations: readonly (readonly [ConfigResource, readonly ConfigChange[]])[],
  { validateOnly = false } = {},
): Promise<readonly ResponseStatus[]> {
  const all = alterations.map(([resource, changes]) => ({
    ...resource,
    configs: changes.map(([name, value]) => ({
      name,
      value,
      configOperation: value === null ? operations.delete : operations.set,
    })),
  }))
  const responses: ResponseStatus[] = []
  for (let index = 0; index < all.length; index += resourcesPerRequestMax) {
    const request = { resources: all.slice(index, index + resourcesPerRequestMax), validateOnly }
    responses.push(...(await broker.request(apis.incrementalAlterConfigs, request)).responses)
  }
  return responses
}

/**
 * Kafka requires a broker's configs to be sent to that broker. If that broker is down, the request
 * goes to any other.
 */
export async function alterBrokerConfigs(
  client: ClusterClient,
  ids: readonly number[],
  changes: readonly ConfigChange[],
): Promise<readonly ResponseStatus[]> {
  const alter = async (id: number): Promise<readonly ResponseStatus[]> => {
    const resources = [brokerResource(String(id))]
    try {
      return await alterConfigs(await client.broker(id), resources, changes)
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      return alterConfigs(client, resources, changes)
    }
  }
  return (await Promise.all(ids.map(id => retryForwarding(client, () => alter(id))))).flat()
}

export const resetToDefault = (key: string): ConfigChange => [key, null]
