import { displayName, formatApproximateDuration, formatPartitions } from '../format.ts'
import type { HealthRule } from './finding.ts'
import { collectReplicaProblems, groupProblemsByTopic } from './replicas.ts'

/** Reports records that a node of release 0.7.0 has dropped. Later releases make them wait. */
export const deadLettersDropped: HealthRule = cluster => {
  const drops = collectReplicaProblems(cluster, 'deadLettersDropped').toSorted(
    (a, b) => b.timeMs - a.timeMs,
  )
  const [latest] = drops
  if (latest === undefined) return null
  const { node, timeMs, group, error = '' } = latest
  const topics = groupProblemsByTopic(drops)
  const subject = group ? `share group ${displayName(group)}` : 'a share group'
  const age = formatApproximateDuration(Math.max(cluster.nowMs - timeMs, 0))
  return {
    rule: 'deadLettersDropped',
    severity: 'bad',
    label: 'Dead letters dropped',
    sentence: `Records of ${formatPartitions(topics)} were archived without a dead-letter record.`,
    topics,
    symptoms: [],
    why: `On node ${node}, this last happened to ${subject} ${age} ago: ${displayName(error, Infinity)}.`,
    remedies: [
      {
        text: "Correct the dead-letter topic, or the group config errors.deadletterqueue.topic.name. The node logs the offsets as 'records archived without a dead-letter record'. Read them from the source topic before retention deletes them.",
        command: null,
      },
    ],
  }
}
