import { backoffMs, nextRunMs, sleepFor } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import type { Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { TierError } from '../monitor.ts'
import { adoptRemoteLogs } from './adoption.ts'
import { ConflictMarkers, writeConflictMarker } from './conflict-markers.ts'
import { type DeletionPermit, waitForPermit } from './deletion-permit.ts'
import { leaseHolderOf, Lease, OwnershipConflict } from './lease.ts'
import { RollbackGuard } from './rollback.ts'
import { currentTier, requireAccepted, brokerIdentity, waitForImage } from './tier-updates.ts'

/** The task intervals without a renewal after which the first other broker takes the lease. */
const failoverIntervals = 3
/**
 * The initial retry delay while the tier is not usable yet. It is short, because uploads and
 * elections wait for the tier.
 */
const startupPollMs = 100

/**
 * Creates the cluster's tier (its key prefix in the bucket), or, after a quorum recovery, adopts
 * the existing uploads by recording them in the metadata. It then keeps renewing a lease, which
 * proves that no other cluster writes there.
 */
export class Ownership {
  readonly rollback: RollbackGuard
  readonly #context: TierContext
  readonly #lease: Lease
  readonly #markers: ConflictMarkers
  /** When this broker first saw the tier's current ID, state and token. */
  #progress = { key: '', sinceMs: 0 }

  constructor(context: TierContext) {
    this.#context = context
    this.rollback = new RollbackGuard(context)
    this.#lease = new Lease(context)
    this.#markers = new ConflictMarkers(context)
  }

  /**
   * True on the broker that does cluster-wide work. It is the one that last renewed the lease, so
   * it can write to the store. Two brokers may briefly both see true.
   */
  get isLeaseHolder(): boolean {
    const { brokerId } = this.#context
    const { tier, brokers } = this.#context.image()
    return (
      tier?.state === 'active' &&
      leaseHolderOf(tier) === brokerId &&
      brokers.get(brokerId)?.fenced === false
    )
  }

  start(): void {
    void this.#run()
  }

  /** Rejects unless the tier is active and belongs to this cluster. It costs one GET. */
  verify(): Promise<void> {
    return this.#lease.verify()
  }

  /**
   * Resolves when objects that are unreferenced now may be deleted. That takes at least the delete
   * delay, and does not happen while the store is down or another cluster owns the tier.
   */
  waitForDeletionPermit(): Promise<DeletionPermit> {
    return waitForPermit(this.#context, this.#lease)
  }

  async #run(): Promise<void> {
    const context = this.#context
    const { clock, monitor } = context
    for (let polls = 0; !context.isStopped();) {
      if (context.image().brokers.get(context.brokerId)?.fenced !== false) {
        await sleepFor(clock, startupPollMs)
        continue
      }
      try {
        await this.#maintainOwnership()
        monitor.clear('ownership', null)
      } catch (error) {
        if (error instanceof ObjectStoreError) {
          if (context.isStopped()) return
          this.#markers.reset()
        }
        monitor.fail('ownership', null, error)
      }
      const { tier } = context.image()
      const nowMs = clock.monotonicMs()
      const delayMs = nextRunMs(nowMs, context.config().taskIntervalMs) - nowMs
      const hasLease = tier?.state === 'active' && tier.lease.token !== null
      if (hasLease) polls = 0
      await sleepFor(clock, hasLease ? delayMs : backoffMs(startupPollMs, polls++, delayMs))
    }
  }

  async #maintainOwnership(): Promise<void> {
    const context = this.#context
    if (context.image().tier === null) {
      requireAccepted(
        await context.controller.request('createTier', brokerIdentity(context)),
        'create the tier',
      )
      await waitForImage(context, image => image.tier !== null)
    }
    const tier = currentTier(context)
    const shouldAct = this.#shouldActAsHolder(tier)
    if (tier.state === 'adopting' && shouldAct) await adoptRemoteLogs(context, tier)
    if (tier.state !== 'active') return
    try {
      await (shouldAct ? this.#lease.renew(tier.lease.token) : this.#lease.check())
    } catch (error) {
      if (error instanceof OwnershipConflict) await this.#onConflict(error)
      throw error
    }
    this.rollback.onLeaseHeld(tier)
    if (this.isLeaseHolder) await this.#markers.check(currentTier(context))
    else this.#markers.reset()
  }

  async #onConflict({ tierId, ownerToken }: OwnershipConflict): Promise<void> {
    const context = this.#context
    const tier = currentTier(context)
    if (tier.id !== tierId) return
    await writeConflictMarker(context, tierId).finally(() =>
      this.rollback.onLeaseLost(tier, ownerToken),
    )
    if (this.rollback.outdatedCount === 0) return
    throw new TierError(
      'notOwner',
      `${this.rollback.outdatedCount} partition(s) reject writes, because a cluster with a copy of ` +
        `the same disks uploaded later records to ${context.store.location}${tierId}/. After a ` +
        'rollback to a disk snapshot, run `trimaran quorum recover` to adopt those records. To ' +
        'continue without them, run `trimaran tier fork`, which deletes nothing.',
    )
  }

  /**
   * True if this broker should renew the lease or run the adoption. The lease holder always should.
   * If it makes no progress, the other brokers follow in order of their IDs, one per task interval.
   */
  #shouldActAsHolder(tier: Tier): boolean {
    const { brokerId, clock } = this.#context
    const key = `${tier.id}/${tier.state}/${tier.lease.token}`
    if (this.#progress.key !== key) this.#progress = { key, sinceMs: clock.monotonicMs() }
    const holder = leaseHolderOf(tier)
    if (holder === brokerId) return true
    let intervals = 0
    for (const { id, fenced } of this.#context.image().brokers.values()) {
      if (fenced) continue
      if (id === holder) intervals += failoverIntervals
      else if (id < brokerId) intervals++
    }
    return (
      clock.monotonicMs() - this.#progress.sinceMs >=
      intervals * this.#context.config().taskIntervalMs
    )
  }
}
