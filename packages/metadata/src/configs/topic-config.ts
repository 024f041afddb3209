import { type BrokerId, must } from '@trimaran/common'
import { configKey, noConfigs } from '../image.ts'
import type { Image } from '../image-types.ts'
import { type ConfigDef, type ConfigValue, checkedConfigValue } from './config-def.ts'
import { type BrokerConfigLayer, synonymsOf } from './config-sources.ts'
import { LayeredCache } from './layered-cache.ts'
import { topicConfigs } from './topic-config-table.ts'

/**
 * The configuration in force for a topic. Times are in milliseconds, sizes in bytes; -1 is no limit. Values beyond 2^53
 * mean "for ever" and are the nearest double.
 */
export interface TopicConfig {
  readonly cleanupPolicy: readonly ('delete' | 'compact')[]
  readonly compressionType: 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd'
  readonly compressionGzipLevel: number
  readonly compressionLz4Level: number
  readonly compressionZstdLevel: number
  readonly deleteRetentionMs: number
  readonly fileDeleteDelayMs: number
  readonly flushMessages: number
  readonly flushMs: number
  /** Items are `partition:broker`, or `*`. */
  readonly followerReplicationThrottledReplicas: readonly string[]
  readonly indexIntervalBytes: number
  readonly leaderReplicationThrottledReplicas: readonly string[]
  readonly maxCompactionLagMs: number
  readonly maxMessageBytes: number
  readonly messageTimestampAfterMaxMs: number
  readonly messageTimestampBeforeMaxMs: number
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime'
  readonly minCleanableDirtyRatio: number
  readonly minCompactionLagMs: number
  readonly minInsyncReplicas: number
  readonly preallocate: boolean
  readonly retentionBytes: number
  readonly retentionMs: number
  readonly segmentBytes: number
  readonly segmentIndexBytes: number
  readonly segmentJitterMs: number
  readonly segmentMs: number
  readonly uncleanLeaderElectionEnable: boolean
}

/** Turns `retention.ms` into `retentionMs`. */
const propertyOf = (name: string): string =>
  name.replace(/\.(?<letter>.)/g, (_dot, letter: string) => letter.toUpperCase())

/** Keys that no TopicConfig property stands for: those of tiered storage. */
const notInTopicConfig: ReadonlySet<string> = new Set(
  [...topicConfigs.keys()].filter(name => /^(?:remote|local)\./.test(name)),
)

const scaleOf = (synonym: string): number =>
  synonym.endsWith('.hours') ? 3_600_000 : synonym.endsWith('.minutes') ? 60_000 : 1

/** A broker key takes any negative time as no limit, a topic key only this one. */
const noLimit = '-1'

/** Returns the default of a topic key as text: what broker keys set, in the unit of the topic key. */
export function topicDefaultText(def: ConfigDef, layers: readonly BrokerConfigLayer[]): string {
  const [synonym] = synonymsOf(def.brokerSynonyms, layers)
  if (synonym === undefined) return must(def.defaultValue, `${def.name} has a default`)
  const scale = scaleOf(synonym.name)
  const value = Number(synonym.value.trim())
  if (def.name === 'retention.ms' && value < 0) return noLimit
  return scale === 1 ? synonym.value : `${value * scale}`
}

function resolve(
  overrides: ReadonlyMap<string, string>,
  base: TopicConfig | null,
  layers: readonly BrokerConfigLayer[],
): TopicConfig {
  const config: Record<string, ConfigValue> = base === null ? {} : { ...base }
  for (const [name, def] of topicConfigs) {
    if (notInTopicConfig.has(name)) continue
    const override = overrides.get(name)
    if (override !== undefined) config[propertyOf(name)] = checkedConfigValue(def, override)
    else if (base === null)
      config[propertyOf(name)] = checkedConfigValue(def, topicDefaultText(def, layers))
  }
  return Object.freeze(config) as unknown as TopicConfig
}

const cache = new LayeredCache<TopicConfig>(
  layers => resolve(noConfigs, null, layers),
  (overrides, defaults) => resolve(overrides, defaults, []),
)

/**
 * Each value is the topic's override, else that of the broker's synonyms (set for the broker, for all brokers, in its
 * file), else the default. Cheap enough for every request: the configuration is resolved anew only when something that
 * counts has changed, and is another object then. Throws ClusterError BAD_CONFIG if the static configuration has an
 * invalid value.
 */
export function effectiveTopicConfig(
  image: Image,
  staticConfig: ReadonlyMap<string, string>,
  topicName: string,
  brokerId: BrokerId | null = null,
): TopicConfig {
  return cache.get(image, staticConfig, brokerId, configKey('topic', topicName))
}
