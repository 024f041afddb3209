import type { MirrorContext } from '../context.ts'
import { describeMirrors } from '../target-state.ts'
import { decidePlan, type PlannedTopic, type PlanOptions } from './decision.ts'
import { listNames, planError, type PlanIssue } from './plan-issues.ts'
import { isCopying, selectTopics } from './selection.ts'
import { listTopics, readSource } from './source-facts.ts'
import { findTargetProblem, readTarget } from './target-facts.ts'

export type { PlanOptions }

export interface MirrorPlan {
  readonly sourceClusterId: string
  readonly targetClusterId: string
  readonly topics: readonly PlannedTopic[]
  /** The source's other topics, apart from internal and promoted ones. */
  readonly skippedTopics: readonly string[]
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
  const empty = { sourceClusterId, targetClusterId, topics: [], skippedTopics: [] }
  if (sourceClusterId === targetClusterId) {
    const message = `The source and the target have the same cluster ID, ${sourceClusterId}. Check --source and --bootstrap-server, or give a new target another ID.`
    return { ...empty, issues: [planError('sameCluster', message)] }
  }
  const problem = await findTargetProblem(target)
  if (problem !== null) return { ...empty, issues: [planError('target', problem)] }
  const mirrors = (await describeMirrors(target)).filter(
    each => each.sourceClusterId === sourceClusterId,
  )
  const { names, skipped, issues } = selectTopics([...available.values()], mirrors, options)
  const missing = mirrors.filter(each => isCopying(each) && !available.has(each.name))
  if (missing.length > 0)
    issues.push(
      planError(
        'recreatedTopic',
        `${listNames(missing.map(each => each.name))}: The topic was deleted on the source, or the source user lacks DESCRIBE on it. The target keeps its copy until you delete it.`,
      ),
    )
  const sourceFacts = await readSource(
    context,
    names.flatMap(name => available.get(name) ?? []),
  )
  const targetFacts = await readTarget(target, names, options.replicationFactor)
  const decision = decidePlan(sourceClusterId, sourceFacts, targetFacts, options)
  return { ...empty, ...decision, skippedTopics: skipped, issues: [...issues, ...decision.issues] }
}
