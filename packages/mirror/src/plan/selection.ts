/** Decides which of the source's topics are mirrored. */
import {
  planError,
  type PlanIssue,
  planNote,
  planWarning,
} from '@trimaran/metadata/migration/plan-issues'
import { listNames, namesOf } from '../rejection.ts'
import type { Mirror } from '../target-state.ts'

export interface TopicPatterns {
  /**
   * Names, or prefixes that end in `*`. If there are none, an existing mirror keeps its selection,
   * and a new one gets all topics.
   */
  readonly topics: readonly string[]
  readonly exclude?: readonly string[] | undefined
}

/** Their records refer to the source's producer IDs, topic IDs or brokers. */
const brokerTopic =
  /^__(?:consumer_offsets|transaction_state|share_group_state|cluster_metadata|remote_log_metadata)$/
/** These usually belong to the vendor, but Debezium and ksqlDB use such names too. */
const vendorTopic = /^(?:__|_confluent|_redpanda|_schemas$)/

export const matchesTopic = (pattern: string, name: string): boolean =>
  pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern

export const matchesAny = (patterns: readonly string[], name: string): boolean =>
  patterns.some(pattern => matchesTopic(pattern, name))

/**
 * Compares a name or a pattern with many patterns, in a time that hardly grows with their number.
 */
export function indexPatterns(patterns: readonly string[]) {
  const all = new Set(patterns)
  const sorted = [...all].toSorted()
  const prefixLengths = [...new Set(sorted.flatMap(at => (at.endsWith('*') ? at.length - 1 : [])))]
  const contains = (pattern: string): boolean =>
    all.has(pattern) || prefixLengths.some(length => all.has(`${pattern.slice(0, length)}*`))
  const hasPrefix = (prefix: string): boolean => {
    let [low, high] = [0, sorted.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (sorted[middle]! < prefix) low = middle + 1
      else high = middle
    }
    return sorted[low]?.startsWith(prefix) ?? false
  }
  const overlaps = (pattern: string): boolean =>
    contains(pattern) || (pattern.endsWith('*') && hasPrefix(pattern.slice(0, -1)))
  return { contains, overlaps }
}

export const isCopying = ({ state }: Mirror): boolean =>
  state === 'preparing' || state === 'mirroring' || state === 'unconfirmed'

/**
 * `mirrors` are the target's mirrors of this source. `awaited` are topics that the source does not
 * list at the moment, so a pattern that matches one of them is not an error. `added` are the new
 * topics in the selection of an existing mirror, and `excluded` includes its earlier exclusions.
 */
export function selectTopics(
  available: readonly { readonly name: string; readonly isInternal: boolean }[],
  mirrors: readonly Mirror[],
  { topics, exclude: given = [] }: TopicPatterns,
  existing: Partial<Record<'awaited' | 'added' | 'excluded', readonly string[]>> = {},
): { names: string[]; issues: PlanIssue[] } {
  const { awaited = [], added = [], excluded: exclude = given } = existing
  const states = new Map(mirrors.map(each => [each.name, each.state]))
  const finished = new Set(mirrors.filter(each => !isCopying(each)).map(({ name }) => name))
  const marked = new Set(available.filter(each => each.isInternal).map(({ name }) => name))
  // Trimaran also marks its registry's topic as internal, but those records are valid anywhere.
  const isInternal = (name: string): boolean =>
    brokerTopic.test(name) || (marked.has(name) && name.startsWith('__'))
  const isVendors = (name: string): boolean => vendorTopic.test(name) || marked.has(name)
  const all = namesOf(available).toSorted()
  const kept = new Set([...states.keys(), ...added])
  const [selected, explicit, excluded] = [topics, topics.filter(each => each !== '*'), exclude].map(
    indexPatterns,
  )
  const isRequested = (name: string): boolean => {
    if (isInternal(name) || excluded!.contains(name)) return false
    if (topics.length === 0) return mirrors.length > 0 ? kept.has(name) : !isVendors(name)
    return (isVendors(name) ? explicit : selected)!.contains(name)
  }
  const { names = [], moved = [] } = Object.groupBy(all.filter(isRequested), name =>
    finished.has(name) && !topics.includes(name) ? 'moved' : 'names',
  )
  const skipped = all.filter(name => !isRequested(name) && !isInternal(name) && !finished.has(name))
  const known = indexPatterns(all.concat(awaited))
  const isUnmatched = (pattern: string): boolean => !known.overlaps(pattern)
  const errors = topics.flatMap(pattern => {
    if (isInternal(pattern))
      return `${pattern} is an internal topic, whose records are valid only on the source. Remove it from --topic; the promotion copies group offsets.`
    if (!isUnmatched(pattern)) return []
    if (/[=:>]/.test(pattern))
      return `"${pattern}" is not a topic name. A mirror cannot rename topics, because stored offsets refer to them by name. Keep the name, or use MirrorMaker.`
    return `No topic on the source matches "${pattern}". Specify one name, or a prefix that ends in *, and check that the source user has DESCRIBE on it.`
  })
  if (names.length + awaited.length + errors.length === 0)
    errors.push(
      moved.length > 0
        ? 'The topics are already promoted or returned, or are returning. To add others, pass --topic.'
        : 'No topics are selected. Check --topic, --exclude, and that the source user has DESCRIBE on the topics.',
    )
  const issues = errors.map(planError)
  for (const pattern of given.filter(each => !each.includes(':') && isUnmatched(each)))
    issues.push(planWarning(`--exclude ${pattern} matches no topic.`))
  const returned = listNames(moved.filter(name => states.get(name) === 'returned'))
  const advice = 'The topic was returned to the source. To copy it again, delete it on the target.'
  if (returned !== '') issues.push(planWarning(`${returned}: ${advice}`))
  if (skipped.length > 0) issues.push(planNote(`Topics not selected: ${listNames(skipped)}.`))
  return { names, issues }
}
