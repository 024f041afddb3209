/**
 * After an undetected rollback or an unclean election, an unreferenced segment may be the last copy
 * of acknowledged records. Each sweep of a partition passes such segments on to the next one.
 */
import type { TopicId } from '@trimaran/common'
import type { Image, RemoteLog } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import type { OffsetRange } from '../deletion/rule.ts'

export interface KeptSegment extends OffsetRange {
  /**
   * A later upload may replace a `longer` segment, which only extends beyond the listed end. An
   * `unconfirmed` one contradicts no listed batch, so it is no sign of another history.
   */
  readonly reason: 'different' | 'longer' | 'unconfirmed'
}

/** Keyed by segment key. The value is null for a segment that could not be compared yet. */
export type KeptSegments = Map<string, KeptSegment | null>

export interface KeptInPartition {
  readonly topicId: TopicId
  readonly kept: KeptSegments
}

/** Omits the segments that retention or uploads may have made obsolete since the sweep. */
export const abandonedSegments = (
  kept: KeptSegments,
  log: Pick<RemoteLog, 'startOffset' | 'endOffset'>,
) =>
  [...kept].flatMap(([key, segment]) =>
    segment !== null &&
    segment.endOffset > log.startOffset &&
    (segment.reason === 'different' || segment.endOffset > log.endOffset)
      ? { ...segment, key }
      : [],
  )

/** Logs the segments that `previous` did not have in the same state. */
export function logKeptSegments(
  { image, logEvent, store }: TierContext,
  log: RemoteLog,
  kept: KeptSegments,
  previous: KeptSegments | undefined,
): void {
  const { topicId, partition } = log
  const abandoned = new Set(abandonedSegments(kept, log).map(({ key }) => key))
  for (const [key, segment] of kept) {
    if (segment === null || previous?.get(key)?.reason === segment.reason) continue
    const { baseOffset, endOffset, reason } = segment
    if (reason !== 'unconfirmed' && !abandoned.has(key)) continue
    const message =
      reason === 'unconfirmed'
        ? 'an interrupted upload is kept, because compaction or a repair changed one of the replicas'
        : 'an unreferenced segment is kept, because it may be the last copy'
    logEvent('warn', message, {
      topic: image().topicsById.get(topicId)?.name,
      partition,
      baseOffset,
      endOffset,
      location: store.location + key,
    })
  }
}

/** Each source is keyed by `partitionKey`. Warnings bypass topic ACLs, so they name no topic. */
export function abandonedSegmentWarnings(
  image: Image,
  sources: readonly ReadonlyMap<string, KeptInPartition>[],
): string[] {
  const keys = new Set<string>()
  for (const partitions of sources) {
    for (const [key, { topicId, kept }] of partitions) {
      if (kept.size === 0 || !image.topicsById.has(topicId)) continue
      const log = image.remoteLogs.get(key) ?? { startOffset: 0, endOffset: 0 }
      for (const segment of abandonedSegments(kept, log)) keys.add(segment.key)
    }
  }
  const count = keys.size
  if (count === 0) return []
  return [
    `${count} uploaded segment(s) have records that tiered storage does not list, probably after ` +
      'a disk rollback or an unclean election. Search the log for "unreferenced segment". They ' +
      'are kept until their offsets expire. To read them, save each .chunk object as 0.log ' +
      'and run "trimaran dump-log 0.log --print-data". To discard them, delete those objects.',
  ]
}
