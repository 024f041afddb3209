/**
 * Prevents stale reads from a leader or coordinator that has not yet noticed that it was replaced.
 */
import type { PartitionName } from '../replication/types.ts'
import type { HandlerContext } from './handler.ts'

/** Longer than the failover of an unresponsive controller. */
const confirmationTimeoutMs = 2_500
/** Long enough to catch up with the metadata after a process pause. */
const renewalTimeoutMs = 500

/**
 * Confirms that the local metadata is current, for reads whose stale result would make a consumer
 * skip or repeat records. Resolves with true once the metadata includes every leader change that
 * preceded the call.
 */
export const confirmMetadata = ({ lease, clock }: HandlerContext): Promise<boolean> =>
  lease.whenValid(confirmationTimeoutMs, clock.monotonicMs())

/**
 * Waits briefly for a valid leader lease, for reads where a stale result is better than an error.
 */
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
