import { apis } from '@trimaran/protocol'
import { ConnectionError, type ClusterClient } from '@trimaran/client'
import type { ResponseStatus } from './client.ts'

export const resourceTypes = { topics: 2, brokers: 4, groups: 32 } as const

/** DescribeConfigs says with these numbers where a value comes from. */
export const configSources = {
  topic: 1,
  broker: 2,
  allBrokers: 3,
  file: 4,
  default: 5,
  group: 8,
} as const

/** A topic, a group or a broker. The broker with the empty name stands for all brokers. */
export interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

/** A null value restores the default. */
export type ConfigChange = readonly [key: string, value: string | null]
const operations = { set: 0, delete: 1 }

export const topicResource = (resourceName: string): Resource => ({
  resourceType: resourceTypes.topics,
  resourceName,
})
export const brokerResource = (resourceName: string): Resource => ({
  resourceType: resourceTypes.brokers,
  resourceName,
})
export const groupResource = (resourceName: string): Resource => ({
  resourceType: resourceTypes.groups,
  resourceName,
})

/** Returns the source of values that were set for exactly this resource. */
export function ownSourceOf({ resourceType, resourceName }: Resource): number {
  if (resourceType === resourceTypes.topics) return configSources.topic
  if (resourceType === resourceTypes.groups) return configSources.group
  return resourceName === '' ? configSources.allBrokers : configSources.broker
}

/** Asks for all keys, unless `keys` names some. */
export async function describeConfigs(
  broker: Pick<ClusterClient, 'request'>,
  resources: readonly Resource[],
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
  resources: readonly Resource[],
  changes: readonly ConfigChange[],
  options: { readonly validateOnly?: boolean } = {},
): Promise<readonly ResponseStatus[]> =>
  alterEach(
    broker,
    resources.map(resource => [resource, changes]),
    options,
  )

/** One request may cause 10,000 records, and a resource has few changes. */
const resourcesPerRequestMax = 1000

/** Makes other changes to each resource. */
export async function alterEach(
  broker: Pick<ClusterClient, 'request'>,
  alterations: readonly (readonly [Resource, readonly ConfigChange[]])[],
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
  for (let at = 0; at < all.length; at += resourcesPerRequestMax) {
    const request = { resources: all.slice(at, at + resourcesPerRequestMax), validateOnly }
    responses.push(...(await broker.request(apis.incrementalAlterConfigs, request)).responses)
  }
  return responses
}

/** Kafka takes the settings of a broker only from that broker. For one that is down, any other is asked. */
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
  return (await Promise.all(ids.map(alter))).flat()
}

export const toDefault = (key: string): ConfigChange => [key, null]
