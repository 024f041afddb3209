import { type BrokerId, keyLengthMax } from '@trimaran/common'

/**
 * Interns equal values. An image may have a million partitions and a hundred thousand topics, but
 * few distinct broker lists and override maps. The table is cleared when it is full, so some values
 * may exist twice.
 */
class Interner<Value> {
  readonly #countMax: number
  readonly #byContent = new Map<string, Value>()

  constructor(countMax: number) {
    this.#countMax = countMax
  }

  get(content: string, create: () => Value): Value {
    if (content.length > keyLengthMax) return create()
    let value = this.#byContent.get(content)
    if (value === undefined) {
      if (this.#byContent.size >= this.#countMax) this.#byContent.clear()
      value = create()
      this.#byContent.set(content, value)
    }
    return value
  }
}

/** At about 150 B per list, at most 600 KB. */
const lists = new Interner<readonly BrokerId[]>(4_096)
/** At about 500 B per map, at most 500 KB. */
const overrideMaps = new Interner<ReadonlyMap<string, string>>(1_024)
const none: readonly BrokerId[] = []

/**
 * Interns a broker list. If `ids` equals `before`, the lookup is skipped. A new list is copied,
 * because `ids` may have spare capacity.
 */
export function internIds(
  ids: readonly BrokerId[],
  before: readonly BrokerId[] = none,
): readonly BrokerId[] {
  if (ids.length === 0) return none
  const isEqual =
    ids === before ||
    (ids.length === before.length && ids.every((id, index) => id === before[index]))
  return isEqual ? before : lists.get(ids.join(), () => ids.slice())
}

/**
 * Interns an override map. It is sorted, so that its order is the same on every node regardless of
 * history.
 */
export function internOverrides(
  overrides: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const entries = [...overrides].sort(([a], [b]) => (a < b ? -1 : 1))
  // Serializing would be wasted on a map that is too large to intern, and it can have 40 MB.
  const length = entries.reduce((sum, [key, value]) => sum + key.length + value.length, 0)
  if (length > keyLengthMax) return new Map(entries)
  return overrideMaps.get(JSON.stringify(entries), () => new Map(entries))
}
