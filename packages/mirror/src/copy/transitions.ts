/** Derives a partition's next checkpoint and append. This module performs no I/O. */
import { noEpoch } from '@trimaran/common'
import { addSkipped, type Checkpoint, resumeOffset } from './checkpoints.ts'
import type { Chunk } from './chunks.ts'
import { hasGap } from './gaps.ts'
import type { Position } from './positions.ts'
import type { Route } from './routes.ts'
import { type Stop, stopOf } from './stops.ts'

export const recordStop = ({ checkpoint, offset }: Position, stop: Stop): Checkpoint => ({
  ...checkpoint,
  version: checkpoint.version + 1,
  stop: { ...stop, offset },
})

/** `checkpoint` is the one that was stored for the rejected append. */
export function recordRejection(position: Position, checkpoint: Checkpoint, reason: string) {
  const offset = resumeOffset(checkpoint, position.target.logEndOffset)
  const stop = stopOf('rejected', position.source, offset, reason)
  return recordStop({ ...position, checkpoint, offset }, stop)
}

/** Skips to the source's log start. The next append deletes the target's earlier records. */
export function skipGap({ checkpoint, offset, source, target }: Position): Checkpoint {
  const isUnread = source.start > (checkpoint.readEndOffset ?? 0)
  return {
    ...checkpoint,
    ...(isUnread ? { readEndOffset: source.start, epoch: noEpoch } : {}),
    version: checkpoint.version + 1,
    skipped: addSkipped(checkpoint, [offset, source.start], target.logEndOffset),
    missedOffsets: checkpoint.missedOffsets + Math.max(0, source.start - offset),
    targetEndOffset: target.logEndOffset,
    stop: null,
  }
}

/** Also waives the groups that are behind, and the tombstone check until the copy catches up. */
export const acceptGap = (position: Position): Checkpoint => ({
  ...skipGap(position),
  ...(hasGap(position) ? { waivedOffset: position.source.start } : {}),
  milestone: null,
  completeAtMs: null,
})

function trackTombstones(route: Route, { checkpoint, offset, target }: Position, chunk: Chunk) {
  const newest = { offset: chunk.source.stable, atMs: chunk.requestedAtMs }
  const restart = { milestone: newest, deleteRetentionMs: route.deleteRetentionMs }
  // A tombstone matters only if the target holds an earlier record that it could delete.
  const isEmpty = target.logEndOffset <= chunk.source.start
  if (isEmpty || offset >= newest.offset)
    return { ...restart, completeAtMs: newest.atMs, isExposed: false }
  // Tombstones that the target has lost may be of any age.
  const known =
    target.logEndOffset < checkpoint.targetEndOffset
      ? { milestone: null, completeAtMs: 0 }
      : checkpoint
  const milestone = known.milestone ?? newest
  const isReached = offset >= milestone.offset
  const completeAtMs = isReached ? milestone.atMs : known.completeAtMs
  const lowestMs = Math.min(
    checkpoint.deleteRetentionMs ?? Infinity,
    route.deleteRetentionMs ?? Infinity,
  )
  const isExposed =
    chunk.isCompacted && completeAtMs !== null && chunk.receivedAtMs - completeAtMs >= lowestMs
  if (isReached && !isExposed) return { ...restart, completeAtMs, isExposed }
  return {
    milestone,
    deleteRetentionMs: lowestMs === Infinity ? null : lowestMs,
    completeAtMs,
    isExposed,
  }
}

/** An idle compacted partition records that it is complete this often. */
const idleIntervalMs = ({ deleteRetentionMs }: Route): number =>
  deleteRetentionMs === null ? Infinity : Math.max(1000, Math.min(deleteRetentionMs / 10, 60_000))

/** Returns the checkpoint to store before the append, or the current one if it suffices. */
export function nextCheckpoint(route: Route, position: Position, chunk: Chunk): Checkpoint {
  const { checkpoint, offset, target } = position
  const { logEndOffset } = target
  if (chunk.stop !== null) return recordStop(position, chunk.stop)
  // Batch boundaries change only if the log was rewritten.
  if (chunk.range !== null && chunk.range[0] < logEndOffset)
    return recordStop(position, stopOf('truncated', route, logEndOffset))
  const { isExposed, ...tombstones } = trackTombstones(route, position, chunk)
  if (isExposed)
    return recordStop(
      position,
      stopOf('tombstones', route, offset, tombstones.deleteRetentionMs ?? 0),
    )
  const isNew = chunk.endOffset > (checkpoint.readEndOffset ?? -1)
  const isDue =
    (tombstones.completeAtMs ?? 0) - (checkpoint.completeAtMs ?? 0) >= idleIntervalMs(route)
  if (chunk.endOffset === offset && !isNew && !isDue && checkpoint.stop === null) return checkpoint
  const [start, end] = chunk.range ?? [offset, offset]
  const skipped = addSkipped(checkpoint, [logEndOffset, Math.max(start, offset)], logEndOffset)
  return {
    ...checkpoint,
    ...tombstones,
    ...(checkpoint.readEndOffset === null ? { waivedOffset: offset } : {}),
    ...(isNew ? { readEndOffset: chunk.endOffset, epoch: chunk.epoch } : {}),
    version: checkpoint.version + 1,
    targetEndOffset: logEndOffset,
    skipped: addSkipped({ ...checkpoint, skipped }, [end, chunk.endOffset], logEndOffset),
    stop: null,
  }
}

/** Returns null if the target needs no change. Padding covers only offsets that were read. */
export function nextAppend(route: Route, { target }: Position, chunk: Chunk, padOffset: number) {
  const recordsEndOffset = chunk.range?.[1] ?? target.logEndOffset
  const needsPadding = recordsEndOffset < padOffset && padOffset <= chunk.endOffset
  const startOffset = Math.min(chunk.source.start, needsPadding ? padOffset : recordsEndOffset)
  const movesStart = startOffset > target.logStartOffset
  if (chunk.range === null && !needsPadding && !movesStart) return null
  return {
    topicId: route.mirror.topicId,
    partition: route.partition,
    expectedEndOffset: target.logEndOffset,
    records: chunk.range === null ? null : chunk.records,
    padToOffset: needsPadding ? padOffset : -1,
    logStartOffset: movesStart ? startOffset : -1,
  }
}
