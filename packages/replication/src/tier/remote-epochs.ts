/** Relates a local log to the leader epochs of its uploaded records. */
import { type LeaderEpoch, noEpoch, type Offset } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { epochStartsOf } from '@trimaran/log/tiering'
import { hasRemoteRecords, type RemoteLog } from '@trimaran/metadata'
import type { EpochEnd } from '../epoch-ends.ts'

/** Returns the leader epoch of the uploaded record at `offset`, or −1 if it is unknown. */
export const remoteEpochAt = ({ epochs, endOffset }: RemoteLog, offset: Offset): LeaderEpoch =>
  offset < endOffset
    ? (epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? noEpoch)
    : noEpoch

/**
 * Corrects `local`, the local log's result for the end of `epoch`, with the leader epochs of the
 * uploaded records. That is needed if the epoch ends at or below the local log start offset.
 */
export function withRemoteEpochs(
  remote: RemoteLog,
  log: PartitionLog,
  epoch: LeaderEpoch,
  local: EpochEnd,
): EpochEnd {
  if (epoch < 0 || !hasRemoteRecords(remote) || local.endOffset > log.logStartOffset) return local
  const floor = remote.epochs.findLast(start => start.epoch <= epoch)?.epoch ?? epoch
  const next = remote.epochs.find(start => start.epoch > epoch)
  if (next !== undefined) return { epoch: floor, endOffset: next.startOffset }
  return local.endOffset < 0 ? local : { epoch: floor, endOffset: local.endOffset }
}

/**
 * Returns the first offset at which the local log differs from the records in tiered storage,
 * judging by their leader epochs, or null if there is none. A log that is only shorter has not
 * diverged.
 */
export function findDivergence(remote: RemoteLog, log: PartitionLog): Offset | null {
  const { logStartOffset, logEndOffset } = log
  const lastEpoch = remote.epochs.at(-1)?.epoch
  if (!hasRemoteRecords(remote) || lastEpoch === undefined || logStartOffset === logEndOffset)
    return null
  if (logStartOffset >= remote.endOffset) {
    const firstEpoch = log.leaderEpochAt(logStartOffset)
    return firstEpoch !== noEpoch && firstEpoch < lastEpoch ? logStartOffset : null
  }
  const differsAt = (offset: Offset): boolean => {
    const [localEpoch, remoteEpoch] = [log.leaderEpochAt(offset), remoteEpochAt(remote, offset)]
    return localEpoch !== remoteEpoch && localEpoch !== noEpoch && remoteEpoch !== noEpoch
  }
  // Two logs that have the same epoch at one offset are equal up to there. A rollback to a disk
  // snapshot breaks that rule, so recovered-logs.ts first compares the records themselves.
  if (!differsAt(Math.min(logEndOffset, remote.endOffset) - 1)) return null
  return [...epochStartsOf(log), ...remote.epochs]
    .map(({ startOffset }) => startOffset)
    .filter(differsAt)
    .reduce((first, offset) => Math.min(first, offset))
}
