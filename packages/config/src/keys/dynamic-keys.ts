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

/**
 * Warns about setting a cluster-wide key on Trimaran, given its current value. An unset
 * `min.insync.replicas` is reported as 2, exactly like an explicit 2, although the two differ for
 * small replication factors. A rollback to the reported value is therefore not always complete.
 */
export const lostDefaultWarnings = (key: string, current: string | null): string[] =>
  key === 'min.insync.replicas' && current === '2'
    ? [
        'Until min.insync.replicas is first set, topics with fewer than three replicas use 1. ' +
          'That default cannot be restored, even by setting 2 again. ' +
          'To keep it, set min.insync.replicas=1 on those topics.',
      ]
    : []

/**
 * Returns a message for each key that has no effect on a Trimaran broker. Another implementation or
 * its plugins may define such a key, so there it deserves only a warning. Do not pass keys to
 * delete, since an unknown key that is already stored must remain removable.
 */
export const brokerKeyProblems = (keys: readonly string[]): string[] =>
  keys.flatMap(key => brokerKeyProblem(key) ?? [])

/**
 * Adds the intended key to a broker's rejection of an unknown topic key. Only the broker can decide
 * which topic keys are valid, because they differ between Kafka releases.
 */
export function withTopicKeySuggestion<Status extends { readonly errorMessage?: string | null }>(
  status: Status,
): Status {
  const key = /Unknown topic config name: (.+)$/.exec(status.errorMessage ?? '')?.[1]
  if (key === undefined) return status
  const normalized = key.trim().toLowerCase()
  const intended =
    topicConfigFor(normalized)?.name ?? findClosestMatch(normalized, topicConfigs.keys())
  // An older broker can reject a key that this release knows.
  if (intended === null || intended === key) return status
  return { ...status, errorMessage: `${status.errorMessage}. Did you mean ${intended}?` }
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
