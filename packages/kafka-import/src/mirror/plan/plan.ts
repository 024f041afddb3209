import type { MirrorContext } from '../context.ts'
import { listNames, namesOf, planError, type PlanIssue, promotionError } from '../refusal.ts'
import { listTopics } from '../requests.ts'
import { requireSchemaAccess, type SchemaCheck } from '../schemas.ts'
import { describeMirrors, requireConfirmed } from '../target-state.ts'
import { decidePlan, type PlannedTopic, type PlanOptions } from './decision.ts'
import { isCopying, selectTopics } from './selection.ts'
import { readSource } from './source-facts.ts'
import { findTargetProblem, readTarget } from './target-facts.ts'

export type { PlanOptions }

export interface MirrorPlan {
  readonly sourceClusterId: string
  readonly targetClusterId: string
  readonly topics: readonly PlannedTopic[]
  /** The source's other topics, apart from internal and promoted ones. */
  readonly skippedTopics: readonly string[]
  readonly schemas: SchemaCheck['counts'] | null
  readonly issues: readonly PlanIssue[]
}

/** Runs every check, and changes nothing on either cluster. */
export async function planMirror(
  context: MirrorContext,
  options: PlanOptions,
): Promise<MirrorPlan> {
  const { source, target } = context
  const { clusterId: sourceClusterId, topics: available } = await listTopics(source, {
    withPermissions: true,
  })
  const targetClusterId = (await target.metadata([])).clusterId ?? ''
  const empty = { sourceClusterId, targetClusterId, topics: [], skippedTopics: [], schemas: null }
  if (sourceClusterId === targetClusterId) {
    const message = `The source and the target have the same cluster ID, ${sourceClusterId}. Check --source and --bootstrap-server, or give a new target another ID.`
    return { ...empty, issues: [planError(message)] }
  }
  const problem = await findTargetProblem(target)
  if (problem !== null) return { ...empty, issues: [planError(problem)] }
  const mirrors = (await describeMirrors(target)).filter(
    each => each.sourceClusterId === sourceClusterId,
  )
  requireConfirmed(mirrors)
  requireSchemaAccess(options, mirrors)
  const { names, skipped, issues } = selectTopics([...available.values()], mirrors, options)
  const missing = mirrors.filter(each => isCopying(each) && !available.has(each.name))
  if (missing.length > 0)
    issues.push(
      promotionError(
        `${listNames(namesOf(missing))}: The topic was deleted on the source, or the source user lacks DESCRIBE on it. The target keeps its copy until you delete it.`,
      ),
    )
  const sourceFacts = await readSource(
    context,
    names.flatMap(name => available.get(name) ?? []),
  )
  const targetFacts = await readTarget(target, names)
  const decision = decidePlan(sourceClusterId, sourceFacts, targetFacts, options)
  const schemas = await options.schemas?.check()
  issues.push(...decision.issues, ...(schemas?.issues ?? []))
  return { ...empty, ...decision, skippedTopics: skipped, schemas: schemas?.counts ?? null, issues }
}

export function describeOmissions({ topics, skippedTopics }: MirrorPlan): string[] {
  const dropped = topics.flatMap(({ name, droppedKeys }) => droppedKeys.map(key => ({ name, key })))
  const lines = Array.from(
    Map.groupBy(dropped, each => each.key),
    ([key, uses]) => `Config ${key} is not copied: ${listNames(namesOf(uses))}.`,
  )
  return skippedTopics.length === 0
    ? lines
    : [`Topics not selected: ${listNames(skippedTopics)}.`, ...lines]
}
