/**
 * After `quorum recover`, the metadata may not list the latest uploads, whose records the replicas
 * have already deleted locally. Adoption finds each partition's newest manifest in the bucket and
 * records it in the metadata. It writes no objects, and any broker can repeat it after a failure. A
 * tier is one cluster's key prefix in the bucket; an inherited tier is an earlier one that it still
 * reads after a restore, fork or quorum recovery.
 */
import { partitionKey, Semaphore } from '@trimaran/common'
import {
  effectiveTopicConfig,
  emptyRemoteLog,
  isTieredTopic,
  type RemoteLog,
  type Tier,
  type TopicImage,
} from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { findNewestManifest, listDirectories, listPartitionNumbers } from '../format/discovery.ts'
import { topicsPrefix } from '../format/keys.ts'
import { findTierAncestry, warnAboutSuccessors } from './tier-ancestry.ts'
import { addLostPartitions } from './lost-partitions.ts'
import { changeTier, requireAccepted, brokerIdentity } from './tier-updates.ts'

/**
 * Partitions are looked up concurrently, because they are offline until adoption ends. At 50 ms per
 * request, 10,000 of them take about a minute.
 */
const partitionsPerBatch = 16

interface Partition {
  readonly topic: TopicImage
  readonly partition: number
}

export async function adoptRemoteLogs(context: TierContext, tier: Tier): Promise<void> {
  const isAdopting = (current: Tier | null): boolean =>
    current?.id === tier.id && current.state === 'adopting'
  const ancestry = await findTierAncestry(context, tier)
  const sourceId = ancestry.at(-1)
  if (sourceId !== undefined) {
    await changeTier(context, current => {
      if (!isAdopting(current) || current.inherited.some(({ id }) => id === sourceId)) return null
      // The tiers that this replaces have no objects.
      return { ...current, inherited: ancestry.map(id => ({ id, isTakenOver: false })) }
    })
    await warnAboutSuccessors(context, sourceId)
    const partitions = await listPartitions(context, sourceId)
    for (let index = 0; index < partitions.length; index += partitionsPerBatch) {
      const batch = partitions.slice(index, index + partitionsPerBatch)
      const found = await Promise.all(batch.map(each => findNewerLog(context, sourceId, each)))
      if (!isAdopting(context.image().tier)) return
      await commit(
        context,
        tier,
        found.filter(log => log !== null),
      )
    }
  }
  await changeTier(context, current =>
    isAdopting(current) ? { ...current, state: 'active' } : null,
  )
  context.logEvent('info', 'recorded the uploads found in the bucket in the recovered metadata', {
    tier: tier.id,
    inheritedTier: sourceId,
  })
}

/** Includes the partitions that only the bucket has, in ascending order within each topic. */
async function listPartitions(context: TierContext, sourceId: string): Promise<Partition[]> {
  const { topicsById, remoteLogs } = context.image()
  const topicIds = new Set(Array.from(remoteLogs.values(), log => log.topicId))
  for await (const topicId of listDirectories(context.store, topicsPrefix(sourceId)))
    if (topicsById.has(topicId)) topicIds.add(topicId)
  const slots = new Semaphore(partitionsPerBatch)
  const partitionsOf = async (topic: TopicImage): Promise<Partition[]> => {
    const prefix = `${topicsPrefix(sourceId)}${topic.id}/`
    const stored = await slots.run(() => listPartitionNumbers(context.store, prefix))
    const numbers = [...new Set([...topic.partitions.keys(), ...stored])]
    return numbers.toSorted((a, b) => a - b).map(partition => ({ topic, partition }))
  }
  const topics = [...topicsById.values()].filter(topic => topicIds.has(topic.id))
  return (await Promise.all(topics.map(partitionsOf))).flat()
}

async function findNewerLog(
  context: TierContext,
  sourceId: string,
  { topic, partition }: Partition,
): Promise<RemoteLog | null> {
  const empty = emptyRemoteLog(topic.id, partition)
  const recorded = context.image().remoteLogs.get(partitionKey(topic.id, partition)) ?? empty
  const newest = await findNewestManifest(context.store, [sourceId], topic.id, partition)
  if (newest !== null && newest.log.sequence >= recorded.sequence)
    return newest.log.sequence > recorded.sequence ? newest.log : null
  const { manifestKey } = recorded
  if (manifestKey === null || !manifestKey.startsWith(`${sourceId}/`)) return null
  if ((await context.store.get(manifestKey)) !== null) return null
  // The lost metadata disabled tiering or deleted the topic, and its objects have been swept.
  const fields = { topic: topic.name, partition, manifest: manifestKey }
  context.logEvent('warn', 'the tiered data was deleted before the quorum was recovered', fields)
  return { ...empty, sequence: recorded.sequence + 1 }
}

async function commit(context: TierContext, tier: Tier, logs: RemoteLog[]): Promise<void> {
  if (logs.length === 0) return
  // Enable tiering before adopting the logs, because a repeated adoption skips those that are
  // already adopted. It also precedes adding partitions, which would serve at once if not tiered.
  for (const [topicId, logsOfTopic] of Map.groupBy(logs, log => log.topicId)) {
    const name = context.image().topicsById.get(topicId)?.name
    if (name !== undefined && !isTieredTopic(context.image(), name))
      await enableTiering(context, name)
    await addLostPartitions(context, tier.id, topicId, logsOfTopic)
  }
  const request = { ...brokerIdentity(context), tierId: tier.id, logs }
  requireAccepted(await context.controller.request('adoptRemoteLogs', request), 'adopt remote logs')
}

/**
 * Enables tiering for a topic whose config change was lost with the quorum. Its total retention is
 * unknown, and the retention from before that change could expire most of the adopted records. That
 * becomes the local retention, and the total retention becomes unlimited.
 */
async function enableTiering(context: TierContext, topicName: string): Promise<void> {
  const previousConfig = effectiveTopicConfig(
    context.image(),
    context.properties,
    topicName,
    context.brokerId,
  )
  const limit = (value: number): string =>
    String(Number.isSafeInteger(value) ? Math.max(value, -1) : -1)
  const changes = Object.entries({
    'remote.storage.enable': 'true',
    'remote.log.copy.disable': 'false',
    'cleanup.policy': 'delete',
    'retention.ms': '-1',
    'retention.bytes': '-1',
    'local.retention.ms': limit(previousConfig.retentionMs),
    'local.retention.bytes': limit(previousConfig.retentionBytes),
  }).map(([name, value]) => ({ name, operation: 'set' as const, value }))
  const { resources } = await context.controller.request('alterConfigs', {
    validateOnly: false,
    resources: [{ resourceType: 'topic', resourceName: topicName, changes }],
    asker: null,
  })
  for (const outcome of resources)
    requireAccepted(outcome, `enable tiered storage for topic ${topicName}`)
  context.logEvent(
    'warn',
    'enabled tiered storage with unlimited retention; review the topic config',
    { topic: topicName },
  )
}
