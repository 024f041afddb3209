/**
 * A snapshot's lineage lists the epochs of the entries that it replaces. Voters that were restored
 * from a backup reuse epochs and offsets, so without it a follower could not tell whether a
 * snapshot continues its committed entries.
 */
import type { Offset, QuorumEpoch, Uuid } from '@trimaran/common'
import type { LogView } from './log-view.ts'
import type { CommittedPosition } from './messages.ts'

/** The last epochs that have entries, in ascending order, each with its leader's incarnation id. */
export type Lineage = readonly (readonly [QuorumEpoch, Offset, Uuid | null])[]

/** An epoch takes about 40 bytes, so a lineage adds at most 40 KB to a snapshot. */
const epochCountMax = 1_000

/** Adds the epochs of the entries below `endOffset` to the lineage of the log's snapshot. */
export function extendLineage(previous: Lineage, log: LogView, endOffset: Offset): Lineage {
  const added: Lineage[number][] = []
  for (let end = endOffset; end > log.startOffset && added.length < epochCountMax;) {
    const epoch = log.epochBefore(end)
    added.unshift([epoch, end, log.incarnationOf(epoch)])
    end = log.endOffsetForEpoch(epoch - 1)?.endOffset ?? log.startOffset
  }
  const firstAdded = added[0]?.[0] ?? Infinity
  return [...previous.filter(([epoch]) => epoch < firstAdded), ...added].slice(-epochCountMax)
}

/** True if the lineage proves that its snapshot lacks some of the committed entries. */
export function lacksCommitted(lineage: Lineage, committed: CommittedPosition): boolean {
  const [first, last] = [lineage[0], lineage.at(-1)]
  if (!first || !last || committed.endOffset === 0) return false
  if (committed.epoch < first[0]) return false
  if (committed.epoch > last[0]) return committed.endOffset <= last[1]
  const match = lineage.find(([epoch]) => epoch === committed.epoch)
  if (match === undefined) return true
  const [, endOffset, incarnationId] = match
  // The last epoch may continue after the snapshot.
  if (match !== last && endOffset < committed.endOffset) return true
  return incarnationId !== null && (committed.incarnationId ?? incarnationId) !== incarnationId
}
