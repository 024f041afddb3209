/**
 * Compares the settings that determine whether a record survives, before and after the import.
 * Dynamic configs are imported, so only values that come from the static configuration can differ.
 */
import { must } from '@trimaran/common'
import { formatCount } from '@trimaran/common/tool'
import type { ServerConfig } from '@trimaran/config/server-config'
import {
  brokerConfigDef,
  brokerConfigLayers,
  collectSynonyms,
  configKey,
  type Image,
  minIsrKey,
  parseConfigValue,
  topicConfigs,
  topicDefaultText,
} from '@trimaran/metadata'
import { type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'

type Properties = ReadonlyMap<string, string>
type NodeSettings = Pick<ServerConfig, 'nodeId' | 'roles' | 'properties'>

/** By the role that applies them. A topic key stands for the broker keys that set its default. */
const keysByRole = {
  broker: [
    minIsrKey,
    'flush.messages',
    'flush.ms',
    'cleanup.policy',
    'retention.ms',
    'retention.bytes',
    'delete.retention.ms',
    'min.compaction.lag.ms',
    'message.timestamp.type',
    'log.cleaner.enable',
    'default.replication.factor',
    'broker.rack',
    'replica.lag.time.max.ms',
    'offsets.retention.minutes',
    'producer.id.expiration.ms',
    'transactional.id.expiration.ms',
    'transaction.partition.verification.enable',
  ],
  controller: [
    'unclean.leader.election.enable',
    'default.replication.factor',
    'delete.topic.enable',
  ],
}

/** These apply only when the internal topic is created. */
const keysByInternalTopic = {
  __consumer_offsets: ['offsets.topic.replication.factor'],
  __transaction_state: [
    'transaction.state.log.replication.factor',
    'transaction.state.log.min.isr',
  ],
  __share_group_state: [
    'share.coordinator.state.topic.replication.factor',
    'share.coordinator.state.topic.min.isr',
  ],
}

export interface SettingChange {
  readonly key: string
  /** Null if the key is unset and has no default. */
  readonly kafka: string | null
  readonly trimaran: string | null
  /** The topics that inherit the value, or null if it is not a topic default. */
  readonly topics: readonly string[] | null
}

export function findSettingChanges(
  image: Image,
  kafkaProperties: Properties,
  node: NodeSettings,
): SettingChange[] {
  return keysThatApply(image, node).flatMap(key => {
    const kafka = effectiveValue(image, { ...node, properties: kafkaProperties }, key)
    const trimaran = effectiveValue(image, node, key)
    if (kafka === trimaran) return []
    const topics = topicConfigs.has(key) ? inheritingTopics(image, key) : null
    return { key, kafka, trimaran, topics }
  })
}

function keysThatApply(image: Image, { roles }: NodeSettings): string[] {
  const keys = [...(roles.broker ? keysByRole.broker : [])]
  if (roles.controller) keys.push(...keysByRole.controller)
  // A single broker can only have one replica, whatever is configured.
  if (roles.broker && image.brokers.size > 1)
    for (const [topic, names] of Object.entries(keysByInternalTopic))
      if (!image.topicsByName.has(topic)) keys.push(...names)
  return [...new Set(keys)]
}

const inheritingTopics = ({ topicsByName, configs }: Image, key: string): string[] =>
  [...topicsByName.keys()]
    .filter(name => configs.get(configKey('topic', name))?.has(key) !== true)
    .toSorted()

/**
 * Returns the value in a canonical form. One that cannot be parsed, such as a reference to a config
 * provider, is returned as written, and so is reported as a change.
 */
function effectiveValue(
  image: Image,
  { nodeId, properties }: NodeSettings,
  key: string,
): string | null {
  const layers = brokerConfigLayers(image, properties, nodeId)
  const topicDef = topicConfigs.get(key)
  const def = must(topicDef ?? brokerConfigDef(key), `${key} is not a config key`)
  const [set] = collectSynonyms(topicDef?.brokerSynonyms ?? [key], layers)
  if (set === undefined) return def.defaultValue
  const text = topicDef === undefined ? set.value : topicDefaultText(topicDef, layers)
  const parsed = parseConfigValue(def, text)
  if (!parsed.ok) return set.value
  const { value } = parsed
  if (Array.isArray(value)) return value.toSorted((a, b) => (a < b ? -1 : 1)).join()
  // A double cannot represent the largest long, which is the default of several keys.
  return typeof value === 'number' && !Number.isSafeInteger(value) ? text.trim() : String(value)
}

export function describeSettingChange({ key, kafka, trimaran, topics }: SettingChange): PlanIssue {
  const scope = topics === null ? '' : ` for ${formatCount(topics.length, 'topic')} and new topics`
  const brokerKey = topicConfigs.get(key)?.brokerSynonyms[0] ?? key
  const remedy = kafka === null ? `remove ${brokerKey}` : `set ${brokerKey}=${kafka}`
  return planWarning(
    `${key} changes from ${kafka ?? 'unset'} to ${trimaran ?? 'unset'}${scope}. To keep Kafka's value, ${remedy}.`,
  )
}
