/**
 * Detects that a log has lost records to which a share partition's state refers. The state is
 * stored with a log checkpoint: the high watermark and the last few leader epochs at that time.
 * Offsets alone cannot show this once the log has grown again, so leader epochs are compared, as in
 * KIP-279.
 */
import type { Offset } from '@trimaran/common'
import type { LogCheckpoint, LogTruncation } from '@trimaran/coordinator'
import type { HostedPartition } from '@trimaran/replication'

/**
 * Leader epochs per checkpoint. Each takes 13 bytes in a state record. If a truncation removes all
 * of these epochs, the whole log is delivered again.
 */
const epochsMax = 5

/** Covers committed records only, so every cleanly elected leader matches it. */
export function createLogCheckpoint(leader: HostedPartition): LogCheckpoint {
  const { highWatermark: endOffset, leaderEpoch } = leader
  const epochs = leader.lastEpochs(epochsMax).filter(({ startOffset }) => startOffset < endOffset)
  if (epochs.length === 0) epochs.push({ epoch: leaderEpoch, startOffset: endOffset })
  return { endOffset, epochs }
}

/** Returns null if the log still matches the checkpoint. */
export function truncationSince(
  checkpoint: LogCheckpoint,
  leader: HostedPartition,
): LogTruncation | null {
  const offset = Math.max(commonPrefixEnd(checkpoint, leader), leader.logStartOffset)
  return offset < checkpoint.endOffset ? { offset, checkpoint } : null
}

function commonPrefixEnd({ endOffset, epochs }: LogCheckpoint, leader: HostedPartition): Offset {
  if (epochs.length === 0) return leader.logEndOffset < endOffset ? 0 : endOffset
  let end = endOffset
  for (const { epoch, startOffset } of epochs.toReversed()) {
    // A deposed leader cannot tell from its log what its successor has committed.
    if (epoch > leader.leaderEpoch) return endOffset
    const found = leader.endOffsetForEpoch(epoch)
    // An epoch without records is in no log, but it still bounds the earlier epochs.
    if (found.epoch === epoch || startOffset === end) return Math.min(end, found.endOffset)
    end = startOffset
  }
  return 0
}
