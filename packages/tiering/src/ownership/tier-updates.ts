/**
 * Updates the cluster's `Tier` through the controller. That is the metadata record of its key
 * prefix in the bucket, and of the lease that proves that it owns the prefix.
 */
import { backoffMs, type BrokerEpoch, type BrokerId, sleepFor } from '@trimaran/common'
import type { CallOutcome, Image, Tier } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { TierContext } from '../context.ts'
import { TierError } from '../monitor.ts'

/**
 * How long to wait for a change to reach the local metadata image. A broker that lags for longer
 * than a broker session has lost contact with the quorum.
 */
const imageWaitMaxMs = 10_000
/**
 * The attempts at a compare-and-set of the tier. A few are enough, because one fails only if
 * another broker's update succeeded, and updates are rare.
 */
export const updateAttemptsMax = 8

/** The fields that identify this broker in a request to the controller. */
export const brokerIdentity = (
  context: TierContext,
): { brokerId: BrokerId; brokerEpoch: BrokerEpoch } => ({
  brokerId: context.brokerId,
  brokerEpoch: context.brokerEpoch(),
})

export function requireAccepted({ errorCode, errorMessage }: CallOutcome, action: string): void {
  if (errorCode === errorCodes.NONE) return
  const reason = errorMessage ?? `error code ${errorCode}.`
  throw new TierError('controller', `The controller rejected the request to ${action}: ${reason}`)
}

export function currentTier(context: TierContext): Tier {
  const { tier } = context.image()
  if (tier !== null) return tier
  throw new TierError('controller', 'The controller has not initialized tiered storage yet.')
}

export function activeTier(context: TierContext): Tier {
  const tier = currentTier(context)
  if (tier.state === 'active') return tier
  const message = `The cluster is still ${tier.state} the data in ${context.store.location}.`
  throw new TierError('controller', `${message} Wait for that to finish.`)
}

export async function waitForImage(
  context: TierContext,
  isReached: (image: Image) => boolean,
): Promise<void> {
  const { clock, brokerId } = context
  const deadlineMs = clock.monotonicMs() + imageWaitMaxMs
  for (let polls = 0; !isReached(context.image()); polls++) {
    if (clock.monotonicMs() >= deadlineMs) {
      const message = `Broker ${brokerId} has stale metadata. Check its controller connection.`
      throw new TierError('controller', message)
    }
    await sleepFor(clock, backoffMs(2, polls, 200))
  }
}

/**
 * Replaces `before` with `after` and raises the counter. Returns false if `before` was stale. In
 * both cases, it waits until this broker's image is newer than `before`.
 */
export async function replaceTier(
  context: TierContext,
  before: Tier,
  after: Tier,
): Promise<boolean> {
  const { id, lease } = before
  const response = await context.controller.request('updateTier', {
    ...brokerIdentity(context),
    expectedId: id,
    expectedCounter: lease.counter,
    tier: { ...after, lease: { ...after.lease, counter: lease.counter + 1 } },
  })
  const isStale = response.errorCode === errorCodes.INVALID_UPDATE_VERSION
  if (!isStale) requireAccepted(response, 'update the tier')
  await waitForImage(context, ({ tier }) => tier?.id !== id || tier.lease.counter > lease.counter)
  return !isStale
}

export const tierContentionError = (): TierError =>
  new TierError(
    'controller',
    'Other brokers kept updating the tiered storage metadata concurrently. Try again.',
  )

/** Repeats an update that lost a race with a lease renewal. `change` returns null to do nothing. */
export async function changeTier(
  context: TierContext,
  change: (tier: Tier) => Tier | null,
): Promise<void> {
  for (let attempt = 0; attempt < updateAttemptsMax; attempt++) {
    const before = currentTier(context)
    const after = change(before)
    if (after === null || (await replaceTier(context, before, after))) return
  }
  throw tierContentionError()
}
