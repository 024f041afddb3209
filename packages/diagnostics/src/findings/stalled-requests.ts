/**
 * The health rules for fetch and produce requests that keep failing. They rest on what clients
 * receive, so they apply even if no other rule recognizes the cause.
 */
import type { ClusterState } from '../cluster-state.ts'
import { diskStateText } from '../disk-names.ts'
import {
  displayName,
  formatApproximateDuration,
  formatNodeList,
  formatPartitions,
  sortedUnique,
} from '../format.ts'
import type { Remedies } from '../remedies.ts'
import { slowDisks } from './disks.ts'
import { downNodesText, type Finding, type HealthRule } from './finding.ts'
import { collectReplicaProblems, groupProblemsByTopic } from './replicas.ts'

const wording = {
  fetchStalled: {
    label: 'Fetches stalled',
    subject: 'Consumers cannot read',
    requests: 'fetches of',
  },
  produceStalled: {
    label: 'Writes stalled',
    subject: 'Producers cannot write to',
    requests: 'writes to',
  },
} as const

function formatKafkaError(error: string): string {
  if (error === 'NONE') return 'have returned no records'
  return error === 'REQUEST_TIMED_OUT'
    ? 'have been timing out'
    : `have failed with ${displayName(error)}`
}

function stalledRequests(
  rule: keyof typeof wording,
  cluster: ClusterState,
  remedies: Remedies,
): Finding | null {
  // The clients of a fenced node have moved to other leaders, or its partitions are offline.
  const stalls = collectReplicaProblems(cluster, rule)
    .filter(({ node }) => !cluster.downNodes.includes(node))
    .toSorted((a, b) => a.timeMs - b.timeMs)
  const [oldest] = stalls
  if (oldest === undefined) return null
  const { node, topic, timeMs, offset = -1, error = 'NONE' } = oldest
  const { label, subject, requests } = wording[rule]
  const topics = groupProblemsByTopic(stalls)
  const position =
    formatPartitions(groupProblemsByTopic([oldest])) + (offset < 0 ? '' : ` at offset ${offset}`)
  const duration = formatApproximateDuration(Math.max(cluster.nowMs - timeMs, 0))
  const nodes = formatNodeList(sortedUnique(stalls.map(each => each.node)))
  const slow = slowDisks(cluster)
  return {
    rule,
    severity: 'bad',
    label,
    sentence: `${subject} ${formatPartitions(topics)}.`,
    topics,
    symptoms: [],
    why: [
      `On node ${node}, ${requests} ${position} ${formatKafkaError(error)} for ${duration}.`,
      downNodesText(cluster) ?? [],
      slow.length > 0 ? diskStateText(slow, 'slow') : [],
    ]
      .flat()
      .join(' '),
    remedies: [
      ...cluster.downNodes.flatMap(id => remedies.forDownNode(id)),
      ...slow.flatMap(disk => remedies.forSlowDisk(disk)),
      {
        text: `Check the log, disks and network of ${nodes} and of the other replicas. If another replica is in sync, restarting node ${node} moves leadership to it.`,
        command: remedies.clientCommand('topics describe', topic),
      },
    ],
  }
}

export const fetchStalled: HealthRule = (cluster, remedies) =>
  stalledRequests('fetchStalled', cluster, remedies)

export const produceStalled: HealthRule = (cluster, remedies) =>
  stalledRequests('produceStalled', cluster, remedies)
