/**
 * Two clusters started from copies of the same disks share one tier (key prefix in the bucket), and
 * one of them loses its ownership. That cluster keeps rewriting `TIER_ID/conflict`, which suspends
 * the other's deletions, because the loser may be the production cluster and the winner its clone.
 */
import { randomUuid } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { deleteObject } from '../deletion/rule.ts'
import { decodeJson, encodeJson } from '../format/document.ts'
import { TierError } from '../monitor.ts'
import { conflictKey } from './owner-object.ts'

/**
 * A marker's lifetime in task intervals. It is one hour by default, which outlasts a restart of the
 * cluster that wrote the marker.
 */
const lifetimeIntervals = 120

interface Marker {
  readonly nonce: string
  /** Stored in the marker, because the two clusters may have different task intervals. */
  readonly lifetimeMs: number
}

/**
 * The tiers in which the cluster may delete objects: its own, and those that `trimaran tier
 * take-over` gave it.
 */
export const ownedTierIds = ({ id, inherited }: Tier): string[] => [
  ...inherited.filter(each => each.isTakenOver).map(each => each.id),
  id,
]

export function writeConflictMarker(context: TierContext, tierId: string): Promise<void> {
  const lifetimeMs = lifetimeIntervals * context.config().taskIntervalMs
  const marker: Marker = { nonce: randomUuid(context.random), lifetimeMs }
  return context.store.put(conflictKey(tierId), [encodeJson('conflict', marker)])
}

export const deletionsSuspendedError = (store: ObjectStore, tierId: string): TierError =>
  new TierError(
    'notOwner',
    `Another cluster also uses ${store.location}${tierId}/, so deletions there are suspended. ` +
      'If this cluster is the clone, run `trimaran tier fork`, which gives it its own tier and ' +
      'deletes nothing. Otherwise stop or fork the other cluster. ' +
      `Deletions resume ${lifetimeIntervals} task intervals later (one hour by default).`,
  )

/** Expires markers by the local monotonic clock, so clock skew between clusters does not matter. */
export class ConflictMarkers {
  readonly #context: TierContext
  readonly #seen = new Map<string, { readonly nonce: string; readonly sinceMs: number }>()

  constructor(context: TierContext) {
    this.#context = context
  }

  /** Deletes expired markers, and throws if one remains. */
  async check(tier: Tier): Promise<void> {
    const conflictingIds: string[] = []
    for (const id of ownedTierIds(tier)) if (await this.#hasLiveMarker(id)) conflictingIds.push(id)
    if (conflictingIds[0] !== undefined)
      throw deletionsSuspendedError(this.#context.store, conflictingIds[0])
  }

  /** Restarts the expiry: during a store outage, the other cluster cannot refresh its marker. */
  reset(): void {
    this.#seen.clear()
  }

  async #hasLiveMarker(tierId: string): Promise<boolean> {
    const { store, clock } = this.#context
    const key = conflictKey(tierId)
    const object = await store.get(key)
    if (object === null) return false
    const { nonce, lifetimeMs } = decodeJson(
      'conflict',
      object.bytes,
      store.location + key,
    ) as Marker
    const seen = this.#seen.get(tierId)
    const sinceMs = seen?.nonce === nonce ? seen.sinceMs : clock.monotonicMs()
    this.#seen.set(tierId, { nonce, sinceMs })
    if (clock.monotonicMs() - sinceMs < lifetimeMs) return true
    await deleteObject(this.#context, key, { kind: 'control' })
    return false
  }
}
