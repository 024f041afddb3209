/** How much each broker carries, and the hand-overs that make that more even. Replicas and leaderships share this. */

/** A partition, as a weight. */
export interface Item {
  readonly topic: string
  readonly sizeBytes: number
  /** Its place among all partitions in the order of their sizes. */
  readonly rank: number
}

export interface Load<T> {
  readonly id: number
  bytes: number
  /** The items are in the order of their ranks. */
  readonly items: T[]
  readonly countByTopic: Map<string, number>
}

export interface Rules<T> {
  allows(item: T, from: number, to: number): boolean
  /** True if the hand-over only changes or undoes an earlier one of the same plan. */
  isFree(item: T, from: number, to: number): boolean
  handOver(item: T, from: number, to: number): void
  /** The brokers that `allows` the item, if they are few. Then it may be passed on through a third broker. */
  takersOf?(item: T): readonly number[]
}

/** A difference of this share of a broker's mean bytes is not worth copying for. */
const tolerance = 0.1
/** Below this mean, sizes count less and less, and numbers decide. */
const meanBytesMin = 1_000_000
/** The best of this many items is handed over, so that the work for one does not grow with the cluster. */
const choicesMax = 48
/** Two brokers count as unable to trade if the rules allow none of this many items, as between most racks. */
const looksMax = 128
/** A prime stride visits each item of a range once, and spreads the first visits over all sizes. */
const stride = 1_000_003

/**
 * Unevenness is the sum over the brokers of (bytes / mean bytes)² + (count / mean count)². An item is handed over only if
 * that lowers the sum by more than its bytes cost. So the hand-overs end, and a second run finds none.
 */
export class Loads<T extends Item> {
  readonly #loads: ReadonlyMap<number, Load<T>>
  readonly #slackBytes: number
  /** One more item weighs as much as this many bytes. */
  readonly #itemBytes: number

  /** `total` is what the brokers will carry together. */
  constructor(ids: readonly number[], total: { readonly bytes: number; readonly count: number }) {
    this.#loads = new Map(ids.map(id => [id, { id, bytes: 0, items: [], countByTopic: new Map() }]))
    const meanBytes = Math.max(meanBytesMin, total.bytes / ids.length)
    this.#slackBytes = tolerance * meanBytes
    this.#itemBytes = (meanBytes * ids.length) / Math.max(1, total.count)
  }

  /** `add` and `remove` pass over brokers that take no part. */
  add(id: number, item: T): void {
    const load = this.#loads.get(id)
    if (load === undefined) return
    load.items.splice(placeOf(load, item), 0, item)
    tally(load, item, 1)
  }

  remove(id: number, item: T): void {
    const load = this.#loads.get(id)
    if (load === undefined) return
    load.items.splice(placeOf(load, item), 1)
    tally(load, item, -1)
  }

  /** Says how much more uneven the item would make the loads on this broker. Only comparisons have a meaning. */
  burden(id: number, item: T): number {
    const load = this.#loads.get(id) as Load<T>
    const ofTopic = load.countByTopic.get(item.topic) ?? 0
    return item.sizeBytes * load.bytes + (load.items.length + ofTopic) * this.#itemBytes ** 2
  }

  even(rules: Rules<T>): void {
    while (this.#sweep(rules) || this.#relay(rules));
  }

  /** Says by how much a hand-over lowers the unevenness, beyond its cost, if the giver has that much more. */
  #gain({ sizeBytes }: T, moreBytes: number, moreItems: number): number {
    const ofBytes = sizeBytes * (moreBytes - sizeBytes - this.#slackBytes)
    // Rounding must not make a gain of a hand-over that changes nothing.
    return ofBytes + (moreItems - 1 - 1e-9) * this.#itemBytes ** 2
  }

  #handOver(item: T, from: Load<T>, to: Load<T>, rules: Rules<T>): void {
    this.remove(from.id, item)
    this.add(to.id, item)
    rules.handOver(item, from.id, to.id)
  }

  /** With few items, a heavy broker may have none that a light one can take. Then a third takes one and gives one. */
  #relay(rules: Rules<T>): boolean {
    const waysFrom = (load: Load<T>): (readonly [T, Load<T>])[] =>
      (load.items.length > choicesMax ? [] : load.items).flatMap(item =>
        (rules.takersOf?.(item) ?? []).flatMap(id => {
          const taker = this.#loads.get(id)
          return taker === undefined || taker === load ? [] : [[item, taker] as const]
        }),
      )
    const ways = new Map([...this.#loads.values()].map(load => [load, waysFrom(load)]))
    for (const [from, firstWays] of ways) {
      for (const [first, via] of firstWays) {
        const gain = this.#gain(first, from.bytes - via.bytes, from.items.length - via.items.length)
        const way = ways.get(via)?.find(([second, to]) => {
          const moreBytes = via.bytes + first.sizeBytes - to.bytes
          const moreItems = via.items.length + 1 - to.items.length
          return to !== from && gain + this.#gain(second, moreBytes, moreItems) > 0
        })
        if (way === undefined) continue
        this.#handOver(first, from, via, rules)
        this.#handOver(way[0], via, way[1], rules)
        return true
      }
    }
    return false
  }

  /** Hands over from the heaviest to the lightest until each pair has failed once. Returns false if nothing moved. */
  #sweep(rules: Rules<T>): boolean {
    const order = [...this.#loads.values()]
    const failed = new Map(order.map(load => [load, new Set([load])]))
    const weight = ({ bytes, items }: Load<T>): number => bytes + items.length * this.#itemBytes
    let hasMoved = false
    const handOverOne = (): boolean => {
      order.sort((a, b) => weight(b) - weight(a) || a.id - b.id)
      for (const from of order) {
        const tried = failed.get(from) as Set<Load<T>>
        for (let at = order.length - 1; at >= 0 && tried.size < order.length; at--) {
          const to = order[at] as Load<T>
          const item = tried.has(to) ? null : this.#choose(from, to, rules)
          if (item !== null) {
            this.#handOver(item, from, to, rules)
            return true
          }
          tried.add(to)
        }
      }
      return false
    }
    while (handOverOne()) hasMoved = true
    return hasMoved
  }

  /** Prefers what costs nothing, then what spreads its topic, then the size that evens bytes and numbers at once. */
  #choose(from: Load<T>, to: Load<T>, rules: Rules<T>): T | null {
    const moreBytes = from.bytes - to.bytes
    const moreItems = from.items.length - to.items.length
    // The gain is a parabola over the size, so the items that gain are one range around its top.
    const topBytes = (moreBytes - this.#slackBytes) / 2
    const gains = (item: T): boolean => this.#gain(item, moreBytes, moreItems) > 0
    const start = firstWhere(from.items, item => item.sizeBytes >= topBytes || gains(item))
    const end = firstWhere(from.items, item => item.sizeBytes >= topBytes && !gains(item))
    if (start === end) return null
    const idealBytes = moreBytes / Math.max(2, moreItems)
    const looks = Math.min(looksMax, end - start)
    let best: T | null = null
    let bestScore = -Infinity
    let at = (from.items.length * stride) % (end - start)
    const hop = stride % (end - start)
    for (let step = 0; step < looks && (step < choicesMax || best === null); step++) {
      at = (at + hop) % (end - start)
      const item = from.items[start + at] as T
      const fit = 1 / (2 + Math.abs(item.sizeBytes - idealBytes) / this.#itemBytes)
      const known = (rules.isFree(item, from.id, to.id) ? 2 : 0) + fit
      if (known + 1 <= bestScore || !rules.allows(item, from.id, to.id)) continue
      const surplus =
        (from.countByTopic.get(item.topic) ?? 0) - (to.countByTopic.get(item.topic) ?? 0)
      const score = known + (surplus > 1 ? 1 : 0)
      if (score <= bestScore) continue
      best = item
      bestScore = score
    }
    return best
  }
}

function tally(load: Load<Item>, { topic, sizeBytes }: Item, sign: 1 | -1): void {
  load.bytes += sign * sizeBytes
  load.countByTopic.set(topic, (load.countByTopic.get(topic) ?? 0) + sign)
}

const placeOf = ({ items }: Load<Item>, { rank }: Item): number =>
  firstWhere(items, each => each.rank >= rank)

/** Finds the first index at which `holds` is true, if it stays true from there on; the length if there is none. */
function firstWhere<T>(items: readonly T[], holds: (item: T) => boolean): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(items[middle] as T)) high = middle
    else low = middle + 1
  }
  return low
}
