/** Reads topic configs, and decides which of the source's become overrides on the target. */
import {
  type ConfigChange,
  configSources,
  describeConfigs,
  topicResource,
} from '@trimaran/admin/configs'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import type { ClusterClient } from '@trimaran/client'
import {
  isSchemaValidationKey,
  schemaValidationKeys,
  schemaValidationValue,
  topicConfigs,
} from '@trimaran/metadata'
import { checkConfig } from '@trimaran/metadata/migration/unsupported'
import { errorCodes } from '@trimaran/protocol'
import { fenceConfigs, isFence } from '../cutover/details.ts'
import { checkResponse } from '../requests.ts'
import { toKafkaValue } from './vendor-values.ts'

interface ConfigEntry {
  readonly name: string
  readonly value: string | null
  readonly configSource: number
}

export type Configs = readonly ConfigEntry[]

export const minIsrKey = 'min.insync.replicas'

const timestampLimitKeys = ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms']
const unlimited = '9223372036854775807'

/**
 * These decide which records a topic accepts and keeps. They are copied even if they have Kafka's
 * default, because any broker of the target could have another one.
 */
const alwaysCopiedKeys = new Set([
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.message.bytes',
  'message.timestamp.type',
  ...timestampLimitKeys,
])

/** Tiering, throttles and unclean election depend on the source's storage and brokers. */
const clusterSpecificKey = /^(?:remote\.|local\.retention\.|unclean\.)|\.throttled\.replicas$/

const isCopied = (key: string): boolean =>
  topicConfigs.has(key) && key !== minIsrKey && !clusterSpecificKey.test(key)

/**
 * As a topic override, any flush setting but `flush.messages=1` turns off the default sync of
 * acks=all writes. Only an override on the source asks for that. Redpanda, for example, reports
 * `flush.ms=100` for every topic, although it syncs those writes.
 */
const isImplicitSyncOptOut = ({ name, value, configSource }: ConfigEntry): boolean =>
  configSource !== configSources.topic &&
  (name === 'flush.ms' || (name === 'flush.messages' && value !== '1'))

/** Translates a vendor's value. */
export function configValue(configs: Configs, key: string): string | undefined {
  const value = configs.find(({ name }) => name === key)?.value ?? undefined
  return value && toKafkaValue(key, value)
}

export const isFenced = (configs: Configs): boolean =>
  isFence(configValue(configs, 'max.message.bytes'))

/**
 * Kafka 3.6 split `message.timestamp.difference.max.ms` into two limits. Until 4.0, it still
 * applies in place of each one that is unlimited.
 */
function withTimestampLimits(source: Configs): Configs {
  const old = source.find(({ name }) => name === 'message.timestamp.difference.max.ms')
  if (old === undefined) return source
  const replaced = timestampLimitKeys.filter(
    key => (configValue(source, key) ?? unlimited) === unlimited,
  )
  return source
    .filter(each => each !== old && !replaced.includes(each.name))
    .concat(replaced.map(name => ({ ...old, name })))
}

/**
 * Returns the configs of schema ID validation that have an effect on the source. The vendors report
 * these keys for every topic, and Redpanda reports both names of a setting, of which its own wins.
 */
function effectiveSchemaValidation(source: Configs): Configs {
  const effective = (keys: readonly string[]): ConfigEntry | undefined => {
    const entries = keys.flatMap(key => source.filter(each => each.name === key && each.value))
    return entries.find(each => each.configSource !== configSources.default) ?? entries[0]
  }
  return Object.values(schemaValidationKeys).flatMap(keys => {
    const enable = effective(keys.enable)
    if (enable === undefined || schemaValidationValue(enable.value ?? '') !== 'true') return []
    return [enable, effective(keys.strategy) ?? []].flat()
  })
}

export const hasValidation = (configs: Configs): boolean =>
  effectiveSchemaValidation(configs).length > 0

/** Validation is all or nothing, because another strategy would reject the source's producers. */
function supportedSchemaValidation(topic: string, source: Configs) {
  const entries = effectiveSchemaValidation(source)
  const validationProblem = entries
    .map(({ name, value }) => checkConfig('topic', topic, name, toKafkaValue(name, value ?? '')))
    .find(issue => issue !== null)?.message
  return { validation: validationProblem === undefined ? entries : [], validationProblem }
}

/** The records can be copied all the same, so this is never more than a warning. */
export const validationWarning = (problem: string): string =>
  `Schema ID validation is not copied, so the target will accept records without a registered schema ID. ${problem}`

const validationNote =
  "Schema ID validation is copied if every broker of the target runs the schema registry, which then needs the source's schemas."

export function translateConfigs(topic: string, source: Configs) {
  const configs: Record<string, string> = {}
  const droppedKeys: string[] = []
  const problems: string[] = []
  const translations: string[] = []
  /** The target keeps its current value of these keys. */
  const heldKeys = new Set(isFenced(source) ? Object.keys(fenceConfigs) : [])
  const { validation, validationProblem } = supportedSchemaValidation(topic, source)
  const others = withTimestampLimits(source).filter(({ name }) => !isSchemaValidationKey(name))
  if (validation.length > 0) translations.push(validationNote)
  for (const entry of [...others, ...validation]) {
    const { name, value, configSource } = entry
    const defaultValue = topicConfigs.get(name)?.defaultValue ?? value
    const isSet = configSource !== configSources.default || value !== defaultValue
    if (name === minIsrKey || heldKeys.has(name) || !(isSet || alwaysCopiedKeys.has(name))) continue
    if (!isCopied(name) || value === null || isImplicitSyncOptOut(entry)) {
      droppedKeys.push(name)
      continue
    }
    const translated = toKafkaValue(name, value)
    if (translated !== value)
      translations.push(`Config ${name}=${value} becomes ${translated || 'an empty list'}.`)
    const issue = checkConfig('topic', topic, name, translated)
    if (issue === null) configs[name] = translated
    else {
      problems.push(issue.message)
      heldKeys.add(name)
    }
  }
  return {
    configs,
    droppedKeys: droppedKeys.toSorted(),
    translations,
    problems,
    heldKeys,
    validationProblem,
  }
}

export function diffConfigs(topic: string, source: Configs, target: Configs) {
  const { configs, problems, heldKeys, validationProblem } = translateConfigs(topic, source)
  const overrides = target.filter(({ configSource }) => configSource === configSources.topic)
  // Trimaran does not report a key of schema ID validation once it has been deleted.
  const deleted = overrides.filter(
    ({ name }) => isSchemaValidationKey(name) && !source.some(each => each.name === name),
  )
  const changes = [...withTimestampLimits(source), ...deleted]
    .filter(({ name, value }) => isCopied(name) && value !== null && !heldKeys.has(name))
    .filter(({ name }) => configs[name] !== configValue(overrides, name))
    .map(({ name }): ConfigChange => [name, configs[name] ?? null])
  return { changes, problems, validationProblem }
}

/** A topic has about 40 keys, so its configs stay below the controller's 10,000 records. */
export const topicsPerRequest = 100

/** Omits the topics whose configs the user may not describe. Call it within `retry`. */
export async function readConfigs(
  client: Pick<ClusterClient, 'request'>,
  topics: readonly string[],
  keys: readonly string[] | null = null,
): Promise<Map<string, Configs>> {
  const found = new Map<string, Configs>()
  for (const chunk of splitIntoChunks(topics, topicsPerRequest))
    for (const result of await describeConfigs(client, chunk.map(topicResource), { keys })) {
      if (result.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) continue
      checkResponse(`The configs of "${result.resourceName}"`, result)
      found.set(result.resourceName, result.configs)
    }
  return found
}
