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
        text: 'Correct that problem of the topic that the group config errors.deadletterqueue.topic.name names, or name another topic. The writes then resume by themselves.',
        command: null,
      },
      {
        text: 'If a source record can never be read, set errors.deadletterqueue.copy.record.enable=false to write only its headers. As a last resort, delete errors.deadletterqueue.topic.name, which discards the waiting records and logs their offsets.',
        command: null,
      },
    ],
  }
}
