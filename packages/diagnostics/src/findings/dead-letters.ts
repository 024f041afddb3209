import { displayName, formatApproximateDuration, formatPartitions } from '../format.ts'
import type { HealthRule } from './finding.ts'
import { collectReplicaProblems, groupProblemsByTopic } from './replicas.ts'

/** Reports share partitions whose records cannot be written to their dead-letter queue. */
export const deadLettersStalled: HealthRule = cluster => {
  const stalls = collectReplicaProblems(cluster, 'deadLettersStalled')
    .filter(({ node }) => !cluster.downNodes.includes(node))
    .toSorted((a, b) => a.timeMs - b.timeMs)
  const [oldest] = stalls
  if (oldest === undefined) return null
  const { node, timeMs, group, error = '' } = oldest
  const topics = groupProblemsByTopic(stalls)
  const subject = group ? `share group ${displayName(group)}` : 'a share group'
  const duration = formatApproximateDuration(Math.max(cluster.nowMs - timeMs, 0))
  return {
    rule: 'deadLettersStalled',
    severity: 'bad',
    label: 'Dead letters stalled',
    sentence: `Records of ${formatPartitions(topics)} cannot be written to a dead-letter queue.`,
    topics,
    symptoms: [],
    why: `On node ${node}, ${subject} has been waiting for ${duration}: ${displayName(error, Infinity)}. Deliveries stop once share.partition.max.record.locks is reached.`,
    remedies: [
      {
        text: 'Restore the availability of the topic that the group config errors.deadletterqueue.topic.name names, or name another one. Deleting that config discards the waiting records.',
        command: null,
      },
    ],
  }
}
