import {
  defaultReplicationFactor,
  explicitSetting,
  type Image,
  internalTopicKeys,
  minIsrKey,
  schemasTopicKeys,
} from '@trimaran/metadata'
import { defaultMinIsr } from '@trimaran/metadata/min-isr'
import type { TopicToCreate } from '../config/config.ts'

/**
 * Asks the controller to choose the replication of an internal topic. A controller before 0.8.0
 * would give it one replica, so the request also has the values that this broker expects.
 */
export function asInternalTopic<Topic extends TopicToCreate>(
  topic: Topic,
  image: Image,
  properties: ReadonlyMap<string, string>,
): Topic & { readonly isInternal: true } {
  const keys = internalTopicKeys(image).get(topic.name) ?? schemasTopicKeys
  const explicit = (key: string | null): string | undefined =>
    key === null ? undefined : explicitSetting(image, properties, key)
  const replicationFactor = Number(explicit(keys.factorKey) ?? defaultReplicationFactor(image))
  const value = explicit(keys.minIsrKey) ?? String(defaultMinIsr(replicationFactor))
  const minIsr = keys.hasOwnMinIsr ? [{ name: minIsrKey, value }] : []
  return { ...topic, replicationFactor, configs: [...minIsr, ...topic.configs], isInternal: true }
}
