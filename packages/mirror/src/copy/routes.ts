/** Finds each partition's leaders on both clusters, and verifies the identity of the source. */
import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import type { AssignedPartition, TopicMetadata } from '@trimaran/client'
import { partitionName } from '@trimaran/client/partition-name'
import { noEpoch, noLeader, zeroUuid } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { configValue } from '../plan/mirrored-configs.ts'
import { namesOf } from '../rejection.ts'
import { responseProblem } from '../requests.ts'
import type { Mirror } from '../target-state.ts'
import { type Stop, stopOf } from './stops.ts'

export interface Route extends AssignedPartition {
  /** `topic-partition`. */
  readonly name: string
  readonly mirror: Mirror
  readonly sourceLeaderId: number
  readonly sourceEpoch: number
  readonly targetLeaderId: number
  /** The source's `delete.retention.ms`, or null if the topic is not compacted. */
  readonly deleteRetentionMs: number | null
  /** Set if the source is not the one that was mirrored. A lagging broker can cause it briefly. */
  readonly stop: Stop | null
  /** The source has the topic, but not this partition. */
  readonly isOnlyOnTarget: boolean
  /** Why the partition is unavailable. */
  readonly problem: string | null
}

export const leaderPair = (route: Route): string =>
  `${route.sourceLeaderId} ${route.targetLeaderId}`

export function onSource({ topic, partition, mirror, sourceEpoch }: Route) {
  return { topic, partition, topicId: mirror.sourceTopicId, currentLeaderEpoch: sourceEpoch }
}

function checkIdentity(mirror: Mirror, clusterId: string | null, topic?: TopicMetadata) {
  if (clusterId !== null && clusterId !== mirror.sourceClusterId)
    return stopOf('other-cluster', mirror.name, mirror.sourceClusterId, clusterId)
  if (topic?.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    return stopOf('deleted', mirror.name)
  if (topic?.errorCode !== errorCodes.NONE || mirror.sourceTopicId === zeroUuid) return null
  return topic.topicId === mirror.sourceTopicId ? null : stopOf('recreated', mirror.name)
}

const byIndex = (topic: TopicMetadata | undefined) =>
  new Map(topic?.partitions.map(each => [each.partitionIndex, each]))

/** Kafka's default, for a source that does not report the setting. */
const defaultDeleteRetentionMs = 86_400_000

/** The result includes partitions that exist on only one side. */
export async function readRoutes(
  { source, target }: MirrorContext,
  mirrors: readonly Mirror[],
): Promise<Route[]> {
  if (mirrors.length === 0) return []
  const names = namesOf(mirrors)
  const [sourceMetadata, targetMetadata] = await Promise.all([
    source.metadata(names),
    target.metadata(names),
  ])
  const keys = ['cleanup.policy', 'delete.retention.ms']
  const described = await describeConfigs(source, names.map(topicResource), { keys })
  const configs = new Map(described.map(each => [each.resourceName, each]))
  const sourceTopics = new Map(sourceMetadata.topics.map(each => [each.name, each]))
  const targetTopics = new Map(targetMetadata.topics.map(each => [each.name, each]))
  return mirrors.flatMap(mirror => {
    const { name: topic } = mirror
    const config = configs.get(topic)
    const [policy, retention] = keys.map(key => configValue(config?.configs ?? [], key))
    const retentionMs = Number(retention ?? defaultDeleteRetentionMs)
    const deleteRetentionMs = policy?.includes('compact') ? retentionMs : null
    const stop = checkIdentity(mirror, sourceMetadata.clusterId, sourceTopics.get(topic))
    const topicProblem =
      responseProblem('source', sourceTopics.get(topic)) ??
      responseProblem('source', config) ??
      responseProblem('target', targetTopics.get(topic))
    const sources = byIndex(sourceTopics.get(topic))
    const targets = byIndex(targetTopics.get(topic))
    const length = Math.max(mirror.partitionCount, sources.size)
    return Array.from({ length }, (_, partition): Route => {
      const { leaderId: sourceLeaderId = noLeader, leaderEpoch: sourceEpoch = noEpoch } =
        sources.get(partition) ?? {}
      const targetLeaderId = targets.get(partition)?.leaderId ?? noLeader
      let problem = topicProblem
      if (!targets.has(partition)) problem ??= 'The partition does not exist on the target yet.'
      if (sourceLeaderId < 0) problem ??= 'The partition has no leader on the source.'
      if (targetLeaderId < 0) problem ??= 'The partition has no leader on the target.'
      const leaders = { sourceLeaderId, sourceEpoch, targetLeaderId }
      const name = partitionName(topic, partition)
      const isOnlyOnTarget = sources.size > 0 && !sources.has(partition)
      const health = { stop, isOnlyOnTarget, problem }
      return { name, topic, partition, mirror, ...leaders, deleteRetentionMs, ...health }
    })
  })
}
