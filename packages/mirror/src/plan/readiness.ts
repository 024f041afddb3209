/** Finds what would otherwise be discovered during the downtime. It changes nothing. */
import { type PartitionWithLeader, partitionsWithLeaders } from '@trimaran/admin/leader-queries'
import { formatKafkaError } from '@trimaran/client'
import { formatList } from '@trimaran/common/format'
import {
  type PlanIssue,
  planNote,
  planWarning,
  promotionError,
} from '@trimaran/metadata/migration/plan-issues'
import { apis } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { fenceConfigs } from '../cutover/details.ts'
import { findRejectedChanges } from '../cutover/fence.ts'
import { divideTopics, type TopicListing } from '../inventory/topics.ts'
import { describeByText, listNames } from '../rejection.ts'
import { failureMessage, isDenied, listTopics } from '../requests.ts'
import { describeMirrors } from '../target-state.ts'
import { checkGroups } from './groups.ts'
import { isFenced, readConfigs, translateConfigs } from './mirrored-configs.ts'
import { checkProducers, checkTransactions } from './producers.ts'

export interface ReadinessOptions {
  /** The names of the topics that are to be promoted. */
  readonly topics: readonly string[]
  /** The user's `--topic` patterns. Only matching topics are reported as not being mirrored. */
  readonly patterns?: readonly string[] | undefined
  readonly exclude?: readonly string[] | undefined
  /** Omits the findings for which `promote` has exact checks of its own. */
  readonly isPromoting?: boolean | undefined
}

export interface ReadinessScope extends ReadinessOptions, TopicListing {
  /** Those of `topics` that the source has. */
  readonly selected: ReadonlySet<string>
  readonly partitions: readonly PartitionWithLeader[]
  readonly promoted: ReadonlySet<string>
}

async function readScope(
  { source, target }: MirrorContext,
  options: ReadinessOptions,
): Promise<ReadinessScope> {
  const { clusterId, topics: available } = await listTopics(source, { withPermissions: true })
  const mirrors = await describeMirrors(target)
  const own = mirrors.filter(each => each.sourceClusterId === clusterId)
  const topics = options.topics.flatMap(name => available.get(name) ?? [])
  return {
    ...options,
    available,
    selected: new Set(topics.map(each => each.name)),
    partitions: [...partitionsWithLeaders(topics).values()],
    sourceClusterId: clusterId,
    mirrors,
    promoted: new Set(own.flatMap(each => (each.state === 'promoted' ? each.name : []))),
  }
}

/** The inventory covers the mirror's selection. This check names the topics outside of it. */
async function* checkUnmirrored(context: MirrorContext, scope: ReadinessScope) {
  const { source, target } = context
  const { selected, patterns = [], exclude } = scope
  const others = new Map([...scope.available].filter(([name]) => !selected.has(name)))
  const listing = { ...scope, available: others }
  const { unmirrored, replaced, finished } = await divideTopics(target, listing, {
    topics: patterns,
    exclude,
  })
  const left = [...unmirrored, ...replaced].toSorted()
  if (left.length > 0)
    yield planWarning(
      `These topics are not being mirrored, and would stay on the source: ${listNames(left)}. To copy them, run "trimaran mirror run" with a --topic for each of them and for the topics that it already copies.`,
    )
  // The target does not report the source of a finished mirror, so only the fence identifies it.
  const configs = await source.retry(() => readConfigs(source, finished))
  const unfenced = finished.filter(name => !isFenced(configs.get(name) ?? []))
  // It is no warning, because a promotion with --source-fenced leaves no fence either.
  if (unfenced.length > 0)
    yield planNote(
      `These topics are not being mirrored, and have no fence on the source: ${listNames(unfenced)}. The target has finished mirrors with the same names. If those came from another cluster or an earlier topic, these stay on the source.`,
    )
}

async function* checkTopics(context: MirrorContext, scope: ReadinessScope) {
  const { source } = context
  const { selected, isPromoting } = scope
  const configs = await source.retry(() => readConfigs(source, [...selected]))
  const notes: { name: string; text: string }[] = []
  for (const [name, entries] of configs) {
    const { droppedKeys: keys, translations, problems } = translateConfigs(name, entries)
    if (!isPromoting) yield* problems.map(promotionError)
    const [noun, verb] = keys.length === 1 ? ['Config', 'is'] : ['Configs', 'are']
    if (keys.length > 0)
      notes.push({ name, text: `${noun} ${formatList(keys)} ${verb} not copied.` })
    notes.push(...translations.map(text => ({ name, text })))
  }
  yield* describeByText(notes).map(planNote)
  const unreadable = [...selected].filter(name => !configs.has(name))
  if (unreadable.length > 0)
    yield planWarning(
      `Cannot check the configs of ${listNames(unreadable)}, because the source user lacks DESCRIBE_CONFIGS.`,
    )
  if (isPromoting) return
  const unreported = [...configs].flatMap(([name, entries]) =>
    Object.keys(fenceConfigs)
      .filter(key => !entries.some(each => each.name === key))
      .map(key => ({ name, text: `The source does not report ${key}. ${withoutFence}` })),
  )
  yield* describeByText(unreported).map(planWarning)
}

const withoutFence =
  'Unless that changes, block the producers yourself, and promote with --source-fenced.'

async function* checkFence(
  { source }: MirrorContext,
  scope: ReadinessScope,
): AsyncGenerator<PlanIssue, void, void> {
  if (scope.isPromoting) return
  // A denied request would be logged as a security event on every call.
  const { denied = [], allowed = [] } = Object.groupBy(scope.selected, name =>
    isDenied(scope.available.get(name)!.topicAuthorizedOperations, 'alterConfigs')
      ? 'denied'
      : 'allowed',
  )
  if (denied.length > 0)
    yield planWarning(
      `Cannot validate the fence on ${listNames(denied)}, because the source user lacks ALTER_CONFIGS. Only mirror promote requires that permission.`,
    )
  if (
    (await source.retry(() => source.anyBroker())).versionOf(apis.incrementalAlterConfigs) === null
  )
    return yield planWarning(
      `The source cannot be fenced, because it does not support IncrementalAlterConfigs. ${withoutFence}`,
    )
  const changes = new Map(allowed.map(name => [name, Object.entries(fenceConfigs)]))
  const rejected = await findRejectedChanges(source, changes, { validateOnly: true })
  // Each error message may name its topic, so only the first one for each error code is shown.
  for (const [errorCode, results] of Map.groupBy(rejected, each => each.errorCode)) {
    const names = listNames(results.map(each => each.resourceName ?? ''))
    const reason = formatKafkaError(errorCode, results[0]!.errorMessage).replace(/\.?$/, '.')
    yield planWarning(`The source would reject the fence on ${names}: ${reason} ${withoutFence}`)
  }
}

type Check = (
  context: MirrorContext,
  scope: ReadinessScope,
) => Promise<PlanIssue[]> | AsyncIterable<PlanIssue>

const checks: readonly (readonly [subject: string, check: Check])[] = [
  ['the topic configs', checkTopics],
  ['the fence', checkFence],
  ['for topics that are not being mirrored', checkUnmirrored],
  ['the groups', checkGroups],
  ['the transactional IDs', checkTransactions],
  ['for producers', checkProducers],
]

const cannotCheck = (subject: string, error: unknown): PlanIssue =>
  planWarning(`Cannot check ${subject}: ${failureMessage(error)}`)

/**
 * Returns nothing without topics. A check that fails, or lacks a permission or an API, returns a
 * warning, and an `error` means that `promote` would be rejected now. No issue blocks a command.
 */
export async function checkReadiness(
  context: MirrorContext,
  options: ReadinessOptions,
): Promise<PlanIssue[]> {
  if (options.topics.length === 0) return []
  let scope: ReadinessScope
  try {
    scope = await readScope(context, options)
  } catch (error) {
    return [cannotCheck('whether the topics are ready for the promotion', error)]
  }
  const issues: PlanIssue[] = []
  for (const [subject, check] of checks) {
    if (context.signal.aborted) return [...issues, planWarning('The checks were interrupted.')]
    try {
      for await (const issue of await check(context, scope)) issues.push(issue)
    } catch (error) {
      issues.push(cannotCheck(subject, error))
    }
  }
  return issues
}
