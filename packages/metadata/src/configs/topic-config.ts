import { type BrokerId, must } from '@trimaran/common'
import type { SubjectStrategies } from '@trimaran/protocol/schema-references'
import { configKey, noConfigs } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'
import { unconfiguredMinIsr } from '../partitions/min-isr.ts'
import { type ConfigDef, type ConfigValue, parseConfigValueOrThrow } from './config-def.ts'
import { type BrokerConfigLayer, collectSynonyms } from './config-sources.ts'
import { LayeredCache } from './layered-cache.ts'
import { hasDefaultMinIsr } from './min-isr-origin.ts'
import { isSchemaValidationKey, subjectStrategiesOf } from './schema-validation.ts'
import { topicConfigs } from './topic-config-table.ts'

/**
 * A topic's effective configuration. Times are in milliseconds and sizes in bytes; -1 means no
 * limit. Values beyond 2^53 mean "unlimited" and are rounded to the nearest double.
 */
export interface TopicConfig {
  readonly cleanupPolicy: readonly ('delete' | 'compact')[]
  readonly compressionType: 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd'
  readonly compressionGzipLevel: number
  readonly compressionLz4Level: number
  readonly compressionZstdLevel: number
  readonly deleteRetentionMs: number
  readonly errorsDeadletterqueueGroupEnable?: boolean
  readonly fileDeleteDelayMs: number
  readonly flushMessages: number
  readonly flushMs: number
  /** Items are `partition:broker`, or `*`. */
  readonly followerReplicationThrottledReplicas: readonly string[]
  readonly indexIntervalBytes: number
  readonly leaderReplicationThrottledReplicas: readonly string[]
  /** -2 stands for `retentionBytes`. */
  readonly localRetentionBytes: number
  /** -2 stands for `retentionMs`. */
  readonly localRetentionMs: number
  readonly maxCompactionLagMs: number
  readonly maxDecompressedMessageBytes: number
  readonly maxMessageBytes: number
  readonly messageTimestampAfterMaxMs: number
  readonly messageTimestampBeforeMaxMs: number
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime'
  readonly minCleanableDirtyRatio: number
  readonly minCompactionLagMs: number
  /** May be `unconfiguredMinIsr`, so read it through `effectiveMinIsr` or `reportedMinIsr`. */
  readonly minInsyncReplicas: number
  readonly preallocate: boolean
  /** -1 stands for the local retention size. */
  readonly remoteCopyLagBytes: number
  /** -1 stands for the local retention time. */
  readonly remoteCopyLagMs: number
  readonly remoteLogCopyDisable: boolean
  readonly remoteLogDeleteOnDisable: boolean
  readonly remoteStorageEnable: boolean
  readonly retentionBytes: number
  readonly retentionMs: number
  readonly segmentBytes: number
  readonly segmentIndexBytes: number
  readonly segmentJitterMs: number
  readonly segmentMs: number
  /** Absent unless the topic has schema ID validation. */
  readonly subjectStrategies?: SubjectStrategies
  readonly uncleanLeaderElectionEnable: boolean
}

/** A segment is uploaded when it reaches either lag, so a lag of 0 disables the other as well. */
export const hasCopyLag = (config: TopicConfig): boolean =>
  config.remoteCopyLagMs !== 0 && config.remoteCopyLagBytes !== 0

/** Turns `retention.ms` into `retentionMs`. */
const toCamelCase = (name: string): string =>
  name.replace(/\.(?<letter>.)/g, (_dot, letter: string) => letter.toUpperCase())

const millisecondsPerUnit = (synonym: string): number =>
  synonym.endsWith('.hours') ? 3_600_000 : synonym.endsWith('.minutes') ? 60_000 : 1

/** Broker keys treat any negative time as unlimited, but topic keys accept only this value. */
const noLimit = '-1'

/** Returns a topic key's default from the broker config, converted to the topic key's unit. */
export function topicDefaultText(def: ConfigDef, layers: readonly BrokerConfigLayer[]): string {
  const [synonym] = collectSynonyms(def.brokerSynonyms, layers)
  if (synonym === undefined) return must(def.defaultValue, `${def.name} has no default`)
  const scale = millisecondsPerUnit(synonym.name)
  const value = Number(synonym.value.trim())
  if (def.name === 'retention.ms' && value < 0) return noLimit
  return scale === 1 ? synonym.value : `${value * scale}`
}

/** The keys that each become one field of `TopicConfig`. */
const kafkaKeys = [...topicConfigs].filter(([name]) => !isSchemaValidationKey(name))

function resolve(
  overrides: ReadonlyMap<string, string>,
  base: TopicConfig | null,
  layers: readonly BrokerConfigLayer[],
): TopicConfig {
  const config: Record<string, ConfigValue | SubjectStrategies> = base === null ? {} : { ...base }
  for (const [name, def] of kafkaKeys) {
    const override = overrides.get(name)
    if (override !== undefined) config[toCamelCase(name)] = parseConfigValueOrThrow(def, override)
    else if (base === null)
      config[toCamelCase(name)] = parseConfigValueOrThrow(def, topicDefaultText(def, layers))
  }
  if (layers.some(({ values }) => hasDefaultMinIsr(values)))
    config['minInsyncReplicas'] = unconfiguredMinIsr
  const subjectStrategies = subjectStrategiesOf(overrides)
  if (subjectStrategies !== null) config['subjectStrategies'] = subjectStrategies
  return Object.freeze(config) as unknown as TopicConfig
}

/** Applies overrides to a broker's defaults, without the cache. */
export const withTopicOverrides = (
  defaults: TopicConfig,
  overrides: ReadonlyMap<string, string>,
): TopicConfig => resolve(overrides, defaults, [])

/**
 * Removes `compact` from a tiered topic's cleanup policy. The controller rejects that combination,
 * but cannot prevent a topic from inheriting it from a broker's static config.
 */
function withoutTieredCompaction(config: TopicConfig): TopicConfig {
  if (!config.remoteStorageEnable) return config
  const cleanupPolicy = config.cleanupPolicy.filter(policy => policy !== 'compact')
  return Object.freeze({ ...config, cleanupPolicy })
}

const cache = new LayeredCache<TopicConfig>(
  layers => resolve(noConfigs, null, layers),
  (overrides, defaults) => withoutTieredCompaction(withTopicOverrides(defaults, overrides)),
)

/**
 * Returns a topic's effective config. Precedence: topic override, per-broker dynamic config,
 * cluster-wide dynamic config, static config, default. The result is cached, so this is cheap
 * enough for every request, and returns the same object until a relevant config changes. Throws
 * ClusterError BAD_CONFIG if the static config has an invalid value.
 */
export function effectiveTopicConfig(
  image: Image,
  staticConfig: ReadonlyMap<string, string>,
  topicName: string,
  brokerId: BrokerId | null = null,
): TopicConfig {
  return cache.get(image, staticConfig, brokerId, configKey('topic', topicName))
}
