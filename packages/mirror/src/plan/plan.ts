import type { ClusterClient } from '@trimaran/client'
import { type PlanIssue, promotionError } from '@trimaran/metadata/migration/plan-issues'
import type { Selection } from '@trimaran/metadata/mirror-inventory'
import { privateApis } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { readSelection } from '../inventory/store.ts'
import { divideTopics } from '../inventory/topics.ts'
import { listNames, namesOf, Rejection } from '../rejection.ts'
import { listTopics } from '../requests.ts'
import { requireSchemaAccess } from '../schemas.ts'
import { alterMirrors, describeMirrors, type Mirror, requireConfirmed } from '../target-state.ts'
import { decidePlan, type PlannedTopic, type PlanOptions } from './decision.ts'
import { readSource, readTarget } from './facts.ts'
import { checkReadiness } from './readiness.ts'
import { isCopying, matchesAny, selectTopics } from './selection.ts'

export type { PlanOptions }

export interface MirrorPlan {
  readonly sourceClusterId: string
  readonly targetClusterId: string
  /** A continuous copy also mirrors the topics that match it later. */
  readonly selection: Selection
  readonly topics: readonly PlannedTopic[]
  /** Selected mirrors whose source topic is deleted or hidden, if the copy is continuous. */
  readonly awaitedTopics?: readonly string[]
  readonly issues: readonly PlanIssue[]
}

/** The advice for the other findings would delete the topics of the real source. */
async function rejectSwappedClusters(
  source: ClusterClient,
  targetClusterId: string,
): Promise<void> {
  const broker = await source.retry(() => source.anyBroker())
  if (broker.versionOf(privateApis.describeMirrors) === null) return
  // A user without DESCRIBE on the cluster gets no topics.
  const { topics } = await source.request(privateApis.describeMirrors, { topics: null })
  const copies = topics.filter(
    at => at.sourceClusterId === targetClusterId && at.state === 'mirroring',
  )
  if (copies.length > 0)
    throw new Rejection(
      `The source is itself a mirror of the target, for ${listNames(namesOf(copies))}. Swap --source and --bootstrap-server. To reverse the direction, promote those topics first.`,
    )
}

/**
 * Runs the checks, and changes nothing. Throws if a problem prevents the remaining checks. Without
 * `checksReadiness`, it omits those that concern only the promotion, which read all groups.
 */
export async function planMirror(
  context: MirrorContext,
  options: PlanOptions,
  { checksReadiness = true } = {},
): Promise<MirrorPlan> {
  const { source, target } = context
  const { clusterId: sourceClusterId, topics: available } = await listTopics(source)
  const targetClusterId = (await target.metadata([])).clusterId ?? ''
  if (sourceClusterId === targetClusterId)
    throw new Rejection(
      `The source and the target have the same cluster ID, ${sourceClusterId}. Check --source and --bootstrap-server, or give a new target another ID.`,
    )
  await rejectSwappedClusters(source, targetClusterId)
  // The controller rejects any mirror while the target has mixed versions or is being restored.
  await alterMirrors(target, [], { validateOnly: true })
  const all = await describeMirrors(target)
  const others = all.filter(each => isCopying(each) && each.sourceClusterId !== sourceClusterId)
  if (others[0] !== undefined)
    throw new Rejection(
      `The target is mirroring cluster ${others[0].sourceClusterId}, but --source is cluster ${sourceClusterId}, and their groups and schema IDs could collide. Correct --source, or first promote or delete ${listNames(namesOf(others))}.`,
    )
  const mirrors = all.filter(each => each.sourceClusterId === sourceClusterId)
  requireConfirmed(mirrors)
  requireSchemaAccess(options, mirrors)
  const selection = await readSelection(target, mirrors, options)
  const [patterns, exclude] = [options.topics, selection.exclude]
  const isInherited = patterns.length === 0 && mirrors.length > 0 && !selection.isAssumed
  const listing = { sourceClusterId, available, mirrors: all }
  const added =
    isInherited && selection.topics.length > 0
      ? (await divideTopics(target, listing, selection)).unmirrored
      : []
  const missing = mirrors.filter(each => isCopying(each) && !available.has(each.name))
  const isAwaited = ({ name, state }: Mirror): boolean =>
    state === 'mirroring' &&
    (patterns.length === 0 || matchesAny(patterns, name)) &&
    !matchesAny(exclude, name)
  const awaitedTopics = options.isContinuous ? namesOf(missing.filter(isAwaited)) : []
  const { names, issues } = selectTopics([...available.values()], mirrors, options, {
    awaited: awaitedTopics,
    added,
    excluded: exclude,
  })
  if (missing.length > 0)
    issues.push(
      promotionError(
        `${listNames(namesOf(missing))}: The topic was deleted on the source, or the source user lacks DESCRIBE on it. The target keeps its copy until you delete it.`,
      ),
    )
  const selected = names.map(name => available.get(name)!)
  const sourceFacts = await readSource(context, selected)
  const targetFacts = await readTarget(target, sourceFacts)
  const decision = decidePlan(sourceFacts, targetFacts, options)
  const decided = new Set(decision.issues.map(each => each.message))
  const found = checksReadiness
    ? await checkReadiness(context, { topics: names, patterns, exclude })
    : []
  const readiness = found.filter(each => !decided.has(each.message))
  context.signal.throwIfAborted()
  const schemas = await options.schemas?.check()
  issues.push(...decision.issues, ...readiness, ...(schemas?.issues ?? []))
  return {
    sourceClusterId,
    targetClusterId,
    selection,
    topics: decision.topics,
    ...(awaitedTopics.length > 0 && { awaitedTopics }),
    issues,
  }
}
