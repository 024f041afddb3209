/**
 * Decides which tier a cluster continues after `quorum recover`. A tier is one cluster's key prefix
 * in the bucket. A restore, fork or quorum recovery starts a new tier, which inherits (keeps
 * reading) its ancestors.
 */
import { randomUuid } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import type { Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { findLastWrittenTier, hasObjects, listDirectories } from '../format/discovery.ts'
import { topicsPrefix } from '../format/keys.ts'
import { TierError } from '../monitor.ts'
import { isTransientError } from '../operational-error.ts'
import {
  directoryIdsOf,
  type Owner,
  readIntactOwner,
  readOwner,
  type TierOrigin,
} from './owner-object.ts'
import { changeTier } from './tier-updates.ts'

interface Candidate {
  readonly id: string
  readonly owner: Owner | null
}

/** Returns the tier that the cluster last wrote to, after any ancestors that the metadata lack. */
export async function findTierAncestry(
  context: TierContext,
  { inherited }: Tier,
): Promise<string[]> {
  const { store } = context
  const sourceId = await findLastWrittenTier(
    store,
    inherited.map(({ id }) => id),
  )
  if (sourceId !== null) return [sourceId]
  for (const { manifestKey } of context.image().remoteLogs.values()) {
    if (manifestKey === null) continue
    throw new ObjectStoreError(
      'misconfigured',
      `${store.location} has none of this cluster's objects, such as ${manifestKey}. Configure ` +
        'the bucket and key prefix that the cluster used before `quorum recover`.',
    )
  }
  return searchBucketForAncestry(context)
}

/**
 * Searches the bucket for a tier that the metadata do not name, because they predate it or were
 * rebuilt from the log directories.
 */
async function searchBucketForAncestry(context: TierContext): Promise<string[]> {
  const all = await listCandidates(context)
  const directoryIds = new Set(directoryIdsOf(context.image()))
  const sameDisks = all.filter(
    ({ owner }) => owner?.directoryIds.some(id => directoryIds.has(id)) ?? true,
  )
  const lineage = latestLineage(context, sameDisks.length > 0 ? sameDisks : all)
  await requireNoTrial(context, lineage.slice(1))
  return lineage
}

/** An operator creates this object to confirm that a copy of the disks became production. */
const confirmationKey = (tierId: string): string => `${tierId}/adopt`

/** Ends `nextToken` during an adoption, because nodes detect a copy only at their first start. */
const copySuffix = ':copy'

const isMarkedAsCopy = (tier: Tier | null): boolean =>
  tier?.lease.nextToken?.endsWith(copySuffix) === true

const mayBeTrial = async ({ store }: TierContext, { id, owner }: Candidate): Promise<boolean> =>
  owner?.isCreatedByCopy === true && (await store.get(confirmationKey(id))) === null

async function requireNoTrial(context: TierContext, tierIds: readonly string[]): Promise<void> {
  const { store, brokerId, random } = context
  for (const id of tierIds) {
    if (!(await mayBeTrial(context, { id, owner: await readIntactOwner(store, id) }))) continue
    const nextToken = `${brokerId}:${randomUuid(random)}${copySuffix}`
    await changeTier(context, tier =>
      tier.state !== 'adopting' || isMarkedAsCopy(tier)
        ? null
        : { ...tier, lease: { ...tier.lease, nextToken } },
    )
    throw new TierError(
      'notOwner',
      `${store.location}${id}/ was created by a copy of this cluster's disks. If that was a ` +
        'trial, stop it, and move or delete that prefix. If it was production, create the empty ' +
        `object ${confirmationKey(id)} to adopt its records. The recovery then continues.`,
    )
  }
}

/** Returns the candidate that succeeds all others, after its ancestors. */
function latestLineage(context: TierContext, candidates: readonly Candidate[]): string[] {
  const { taskIntervalMs } = context.config()
  const latest = candidates.filter(
    each => !candidates.some(other => isSuccessor(other, each, taskIntervalMs)),
  )
  if (latest.length > 1) {
    throw new TierError(
      'notOwner',
      `The tiers ${latest.map(({ id }) => id).join(' and ')} in ${context.store.location} could ` +
        "each be this cluster's, probably because it was cloned. A tier is the key prefix that " +
        "holds one cluster's uploads. Move the clones' tiers elsewhere in the bucket, or run " +
        '`trimaran restore --tier ID` on a new cluster.',
    )
  }
  return latest.flatMap(each => [...ancestorsOf(each), each.id])
}

/**
 * Lists the tiers that contain one of this cluster's topics. Topic IDs are random, so only this
 * cluster and its copies have them.
 */
async function listCandidates({ store, image }: TierContext): Promise<Candidate[]> {
  const candidates: Candidate[] = []
  for await (const id of listDirectories(store, '')) {
    for await (const topicId of listDirectories(store, topicsPrefix(id))) {
      if (!image().topicsById.has(topicId)) continue
      if (!(await hasObjects(store, `${topicsPrefix(id)}${topicId}/`))) continue
      candidates.push({ id, owner: await readOwner(store, id) })
      break
    }
  }
  return candidates
}

/**
 * Returns the tiers that this one inherited. After a takeover, its owner object also lists the tier
 * itself and its successors, which are left out.
 */
function ancestorsOf({ id, owner }: Candidate): readonly string[] {
  const ids = owner?.inheritedIds ?? []
  return ids.includes(id) ? ids.slice(0, ids.indexOf(id)) : ids
}

/**
 * True if `later` is the successor of the other tier in the same cluster. If the other tier's lease
 * was still renewed after `later` was created, they belong to two clusters.
 */
function isSuccessor(later: Candidate, { id, owner }: Candidate, clockSkewMs: number): boolean {
  if (later.owner === null || !ancestorsOf(later).includes(id)) return false
  if (owner?.tierId !== id) return true
  const token = later.owner.origin?.inheritedTokens[id]
  if (token === owner.token) return true
  // One renewal may have been in flight when the cluster left the tier. A second needs a commit.
  if (token !== undefined && owner.previousToken !== undefined) return token === owner.previousToken
  // Earlier releases recorded only times.
  return owner.writtenWallMs <= later.owner.createdWallMs + clockSkewMs
}

/** Uploads wait for the lease, so a permanent failure falls back to ordering by wall clocks. */
export async function observeOrigin(
  context: TierContext,
  { inherited }: Tier,
): Promise<TierOrigin | undefined> {
  if (inherited.length === 0) return undefined
  const inheritedIds = inherited.map(({ id }) => id)
  try {
    return await readOrigin(context, inheritedIds)
  } catch (err) {
    if (!(err instanceof ObjectStoreError) || isTransientError(err)) throw err
    context.logEvent('warn', 'cannot read the owner objects of earlier tiers', {
      err,
      hint: 'a quorum recovery or takeover will order this tier by wall clocks',
    })
    return undefined
  }
}

/** Reads only the cluster's own store, so that its lease never depends on a source store. */
async function readOrigin(context: TierContext, inheritedIds: string[]): Promise<TierOrigin> {
  const store = context.stores?.own ?? context.store
  const inheritedTokens: Record<string, string> = {}
  for (const id of inheritedIds) {
    const owner = await readIntactOwner(store, id)
    if (owner !== null) inheritedTokens[id] = owner.token
  }
  const copies = await listCopies({ ...context, store }, inheritedIds)
  const copyIds = copies.flatMap(({ id, owner }) => (owner?.isCreatedByCopy === true ? id : []))
  return { inheritedTokens, copyIds }
}

/** Lists the tiers that inherit one of `sourceIds`, except this cluster's current tier. */
async function listCopies(
  context: TierContext,
  sourceIds: readonly string[],
): Promise<Candidate[]> {
  const { store, logEvent } = context
  const copies: Candidate[] = []
  for await (const id of listDirectories(store, '')) {
    if (id === context.image().tier?.id) continue
    try {
      const copy = { id, owner: await readOwner(store, id) }
      if (ancestorsOf(copy).some(each => sourceIds.includes(each))) copies.push(copy)
    } catch (err) {
      // Another cluster's tier must not keep this cluster's partitions offline.
      if (!(err instanceof ObjectStoreError) || isTransientError(err)) throw err
      const fields = { location: `${store.location}${id}/`, err }
      logEvent('warn', "cannot read the owner object under another cluster's tier ID", fields)
    }
  }
  return copies
}

/**
 * Returns the tiers with uploads that a copy of these disks created between the end of an inherited
 * tier and the start of this one. Only the operator knows whether that was a trial or production.
 */
export async function findSkippedCopies(context: TierContext, tier: Tier): Promise<string[]> {
  const { store } = context
  const inheritedIds = tier.inherited.map(({ id }) => id)
  // The dry run of a takeover names such tiers, and they then suspend deletions.
  const sourceIds = tier.inherited.filter(each => !each.isTakenOver).map(({ id }) => id)
  const own = sourceIds.length === 0 ? null : await readIntactOwner(store, tier.id)
  if (own === null || own.isCreatedByCopy === true) return []
  const directoryIds = new Set(directoryIdsOf(context.image()))
  const { taskIntervalMs } = context.config()
  const ids: string[] = []
  for (const copy of await listCopies(context, sourceIds)) {
    const { id, owner } = copy
    if (owner?.isCreatedByCopy !== true || inheritedIds.includes(id)) continue
    if (!owner.directoryIds.some(each => directoryIds.has(each))) continue
    const isEarlier =
      own.origin?.copyIds.includes(id) ?? owner.createdWallMs <= own.createdWallMs + taskIntervalMs
    if (!isEarlier) continue
    const sourceId = ancestorsOf(copy).findLast(each => inheritedIds.includes(each)) as string
    if (!sourceIds.includes(sourceId)) continue
    const source = { id: sourceId, owner: await readIntactOwner(store, sourceId) }
    if (isSuccessor(copy, source, taskIntervalMs) && (await hasObjects(store, topicsPrefix(id))))
      ids.push(id)
  }
  return ids
}

/**
 * Returns the tiers, oldest first, in which this cluster continued after `sourceId` through a fork,
 * takeover or recovery that its metadata lack. A copy that has other disks, or that ran at the same
 * time as the source, belongs to another cluster.
 */
export async function findSuccessors(context: TierContext, sourceId: string): Promise<string[]> {
  const { store, logEvent } = context
  const directoryIds = new Set(directoryIdsOf(context.image()))
  const source = { id: sourceId, owner: await readIntactOwner(store, sourceId) }
  const copies = await listCopies(context, [sourceId])
  // A drill on copied disks has the same directory IDs, and may run while the original is down.
  const drills = new Set<Candidate>()
  if (context.mayBeClone !== true && !isMarkedAsCopy(context.image().tier))
    for (const copy of copies) if (await mayBeTrial(context, copy)) drills.add(copy)
  const isOwn = (copy: Candidate): boolean =>
    copy.owner?.directoryIds.some(id => directoryIds.has(id)) === true &&
    !drills.has(copy) &&
    [source, ...copies]
      .filter(({ id }) => ancestorsOf(copy).includes(id))
      .every(ancestor => isSuccessor(copy, ancestor, context.config().taskIntervalMs))
  const lineage = latestLineage(context, copies.filter(isOwn))
  const successorIds = lineage.slice(lineage.indexOf(sourceId) + 1)
  await requireNoTrial(context, successorIds)
  for (const { id } of copies) {
    const message = successorIds.includes(id)
      ? 'adopting the uploads of a later fork or recovery of this cluster'
      : 'the bucket has a fork or restore of this cluster under another tier ID, which is not used; to read its records, run trimaran restore --tier ID on a new cluster'
    logEvent('warn', message, { location: `${store.location}${id}/` })
  }
  return successorIds
}
