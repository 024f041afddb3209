import { hasRemoteRecords, type RemoteLog } from '@trimaran/metadata'
import { divergenceOffset } from './log-divergence.ts'
import type { ReplicaLog } from './replica-reports.ts'

export interface ComparedLog extends ReplicaLog {
  /** Set if the log would restart at the tiered end offset. It is the end offset on disk. */
  readonly supersededEndOffset?: number
}

/**
 * Returns the log that a replica would have as the leader. One that is behind the tier or disagrees
 * with it restarts at the tiered end offset, so no intact replica is missing tiered records.
 */
export function withRemoteRecords(log: ReplicaLog, remote: RemoteLog): ComparedLog {
  if (log.isDamaged || !hasRemoteRecords(remote)) return log
  const { endOffset } = remote
  const epochStarts = remote.epochs.filter(({ startOffset }) => startOffset < endOffset)
  const latestEpoch = epochStarts.at(-1)?.epoch ?? -1
  const restarted = {
    ...log,
    epochStarts,
    latestEpoch,
    logEndOffset: endOffset,
    highWatermark: endOffset,
  }
  if (log.logEndOffset < endOffset || divergenceOffset(log, restarted) !== null)
    return { ...restarted, supersededEndOffset: log.logEndOffset }
  // Local retention may have emptied the log, and removed its leader epochs.
  return log.logEndOffset === endOffset ? restarted : log
}
