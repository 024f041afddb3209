/**
 * A new replica knows only the leader epochs of the batches that it has copied. If compaction had
 * removed all records of the checkpoint's epoch, it reports an earlier one, as after a truncation.
 */
import { ClusterLogs } from '../cluster-logs.ts'
import type { MirrorContext } from '../context.ts'
import { findTailDifference } from '../cutover/last-records.ts'
import type { Position } from './positions.ts'
import type { Route } from './routes.ts'

/** True if only compaction explains the source's response, because the last records are equal. */
export async function isCompactedEpoch(
  { source, target }: MirrorContext,
  { mirror, deleteRetentionMs }: Route,
  position: Position,
  epochEnd: { readonly leaderEpoch: number; readonly endOffset: number },
): Promise<boolean> {
  const { epoch, readEndOffset: end } = position.checkpoint
  if (deleteRetentionMs === null || end === null) return false
  if (epochEnd.leaderEpoch >= epoch || epochEnd.endOffset < end) return false
  // Records that are still on their way to the target cannot be compared.
  if (position.offset < end || position.source.stable < end) return false
  const logs = {
    source: new ClusterLogs(source, 'source', [mirror]),
    target: new ClusterLogs(target, 'target', [mirror]),
  }
  const targetEnd = Math.min(end, position.target.logEndOffset)
  const options = { isCompacted: true, targetEnd, targetStart: position.target.logStartOffset }
  return (await findTailDifference(logs, { ...position.source, end }, options)) === null
}
