/**
 * Delays deletions from the bucket until no reader and no other cluster can need the objects. A
 * tier is one cluster's key prefix in the bucket. A cluster owns its own tier, and the earlier ones
 * that it got through `trimaran tier take-over`.
 */
import { sleepFor } from '@trimaran/common'
import type { Image, Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { TierError } from '../monitor.ts'
import { deletionsSuspendedError, ownedTierIds, readConflictMarker } from './conflict-markers.ts'
import { requireNoForks } from './forks.ts'
import type { Lease } from './lease.ts'
import { readOwner } from './owner-object.ts'

/**
 * The lease renewals to wait for before deleting, so that a clone of this cluster is detected first
 * (see lease.ts). The first renewal writes a token that the clone may also have, and the second a
 * token that it cannot have. Two more give the clone time to write its conflict marker. Renewals
 * are counted instead of time, because the clone cannot write during a store outage.
 */
const renewalsMin = 4

/** Allows deleting the objects that were already unreferenced in `image`. */
export class DeletionPermit {
  readonly image: Image
  readonly tier: Tier
  /** The tiers that were taken over, followed by the cluster's own. */
  readonly tierIds: readonly string[]
  readonly #context: TierContext
  readonly #lease: Lease
  readonly #checks = new Map<string, { readonly atMs: number; readonly result: Promise<void> }>()

  constructor(context: TierContext, lease: Lease, image: Image, tier: Tier) {
    this.#context = context
    this.#lease = lease
    this.image = image
    this.tier = tier
    this.tierIds = ownedTierIds(tier)
  }

  /** Rejects unless the cluster is still the only user of the object's tier. */
  async delete(key: string): Promise<void> {
    const context = this.#context
    const tierId = key.slice(0, key.indexOf('/'))
    const isOwned = (): boolean =>
      this.tierIds.includes(tierId) && context.image().tier?.id === this.tier.id
    if (isOwned()) await this.#checkOncePerInterval(tierId)
    if (!isOwned()) {
      const message = `Cannot delete ${context.store.location}${key}: the cluster does not own it.`
      throw new TierError('notOwner', message)
    }
    await context.store.delete(key)
  }

  #checkOncePerInterval(tierId: string): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs()
    const last = this.#checks.get(tierId)
    if (last !== undefined && nowMs - last.atMs < this.#context.config().taskIntervalMs)
      return last.result
    const result = this.#check(tierId)
    this.#checks.set(tierId, { atMs: nowMs, result })
    return result
  }

  async #check(tierId: string): Promise<void> {
    const { store } = this.#context
    await this.#lease.check()
    // A clone of this cluster also refers to the tiers that this cluster has taken over.
    for (const id of this.tierIds.slice(this.tierIds.indexOf(tierId))) {
      const conflict = await readConflictMarker(store, id)
      if (conflict !== null) throw deletionsSuspendedError(store, id, conflict.marker)
    }
    if (tierId === this.tier.id) return
    if ((await readOwner(store, tierId))?.tierId === this.tier.id)
      return requireNoForks(this.#context.stores?.own ?? store, this.tier, tierId)
    throw new TierError(
      'notOwner',
      `The cluster no longer owns the inherited tier ${store.location}${tierId}/, and another ` +
        'cluster may delete its objects. Run `trimaran tier take-over` to own it again. That ' +
        "stops the other cluster's uploads there, and permanently deletes the records that this " +
        "cluster's partitions lack.",
    )
  }
}

/** Waits for the delete delay and for enough renewals. It starts over if the tier is replaced. */
export async function waitForPermit(context: TierContext, lease: Lease): Promise<DeletionPermit> {
  const { clock } = context
  for (;;) {
    const image = context.image()
    const { tier } = image
    const sinceMs = clock.monotonicMs()
    let token = tier?.lease.token
    for (let renewals = 0; ;) {
      await sleepFor(clock, context.config().taskIntervalMs)
      const current = context.image().tier
      if (tier?.state !== 'active' || current?.id !== tier.id) break
      if (current.lease.token !== token) renewals++
      token = current.lease.token
      const hasDelayElapsed = clock.monotonicMs() - sinceMs >= context.config().deleteDelayMs
      if (hasDelayElapsed && renewals >= renewalsMin)
        return new DeletionPermit(context, lease, image, tier)
    }
  }
}
