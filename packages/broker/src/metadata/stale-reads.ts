/**
 * Prevents stale reads from a leader or coordinator that has not yet noticed that it was replaced.
 */
import type { Clock } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type {
  ControllerChannel,
  LeaderLease,
  PartitionName,
  ReplicaManager,
} from '@trimaran/replication'
import { forward } from '../admin/forward.ts'
import type { ImageWaiters } from './image-waiters.ts'

interface LeaseContext {
  readonly leaderLease: LeaderLease
  readonly clock: Clock
}

interface MetadataContext extends LeaseContext {
  readonly controller: ControllerChannel
  readonly image: () => Image
  readonly imageWaiters: ImageWaiters
}

/** How long `confirmMetadata` waits. It exceeds the failover time of an unresponsive controller. */
const confirmationTimeoutMs = 2_500
/**
 * How long `tryRenewLeaderLease` waits: enough to catch up with the metadata after a process pause.
 */
const renewalTimeoutMs = 500
/** Long enough for a controller failover. */
const describeTimeoutMs = 10_000

/**
 * Confirms that the local metadata is current, for reads whose stale result would make a consumer
 * skip or repeat records. Resolves with true once the metadata includes every leader change that
 * preceded the call.
 */
export const confirmMetadata = ({ leaderLease, clock }: LeaseContext): Promise<boolean> =>
  leaderLease.whenValid(confirmationTimeoutMs, clock.monotonicMs())

/**
 * Resolves with true once the image has everything that was committed before the call. Unlike
 * `confirmMetadata`, it also requires a controller when the leader lease is disabled or waived.
 */
export async function catchUpMetadata(context: MetadataContext): Promise<boolean> {
  const { controller, image, imageWaiters } = context
  // A deposed controller would report an old high watermark.
  if (!(await confirmMetadata(context))) return false
  const quorum = await forward(controller, 'describeQuorum', { isLocal: false }, describeTimeoutMs)
  if (quorum.kind === 'failed') return false
  const isCurrent = (): boolean => image().endOffset >= quorum.response.highWatermark
  await imageWaiters.waitUntil(isCurrent)
  return isCurrent()
}

/**
 * Waits briefly for a valid leader lease: a recent confirmation from the metadata quorum that this
 * broker's leaderships are current. The caller continues even without one, so use this for reads
 * where a stale result is better than an error.
 */
export async function tryRenewLeaderLease({ leaderLease }: LeaseContext): Promise<void> {
  await leaderLease.whenValid(renewalTimeoutMs)
}

/**
 * True if the replica still acts as leader although the metadata already has a newer leader epoch.
 * That happens because a large metadata change is applied over several event loop iterations.
 */
export function isResigning(
  { topicId, partition }: PartitionName,
  context: { readonly replicas: ReplicaManager; readonly image: () => Image },
): boolean {
  const hosted = context.replicas.partition(topicId, partition)
  const current = context.image().topicsById.get(topicId)?.partitions[partition]
  return hosted?.role === 'leader' && hosted.leaderEpoch !== current?.leaderEpoch
}
