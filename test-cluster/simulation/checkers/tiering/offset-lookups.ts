import type { NodeId, Offset } from '@trimaran/common'
import type { CommittedLog } from '../committed-log.ts'
import { violated } from '../violation.ts'

/** The ListOffsets timestamps that have a special meaning. */
export const lookups = { maxTimestamp: -3, localStart: -4, lastTiered: -5, nextUpload: -6 } as const

export interface LookupResult {
  readonly offset: Offset
  readonly timestamp: number
}

/**
 * S7: call this when a ListOffsets request is sent, and the returned function with its result. The
 * lookup must cover every record that the node had committed before and that is not deleted since.
 */
export function expectLookup(
  log: CommittedLog,
  nodeId: NodeId,
  target: number,
): (result: LookupResult) => void {
  const committedEnd = log.mirrors.get(nodeId)?.highWatermark ?? 0
  return ({ offset, timestamp }) => {
    const fail = (problem: string): never =>
      violated('S7', `node ${nodeId} resolves ${target} to ${log.name}@${offset}, ${problem}`)
    if (target < lookups.maxTimestamp) {
      const end = target === lookups.lastTiered ? offset + 1 : offset
      if (end > log.mayBeginLocallyAt) fail(`but it is tiered only to ${log.tieredEnd}`)
      return
    }
    if (offset >= 0) {
      const isStored = [log.knownAt(offset), ...log.storedAt(offset)].some(
        batch => batch?.maxTimestampMs === timestamp,
      )
      if (timestamp < target || !isStored) fail(`with the wrong timestamp ${timestamp}`)
    }
    const isMax = target === lookups.maxTimestamp
    // The largest timestamp may be above the high watermark.
    if (isMax && offset < 0) return
    const end =
      isMax || offset < 0
        ? Math.min(committedEnd, log.mirrors.get(nodeId)?.highWatermark ?? 0)
        : offset
    const missed = log.batches
      .slice(0, log.indexOf(end))
      .find(
        ({ maxTimestampMs, lastOffset }) =>
          maxTimestampMs >= (isMax ? timestamp + 1 : target) && !log.mayLack(lastOffset),
      )
    if (missed) fail(`but offset ${missed.lastOffset} has the timestamp ${missed.maxTimestampMs}`)
  }
}
