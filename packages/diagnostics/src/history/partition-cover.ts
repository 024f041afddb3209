/** Finds the latest event of some type for each partition of another event. */
import type { About } from '@trimaran/common'
import { sharesPartition } from './causes.ts'
import type { HistoryEvent } from './node-outages.ts'

/**
 * Returns the matching events that are the last for at least one partition. Null if a partition has
 * none.
 */
export function lastEventsCovering(
  events: readonly HistoryEvent[],
  about: About,
  matches: (event: HistoryEvent) => boolean,
): HistoryEvent[] | null {
  const found = new Set<HistoryEvent>()
  const candidates = events.filter(each => matches(each) && sharesPartition(about, each.about))
  for (const { name, partitions = [] } of about.topics ?? []) {
    let remaining = partitions.flatMap(([first, last]) =>
      Array.from({ length: last - first + 1 }, (_, index) => first + index),
    )
    for (const event of candidates.toReversed()) {
      const topic = event.about.topics?.find(each => each.name === name)
      if (topic === undefined) continue
      const { length } = remaining
      // An event without partitions is about the whole topic.
      remaining = remaining.filter(
        index => topic.partitions?.some(([from, to]) => from <= index && index <= to) === false,
      )
      if (remaining.length < length) found.add(event)
    }
    if (remaining.length > 0) return null
  }
  return found.size === 0 ? null : [...found]
}
