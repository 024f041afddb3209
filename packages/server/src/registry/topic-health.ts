/** The registry's part of the health report. It needs only metadata, so any node can report it. */
import {
  configKey,
  effectiveBrokerConfig,
  type Image,
  schemaIdsOf,
  tiersWithUnloadedSchemas,
} from '@trimaran/metadata'
import type { ServerConfig } from '@trimaran/config/server-config'

export function schemasTopicWarnings(
  image: Image,
  topic: string,
  { properties, nodeId }: ServerConfig,
): string[] {
  const { idCount, missingCount } = schemaIdsOf(image)
  const partitionCount = image.topicsByName.get(topic)?.partitions.length ?? 0
  const lostCount = partitionCount === 0 ? idCount : missingCount
  const policy =
    image.configs.get(configKey('topic', topic))?.get('cleanup.policy') ??
    effectiveBrokerConfig(image, properties, nodeId, 'log.cleanup.policy') ??
    'delete'
  return [
    tiersWithUnloadedSchemas(image).length > 0 &&
      'the registry has not loaded the schemas from tiered storage since the quorum recovery, so adopted records may not be decodable; if this persists, fix the cause in the log ("cannot load schemas"), or accept the loss with DELETE /schemas/lost on the registry',
    lostCount > 0 &&
      `topic ${topic} has lost ${lostCount} of ${idCount} schema IDs, and records with those IDs cannot be decoded; import the schemas with their original IDs, or accept the loss with DELETE /schemas/lost on the registry`,
    partitionCount > 0 &&
      policy.includes('delete') &&
      `topic ${topic} has cleanup.policy=${policy}, so retention deletes schemas and the registry rejects writes; set it to compact before you restart a node`,
    partitionCount > 1 &&
      `topic ${topic} has ${partitionCount} partitions, so the schema registry rejects writes; copy its records to a topic with one partition, and set schema.registry.topic`,
  ].filter(each => each !== false)
}

export const memoryWarning =
  'the stored schemas do not fit in memory.limit.bytes, so the registry rejects new ones and the node may run out of memory; raise the limit, or permanently delete unused versions'
