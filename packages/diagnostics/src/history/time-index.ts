/** Lookups by time, so that interpreting an event does not scan the whole history. */
import type { NodeId } from '@trimaran/common'

/** Returns the length of the prefix that satisfies the predicate, by binary search. */
export function prefixLength<Item>(
  items: readonly Item[],
  isInPrefix: (item: Item) => boolean,
): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (isInPrefix(items[middle] as Item)) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the first match at `fromMs` or later. The events are sorted by time. */
export function findFrom<Event extends { readonly time: number }>(
  events: readonly Event[],
  fromMs: number,
  matches: (event: Event) => boolean = () => true,
): Event | undefined {
  for (let at = prefixLength(events, ({ time }) => time < fromMs); at < events.length; at++)
    if (matches(events[at] as Event)) return events[at]
  return undefined
}

export interface NodePeriod {
  readonly node: NodeId
  readonly startMs: number
  /** Null if the period has not ended. */
  readonly endMs: number | null
}

export class PeriodIndex<Period extends NodePeriod> {
  /** Sorted by start. Periods may overlap, so each entry has the latest end up to that point. */
  readonly #byNode = new Map<NodeId, { readonly period: Period; readonly lastEndMs: number }[]>()

  constructor(periods: readonly Period[]) {
    for (const period of periods.toSorted((a, b) => a.startMs - b.startMs)) {
      const entries = this.#byNode.get(period.node) ?? []
      const lastEndMs = Math.max(entries.at(-1)?.lastEndMs ?? -Infinity, period.endMs ?? Infinity)
      entries.push({ period, lastEndMs })
      this.#byNode.set(period.node, entries)
    }
  }

  /** Returns the node's periods that start by `toMs` and last until at least `fromMs`. */
  overlapping(node: NodeId, fromMs: number, toMs: number): Period[] {
    const entries = this.#byNode.get(node) ?? []
    return entries
      .slice(
        prefixLength(entries, ({ lastEndMs }) => lastEndMs < fromMs),
        prefixLength(entries, ({ period }) => period.startMs <= toMs),
      )
      .map(({ period }) => period)
      .filter(({ endMs }) => (endMs ?? Infinity) >= fromMs)
  }
}
