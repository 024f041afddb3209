/**
 * Tracks the load of each broker and evens it out. Used for both replicas and leadership: an item
 * is a partition, and a transfer moves its replica or its leadership to another broker.
 */

/** A partition, treated as a weight to distribute. */
export interface Item {
  readonly topic: string
  readonly sizeBytes: number
  /** The partition's index when all partitions are sorted by size. */
  readonly rank: number
}

export interface BrokerLoad<T> {
  readonly id: number
  bytes: number
  /** Sorted by rank. */
  readonly items: T[]
  readonly countByTopic: Map<string, number>
}

export interface TransferRules<T> {
  allows(item: T, from: number, to: number): boolean
  /**
   * True if the transfer copies no additional data, because it only changes or undoes an earlier
   * transfer in the same plan.
   */
  isFree(item: T, from: number, to: number): boolean
  transfer(item: T, from: number, to: number): void
  /** Rates a transfer from -1 to 1, to choose among items that balance about equally well. */
  preference?(item: T, from: number, to: number): number
  /**
   * The brokers that may accept the item, if there are only a few. Enables transfers through a
   * third broker.
   */
  candidateBrokers?(item: T): readonly number[]
}

/** An imbalance below this fraction of the mean bytes per broker is not worth copying data for. */
const tolerance = 0.1
/**
 * The lower bound for the mean bytes per broker, so that a nearly empty cluster is balanced by item
 * count instead of size.
 */
const meanBytesMin = 1_000_000
/** Each transfer picks the best of this many items, so its cost is independent of cluster size. */
const comparedItemsMax = 48
/**
 * A pair of brokers is skipped once the rules have rejected this many items, which is typical for
 * brokers in different racks.
 */
const sampledItemsMax = 128
/** The largest weight at which preference and fit together cannot outweigh spreading a topic. */
const preferenceWeight = 0.25
/**
 * The step with which candidate items are sampled. Because it is prime, stepping modulo the length
 * of a range visits each item once, and spreads the first visits over all sizes.
 */
const stride = 1_000_003

/**
 * Imbalance is the sum over all brokers of (bytes / mean bytes)² + (count / mean count)². An item
 * is transferred only if that lowers the sum by more than the cost of copying its bytes. This
 * guarantees termination, and a second run finds nothing to transfer.
 */
export class BrokerLoads<T extends Item> {
  readonly #loads: ReadonlyMap<number, BrokerLoad<T>>
  readonly #meanBytes: number
  readonly #toleranceBytes: number
  /** The weight of one item, in bytes. */
  readonly #itemBytes: number

  /** `total` is the combined load of all brokers after the plan. */
  constructor(ids: readonly number[], total: { readonly bytes: number; readonly count: number }) {
    this.#loads = new Map(ids.map(id => [id, { id, bytes: 0, items: [], countByTopic: new Map() }]))
    this.#meanBytes = total.bytes / ids.length
    const meanBytes = Math.max(meanBytesMin, this.#meanBytes)
    this.#toleranceBytes = tolerance * meanBytes
    this.#itemBytes = (meanBytes * ids.length) / Math.max(1, total.count)
  }

  /** `add` and `remove` ignore brokers that are not being balanced. */
  add(id: number, item: T): void {
    const load = this.#loads.get(id)
    if (load === undefined) return
    load.items.splice(indexByRank(load, item), 0, item)
    updateTotals(load, item, 1)
  }

  remove(id: number, item: T): void {
    const load = this.#loads.get(id)
    if (load === undefined) return
    load.items.splice(indexByRank(load, item), 1)
    updateTotals(load, item, -1)
  }

  /** Scores how much imbalance the item would add on this broker. Only useful for comparisons. */
  placementCost(id: number, item: T): number {
    const load = this.#loads.get(id) as BrokerLoad<T>
    const topicItemCount = load.countByTopic.get(item.topic) ?? 0
    return item.sizeBytes * load.bytes + (load.items.length + topicItemCount) * this.#itemBytes ** 2
  }

  /** True if moving these bytes takes neither broker beyond the tolerance, or further beyond it. */
  keepsBalance(from: number, to: number, sizeBytes: number): boolean {
    const stays = (id: number, addedBytes: number): boolean => {
      const excessBytes = (this.#loads.get(id) as BrokerLoad<T>).bytes - this.#meanBytes
      const limitBytes = Math.max(Math.abs(excessBytes), this.#toleranceBytes / 2)
      return Math.abs(excessBytes + addedBytes) <= limitBytes
    }
    return stays(from, -sizeBytes) && stays(to, sizeBytes)
  }

  balance(rules: TransferRules<T>): void {
    while (this.#transferDirectly(rules) || this.#transferViaThirdBroker(rules));
  }

  /**
   * Returns how much a transfer lowers the imbalance, net of its cost, given how many more bytes
   * and items the source has than the destination.
   */
  #gain({ sizeBytes }: T, excessBytes: number, excessItems: number): number {
    const byteGain = sizeBytes * (excessBytes - sizeBytes - this.#toleranceBytes)
    // The epsilon keeps rounding errors from turning a neutral transfer into a gain.
    return byteGain + (excessItems - 1 - 1e-9) * this.#itemBytes ** 2
  }

  #transfer(item: T, from: BrokerLoad<T>, to: BrokerLoad<T>, rules: TransferRules<T>): void {
    this.remove(from.id, item)
    this.add(to.id, item)
    rules.transfer(item, from.id, to.id)
  }

  /**
   * With few items, a heavily loaded broker may have none that a lightly loaded one can accept. A
   * third broker then accepts one item and passes another on.
   */
  #transferViaThirdBroker(rules: TransferRules<T>): boolean {
    const transfersFrom = (load: BrokerLoad<T>): (readonly [T, BrokerLoad<T>])[] =>
      (load.items.length > comparedItemsMax ? [] : load.items).flatMap(item =>
        (rules.candidateBrokers?.(item) ?? []).flatMap(id => {
          const destination = this.#loads.get(id)
          return destination === undefined || destination === load
            ? []
            : [[item, destination] as const]
        }),
      )
    const transfersByBroker = new Map(
      [...this.#loads.values()].map(load => [load, transfersFrom(load)]),
    )
    for (const [from, firstTransfers] of transfersByBroker) {
      for (const [first, via] of firstTransfers) {
        const gain = this.#gain(first, from.bytes - via.bytes, from.items.length - via.items.length)
        const secondTransfer = transfersByBroker.get(via)?.find(([second, to]) => {
          const excessBytes = via.bytes + first.sizeBytes - to.bytes
          const excessItems = via.items.length + 1 - to.items.length
          return to !== from && gain + this.#gain(second, excessBytes, excessItems) > 0
        })
        if (secondTransfer === undefined) continue
        this.#transfer(first, from, via, rules)
        this.#transfer(secondTransfer[0], via, secondTransfer[1], rules)
        return true
      }
    }
    return false
  }

  /**
   * Transfers items from the most to the least loaded broker until every pair has failed once.
   * Returns false if nothing moved.
   */
  #transferDirectly(rules: TransferRules<T>): boolean {
    const order = [...this.#loads.values()]
    const failed = new Map(order.map(load => [load, new Set([load])]))
    const weight = ({ bytes, items }: BrokerLoad<T>): number =>
      bytes + items.length * this.#itemBytes
    let hasMoved = false
    const transferOne = (): boolean => {
      order.sort((a, b) => weight(b) - weight(a) || a.id - b.id)
      for (const from of order) {
        const tried = failed.get(from) as Set<BrokerLoad<T>>
        for (let index = order.length - 1; index >= 0 && tried.size < order.length; index--) {
          const to = order[index] as BrokerLoad<T>
          const item = tried.has(to) ? null : this.#chooseItem(from, to, rules)
          if (item !== null) {
            this.#transfer(item, from, to, rules)
            return true
          }
          tried.add(to)
        }
      }
      return false
    }
    while (transferOne()) hasMoved = true
    return hasMoved
  }

  /**
   * Prefers a free transfer, then one that spreads the item's topic, then the size that best
   * balances both bytes and counts, weighed against the rules' preference.
   */
  #chooseItem(from: BrokerLoad<T>, to: BrokerLoad<T>, rules: TransferRules<T>): T | null {
    const excessBytes = from.bytes - to.bytes
    const excessItems = from.items.length - to.items.length
    // The gain is a parabola in the item size, so the items with a positive gain form one range
    // around its vertex.
    const vertexBytes = (excessBytes - this.#toleranceBytes) / 2
    const hasGain = (item: T): boolean => this.#gain(item, excessBytes, excessItems) > 0
    const start = firstWhere(from.items, item => item.sizeBytes >= vertexBytes || hasGain(item))
    const end = firstWhere(from.items, item => item.sizeBytes >= vertexBytes && !hasGain(item))
    if (start === end) return null
    const idealBytes = excessBytes / Math.max(2, excessItems)
    const sampleCount = Math.min(sampledItemsMax, end - start)
    let best: T | null = null
    let bestScore = -Infinity
    let index = (from.items.length * stride) % (end - start)
    const hop = stride % (end - start)
    for (let step = 0; step < sampleCount && (step < comparedItemsMax || best === null); step++) {
      index = (index + hop) % (end - start)
      const item = from.items[start + index] as T
      const fit = 1 / (2 + Math.abs(item.sizeBytes - idealBytes) / this.#itemBytes)
      const baseScore = (rules.isFree(item, from.id, to.id) ? 2 : 0) + fit
      if (baseScore + 1 + preferenceWeight <= bestScore || !rules.allows(item, from.id, to.id))
        continue
      const surplus =
        (from.countByTopic.get(item.topic) ?? 0) - (to.countByTopic.get(item.topic) ?? 0)
      const preference = rules.preference?.(item, from.id, to.id) ?? 0
      const score = baseScore + (surplus > 1 ? 1 : 0) + preferenceWeight * preference
      if (score <= bestScore) continue
      best = item
      bestScore = score
    }
    return best
  }
}

function updateTotals(load: BrokerLoad<Item>, { topic, sizeBytes }: Item, sign: 1 | -1): void {
  load.bytes += sign * sizeBytes
  load.countByTopic.set(topic, (load.countByTopic.get(topic) ?? 0) + sign)
}

const indexByRank = ({ items }: BrokerLoad<Item>, { rank }: Item): number =>
  firstWhere(items, each => each.rank >= rank)

/**
 * Binary search for the first index at which the monotonic `predicate` is true. Returns the length
 * if there is none.
 */
function firstWhere<T>(items: readonly T[], predicate: (item: T) => boolean): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (predicate(items[middle] as T)) high = middle
    else low = middle + 1
  }
  return low
}
