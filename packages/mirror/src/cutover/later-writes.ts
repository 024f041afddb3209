/** Inspects what the source has appended since the promotion. */
import { groupByTopic } from '@trimaran/admin/partitions'
import { readBatchHeader, sequenceAfter } from '@trimaran/protocol'
import type { ClusterLogs } from '../cluster-logs.ts'
import type { LogBounds } from '../requests.ts'
import type { CutoverDetails } from './details.ts'

export const endsByTopic = (bounds: Iterable<Omit<LogBounds, 'start' | 'stable'>>) =>
  new Map(groupByTopic([...bounds], each => each.end).map(each => [each.name, each.partitions]))

/** A partition that was added after the promotion starts empty on the source. */
export const promotionEnd = (topic: CutoverDetails, partition: number): number =>
  topic.ends?.[partition] ?? 0

/** The last batch suffices, because its sequence number counts all replayed records. */
export async function hasOnlyReplayedRecords(
  source: ClusterLogs,
  topic: CutoverDetails,
  bounds: LogBounds,
): Promise<boolean> {
  const { start, stable, end } = bounds
  const count = end - promotionEnd(topic, bounds.partition)
  if (count <= 0 || start === end || stable < end) return count === 0
  const { value: batch } = await source.batches(bounds, end - 1, end).next()
  if (batch === undefined) return false
  const { producerId, lastSequence } = readBatchHeader(batch, 0)
  return producerId === topic.producer?.producerId && lastSequence === sequenceAfter(0, count - 1)
}

/**
 * The fence admits transaction markers, and a cancelled `back` leaves records on the source, so
 * growth alone does not prove that an application has written.
 */
export async function findLaterWrites(
  source: ClusterLogs,
  topic: CutoverDetails,
  bounds: LogBounds,
) {
  const from = promotionEnd(topic, bounds.partition)
  if (bounds.end <= from || (await hasOnlyReplayedRecords(source, topic, bounds)))
    return { laterWrites: 0, deletedOffsets: 0 }
  const written = { laterWrites: bounds.end - from, deletedOffsets: null }
  if (bounds.stable < bounds.end) return written
  let deletedOffsets = bounds.end - from
  for await (const batch of source.batches(bounds, Math.max(from, bounds.start), bounds.end)) {
    const { isControl, producerId, baseOffset, lastOffset } = readBatchHeader(batch, 0)
    if (!isControl && producerId !== topic.producer?.producerId) return written
    deletedOffsets -= lastOffset + 1 - baseOffset
  }
  return { laterWrites: 0, deletedOffsets }
}
