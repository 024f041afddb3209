/**
 * Computes the health summary that `trimaran cluster status` and a test cluster's `explain()`
 * report.
 */
import type { HealthSnapshot } from './health-snapshot.ts'
import type { EventHistory } from './event-history.ts'
import { evaluateRunningCluster, type HealthVerdict } from './verdict.ts'

export type Health = Pick<
  HealthVerdict,
  'status' | 'rule' | 'sentence' | 'why' | 'risk' | 'conditions' | 'unchecked'
>

export function computeHealth(
  snapshot: HealthSnapshot,
  history: EventHistory,
  includesTopic: (topic: string) => boolean = () => true,
): Health {
  const topics = snapshot.topics.filter(({ name }) => includesTopic(name))
  const verdict = evaluateRunningCluster({ ...snapshot, topics }, history)
  const { status, rule, sentence, why, risk, conditions, unchecked } = verdict
  return { status, rule, sentence, why, risk, conditions, unchecked }
}
