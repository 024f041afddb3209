import type { LeaderEpoch } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { TierContext } from '../context.ts'
import { isOperationalError } from '../operational-error.ts'

/** A partition's leader, for one leader epoch. */
export interface Leadership {
  readonly log: PartitionLog
  readonly leaderEpoch: LeaderEpoch
  readonly isCurrent: () => boolean
  /** Rejects unless this cluster owns its key prefix in the bucket. */
  readonly verifyOwnership: () => Promise<void>
}

/** Operational failures after the loss of leadership are expected, and are not reported. */
export function reportFailure(
  { monitor }: TierContext,
  { log, isCurrent }: Leadership,
  operation: 'upload' | 'retention',
  error: unknown,
): void {
  if (isCurrent() || !isOperationalError(error)) monitor.fail(operation, log, error)
}
