/**
 * Divides the log tails of a partition's replicas into the cells of the replica diagram. In the
 * API's response, `copies` holds the state of each replica.
 */
import type { PartitionSnapshot } from '@trimaran/console/topics/partitions'

type ReplicaView = PartitionSnapshot['copies'][number]
type Replica = NonNullable<ReplicaView['replica']>

/** An offset range: `from` is inclusive and `to` is exclusive. */
export interface Span {
  readonly from: number
  readonly to: number
}

export interface Cell extends Span {
  readonly epoch: number | null
  /**
   * The CSS class: committed in an earlier epoch (`older`) or in this one (`leads`),
   * not yet committed (`pending`), or about to be truncated (`divergent`).
   */
  readonly fillClass: 'older' | 'leads' | 'pending' | 'divergent'
}

/** The number of records shown before the first offset at which the replicas differ. */
const contextRecords = 4

const epochAt = (replica: Replica | null | undefined, offset: number): number | null =>
  replica?.epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? null

export const leaderOf = ({ copies, leaderId }: PartitionSnapshot): Replica | null =>
  copies.find(({ nodeId }) => nodeId === leaderId)?.replica ?? null

/**
 * Returns the leader's high watermark. If the leader has not reported it, returns the highest value
 * among the replicas, which is a lower bound.
 */
export const highWatermarkOf = ({ highWatermark, copies }: PartitionSnapshot): number =>
  highWatermark ?? Math.max(0, ...copies.map(({ replica }) => replica?.highWatermark ?? 0))

/**
 * Returns at most `countMax` contiguous spans. Every log end offset, the high watermark and every
 * divergence point fall on a span boundary, so all records in a cell have the same state. Short
 * ranges get one cell per record, and long ranges share the remaining cells.
 */
export function buildSpans(snapshot: PartitionSnapshot, countMax: number): Span[] {
  const leader = leaderOf(snapshot)
  const replicas = snapshot.copies.flatMap(({ replica }) => replica ?? [])
  const ends = snapshot.copies.flatMap(({ logEndOffset }) => logEndOffset ?? [])
  if (replicas.length === 0) return []
  const markerOffsets = [
    ...ends,
    highWatermarkOf(snapshot),
    ...snapshot.copies.flatMap(({ divergesAt }) => divergesAt ?? []),
  ]
  const to = Math.max(...markerOffsets)
  const start = Math.min(...replicas.map(each => each.logStartOffset))
  const from = Math.max(start, Math.min(to - countMax, Math.min(...markerOffsets) - contextRecords))
  const epochStarts = replicas
    .flatMap(each => each.epochs.map(({ startOffset }) => startOffset))
    .sort((a, b) => b - a)
  const boundaries = [
    from,
    to,
    ...markerOffsets,
    leader?.lastStableOffset ?? to,
    ...epochStarts,
  ].filter(offset => offset >= from && offset <= to)
  const edges = [...new Set(boundaries)].slice(0, countMax + 1).sort((a, b) => a - b)
  const ranges = edges
    .slice(1)
    .map((end, at) => ({ from: edges[at] as number, size: end - (edges[at] as number), count: 0 }))
  let remainingCells = countMax
  for (const [at, range] of ranges.toSorted((a, b) => a.size - b.size).entries()) {
    range.count = Math.min(range.size, Math.floor(remainingCells / (ranges.length - at)))
    remainingCells -= range.count
  }
  return ranges.flatMap(range => {
    const edge = (at: number): number => range.from + Math.floor((range.size / range.count) * at)
    return Array.from({ length: range.count }, (_, at) => ({
      from: edge(at),
      to: at + 1 === range.count ? range.from + range.size : edge(at + 1),
    }))
  })
}

/** Returns one cell per span, or null where the replica has no records. */
export function buildCells(
  snapshot: PartitionSnapshot,
  { replica, logEndOffset, divergesAt }: ReplicaView,
  spans: readonly Span[],
): (Cell | null)[] {
  const leader = leaderOf(snapshot)
  const divergentFrom = divergesAt ?? Infinity
  const highWatermark = highWatermarkOf(snapshot)
  return spans.map(span => {
    if (span.from >= (logEndOffset ?? 0) || span.to <= (replica?.logStartOffset ?? 0)) return null
    const epoch = epochAt(replica ?? leader, span.to - 1)
    const committed = epoch === snapshot.leaderEpoch ? 'leads' : 'older'
    return {
      ...span,
      epoch,
      fillClass:
        span.from >= divergentFrom
          ? 'divergent'
          : span.from >= highWatermark
            ? 'pending'
            : committed,
    }
  })
}
