/** Validates the keys of dynamic configs for the console and the CLI, and finds their defaults. */
import { settingDef, topicConfigs } from '@trimaran/metadata'
import { isStaticAccessControlConfig } from '@trimaran/metadata/configs/static-access-control-configs'
import { findClosestMatch, nearestKey } from './known-keys.ts'

const topicConfigFor = (brokerKey: string) =>
  topicConfigs.values().find(({ brokerSynonyms }) => brokerSynonyms.includes(brokerKey))

/**
 * Brokers store an unknown key and report success, as Kafka's do, although it has no effect. Only
 * the tool that sets it can therefore reject it.
 */
function brokerKeyProblem(key: string): string | null {
  if (settingDef(key) !== undefined || isStaticAccessControlConfig(key)) return null
  const normalized = key.trim().toLowerCase()
  // A misspelled topic key is closer to that topic key than to its broker equivalent.
  const intended =
    nearestKey(normalized) ?? nearestKey(findClosestMatch(normalized, topicConfigs.keys()) ?? '')
  if (!topicConfigs.has(key))
    return `Unknown broker config "${key}".${intended === null ? '' : ` Did you mean ${intended}?`}`
  const brokerKey = topicConfigs.get(key)?.brokerSynonyms[0]
  const advice =
    brokerKey === undefined ? 'Set it on each topic.' : `Its broker equivalent is ${brokerKey}.`
  return `${key} is a topic config, so it has no effect on a broker. ${advice}`
}

/** Brokers reject unknown topic keys themselves, but do not name the intended one. */
function topicKeyProblem(key: string): string | null {
  if (topicConfigs.has(key)) return null
  const normalized = key.trim().toLowerCase()
  const intended =
    topicConfigFor(normalized)?.name ?? findClosestMatch(normalized, topicConfigs.keys())
  return intended === null ? null : `Unknown topic config "${key}". Did you mean ${intended}?`
}

/**
 * Returns why these keys cannot be set, or null. Do not pass keys to delete, since an unknown key
 * that is already stored must remain removable.
 */
export function dynamicKeysProblem(
  resourceType: 'topic' | 'broker',
  keys: Iterable<string>,
): string | null {
  const problemOf = resourceType === 'topic' ? topicKeyProblem : brokerKeyProblem
  for (const key of keys) {
    const problem = problemOf(key)
    if (problem !== null) return problem
  }
  return null
}

/**
 * Returns the value that applies if nothing sets a topic or broker key, or undefined for an unknown
 * key. DescribeConfigs omits it if it is defined in another unit, as for `log.retention.ms`.
 */
export function builtInDefault(key: string): string | null | undefined {
  const def = topicConfigs.get(key) ?? settingDef(key)
  if (def === undefined) return undefined
  const topicDef = topicConfigFor(key)
  return def.defaultValue ?? (topicDef?.brokerSynonyms[0] === key ? topicDef.defaultValue : null)
}
