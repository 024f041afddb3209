/**
 * Computes the health summary that `trimaran cluster status` and a test cluster's `explain()`
 * report.
 */
import type { HealthSnapshot } from './health-snapshot.ts'
import type { EventHistory } from './history/event-history.ts'
import { evaluateRunningCluster, type HealthVerdict } from './verdict.ts'

export type Health = Pick<
  HealthVerdict,
  'status' | 'rule' | 'sentence' | 'why' | 'risk' | 'conditions' | 'unchecked'
> & {
  /** True if missing permissions or responses hid evidence. `unchecked` says which. */
  readonly hasHiddenEvidence: boolean
}

/**
 * Returns true if the caller could not see evidence that the cluster has. This excludes what Apache
 * Kafka never reports, and what a crash has destroyed, because no permission or retry reveals it.
 */
export const hasHiddenEvidence = (snapshot: HealthSnapshot | null): boolean =>
  snapshot?.quorum == null ||
  snapshot.nodes.some(
    ({ isResponsive, hasController, unchecked }) =>
      isResponsive === false ||
      !hasController ||
      (unchecked !== null && unchecked !== 'unsupported'),
  )

export function computeHealth(
  snapshot: HealthSnapshot,
  history: EventHistory,
  includesTopic: (topic: string) => boolean = () => true,
): Health {
  const topics = snapshot.topics.filter(({ name }) => includesTopic(name))
  const verdict = evaluateRunningCluster({ ...snapshot, topics }, history)
  const { status, rule, sentence, why, risk, conditions, unchecked } = verdict
  const summary = { status, rule, sentence, why, risk, conditions, unchecked }
  return { ...summary, hasHiddenEvidence: hasHiddenEvidence(snapshot) }
}
