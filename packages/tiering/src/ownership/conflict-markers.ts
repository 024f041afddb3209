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
  /** Set on a copy's marker once another cluster is known to have lost the lease. */
  readonly isOriginalSeen?: true
}

/**
 * The tiers in which the cluster may delete objects: its own, and those that `trimaran tier
 * take-over` gave it.
 */
export const ownedTierIds = ({ id, inherited }: Tier): string[] => [
  ...inherited.filter(each => each.isTakenOver).map(each => each.id),
  id,
]

/**
 * The lifetime of the marker that a copy writes for its stopped original, which cannot. Only
 * `trimaran tier confirm-move` or a takeover removes it.
 */
export const untilTakeoverMs = Number.MAX_SAFE_INTEGER

export async function writeConflictMarker(
  context: TierContext,
  tierId: string,
  lifetimeMs = lifetimeIntervals * context.config().taskIntervalMs,
): Promise<void> {
  const previous = (await readConflictMarker(context.store, tierId))?.marker ?? null
  let marker: Marker = { nonce: randomUuid(context.random), lifetimeMs }
  // An original that returns must not shorten a copy's marker, because it may stop again.
  if (previous?.lifetimeMs === untilTakeoverMs) {
    if (lifetimeMs === untilTakeoverMs || previous.isOriginalSeen) return
    marker = { ...previous, isOriginalSeen: true }
  } else if (previous !== null && lifetimeMs === untilTakeoverMs)
    marker = { ...marker, isOriginalSeen: true }
  return context.store.put(conflictKey(tierId), [encodeJson('conflict', marker)])
}

export interface StoredMarker {
  readonly marker: Marker
  readonly version: string
}

async function readStoredMarker(store: ObjectStore, tierId: string): Promise<StoredMarker | null> {
  const key = conflictKey(tierId)
  const object = await store.get(key)
  if (object === null) return null
  const marker = decodeJson('conflict', object.bytes, store.location + key) as Marker
  return { marker, version: object.version }
}

/** Returns null for a marker that `expireConflictMarker` has replaced. */
export async function readConflictMarker(
  store: ObjectStore,
  tierId: string,
): Promise<StoredMarker | null> {
  const stored = await readStoredMarker(store, tierId)
  return stored?.marker.lifetimeMs === 0 ? null : stored
}

/**
 * Returns false if the marker has changed since it was read. Stores have no conditional DELETE, so
 * this writes an expired marker, which the lease holder deletes.
 */
export function expireConflictMarker(
  { store, random }: TierContext,
  tierId: string,
  { version }: StoredMarker,
): Promise<boolean> {
  const marker: Marker = { nonce: randomUuid(random), lifetimeMs: 0 }
  return store.putIf(conflictKey(tierId), encodeJson('conflict', marker), version)
}

export function deletionsSuspendedError(
  store: ObjectStore,
  tierId: string,
  marker: Marker,
): TierError {
  if (marker.isOriginalSeen)
    return new TierError(
      'notOwner',
      'This cluster started from a copy of its disks, and another cluster has also used ' +
        `${store.location}${tierId}/, so deletions there are suspended. Run \`trimaran tier fork\`. ` +
        'If the other cluster is gone for good, then run `trimaran tier take-over`.',
    )
  if (marker.lifetimeMs === untilTakeoverMs)
    return new TierError(
      'copied',
      'This cluster started from a copy of its disks, and the original may still need ' +
        `${store.location}${tierId}/, so deletions there are suspended. If the original will never ` +
        'start again, run `trimaran tier confirm-move`. Otherwise run `trimaran tier fork`.',
    )
  return new TierError(
    'notOwner',
    `Another cluster also uses ${store.location}${tierId}/, so deletions there are suspended. ` +
      'If this cluster is the clone, run `trimaran tier fork`, which gives it its own tier and ' +
      'deletes nothing. Otherwise stop or fork the other cluster. ' +
      `Deletions resume ${lifetimeIntervals} task intervals later (one hour by default).`,
  )
}

/** Expires markers by the local monotonic clock, so clock skew between clusters does not matter. */
export class ConflictMarkers {
  readonly #context: TierContext
  readonly #seen = new Map<string, { readonly nonce: string; readonly sinceMs: number }>()

  constructor(context: TierContext) {
    this.#context = context
  }

  /** Deletes expired markers, and throws if one remains. */
  async check(tier: Tier): Promise<void> {
    let error: TierError | undefined
    for (const id of ownedTierIds(tier)) {
      const marker = await this.#liveMarker(id)
      if (marker !== null) error ??= deletionsSuspendedError(this.#context.store, id, marker)
    }
    if (error !== undefined) throw error
  }

  /** Restarts the expiry: during a store outage, the other cluster cannot refresh its marker. */
  reset(): void {
    this.#seen.clear()
  }

  async #liveMarker(tierId: string): Promise<Marker | null> {
    const { store, clock } = this.#context
    const marker = (await readStoredMarker(store, tierId))?.marker
    if (marker === undefined) return null
    const { nonce, lifetimeMs } = marker
    const seen = this.#seen.get(tierId)
    const sinceMs = seen?.nonce === nonce ? seen.sinceMs : clock.monotonicMs()
    this.#seen.set(tierId, { nonce, sinceMs })
    if (clock.monotonicMs() - sinceMs < lifetimeMs) return marker
    await deleteObject(this.#context, conflictKey(tierId), { kind: 'control' })
    return null
  }
}
