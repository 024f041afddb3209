/** Cuts the ends of a partition's copies into the cells of one drawing. */
import type { Picture } from '@trimaran/console/topics/partitions'

type Copy = Picture['copies'][number]
type Replica = NonNullable<Copy['replica']>

/** The offsets from `from` up to, and without, `to`. */
export interface Span {
  readonly from: number
  readonly to: number
}

export interface Cell extends Span {
  readonly epoch: number | null
  readonly paint: 'older' | 'leads' | 'pending' | 'doomed'
}

/** So many records are shown before the first place at which the copies differ. */
const leadIn = 4

export const epochAt = (replica: Replica | null | undefined, offset: number): number | null =>
  replica?.epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? null

export const leaderOf = ({ copies, leaderId }: Picture): Replica | null =>
  copies.find(({ nodeId }) => nodeId === leaderId)?.replica ?? null

/** Without a leader's word, the highest one that any copy knows is a lower bound. */
export const highWatermarkOf = ({ highWatermark, copies }: Picture): number =>
  highWatermark ?? Math.max(0, ...copies.map(({ replica }) => replica?.highWatermark ?? 0))

/**
 * Returns at most `countMax` spans without gaps. Each log's end, the high watermark and each divergence lie on an edge,
 * so a cell is the same throughout. Short stretches keep one record a cell, and long ones share the rest.
 */
export function spansOf(picture: Picture, countMax: number): Span[] {
  const leader = leaderOf(picture)
  const replicas = picture.copies.flatMap(({ replica }) => replica ?? [])
  const ends = picture.copies.flatMap(({ logEndOffset }) => logEndOffset ?? [])
  if (replicas.length === 0) return []
  const marks = [
    ...ends,
    highWatermarkOf(picture),
    ...picture.copies.flatMap(({ divergesAt }) => divergesAt ?? []),
  ]
  const to = Math.max(...marks)
  const start = Math.min(...replicas.map(each => each.logStartOffset))
  const from = Math.max(start, Math.min(to - countMax, Math.min(...marks) - leadIn))
  const epochStarts = replicas
    .flatMap(each => each.epochs.map(({ startOffset }) => startOffset))
    .sort((a, b) => b - a)
  const wanted = [from, to, ...marks, leader?.lastStableOffset ?? to, ...epochStarts].filter(
    offset => offset >= from && offset <= to,
  )
  const edges = [...new Set(wanted)].slice(0, countMax + 1).sort((a, b) => a - b)
  const stretches = edges
    .slice(1)
    .map((end, at) => ({ from: edges[at] as number, size: end - (edges[at] as number), count: 0 }))
  let room = countMax
  for (const [at, stretch] of stretches.toSorted((a, b) => a.size - b.size).entries()) {
    stretch.count = Math.min(stretch.size, Math.floor(room / (stretches.length - at)))
    room -= stretch.count
  }
  return stretches.flatMap(stretch => {
    const edge = (at: number): number =>
      stretch.from + Math.floor((stretch.size / stretch.count) * at)
    return Array.from({ length: stretch.count }, (_, at) => ({
      from: edge(at),
      to: at + 1 === stretch.count ? stretch.from + stretch.size : edge(at + 1),
    }))
  })
}

/** Returns one entry for each span, which is null where the copy has no records. */
export function cellsOf(
  picture: Picture,
  { replica, logEndOffset, divergesAt }: Copy,
  spans: readonly Span[],
): (Cell | null)[] {
  const leader = leaderOf(picture)
  const doomedFrom = divergesAt ?? Infinity
  const highWatermark = highWatermarkOf(picture)
  return spans.map(span => {
    if (span.from >= (logEndOffset ?? 0) || span.to <= (replica?.logStartOffset ?? 0)) return null
    const epoch = epochAt(replica ?? leader, span.to - 1)
    const committed = epoch === picture.leaderEpoch ? 'leads' : 'older'
    return {
      ...span,
      epoch,
      paint:
        span.from >= doomedFrom ? 'doomed' : span.from >= highWatermark ? 'pending' : committed,
    }
  })
}
