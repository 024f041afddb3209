/** The part of the verdict that `cluster status` and `explain()` report. */
import type { HealthSnapshot } from '@trimaran/journal/health-snapshot'
import type { Story } from '@trimaran/journal/story'
import { verdictOf, type Verdict } from '@trimaran/journal/verdict'

export type Health = Pick<
  Verdict,
  'status' | 'rule' | 'sentence' | 'why' | 'risk' | 'conditions' | 'unchecked'
>

export function healthOf(
  snapshot: HealthSnapshot,
  story: Story,
  includesTopic: (topic: string) => boolean = () => true,
): Health {
  const topics = snapshot.topics.filter(({ name }) => includesTopic(name))
  const verdict = verdictOf({ ...snapshot, topics }, story)
  const { status, rule, sentence, why, risk, conditions, unchecked } = verdict
  return { status, rule, sentence, why, risk, conditions, unchecked }
}
