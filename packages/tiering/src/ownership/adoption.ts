/**
 * After `quorum recover`, the metadata may not list the latest uploads, whose records the replicas
 * have already deleted locally. Adoption finds each partition's newest manifest in the bucket and
 * records it in the metadata, together with the need to load the later schemas. It writes no
 * objects, and any broker can repeat it after a failure. A tier is one cluster's key prefix in the
 * bucket; an inherited tier is an earlier one that it still reads after a restore, fork or quorum
 * recovery.
 */
import {
  adoptionRecords,
  effectiveTopicConfig,
  encodeRecords,
  isTieredTopic,
  partitionOf,
  recoveryEpochMargin,
  type RemoteLog,
  type Tier,
} from '@trimaran/metadata'
import { findSchemaBackups } from '../backup/schema-backups.ts'
import type { TierContext } from '../context.ts'
import { parseKey } from '../format/keys.ts'
import { TierError } from '../monitor.ts'
import { findNewerLogs } from './newer-logs.ts'
import { findSuccessors, findTierAncestry } from './tier-ancestry.ts'
import { addLostPartitions } from './lost-partitions.ts'
import { changeTier, currentTier, requireAccepted, brokerIdentity } from './tier-updates.ts'

export async function adoptRemoteLogs(context: TierContext, tier: Tier): Promise<void> {
  const isAdopting = (current: Tier | null): boolean =>
    current?.id === tier.id && current.state === 'adopting'
  const ancestry = await findTierAncestry(context, tier)
  const sourceId = ancestry.at(-1)
  const successorIds = sourceId === undefined ? [] : await findSuccessors(context, sourceId)
  if (sourceId !== undefined) {
    await changeTier(context, current => {
      if (!isAdopting(current) || current.inherited.some(({ id }) => id === sourceId)) return null
      // The tiers that this replaces have no objects.
      return { ...current, inherited: ancestry.map(id => ({ id, isTakenOver: false })) }
    })
    for await (const logs of findNewerLogs(context, [sourceId, ...successorIds])) {
      if (!isAdopting(context.image().tier)) return
      if (successorIds.length > 0) for (const log of logs) requireNewerEpoch(context, log)
      await commit(context, tier, logs)
    }
  }
  // The successors are added last, so that a repeated adoption starts from the same tier.
  const withSuccessors = ({ inherited }: Tier): Tier['inherited'] => [
    ...inherited.filter(({ id }) => !successorIds.includes(id)),
    ...successorIds.map(id => ({ id, isTakenOver: false })),
  ]
  if (sourceId !== undefined) {
    const inheritedIds = withSuccessors(currentTier(context)).map(({ id }) => id)
    const schemasTierId = await findTierWithSchemas(context, [sourceId, ...successorIds])
    if (!isAdopting(context.image().tier)) return
    await recordAdoption(context, tier, inheritedIds, schemasTierId)
  }
  await changeTier(context, current =>
    isAdopting(current)
      ? { ...current, state: 'active', inherited: withSuccessors(current) }
      : null,
  )
  context.logEvent('info', 'recorded the uploads found in the bucket in the recovered metadata', {
    tier: tier.id,
    inheritedTier: sourceId,
  })
}

async function findTierWithSchemas(
  context: TierContext,
  tierIds: readonly string[],
): Promise<string | undefined> {
  for (const id of tierIds) if ((await findSchemaBackups(context, id)).length > 0) return id
  return undefined
}

/** Leaves the schemas of the adopted records to the registry, which alone can merge them. */
async function recordAdoption(
  context: TierContext,
  tier: Tier,
  inheritedIds: readonly string[],
  schemasTierId: string | undefined,
): Promise<void> {
  const records = encodeRecords(adoptionRecords(context.image(), inheritedIds, schemasTierId))
  const request = { ...brokerIdentity(context), tierId: tier.id, records, topics: [] }
  const outcome = await context.controller.request('restoreMetadata', request)
  requireAccepted(outcome, 'record the adoption')
}

/**
 * Two recoveries from the same metadata assign the same leader epochs and producer IDs. Brokers
 * would then discard new records as diverged or as duplicates. Each further recovery raises both.
 */
function requireNewerEpoch({ image, store }: TierContext, log: RemoteLog): void {
  const uploaded = parseKey(log.manifestKey ?? '')?.leaderEpoch ?? 0
  const current = partitionOf(image(), log.topicId, log.partition)?.leaderEpoch ?? Infinity
  if (uploaded < recoveryEpochMargin || current - uploaded >= recoveryEpochMargin / 2) return
  throw new TierError(
    'notOwner',
    `${store.location}${log.manifestKey} was uploaded after an earlier recovery that the metadata ` +
      'lack. If that was a trial on a copy of the disks, delete the objects under its tier ID. ' +
      'Otherwise run `trimaran quorum recover` once more, so that no epoch or producer ID is reused.',
  )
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
