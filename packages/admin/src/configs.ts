import { apis } from '@trimaran/protocol'
import type { ClusterClient } from '@trimaran/client'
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

export async function alterConfigs(
  broker: Pick<ClusterClient, 'request'>,
  resources: readonly Resource[],
  changes: readonly ConfigChange[],
  { validateOnly = false } = {},
): Promise<readonly ResponseStatus[]> {
  const configs = changes.map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? operations.delete : operations.set,
  }))
  const request = { resources: resources.map(each => ({ ...each, configs })), validateOnly }
  return (await broker.request(apis.incrementalAlterConfigs, request)).responses
}

export const toDefault = (key: string): ConfigChange => [key, null]
