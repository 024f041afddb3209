/** Parses the listener settings of the built-in schema registry. */
import type { ConfigNotice } from '../notices.ts'
import { parseServiceListener, registryService, type ServiceListener } from './http-services.ts'

const topicKey = 'schema.registry.topic'

export const schemasTopicOf = (properties: ReadonlyMap<string, string>): string =>
  properties.get(topicKey)?.trim() || '_schemas'

/** Returns null if the registry is disabled. */
export function parseRegistryListener(
  config: Parameters<typeof parseServiceListener>[1],
  notices: ConfigNotice[],
): ServiceListener | null {
  // The topic's ACLs also decide who can browse an external registry in the console.
  const usedKeys = config.properties.get('console.schema.registry.url') ? [topicKey] : []
  // Every broker lists topics, also those of another broker's registry.
  if (config.roles.broker) usedKeys.push(`${topicKey}.listed`)
  return parseServiceListener(registryService, config, notices, usedKeys)
}
