/** Rebuilds the segment list of a remote log whose manifest or pages are lost. */
import { must, type Offset } from '@trimaran/common'
import { hasRemoteRecords, type RemoteLog } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import type { OffsetRange } from '../deletion/rule.ts'
import { newObjectName, parseKey, partitionPrefix, segmentsPrefix } from '../format/keys.ts'
import type { SegmentEntry } from '../format/manifest.ts'
import { liveRange, walkSegments } from './check.ts'
import type { Loss } from './losses.ts'
import { findSurvivingSegments, matchesHistory, withoutConflicts } from './surviving-segments.ts'

type Context = Pick<TierContext, 'store' | 'clock' | 'random'>

const sequenceOf = ({ key }: SegmentEntry): number =>
  must(parseKey(key), 'a manifest lists an invalid key').sequence

export const clipSegment = (segment: SegmentEntry, endOffset: Offset): SegmentEntry =>
  segment.endOffset > endOffset ? { ...segment, endOffset, isClipped: true } : segment

/**
 * Returns all segments of the log. Offsets whose segments are not found get an entry with `isLost`,
 * so that reads fail instead of skipping them. Such entries of an earlier rebuild are searched
 * again. Sequence numbers never decrease in the result, which the sweeper relies on.
 */
export async function rebuildSegments(
  context: Context,
  log: RemoteLog,
): Promise<{ readonly segments: SegmentEntry[]; readonly isChanged: boolean }> {
  if (!hasRemoteRecords(log)) return { segments: [], isChanged: true }
  const entries: (SegmentEntry | Loss)[] = []
  for await (const entry of walkSegments(context.store, log, liveRange(log))) entries.push(entry)
  const segments: SegmentEntry[] = []
  const survivors = new Map<string, SegmentEntry[]>()
  let isChanged = false
  for (const [position, entry] of entries.entries()) {
    if ('key' in entry && !entry.isLost) {
      segments.push(entry)
      continue
    }
    const key = 'key' in entry ? entry.key : (log.manifestKey as string)
    const prefix = partitionPrefix(key.slice(0, key.indexOf('/')), log.topicId, log.partition)
    const found =
      survivors.get(prefix) ?? (await findSurvivingSegments(context, prefix, log.sequence))
    survivors.set(prefix, found)
    const [previous, bound] = [segments.at(-1), entries.slice(position).find(each => 'key' in each)]
    const candidates = found.filter(each => !previous || sequenceOf(each) >= sequenceOf(previous))
    const hole = {
      baseOffset: Math.max(entry.baseOffset, log.startOffset),
      endOffset: entry.endOffset,
      prefix,
      sequenceMax: bound ? sequenceOf(bound) : log.sequence,
    }
    const filled = await fillHole(context, log, hole, candidates)
    isChanged ||= !('key' in entry) || filled.some(each => !each.isLost)
    const aborted = 'key' in entry ? entry.aborted : undefined
    for (const each of filled)
      segments.push({ ...each, ...(aborted && { aborted }), isRepair: true })
  }
  return { segments, isChanged }
}

/** Chains the candidates backwards from the end of the hole, preferring the latest uploads. */
async function fillHole(
  { store, random }: Context,
  log: RemoteLog,
  hole: OffsetRange & { readonly prefix: string; readonly sequenceMax: number },
  candidates: readonly SegmentEntry[],
): Promise<SegmentEntry[]> {
  const isFirst = hole.baseOffset === log.startOffset
  const inHole = candidates.filter(
    each => each.baseOffset < hole.endOffset && each.endOffset > hole.baseOffset,
  )
  const waiting = (await withoutConflicts(store, log, inHole))
    .filter(each => each.endOffset <= log.endOffset)
    .filter(each => isFirst || each.baseOffset >= hole.baseOffset)
    .sort((a, b) => a.endOffset - b.endOffset)
  const chain: SegmentEntry[] = []
  let { endOffset, sequenceMax } = hole
  let covering: SegmentEntry[] = []
  const lostFrom = (baseOffset: Offset): SegmentEntry => ({
    key: segmentsPrefix(hole.prefix) + newObjectName(sequenceMax, 0, random),
    baseOffset,
    endOffset,
    sizeBytes: 0,
    // The timestamps are unknown. The log's newest keeps lookups and retention from skipping it.
    maxTimestampMs: log.retentionTimestampMs,
    retentionTimestampMs: log.retentionTimestampMs,
    isLost: true,
    lostAtSequence: log.sequence,
  })
  const isUsable = (each: SegmentEntry): boolean =>
    each.baseOffset < endOffset && sequenceOf(each) <= sequenceMax
  while (endOffset > hole.baseOffset) {
    while ((waiting.at(-1)?.endOffset ?? -1) >= endOffset)
      covering.push(waiting.pop() as SegmentEntry)
    covering = covering
      .filter(isUsable)
      .sort((a, b) => sequenceOf(a) - sequenceOf(b) || b.endOffset - a.endOffset)
    const best = covering.pop()
    if (best !== undefined && !(await matchesHistory(store, log, best))) continue
    const segment = best ?? lostFrom(Math.max(hole.baseOffset, waiting.at(-1)?.endOffset ?? 0))
    chain.push(clipSegment(segment, endOffset))
    endOffset = segment.baseOffset
    sequenceMax = sequenceOf(segment)
  }
  return chain.reverse()
}
