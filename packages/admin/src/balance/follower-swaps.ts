/**
 * Evens out how often each broker follows each preferred leader, so that a failover spreads over
 * all survivors. Two partitions exchange one follower each, which keeps every broker's replica and
 * leader counts.
 */
import type { Item } from './loads.ts'

interface Assigned extends Item {
  readonly replicas: readonly number[]
}

export interface SwapRules<T> {
  allows(item: T, from: number, to: number): boolean
  /** Whether this many bytes may move from one broker to the other. They may be negative. */
  keepsBalance(from: number, to: number, sizeBytes: number): boolean
  move(item: T, from: number, to: number): void
}

/** Follower counts may differ by this fraction of their mean, which is 10% on either side. */
const tolerance = 0.2
/** A swap changes a difference by 2, so a smaller tolerance could never be met. */
const differenceMin = 2
/** Each swap examines this many partitions per side, so its cost is independent of their number. */
const sampledItemsMax = 16

/** Every swap lowers the sum of the squared follower counts, so the search terminates. */
export class FollowerSwaps<T extends Assigned> {
  readonly #brokers: readonly number[]
  readonly #rules: SwapRules<T>
  /** The partitions by preferred leader and follower. The smallest come first. */
  readonly #items = new Map<number, Map<number, Set<T>>>()

  /** `items` must be sorted by size. */
  constructor(brokers: readonly number[], items: readonly T[], rules: SwapRules<T>) {
    this.#brokers = brokers
    this.#rules = rules
    for (const leader of brokers)
      this.#items.set(leader, new Map(brokers.map(id => [id, new Set<T>()])))
    for (const item of items) {
      const [leader = -1, ...followers] = item.replicas
      for (const id of followers) this.#items.get(leader)?.get(id)?.add(item)
    }
  }

  /** Returns false if nothing moved. */
  run(): boolean {
    let roundCount = 0
    while (this.#brokers.filter(leader => this.#swapFor(leader)).length > 0) roundCount++
    return roundCount > 0
  }

  #followedBy(leader: number, follower: number): Set<T> {
    return this.#items.get(leader)?.get(follower) as Set<T>
  }

  #excess(leader: number, from: number, to: number): number {
    return this.#followedBy(leader, from).size - this.#followedBy(leader, to).size
  }

  /** Replaces one of the leader's frequent followers with a rare one, if it can. */
  #swapFor(leader: number): boolean {
    const countOf = (id: number): number => this.#followedBy(leader, id).size
    const others = this.#brokers.filter(id => id !== leader)
    const rareFirst = others.toSorted((a, b) => countOf(a) - countOf(b))
    const mean = others.reduce((sum, id) => sum + countOf(id), 0) / others.length
    const excessMax = Math.max(differenceMin, tolerance * mean)
    for (const from of rareFirst.toReversed()) {
      for (const to of rareFirst) {
        if (this.#excess(leader, from, to) <= excessMax) break
        if (this.#swapWithAnyPartner(leader, from, to, mean)) return true
      }
    }
    return false
  }

  /** Continues up to `countMax` with the same partner, because finding one costs the most. */
  #swapWithAnyPartner(leader: number, from: number, to: number, countMax: number): boolean {
    if (this.#movable(leader, from, to).length === 0) return false
    const partners = this.#brokers
      .filter(id => id !== from && id !== to && this.#excess(id, to, from) >= 0)
      .toSorted((a, b) => this.#excess(b, to, from) - this.#excess(a, to, from))
    const partner = partners.find(id => this.#swap(leader, id, from, to))
    if (partner === undefined) return false
    const isUneven = (id: number, frequent: number, rare: number): boolean =>
      this.#followedBy(id, rare).size < countMax && this.#excess(id, frequent, rare) > differenceMin
    while (isUneven(leader, from, to) && isUneven(partner, to, from))
      if (!this.#swap(leader, partner, from, to)) break
    return true
  }

  #swap(leader: number, partner: number, from: number, to: number): boolean {
    const arriving = this.#movable(partner, to, from)
    for (const first of arriving.length === 0 ? [] : this.#movable(leader, from, to)) {
      const second = arriving.find(({ sizeBytes }) =>
        this.#rules.keepsBalance(from, to, first.sizeBytes - sizeBytes),
      )
      if (second === undefined) continue
      this.#move(first, leader, from, to)
      this.#move(second, partner, to, from)
      return true
    }
    return false
  }

  #movable(leader: number, from: number, to: number): T[] {
    const items: T[] = []
    let rejectedCount = 0
    for (const item of this.#followedBy(leader, from)) {
      // Partitions that both brokers follow can fill any sample, but cost little to skip.
      if (item.replicas.includes(to)) continue
      if (this.#rules.allows(item, from, to)) items.push(item)
      else rejectedCount++
      if (items.length + rejectedCount === sampledItemsMax) break
    }
    return items
  }

  #move(item: T, leader: number, from: number, to: number): void {
    this.#followedBy(leader, from).delete(item)
    this.#followedBy(leader, to).add(item)
    this.#rules.move(item, from, to)
  }
}
