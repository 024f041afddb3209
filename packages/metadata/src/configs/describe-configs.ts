import { WeakPairCache, type BrokerId } from '@trimaran/common'
import { isStaticAccessControlConfig } from './static-access-control-configs.ts'
import { configKey, noConfigs } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'
import { defaultMinIsr, reportedMinIsr, unconfiguredMinIsr } from '../partitions/min-isr.ts'
import { defaultReplicationFactor, internalTopicKeys } from '../partitions/replication-defaults.ts'
import { advertisedListenersKey } from './advertised-listeners.ts'
import { type ConfigDef, normalizeConfigValue, configTypeIds } from './config-def.ts'
import {
  type BrokerConfigLayer,
  brokerConfigLayers,
  type ConfigSource,
  configSources,
  type ConfigSynonym,
  collectSynonyms,
} from './config-sources.ts'
import { brokerConfigDef, brokerConfigs } from './config-tables.ts'
import { groupConfigs, internalGroupKeys } from './group-keys.ts'
import { hasDefaultMinIsr, minIsrKey } from './min-isr-origin.ts'
import { settingDef } from './settings.ts'
import { controllerStatePrefix, withSharedSettings } from './shared-settings.ts'
import { topicDefaultText } from './topic-config.ts'
import { isSchemaValidationKey } from './schema-validation.ts'
import { topicConfigs } from './topic-config-table.ts'

export interface DescribedConfig {
  readonly name: string
  /** Null if the key is unset or sensitive. */
  readonly value: string | null
  readonly source: ConfigSource
  readonly readOnly: boolean
  readonly isSensitive: boolean
  /** Every source that sets the key, in order of precedence. Values of sensitive keys are null. */
  readonly synonyms: readonly {
    readonly name: string
    readonly value: string | null
    readonly source: ConfigSource
  }[]
  /** A value of `configTypeIds`; 0 if unknown. */
  readonly configType: number
  readonly documentation: string
}

function describeConfig(
  name: string,
  def: ConfigDef | undefined,
  value: string | null,
  synonyms: DescribedConfig['synonyms'],
): DescribedConfig {
  // As in Kafka, a key without a definition may hold a secret.
  const isSensitive = def === undefined || def.sensitive
  return {
    name,
    value: isSensitive ? null : value,
    source: synonyms[0]?.source ?? configSources.DEFAULT_CONFIG,
    // Kafka 4 reports advertised.listeners as read-only. It can still be altered here.
    readOnly: def?.dynamic === 'readOnly' || name === advertisedListenersKey,
    isSensitive,
    synonyms: synonyms.map(synonym => (isSensitive ? { ...synonym, value: null } : synonym)),
    configType: def === undefined ? 0 : configTypeIds[def.type],
    documentation: def?.doc ?? '',
  }
}

/**
 * Returns the values set for the names, followed by their defaults. Names after the first are the
 * same config in other units. As in Kafka, their defaults are listed only if the first name has a
 * value.
 */
function withDefaults(
  names: readonly string[],
  layers: readonly BrokerConfigLayer[],
): readonly ConfigSynonym[] {
  const set = collectSynonyms(names, layers)
  const defaults = names.flatMap(name => {
    const value = brokerConfigs.get(name)?.defaultValue ?? null
    return value === null ? [] : [{ name, value, source: configSources.DEFAULT_CONFIG }]
  })
  const all = [...set, ...defaults]
  return all.some(({ name }) => name === names[0]) ? all : set
}

const topicDefaults = new WeakPairCache<
  Image['configs'],
  object,
  Map<BrokerId, DescribedConfig[]>
>()

/** Describes a topic without overrides. The result is reused until a config changes. */
function describeTopicDefaults(
  image: Image,
  staticConfig: ReadonlyMap<string, string>,
  brokerId: BrokerId,
): readonly DescribedConfig[] {
  const byBroker = topicDefaults.get(image.configs, staticConfig, () => new Map())
  const cached = byBroker.get(brokerId)
  if (cached !== undefined) return cached
  const layers = brokerConfigLayers(image, staticConfig, brokerId)
  const kafkaDefs = [...topicConfigs.values()].filter(({ name }) => !isSchemaValidationKey(name))
  const defaults = kafkaDefs.map(def => {
    const value = normalizeConfigValue(def, topicDefaultText(def, layers))
    return describeConfig(def.name, def, value, withDefaults(def.brokerSynonyms, layers))
  })
  byBroker.set(brokerId, defaults)
  return defaults
}

/** Replaces the value of a key whose default depends on the cluster. */
function withValue(config: DescribedConfig, number: number): DescribedConfig {
  const value = String(number)
  const synonyms = config.synonyms.map((each, index) => (index === 0 ? { ...each, value } : each))
  return { ...config, value, synonyms }
}

const isMinIsrUnconfigured = ({ configs }: Image): boolean =>
  hasDefaultMinIsr(configs.get(configKey('broker', '')))

/** `newTopicFactor` is the replication factor of a topic that the image does not have yet. */
export function describeTopicConfigs(
  image: Image,
  nodeConfig: ReadonlyMap<string, string>,
  topicName: string,
  brokerId: BrokerId,
  newTopicFactor = 1,
): readonly DescribedConfig[] {
  const staticConfig = withSharedSettings(image, nodeConfig)
  const partitions = image.topicsByName.get(topicName)?.partitions
  const overrides = image.configs.get(configKey('topic', topicName)) ?? noConfigs
  // Kafka lacks these keys, and tools copy what they are told, so they are listed only if set.
  const vendorKeys = [...overrides.keys()].flatMap(name => {
    const def = isSchemaValidationKey(name) ? topicConfigs.get(name) : undefined
    return def === undefined ? [] : describeConfig(name, def, def.defaultValue, [])
  })
  const defaults = describeTopicDefaults(image, staticConfig, brokerId)
  return (vendorKeys.length === 0 ? defaults : [...defaults, ...vendorKeys]).map(inherited => {
    const { name } = inherited
    const override = overrides.get(name)
    if (override === undefined) {
      if (name !== minIsrKey || !isMinIsrUnconfigured(image)) return inherited
      const value = partitions && reportedMinIsr(unconfiguredMinIsr, partitions)
      return withValue(inherited, value ?? defaultMinIsr(newTopicFactor))
    }
    const def = topicConfigs.get(name) as ConfigDef
    const value = normalizeConfigValue(def, override)
    const overrideSynonym = { name, value, source: configSources.DYNAMIC_TOPIC_CONFIG }
    return describeConfig(name, def, value, [overrideSynonym, ...inherited.synonyms])
  })
}

/** The group does not have to exist. */
export function describeGroupConfigs(
  image: Image,
  staticConfig: ReadonlyMap<string, string>,
  groupId: string,
  brokerId: BrokerId,
): readonly DescribedConfig[] {
  const overrides = image.configs.get(configKey('group', groupId)) ?? noConfigs
  const layers = brokerConfigLayers(image, staticConfig, brokerId)
  const listed = [...groupConfigs.values()].filter(
    ({ name }) => overrides.has(name) || !internalGroupKeys.has(name),
  )
  return listed.map(def => {
    const { name, brokerSynonyms, defaultValue } = def
    const override = overrides.get(name)
    const overrideSynonym =
      override === undefined
        ? []
        : [{ name, value: normalizeConfigValue(def, override), source: configSources.GROUP_CONFIG }]
    const inherited =
      brokerSynonyms.length > 0
        ? withDefaults(brokerSynonyms, layers)
        : [{ name, value: defaultValue ?? '', source: configSources.DEFAULT_CONFIG }]
    const synonyms = [...overrideSynonym, ...inherited]
    return describeConfig(name, def, normalizeConfigValue(def, synonyms[0]?.value ?? ''), synonyms)
  })
}

/** Broker keys that are synonyms of each other, in order of precedence. */
const brokerSynonymGroups: readonly (readonly string[])[] = [
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms'],
]

/**
 * Kafka lists these keys when they are set, but hides their values. Here the values are shown, so
 * that tools can compute effective permissions.
 */
const authorizerKeys = ['allow.everyone.if.no.acl.found', 'super.users']

function describeBrokerKey(
  name: string,
  layers: readonly BrokerConfigLayer[],
  synonymsFrom: typeof collectSynonyms,
): DescribedConfig {
  const group = brokerSynonymGroups.find(([first]) => first === name) ?? [name]
  const synonyms = synonymsFrom(group, layers)
  const def = brokerConfigDef(name)
  const text = synonyms.find(synonym => synonym.name === name)?.value ?? null
  const value = text === null || def === undefined ? text : normalizeConfigValue(def, text)
  return describeConfig(name, def, value, synonyms)
}

/**
 * Describes an access control key from the static config alone. Dynamic values of these keys have
 * no effect, and tools use the result to compute effective permissions.
 */
function describeStaticKey(name: string, layers: readonly BrokerConfigLayer[]): DescribedConfig {
  const def = authorizerKeys.includes(name) ? settingDef(name) : brokerConfigDef(name)
  const synonyms = withDefaults([name], layers.slice(2))
  const text = synonyms[0]?.value ?? def?.defaultValue ?? null
  const value = text === null || def === undefined ? null : normalizeConfigValue(def, text)
  return describeConfig(name, def, value, synonyms)
}

/** Returns the defaults that follow the number of brokers, by key. */
function clusterSizeDefaults(image: Image): ReadonlyMap<string, number> {
  const factor = defaultReplicationFactor(image)
  const defaults = new Map([['default.replication.factor', factor]])
  for (const keys of internalTopicKeys(image).values()) {
    if (keys.factorKey !== null) defaults.set(keys.factorKey, factor)
    if (keys.minIsrKey !== null) defaults.set(keys.minIsrKey, defaultMinIsr(factor))
  }
  return defaults
}

/**
 * Returns every key of one broker, plus any unknown keys that were set dynamically. A null
 * `brokerId` selects the cluster-wide default, and lists only the keys set there.
 */
export function describeBrokerConfigs(
  image: Image,
  nodeConfig: ReadonlyMap<string, string>,
  brokerId: BrokerId | null,
): readonly DescribedConfig[] {
  const staticConfig = withSharedSettings(image, nodeConfig)
  const defaults = clusterSizeDefaults(image)
  return describeBrokerKeys(image, staticConfig, brokerId).map(config => {
    if (config.name === minIsrKey && isMinIsrUnconfigured(image)) {
      const explicitFactor = Number(staticConfig.get('default.replication.factor'))
      return withValue(config, defaultMinIsr(explicitFactor || defaultReplicationFactor(image)))
    }
    const value = defaults.get(config.name)
    const isDefault = value !== undefined && config.source === configSources.DEFAULT_CONFIG
    return isDefault ? withValue(config, value) : config
  })
}

function describeBrokerKeys(
  image: Image,
  staticConfig: ReadonlyMap<string, string>,
  brokerId: BrokerId | null,
): readonly DescribedConfig[] {
  const layers = brokerConfigLayers(image, staticConfig, brokerId)
  const dynamic = layers
    .slice(0, 2)
    .flatMap(layer => [...layer.values.keys()])
    .filter(name => !name.startsWith(controllerStatePrefix))
  const staticKeys = [
    ...brokerConfigs.keys(),
    ...authorizerKeys.filter(key => staticConfig.has(key)),
    // Tools need these to find out whether a SCRAM user can authenticate.
    ...staticConfig
      .keys()
      .filter(key => /^listener\.name\.[^.]+\.sasl\.enabled\.mechanisms$/.test(key)),
  ]
  const names = new Set(brokerId === null ? dynamic : [...staticKeys, ...dynamic])
  return [...names].toSorted().map(name => {
    if (brokerId === null) {
      // Access control keys are read only from the static config, so a dynamic value has no effect
      // and is hidden. The key is still listed, so that it can be found and deleted.
      return isStaticAccessControlConfig(name)
        ? describeConfig(name, undefined, null, collectSynonyms([name], layers.slice(0, 2)))
        : describeBrokerKey(name, layers.slice(0, 2), collectSynonyms)
    }
    return isStaticAccessControlConfig(name)
      ? describeStaticKey(name, layers)
      : describeBrokerKey(name, layers, withDefaults)
  })
}

export function effectiveBrokerConfig(
  image: Image,
  staticConfig: ReadonlyMap<string, string>,
  brokerId: BrokerId | null,
  name: string,
): string | null {
  const [set] = collectSynonyms([name], brokerConfigLayers(image, staticConfig, brokerId))
  return set?.value ?? brokerConfigDef(name)?.defaultValue ?? null
}
