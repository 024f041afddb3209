/**
 * The health rules for corrupt replicas and quarantined records. Quarantined records are committed
 * records that a replica saved to a stray directory before it truncated them.
 */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { sharesPartition } from '../history/causes.ts'
import type { ReplicaProblem } from '../health-snapshot.ts'
import { isAboutPartition, toPartitionRanges } from '@trimaran/journal/partition-ranges'
import type { HistoryEvent } from '../history/event-history.ts'
import { partitionsWhere, type ClusterState } from '../cluster-state.ts'
import {
  sortedUnique,
  formatNodeList,
  formatPartitions,
  formatTopicNames,
  partitionsWithVerb,
} from '../format.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import type { Finding, HealthRule } from './finding.ts'

type NodeProblem = ReplicaProblem & { readonly node: NodeId }

export const collectReplicaProblems = (
  { snapshot }: ClusterState,
  kind:
    | 'corrupt'
    | 'quarantined'
    | 'restored'
    | 'fetchStalled'
    | 'produceStalled'
    | 'deadLettersStalled'
    | 'deadLettersDropped',
): NodeProblem[] =>
  (snapshot?.nodes ?? []).flatMap(({ id, replicaProblems }) =>
    replicaProblems.filter(each => each.kind === kind).map(each => ({ ...each, node: id })),
  )

export const groupProblemsByTopic = (problems: readonly ReplicaProblem[]): TopicPartitions[] =>
  Array.from(
    Map.groupBy(problems, ({ topic }) => topic),
    ([name, same]) => ({
      name,
      partitions: toPartitionRanges(same.map(({ partition }) => partition)),
    }),
  )

const nodesOf = (problems: readonly NodeProblem[]): NodeId[] =>
  sortedUnique(problems.map(({ node }) => node))

function describeCorruption({ history }: ClusterState, problems: readonly NodeProblem[]) {
  const about = { topics: groupProblemsByTopic(problems) }
  const ids = nodesOf(problems)
  const findEvent = (node: NodeId): HistoryEvent | undefined =>
    history.events.findLast(
      each =>
        each.kind === 'replica.damaged' && each.node === node && sharesPartition(each.about, about),
    )
  const subject =
    about.topics.length > 1
      ? `${formatPartitions(about.topics)} of ${formatTopicNames(about.topics)} have`
      : partitionsWithVerb(about.topics, 'has', 'have')
  return {
    sentence: `${subject} corrupt, unreadable or missing data on ${formatNodeList(ids)}.`,
    symptoms: ids.flatMap(node => findEvent(node) ?? []),
  }
}

const corruptReplicasOf = (cluster: ClusterState, topics: readonly TopicPartitions[]) =>
  collectReplicaProblems(cluster, 'corrupt').filter(({ topic, partition }) =>
    isAboutPartition({ topics }, topic, partition),
  )

/** Describes the corrupt replicas of these partitions; null if they have none. */
export function corruptionIn(cluster: ClusterState, topics: readonly TopicPartitions[]) {
  const problems = corruptReplicasOf(cluster, topics)
  return problems.length === 0 ? null : describeCorruption(cluster, problems)
}

/** A log that cannot be opened or truncated is rebuilt without verifying the leader's copy. */
function lastCopyRemedies({ history }: ClusterState, topics: readonly TopicPartitions[]): Remedy[] {
  if (topics.length === 0) return []
  const rebuilds = history.events.filter(
    ({ kind, about }) => kind === 'replica.reset' && sharesPartition(about, { topics }),
  )
  if (rebuilds.length === 0) return []
  const nodes = formatNodeList(sortedUnique(rebuilds.map(({ node }) => node)))
  const text = `Do not delete the stray directories on ${nodes}: a log that was quarantined there may have the last intact copy of these records. After an unclean election, recover them with "trimaran strays restore STRAY_DIRECTORY".`
  return [{ text, command: null }]
}

export const corruptReplicas: HealthRule = (cluster, remedies) =>
  corruptionFinding(cluster, remedies, collectReplicaProblems(cluster, 'corrupt'))

/** Returns no remedy unless the leader of one of these partitions is corrupt. */
export function corruptLeaderRemedies(
  cluster: ClusterState,
  remedies: Remedies,
  topics: readonly TopicPartitions[],
): readonly Remedy[] {
  const finding = corruptionFinding(cluster, remedies, corruptReplicasOf(cluster, topics))
  return finding?.severity === 'bad' ? finding.remedies : []
}

function corruptionFinding(
  cluster: ClusterState,
  remedies: Remedies,
  problems: readonly NodeProblem[],
): Finding | null {
  if (cluster.snapshot === null || problems.length === 0) return null
  const keys = new Set(
    problems.map(({ node, topic, partition }) => `${node} ${topic} ${partition}`),
  )
  const corruptLeaders = partitionsWhere(cluster.snapshot, ({ leader, partition }, { name }) =>
    keys.has(`${leader} ${name} ${partition}`),
  )
  return {
    rule: 'corrupt',
    severity: corruptLeaders.length > 0 ? 'bad' : 'warn',
    label: 'Corrupt replica',
    ...describeCorruption(cluster, problems),
    note:
      corruptLeaders.length > 0
        ? `Consumers of ${formatPartitions(corruptLeaders)} stall at the first record that the leader cannot read.`
        : null,
    remedies: [
      {
        text: `Check the disk and the log of ${formatNodeList(nodesOf(problems))}. The replica is repaired automatically from intact in-sync replicas, unless a warning says why the repair is deferred. If there are none, restore its files from a backup, or list the recovery options.`,
        command: remedies.clientCommand('topics describe', corruptLeaders[0]?.name ?? null),
      },
      ...lastCopyRemedies(cluster, corruptLeaders),
    ],
  }
}

export const quarantinedRecords: HealthRule = (cluster, remedies) => {
  const problems = collectReplicaProblems(cluster, 'quarantined')
  if (problems.length === 0) return null
  return {
    rule: 'quarantined',
    severity: 'bad',
    label: 'Records quarantined',
    sentence: `${partitionsWithVerb(groupProblemsByTopic(problems), 'is', 'are')} missing committed records that are quarantined on ${formatNodeList(nodesOf(problems))}.`,
    symptoms: [],
    remedies: [
      {
        text: 'Restore the records, or discard them with "trimaran strays delete".',
        command: remedies.restoreStrays(),
      },
    ],
  }
}
