/**
 * Evaluates a config change against a topic's effective retention limit. The change alone does not
 * show its effect: it may set the value that the topic inherited anyway, or a default that the
 * topic overrides.
 */
import { type ClusterEvent, must, type NodeId } from '@trimaran/common'
import {
  brokerConfigLayers,
  configKey,
  configSources,
  type Image,
  topicConfigs,
  topicDefaultText,
} from '@trimaran/metadata'

export interface NodeConfigs {
  readonly image: Image
  readonly staticConfig: ReadonlyMap<string, string>
}

export interface RetentionLimit {
  readonly topic: string
  readonly key: 'retention.ms' | 'retention.bytes'
  readonly nodeId: NodeId
}

const layerSources = {
  broker: configSources.DYNAMIC_BROKER_CONFIG,
  cluster: configSources.DYNAMIC_DEFAULT_BROKER_CONFIG,
}

/**
 * Returns how the event changed the limit, or null if it did not. The config layers that the event
 * does not change are taken at their current values.
 */
export function retentionChange(
  event: ClusterEvent,
  limit: RetentionLimit,
  configs: NodeConfigs,
): 'lowered' | 'raised' | null {
  if (event.kind !== 'config.changed' || !Array.isArray(event.facts.changes)) return null
  const { resource } = event.facts
  if (resource !== 'topic' && resource !== 'broker' && resource !== 'cluster') return null
  if (resource === 'broker' && event.about.nodes?.includes(limit.nodeId) !== true) return null
  const key = resource === 'topic' ? limit.key : `log.${limit.key}`
  const change = event.facts.changes.find((each: { key?: string } | null) => each?.key === key)
  if (change === undefined) return null
  const before = effectiveLimit(limit, configs, resource, change.from)
  const after = effectiveLimit(limit, configs, resource, change.to)
  return after < before ? 'lowered' : after > before ? 'raised' : null
}

/** Returns the limit that would apply if `resource` had `value`. No limit is Infinity. */
function effectiveLimit(
  { topic, key, nodeId }: RetentionLimit,
  { image, staticConfig }: NodeConfigs,
  resource: 'topic' | 'broker' | 'cluster',
  value: string | null,
): number {
  const values = new Map<string, string>(value === null ? [] : [[`log.${key}`, value]])
  const layers = brokerConfigLayers(image, staticConfig, nodeId).map(layer =>
    resource !== 'topic' && layer.source === layerSources[resource] ? { ...layer, values } : layer,
  )
  const override =
    resource === 'topic' ? value : image.configs.get(configKey('topic', topic))?.get(key)
  const def = must(topicConfigs.get(key), `${key} is a topic config`)
  const limit = Number(override ?? topicDefaultText(def, layers))
  return limit < 0 ? Infinity : limit
}
