/**
 * Rotates the partitions of fetches without a session. A client that keeps them in a fixed order
 * relies on a response being large enough for all, but this broker's limits can be lower than the
 * client's. The next fetch on the connection therefore starts at a partition that was left out.
 */
import type { FetchPartition, FetchRequest, FetchResult } from '@trimaran/replication'

const firstSkipped = new WeakMap<object, FetchPartition>()

/** Returns the index of the partition to serve first. */
export function rotationStart(connection: object, reads: readonly FetchPartition[]): number {
  const skipped = firstSkipped.get(connection)
  if (skipped === undefined) return 0
  const { topicId, partition, fetchOffset } = skipped
  const isSkipped = (read: FetchPartition): boolean =>
    read.partition === partition && read.topicId === topicId && read.fetchOffset === fetchOffset
  return Math.max(0, reads.findIndex(isSkipped))
}

/** A negative `start` undoes the rotation. */
export const rotate = <T>(items: readonly T[], start: number): readonly T[] =>
  start === 0 ? items : items.slice(start).concat(items.slice(0, start))

export function recordSkipped(
  connection: object,
  { partitions, isolation }: FetchRequest,
  results: readonly FetchResult[],
): void {
  // Starting after a partition that was served, the rotation cannot stop at an unreadable one.
  let hasRecords = false
  const skipped = partitions.find(({ fetchOffset }, index) => {
    const { records, highWatermark, lastStableOffset } = results[index] as FetchResult
    hasRecords ||= records.length > 0
    const endOffset = isolation === 'readCommitted' ? lastStableOffset : highWatermark
    return hasRecords && records.length === 0 && fetchOffset < endOffset
  })
  if (skipped === undefined) firstSkipped.delete(connection)
  else firstSkipped.set(connection, skipped)
}
