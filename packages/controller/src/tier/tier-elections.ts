import { hasRemoteRecords, type RemoteLog } from '@trimaran/metadata'
import { divergenceOffset } from '../partitions/log-divergence.ts'
import type { ReplicaLog } from '../partitions/replica-reports.ts'

export interface ComparedLog extends ReplicaLog {
  /**
   * Set if the replica would discard its local log and restart at the tiered end offset. The value
   * is the end offset of that local log.
   */
  readonly supersededEndOffset?: number
}

/**
 * Returns the log that a replica would have as the leader of a tiered partition. If its local log
 * ends before the tiered end offset or diverges from the tiered records, it restarts at that
 * offset. In an election, every intact replica therefore counts as having all tiered records.
 */
export function withRemoteRecords(log: ReplicaLog, remote: RemoteLog): ComparedLog {
  if (log.isCorrupt || !hasRemoteRecords(remote)) return log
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
