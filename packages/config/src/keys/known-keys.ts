/** Classifies and validates the keys of a node's static configuration. */
import { distance } from 'fastest-levenshtein'
import {
  brokerConfigs,
  groupSettingsWarnings,
  trimaranConfigs,
  parseConfigValue,
  settingDef,
  topicConfigs,
} from '@trimaran/metadata'
import { isProviderKey } from '@trimaran/security/config-providers'
import { fallbackBehaviorOf, classifyIneffectiveKey } from './ineffective-keys.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'

/** Legacy keys of older Kafka releases and images that are still supported. */
const legacyKeys: ReadonlySet<string> = new Set([
  'advertised.host.name',
  'advertised.port',
  'host.name',
  'port',
])

/**
 * Keys that name Java plugin classes, which cannot be loaded. They are rejected, because ignoring
 * one would silently disable the policy or quota that the class enforces.
 */
export const rejectedKeys: readonly string[] = [
  'create.topic.policy.class.name',
  'alter.config.policy.class.name',
  'client.quota.callback.class',
]

export const objectStoreKeyPrefix = (properties: ReadonlyMap<string, string>): string =>
  properties.get('remote.log.storage.manager.impl.prefix')?.trim() || 'rsm.config.'

/**
 * The object store keys whose values may be displayed. The endpoint is excluded, because a URL can
 * contain credentials.
 */
const objectStoreLocationKey =
  /^rsm\.config\.(?:source\.)?(?:key\.prefix|storage\.(?:root|s3\.(?:bucket\.name|region)))$/

/** `store` is a key of tiered storage's object store, and `client` a key for a client or plugin. */
export type KeyKind = 'known' | 'store' | 'zookeeper' | 'client' | 'unknown'

export function kindOfKey(key: string): KeyKind {
  if (legacyKeys.has(key) || isProviderKey(key) || settingDef(key) !== undefined) return 'known'
  if (key.startsWith('rsm.config.')) return 'store'
  if (key.startsWith('zookeeper.')) return 'zookeeper'
  // Kafka passes unknown keys to its plugins, so a file may contain client settings with these
  // prefixes.
  if (/^(?:producer|consumer|admin|confluent|log4j|rlmm)\./.test(key)) return 'client'
  return 'unknown'
}

/**
 * Returns whether the value may be logged or displayed. It is false for sensitive keys, and for
 * unknown keys, which might hold a password.
 */
export const isSafeToDisplay = (key: string): boolean =>
  legacyKeys.has(key) || objectStoreLocationKey.test(key) || settingDef(key)?.sensitive === false

/**
 * Compose files may have `- KAFKA_NODE_ID="3"`. Neither compose nor .properties files remove these
 * quotes.
 */
const isQuoted = (text: string): boolean => /^(["']).*\1$/s.test(text) && text.length > 1

/**
 * Throws BAD_CONFIG for an invalid value, and returns notices about keys that are unknown or have
 * no effect.
 */
export function checkKeys(properties: ReadonlyMap<string, string>): readonly ConfigNotice[] {
  const notices: ConfigNotice[] = []
  const noEffectKeys = { unsupported: [] as string[], tuning: [] as string[] }
  const clientKeys: string[] = []
  for (const [key, text] of properties) {
    if (rejectedKeys.includes(key) && text !== '') {
      throw badConfig(
        `${key}: ${text} is a Java class and cannot be loaded; first replace its checks with ACLs or quotas, and only then remove the key`,
      )
    }
    const def = settingDef(key)
    if (def !== undefined) {
      const parsed = parseConfigValue(def, text)
      if (!parsed.ok) {
        const valid = def.validText === '' ? '' : ` (valid: ${def.validText})`
        const quotes = isQuoted(text) ? '; write it without the quotes' : ''
        throw badConfig(`${parsed.error}${valid}${quotes}`)
      }
    }
    if (isQuoted(text)) {
      notices.push({
        level: 'warn',
        message: 'configuration value is quoted; the quotes are treated as part of the value',
        fields: { key },
      })
    }
    const isDefault = def === undefined || text.trim() === (def.defaultValue ?? '')
    const noEffectKind = isDefault ? null : classifyIneffectiveKey(key, text.trim())
    if (noEffectKind !== null) noEffectKeys[noEffectKind].push(key)
    const kind = kindOfKey(key)
    if (kind === 'client') clientKeys.push(key)
    if (
      kind === 'unknown' &&
      key !== 'cluster.id' &&
      !key.startsWith(objectStoreKeyPrefix(properties))
    ) {
      const nearest = nearestKey(key)
      notices.push({
        level: 'warn',
        message: 'unknown configuration key ignored',
        fields: nearest === null ? { key } : { key, didYouMean: nearest },
      })
    }
  }
  for (const problem of groupSettingsWarnings(properties)) {
    notices.push({
      level: 'warn',
      message: 'unsupported or invalid group settings adjusted',
      fields: { problem },
    })
  }
  if (noEffectKeys.unsupported.length > 0) {
    const message = 'configuration keys without effect: the feature is not supported'
    const instead = [
      ...new Set(noEffectKeys.unsupported.map(key => fallbackBehaviorOf(key, properties.get(key)))),
    ]
    notices.push({ level: 'warn', message, fields: { keys: noEffectKeys.unsupported, instead } })
  }
  if (noEffectKeys.tuning.length > 0) {
    const message =
      'configuration keys without effect: they tune components that Trimaran does not have'
    notices.push({ level: 'info', message, fields: { keys: noEffectKeys.tuning } })
  }
  if (clientKeys.length > 0) {
    const message = 'configuration keys without effect: they are for clients or plugins'
    notices.push({ level: 'info', message, fields: { keys: clientKeys } })
  }
  return notices
}

export function nearestKey(key: string): string | null {
  // Confluent's brokers have this key for an external registry, so it is not a typo.
  if (key === 'schema.registry.url') return null
  const synonym = topicConfigs.get(key)?.brokerSynonyms.find(name => brokerConfigs.has(name))
  if (synonym !== undefined) return synonym
  return findClosestMatch(key, [...brokerConfigs.keys(), ...trimaranConfigs.keys()])
}

export function findClosestMatch(word: string, candidates: Iterable<string>): string | null {
  let best: string | null = null
  // Make no suggestion if more than a third of the letters differ.
  let bestDistance = Math.floor(word.length / 3) + 1
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - word.length) >= bestDistance) continue
    const edits = distance(word, candidate)
    if (edits < bestDistance) {
      best = candidate
      bestDistance = edits
    }
  }
  return best
}

/** An unknown key within this edit distance of a valid one counts as a misspelling of it. */
export const typosMax = 2

/** Removes the differences in case and separators, which do not count as typos. */
export const normalizeKey = (key: string): string => key.toLowerCase().replaceAll(/[^a-z\d]/g, '')

/** Whether two names differ by at most one character, or by the order of two. */
export function differsByOneTypo(first: string, second: string): boolean {
  const [a, b] = [normalizeKey(first), normalizeKey(second)]
  const sort = (name: string): string => name.split('').sort().join('')
  return distance(a, b) <= (sort(a) === sort(b) ? 2 : 1)
}

/** Whether `name` is one of the keys, apart from typos. */
export const resembles = (name: string, ...keys: readonly string[]): boolean =>
  keys.some(key => distance(normalizeKey(name), normalizeKey(key)) <= typosMax)
