/**
 * Combines the brokers' reports on tiered storage. A tier is the set of objects that one cluster
 * writes under its key prefix in the bucket. `inherited` lists the tiers of earlier clusters that
 * this one still reads from, for example after a restore.
 */
import type { TopicMetadata } from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import { recoveryPointAgeMs } from '@trimaran/diagnostics/findings/tier'
import { mostCurrentReport } from '@trimaran/diagnostics/health-snapshot'
import type { NodeDescriptions, NodeReplica, NodeTopic } from './nodes.ts'

export type TierReport = NonNullable<ReturnType<typeof buildTierReport>>

/** Returns the remote size of each tiered topic, by name. Every broker reports the whole topic. */
export function remoteSizes({ nodes }: NodeDescriptions): Map<string, number> {
  const oldestFirst = [...nodes.values()].sort(
    (a, b) => (a.node?.metadataOffset ?? 0) - (b.node?.metadataOffset ?? 0),
  )
  const tiered = oldestFirst.flatMap(({ topics }) => topics).filter(each => each.remoteBytes >= 0)
  return new Map(tiered.map(({ name, remoteBytes }) => [name, remoteBytes]))
}

/**
 * Returns null if no broker reports tiered storage. A value in the report is null if a broker that
 * it depends on did not respond. `described` must include the replicas.
 */
export function buildTierReport(described: NodeDescriptions, topics: readonly TopicMetadata[]) {
  const reports = [...described.nodes].flatMap(([nodeId, { node }]) =>
    node?.tier == null ? [] : { ...node, nodeId, tier: node.tier },
  )
  const newest = mostCurrentReport(reports)
  if (newest === undefined) return null
  const { tierId, state, inherited, location, recoveryPointTargetMs } = newest.tier
  const sizes = remoteSizes(described)
  const nodeReports = Map.groupBy(
    [...described.nodes].flatMap(([nodeId, node]) =>
      node.topics.map(each => ({ ...each, nodeId })),
    ),
    ({ topicId }) => topicId,
  )
  const tiered = topics.flatMap(topic => {
    const remoteBytes = sizes.get(topic.name ?? '')
    return remoteBytes === undefined
      ? []
      : { ...topicReport(topic, nodeReports.get(topic.topicId) ?? []), remoteBytes }
  })
  return {
    tierId,
    state,
    inherited,
    location,
    recoveryPointTargetMs,
    // The recovery point is that of disaster recovery (RPO): the age of the oldest change that a
    // restore from the bucket would lose.
    recoveryPointAgeMs:
      tiered.some(each => each.pendingAgeMs === null) ||
      reports.some(({ tier }) => tier.isRecoveryPointUnknown)
        ? null
        : Math.max(...reports.map(({ tier }) => recoveryPointAgeMs(tier))),
    topics: tiered,
    failures: reports.flatMap(({ nodeId, tier }) =>
      tier.failures.map(each => ({ nodeId, ...each })),
    ),
    unavailableNodes: [...described.unresponsive, ...described.unsupported],
  }
}

function topicReport(
  topic: TopicMetadata,
  nodeReports: readonly (NodeTopic & { nodeId: NodeId })[],
) {
  const replicas = new Map(
    nodeReports.flatMap(report =>
      report.replicas.map(each => [`${report.nodeId}/${each.partition}`, each]),
    ),
  )
  const partitions = topic.partitions
    .map(({ partitionIndex: partition, leaderId: leader }) => ({
      partition,
      leader,
      ...leaderReport(replicas.get(`${leader}/${partition}`)),
    }))
    .sort((a, b) => a.partition - b.partition)
  const combine = (key: 'pendingBytes' | 'pendingAgeMs', merge: (a: number, b: number) => number) =>
    partitions.reduce<number | null>(
      (total, { [key]: value }) => (total === null || value === null ? null : merge(total, value)),
      0,
    )
  return {
    topic: topic.name ?? '',
    /** The total of all replicas. */
    localBytes: nodeReports.reduce((sum, each) => sum + each.sizeBytes, 0),
    pendingBytes: combine('pendingBytes', (a, b) => a + b),
    pendingAgeMs: combine('pendingAgeMs', Math.max),
    isExemptFromRecoveryPoint: [...replicas.values()].some(
      each => each.tier?.isExemptFromRecoveryPoint === true,
    ),
    partitions,
  }
}

function leaderReport(replica: NodeReplica | undefined) {
  const leader = replica?.role === 'leader' ? replica : undefined
  const tier = leader?.tier
  return {
    logStartOffset: leader?.logStartOffset ?? null,
    localStartOffset: tier?.localStartOffset ?? null,
    tieredEndOffset: tier?.tieredEndOffset ?? null,
    highWatermark: leader?.highWatermark ?? null,
    localBytes: leader?.sizeBytes ?? null,
    remoteBytes: tier?.remoteBytes ?? null,
    remoteSegments: tier?.remoteSegments ?? null,
    pendingBytes: tier?.pendingBytes ?? null,
    pendingAgeMs: tier?.pendingAgeMs ?? null,
  }
}
