/**
 * Finds the other clusters that read a tier (one cluster's key prefix in the bucket) after a fork,
 * restore or quorum recovery. A stopped cluster counts too, because it can be started or restored.
 */
import { isMissingOrCorrupt, type ObjectStore } from '@trimaran/common/object-store'
import type { Tier } from '@trimaran/metadata'
import { listDirectories } from '../format/discovery.ts'
import { TierError } from '../monitor.ts'
import { type Owner, readIntactOwner, readOwner } from './owner-object.ts'

export const lineageOf = ({ inherited, id }: Tier): string[] => [
  ...inherited.map(each => each.id),
  id,
]

/** Returns the IDs of the tiers whose data a takeover of `tierId` by `tier` could delete. */
export async function findForks(store: ObjectStore, tier: Tier, tierId: string): Promise<string[]> {
  const fence = await readIntactOwner(store, tierId)
  const followsTakeover = ({ origin, createdWallMs }: Owner): boolean => {
    if (fence?.tierId !== tier.id) return false
    const token = origin?.inheritedTokens[tierId]
    return token === undefined ? createdWallMs > fence.writtenWallMs : token === fence.token
  }
  const forkIds: string[] = []
  for await (const id of listDirectories(store, '')) {
    if (lineageOf(tier).includes(id)) continue
    try {
      const owner = await readOwner(store, id)
      if (owner?.inheritedIds.includes(tierId) !== true) continue
      // A later drill of this cluster must not suspend its retention.
      if (owner.inheritedIds.includes(tier.id) && followsTakeover(owner)) continue
    } catch (error) {
      // A tier with a corrupt owner object may be a fork.
      if (!isMissingOrCorrupt(error)) throw error
    }
    forkIds.push(id)
  }
  return forkIds
}

export async function requireNoForks(
  store: ObjectStore,
  tier: Tier,
  tierId: string,
): Promise<void> {
  const [forkId] = await findForks(store, tier, tierId)
  if (forkId === undefined) return
  throw new TierError(
    'notOwner',
    `Deletions in ${store.location}${tierId}/ are suspended, because the cluster with tier ID ` +
      `${forkId} also inherited it. If that cluster has been discarded, as after a trial ` +
      `restore, delete ${store.location}${forkId}/.`,
  )
}
