import type { BrokerId } from '@trimaran/common'

/**
 * Keeps one object for all equal values. An image may have a million partitions and a hundred thousand topics, but few
 * different lists of brokers and few different sets of overrides. A full table is emptied, and some values then exist
 * twice.
 */
class Shared<Value> {
  readonly #countMax: number
  readonly #byContent = new Map<string, Value>()

  constructor(countMax: number) {
    this.#countMax = countMax
  }

  get(content: string, make: () => Value): Value {
    let value = this.#byContent.get(content)
    if (value === undefined) {
      if (this.#byContent.size >= this.#countMax) this.#byContent.clear()
      value = make()
      this.#byContent.set(content, value)
    }
    return value
  }
}

/** Each list takes about 150 B, which makes 600 KB at worst. */
const lists = new Shared<readonly BrokerId[]>(4_096)
/** Each map takes about 500 B, which makes 500 KB at worst. */
const overrideMaps = new Shared<ReadonlyMap<string, string>>(1_024)
const none: readonly BrokerId[] = []

/**
 * `before` is the list that `ids` probably is, so that no look-up is needed. A new list is sliced, because `ids` may
 * have spare capacity.
 */
export function sharedIds(
  ids: readonly BrokerId[],
  before: readonly BrokerId[] = none,
): readonly BrokerId[] {
  if (ids.length === 0) return none
  return ids === before ? before : lists.get(ids.join(), () => ids.slice())
}

/** The overrides are sorted, so that equal ones are the same on every node, whatever their history. */
export function sharedOverrides(
  overrides: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const entries = [...overrides].sort(([a], [b]) => (a < b ? -1 : 1))
  return overrideMaps.get(JSON.stringify(entries), () => new Map(entries))
}
