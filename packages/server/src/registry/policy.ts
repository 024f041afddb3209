/** Validates the schema registry's settings. */
import { internalTopics } from '@trimaran/broker'
import { registryService } from '@trimaran/config/http-services'
import { badConfig } from '@trimaran/config/notices'
import { schemasTopicOf } from '@trimaran/config/registry-listener'
import type { ServerConfig } from '@trimaran/config/server-config'
import { topicNameError } from '@trimaran/controller'
import { type ServicePolicy, servicePolicy } from '../http-service/policy.ts'

export interface RegistryPolicy extends ServicePolicy {
  readonly topic: string
}

/** Throws BAD_CONFIG. */
export function registryPolicy(config: ServerConfig): RegistryPolicy {
  const topic = schemasTopicOf(config.properties)
  const problem = internalTopics.has(topic)
    ? `${topic} is an internal topic`
    : topicNameError(topic)
  if (problem !== null) throw badConfig(`schema.registry.topic: ${problem}`)
  return { ...servicePolicy(config, registryService), topic }
}
