/**
 * Detects a cluster that was cloned from the same disks, and so has the same tier ID (key prefix in
 * the bucket) and writes to the same keys.
 *
 * The object `TIER_ID/owner` always holds the lease's `token` or `nextToken`. A renewal writes
 * `nextToken` by conditional PUT, and then commits it as `token` together with a new random
 * `nextToken`. Clones draw different tokens, so after two renewals one of them finds a token that
 * it does not know.
 */
import { type BrokerId, randomUuid, Semaphore, sleepFor } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import type { Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { TierError } from '../monitor.ts'
import { untilTakeoverMs, writeConflictMarker } from './conflict-markers.ts'
import {
  encodeOwner,
  type Owner,
  ownerKey,
  probeConditionalWrites,
  readOwner,
  type StoredOwner,
} from './owner-object.ts'
import { observeOrigin } from './tier-ancestry.ts'
import {
  activeTier,
  changeTier,
  tierContentionError,
  replaceTier,
  updateAttemptsMax,
  waitForImage,
} from './tier-updates.ts'

/** The broker that renewed the lease last. A token is `BROKER_ID:RANDOM`. */
export const leaseHolderOf = ({ lease }: Tier): BrokerId | null =>
  lease.nextToken === null ? null : Number.parseInt(lease.nextToken, 10)

/**
 * Appended to `nextToken` by a cluster that lost the lease to a running clone, and so was not
 * rolled back. A marker in the bucket would also apply to later copies of the same snapshot.
 */
const displacedSuffix = ':displaced'

export const isDisplaced = ({ lease }: Tier): boolean =>
  lease.nextToken?.endsWith(displacedSuffix) === true

export function markDisplaced(context: TierContext, lost: Tier): Promise<void> {
  const { nextToken } = lost.lease
  return changeTier(context, tier =>
    nextToken === null || tier.lease.nextToken !== nextToken || isDisplaced(tier)
      ? null
      : { ...tier, lease: { ...tier.lease, nextToken: nextToken + displacedSuffix } },
  )
}

/** A running cluster renews twice within this many task intervals, which excludes its clones. */
const cloneWaitIntervals = 3
const clonePollsPerInterval = 4

export class OwnershipConflict extends TierError {
  readonly tierId: string
  readonly ownerToken: string

  constructor(location: string, tierId: string, owner: Owner) {
    const cause =
      owner.tierId === tierId
        ? `Another cluster, probably with a copy of the same disks, owns ${location}${tierId}/.`
        : `The cluster with tier ID ${owner.tierId} has taken over ${location}${tierId}/.`
    super(
      'notOwner',
      `${cause} Uploads and deletions are stopped. After a rollback to a disk snapshot, run ` +
        '`trimaran quorum recover` to adopt the newer uploads. Otherwise, ' +
        "`trimaran tier take-over` stops the other cluster's uploads and permanently deletes " +
        "the records that this cluster's partitions lack; `trimaran tier fork` gives this " +
        'cluster its own tier and leaves the existing objects to the other.',
    )
    this.tierId = tierId
    this.ownerToken = owner.token
  }
}

const missingOwnerError = ({ store, brokerId }: TierContext, tierId: string): ObjectStoreError =>
  new ObjectStoreError(
    'missing',
    `Broker ${brokerId} cannot find ${store.location}${ownerKey(tierId)}. Check that all brokers ` +
      'use the bucket and key prefix that the cluster started with. If only that object was ' +
      'deleted, run `trimaran tier take-over`. If the bucket was emptied, run ' +
      '`trimaran tier fork` to resume uploads under a new tier ID.',
  )

interface LeaseState {
  readonly tier: Tier
  /** Null only before the first renewal. */
  readonly owner: StoredOwner | null
}

export class Lease {
  readonly #context: TierContext
  readonly #renewals = new Semaphore(1)
  #isProbed = false
  /**
   * The tier state in which the lease was found to be lost. It is cached so that a lasting conflict
   * does not cause a metadata update at every check.
   */
  #lostInTier: Tier | null = null
  /**
   * The tier whose owner object matched at the last check. Store settings need a restart, so if
   * that object disappears, the bucket has lost it, and is not merely the wrong one.
   */
  #heldTierId: string | null = null
  /** The lease when this broker started. A cluster with a copy of the disks has its tokens too. */
  #initialLease: Tier['lease'] | null = null
  #hasWaitedForOriginal = false

  constructor(context: TierContext) {
    this.#context = context
  }

  /** Reads the owner object, and throws unless it matches the metadata. */
  async check(): Promise<LeaseState> {
    const context = this.#context
    for (let attempt = 0; attempt < updateAttemptsMax; attempt++) {
      const tier = activeTier(context)
      const { token, nextToken } = tier.lease
      if (this.#isCaughtUp()) this.#initialLease ??= tier.lease
      const owner = await readOwner(context.store, tier.id)
      if (owner === null && token !== null) {
        await this.#recreateOwner(tier, token)
        continue
      }
      const ownTokens = [token, nextToken, nextToken?.replace(displacedSuffix, '')]
      if (owner === null || ownTokens.includes(owner.token)) {
        this.#lostInTier = null
        if (owner !== null) this.#heldTierId = tier.id
        return { tier, owner }
      }
      // This broker's image may just be stale. An empty update succeeds only if it was current.
      const isAlreadyLost =
        this.#lostInTier?.id === tier.id && this.#lostInTier.lease.nextToken === nextToken
      if (isAlreadyLost || (await replaceTier(context, tier, tier))) {
        this.#lostInTier = tier
        this.#heldTierId = null
        throw new OwnershipConflict(context.store.location, tier.id, owner)
      }
    }
    throw tierContentionError()
  }

  async #recreateOwner(tier: Tier, token: string): Promise<void> {
    const context = this.#context
    if (this.#heldTierId !== tier.id) throw missingOwnerError(context, tier.id)
    // A token from stale metadata would look like another cluster's.
    if (!(await replaceTier(context, tier, tier))) return
    const key = ownerKey(tier.id)
    if (!(await context.store.putIf(key, encodeOwner(context, tier, token), null))) return
    context.logEvent('error', 'the bucket has lost the owner object, which was written again', {
      location: context.store.location + key,
      hint: 'check that no lifecycle rule or other program deletes objects',
    })
  }

  /**
   * Like `check`, but first renews the lease until the owner object has a token that was drawn
   * after this broker started. A clone could otherwise write backups and manifests before it loses
   * the lease, and a restore would prefer them to the original's, for their higher leader epochs.
   */
  async verify(): Promise<void> {
    for (;;) {
      const { token } = (await this.check()).tier.lease
      const initial = this.#initialLease
      if (initial === null) await waitForImage(this.#context, () => this.#isCaughtUp())
      else if ([null, initial.token, initial.nextToken].includes(token)) await this.renew(token)
      else return
    }
  }

  /** An image with this broker's current registration has everything that was on the disks. */
  #isCaughtUp(): boolean {
    const { image, brokerId, brokerEpoch } = this.#context
    return image().brokers.get(brokerId)?.epoch === brokerEpoch()
  }

  /** Advances the lease beyond `token`, unless another broker does so first. */
  renew(token: string | null): Promise<void> {
    const isRenewed = (tier: Tier): boolean => ![token, null].includes(tier.lease.token)
    return this.#renewals.run(async () => {
      if (this.#context.mayBeClone && !this.#hasWaitedForOriginal) await this.#waitForOriginal()
      this.#hasWaitedForOriginal = true
      for (let attempt = 0; attempt < updateAttemptsMax; attempt++) {
        const state = await this.check()
        if (isRenewed(state.tier) || (await this.#advance(state))) return
      }
      throw tierContentionError()
    })
  }

  /**
   * A recent copy has valid tokens, and would win the lease because it renews twice at its start.
   * This gives a running original the time to renew first, and then throws. A stopped original may
   * return, so its objects are kept. The age of the owner object cannot shorten the wait, because
   * the original's clock may be behind.
   */
  async #waitForOriginal(): Promise<void> {
    const { clock, config } = this.#context
    const startedMs = clock.monotonicMs()
    for (;;) {
      const { tier, owner } = await this.check()
      const initial = this.#initialLease ?? tier.lease
      if (owner === null || ![initial.token, initial.nextToken].includes(owner.token)) return
      const intervalMs = owner.taskIntervalMs ?? config().taskIntervalMs
      if (clock.monotonicMs() - startedMs >= cloneWaitIntervals * intervalMs) {
        if (this.#context.isCopied)
          await writeConflictMarker(this.#context, tier.id, untilTakeoverMs)
        return
      }
      await sleepFor(clock, intervalMs / clonePollsPerInterval)
    }
  }

  /** Returns true if a token was written and committed. */
  async #advance({ tier, owner }: LeaseState): Promise<boolean> {
    const context = this.#context
    if (!this.#isProbed) await probeConditionalWrites(context, tier.id)
    this.#isProbed = true
    const token = tier.lease.nextToken
    if (token !== null && owner?.token !== token) {
      const origin = owner === null ? await observeOrigin(context, tier) : owner.origin
      const bytes = encodeOwner(context, tier, token, owner, origin)
      if (!(await context.store.putIf(ownerKey(tier.id), bytes, owner?.version ?? null)))
        return false
    }
    const nextToken = `${context.brokerId}:${randomUuid(context.random)}`
    const lease = { ...tier.lease, token, nextToken }
    return (await replaceTier(context, tier, { ...tier, lease })) && token !== null
  }
}
