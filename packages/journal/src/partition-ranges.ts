/** Events list partitions as ranges, so that 10,000 partitions of a topic take a few bytes. */
import type { About, PartitionRange } from '@trimaran/common'

export function toPartitionRanges(partitions: Iterable<number>): PartitionRange[] {
  const ranges: [number, number][] = []
  for (const partition of [...partitions].sort((a, b) => a - b)) {
    const last = ranges.at(-1)
    if (last !== undefined && partition <= last[1] + 1) last[1] = partition
    else ranges.push([partition, partition])
  }
  return ranges
}

export const countInRanges = (ranges: readonly PartitionRange[]): number =>
  ranges.reduce((count, [first, last]) => count + last - first + 1, 0)

/** Returns true if an event concerns the topic, or the given partition of it. */
export const isAboutPartition = (about: About, topic: string, partition?: number): boolean =>
  (about.topics ?? []).some(
    ({ name, partitions }) =>
      name === topic &&
      (partition === undefined ||
        partitions === undefined ||
        partitions.some(([first, last]) => first <= partition && partition <= last)),
  )
