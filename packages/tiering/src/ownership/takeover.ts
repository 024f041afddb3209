/**
 * The operations behind `trimaran tier fork` and `trimaran tier take-over`. A tier is a cluster's
 * key prefix in the bucket. A fork moves the cluster to a new tier and only reads the earlier ones.
 * A takeover fences their owners, and lets this cluster delete objects there.
 */
import { randomUuid } from '@trimaran/common'
import { isMissingOrCorrupt, ObjectStoreError } from '@trimaran/common/object-store'
import { newTier, type Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { deleteObject } from '../deletion/rule.ts'
import { hasObjects, listDirectories } from '../format/discovery.ts'
import { topicsPrefix } from '../format/keys.ts'
import { TierError } from '../monitor.ts'
import { requireCopied } from '../source-store.ts'
import { findForks } from './forks.ts'
import { Lease, OwnershipConflict } from './lease.ts'
import { checkOwnerLiveness, type OwnerLiveness } from './owner-liveness.ts'
import { conflictKey, encodeOwner, ownerKey, readIntactOwner } from './owner-object.ts'
import { listDeletions, type TopicDeletion } from './takeover-deletions.ts'
import { activeTier, changeTier, updateAttemptsMax } from './tier-updates.ts'

export interface TakeoverTarget extends OwnerLiveness {
  readonly tierId: string
  readonly deletions: TopicDeletion[]
  /** The other tiers that inherit this one. Nothing in it is deleted while they exist. */
  readonly forkIds: string[]
  /** Topics that this cluster has deleted. Their objects will be deleted. */
  readonly deletedTopicCount: number
  /** Topics that this cluster does not know. Their objects are kept. */
  readonly unknownTopicCount: number
}

/**
 * Throws if the tier is no longer the one for which the operator confirmed the command. This also
 * keeps a retried request from forking twice.
 */
export function requireTier({ id }: Tier, expectedId: string): void {
  if (id === expectedId) return
  const message = `The cluster's tier ID is now ${id}, not ${expectedId}. See: trimaran tier status`
  throw new TierError('controller', message)
}

/** Moves the cluster to a new tier, and makes all earlier ones read-only. Returns the new ID. */
export async function forkTier(context: TierContext, expectedId: string): Promise<string> {
  requireTier(activeTier(context), expectedId)
  const id = randomUuid(context.random)
  await changeTier(context, tier => {
    if (tier.id === id) return null
    requireTier(tier, expectedId)
    const inherited = [...tier.inherited, tier].map(each => ({ id: each.id, isTakenOver: false }))
    return { ...newTier(id), inherited }
  })
  return id
}

/** A takeover concerns only the cluster's own store, and the copies of the source's tiers in it. */
const withoutSource = (context: TierContext): TierContext => ({
  ...context,
  store: context.stores?.own ?? context.store,
})

/** Lists the tiers that the cluster uses but does not own, oldest first. */
export async function planTakeover(brokerContext: TierContext): Promise<TakeoverTarget[]> {
  const context = withoutSource(brokerContext)
  const tier = activeTier(context)
  const isLost = await hasLostLease(context, tier)
  const targets: TakeoverTarget[] = []
  for (const { id, isTakenOver } of [...tier.inherited, { id: tier.id, isTakenOver: true }]) {
    const owner = await readIntactOwner(context.store, id)
    const isOwned = id === tier.id || (isTakenOver && owner?.tierId === tier.id)
    if (!isLost && isOwned) continue
    if (context.stores) await requireCopied(context.stores, id)
    targets.push(await describeTarget(context, tier, id))
  }
  return targets
}

async function hasLostLease(context: TierContext, tier: Tier): Promise<boolean> {
  try {
    await new Lease(context).check()
    return false
  } catch (error) {
    if (!(error instanceof OwnershipConflict) && !isMissingOrCorrupt(error)) throw error
  }
  if (await hasObjects(context.store, `${tier.id}/`)) return true
  throw new ObjectStoreError(
    'misconfigured',
    `${context.store.location}${tier.id}/ is empty, so there is nothing to take over. Check the ` +
      'bucket and key prefix. If the data is lost, `trimaran tier fork` starts a new tier.',
  )
}

async function describeTarget(
  context: TierContext,
  tier: Tier,
  tierId: string,
): Promise<TakeoverTarget> {
  const { topicsById, deletedTieredTopics } = context.image()
  let deletedTopicCount = 0
  let unknownTopicCount = 0
  for await (const topicId of listDirectories(context.store, topicsPrefix(tierId))) {
    if (topicsById.has(topicId)) continue
    if (!(await hasObjects(context.store, `${topicsPrefix(tierId)}${topicId}/`))) continue
    if (deletedTieredTopics.has(topicId)) deletedTopicCount++
    else unknownTopicCount++
  }
  const deletions = await listDeletions(context, tierId)
  const forkIds = await findForks(context.store, tier, tierId)
  const liveness = await checkOwnerLiveness(context, tier, tierId)
  return { tierId, ...liveness, deletedTopicCount, unknownTopicCount, deletions, forkIds }
}

function requireStoppedOwner({ store }: TierContext, target: TakeoverTarget): void {
  const { tierId, forceReason, leaseRemainingMs } = target
  if (forceReason === null && leaseRemainingMs === 0) return
  const retryAdvice =
    `its lease expires in ${Math.ceil(leaseRemainingMs / 1000)} s. ` +
    'Then repeat the command on the same broker'
  throw new TierError(
    'notOwner',
    `Another cluster may still use ${store.location}${tierId}/: ` +
      `${forceReason ?? retryAdvice}. Nothing was changed. A drill needs no ` +
      "takeover. To stop that cluster's uploads and delete its records anyway, add --force.",
  )
}

/** Fences the previous owners before it allows deletions, so it can be repeated after a failure. */
export async function takeOverTiers(
  brokerContext: TierContext,
  expectedId: string,
  { force = false } = {},
): Promise<TakeoverTarget[]> {
  const context = withoutSource(brokerContext)
  requireTier(activeTier(context), expectedId)
  const targets = await planTakeover(context)
  if (targets.length === 0) return targets
  if (!force) for (const target of targets) requireStoppedOwner(context, target)
  const isTarget = (id: string): boolean => targets.some(({ tierId }) => tierId === id)
  // If this cluster has lost its own tier, fork first. Otherwise a restore could mistake the other
  // cluster's manifests under that ID for this cluster's.
  const ownId = isTarget(expectedId) ? await forkTier(context, expectedId) : expectedId
  const tier = activeTier(context)
  requireTier(tier, ownId)
  for (const { id, isTakenOver } of tier.inherited.filter(each => isTarget(each.id))) {
    await fence(context, tier, id)
    // Remove the conflict marker, which this cluster may have written itself. If another cluster
    // still uses the tier, it writes the marker again before deletions begin.
    if (!isTakenOver) await deleteObject(context, conflictKey(id), { kind: 'control' })
  }
  await changeTier(context, current => {
    requireTier(current, ownId)
    return { ...current, inherited: current.inherited.map(({ id }) => ({ id, isTakenOver: true })) }
  })
  return targets
}

/**
 * Overwrites a tier's owner object, so that its previous owner loses the lease. The write is
 * conditional, so that it cannot complete late and undo a later takeover.
 */
async function fence(context: TierContext, tier: Tier, inheritedId: string): Promise<void> {
  const { store, random } = context
  const key = ownerKey(inheritedId)
  for (let attempt = 0; attempt < updateAttemptsMax; attempt++) {
    const version = (await store.get(key))?.version ?? null
    if (await store.putIf(key, encodeOwner(context, tier, randomUuid(random)), version)) return
  }
  const message = `Another cluster keeps rewriting ${store.location}${key}. Stop it and try again.`
  throw new TierError('notOwner', message)
}
