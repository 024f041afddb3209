/** Keeps a leader or coordinator that was replaced without knowing it from serving stale reads. */
import type { PartitionName } from '../replication/types.ts'
import type { HandlerContext } from './handler.ts'

/** This outlasts the failover of an unresponsive controller. */
const confirmationTimeoutMs = 2_500
/** This is enough to catch up with the metadata after a pause. */
const renewalTimeoutMs = 500

/**
 * For reads whose stale result makes a consumer skip or repeat records. Resolves with true once
 * the metadata here has every leader change from before the call.
 */
export const confirmMetadata = ({ lease, clock }: HandlerContext): Promise<boolean> =>
  lease.whenValid(confirmationTimeoutMs, clock.monotonicMs())

/** For reads that are better served stale than not at all. */
export async function tryRenewLease({ lease }: HandlerContext): Promise<void> {
  await lease.whenValid(renewalTimeoutMs)
}

/**
 * True if the replica still leads in an old epoch. A large metadata change is applied over several
 * event loop iterations.
 */
export function isResigning(
  { topicId, partition }: PartitionName,
  context: HandlerContext,
): boolean {
  const hosted = context.replicas.partition(topicId, partition)
  const current = context.image().topicsById.get(topicId)?.partitions[partition]
  return hosted?.role === 'leader' && hosted.leaderEpoch !== current?.leaderEpoch
}
