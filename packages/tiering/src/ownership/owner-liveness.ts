/**
 * Decides whether another cluster may still use a tier (its key prefix in the bucket). The clocks
 * of two clusters may differ by minutes, so a lease expires only after this broker has observed the
 * same token for the whole duration of the lease.
 */
import type { Tier } from '@trimaran/metadata'
import { findNewestBackup, metadataPrefix, readMetadataBackup } from '../backup/format.ts'
import type { TierContext } from '../context.ts'
import { hasObjects } from '../format/discovery.ts'
import { lineageOf } from './forks.ts'
import { readIntactOwner } from './owner-object.ts'

/** A lease lasts this many of its owner's task intervals, which covers a failover of its holder. */
const leaseIntervals = 5

export interface OwnerLiveness {
  /** The wall-clock age of the owner object, or −1 if unknown. It is only displayed. */
  readonly ownerAgeMs: number
  /** The time until the owner's lease expires, unless it is renewed. */
  readonly leaseRemainingMs: number
  /** Why the owner may be alive even if its lease has expired. */
  readonly forceReason: string | null
}

export async function checkOwnerLiveness(
  context: TierContext,
  tier: Tier,
  tierId: string,
): Promise<OwnerLiveness> {
  const { store, clock, config, observedLeases } = context
  const readAtMs = clock.monotonicMs()
  const owner = await readIntactOwner(store, tierId)
  if (owner === null) {
    const isUnknown = tierId !== tier.id && (await hasObjects(store, `${tierId}/topics/`))
    const forceReason = isUnknown ? 'its owner object is missing or corrupt' : null
    return { ownerAgeMs: -1, leaseRemainingMs: 0, forceReason }
  }
  const ownerAgeMs = Math.max(0, clock.wallMs() - owner.writtenWallMs)
  if (owner.tierId !== tierId) {
    const forceReason = lineageOf(tier).includes(owner.tierId)
      ? null
      : `the cluster with tier ID ${owner.tierId} has taken it over`
    return { ownerAgeMs, leaseRemainingMs: 0, forceReason }
  }
  const leaseMs = leaseIntervals * (owner.taskIntervalMs ?? config().taskIntervalMs)
  const observed = observedLeases.get(tierId)
  const isUnchanged = observed?.token === owner.token
  if (!isUnchanged) observedLeases.set(tierId, { token: owner.token, sinceMs: clock.monotonicMs() })
  const unchangedMs = isUnchanged ? Math.floor(readAtMs - observed.sinceMs) : 0
  // Unlike the expiry of the lease, this also holds while the owner is being restarted.
  const isRenewed =
    owner.token !== ((await tokenAtInheritance(context, tier, tierId)) ?? owner.token)
  return {
    ownerAgeMs,
    leaseRemainingMs: Math.max(0, leaseMs - unchangedMs),
    forceReason: isRenewed ? 'its owner kept running after this cluster was copied from it' : null,
  }
}

async function tokenAtInheritance(
  { store }: TierContext,
  tier: Tier,
  tierId: string,
): Promise<string | null> {
  const key = tierId === tier.id ? null : await findNewestBackup(store, metadataPrefix(tier.id))
  if (key === null) return null
  const { inherited } = await readMetadataBackup(store, key)
  return inherited.find(({ id }) => id === tierId)?.token ?? null
}
