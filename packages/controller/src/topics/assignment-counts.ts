import type { BrokerId } from '@trimaran/common'

/** A position in the assignments of one replication factor, as a single number. */
const slotOf = (replicationFactor: number, position: number): number =>
  replicationFactor ** 2 + position

/**
 * Counts, for each preferred leader, its partitions and the brokers that follow them. Replication
 * factors are counted separately: a failover has no choice with two replicas, so those partitions
 * must be spread evenly by themselves.
 */
export class AssignmentCounts {
  readonly #base: AssignmentCounts | undefined
  readonly #leaders = new Map<BrokerId, number>()
  /** By preferred leader, slot and follower. */
  readonly #followers = new Map<BrokerId, Map<number, Map<BrokerId, number>>>()

  /** The counts include those of `base`, which is never modified. */
  constructor(base?: AssignmentCounts) {
    this.#base = base
  }

  add(replicas: readonly BrokerId[], change: 1 | -1 = 1): void {
    const [leader] = replicas
    if (leader === undefined) return
    addCount(this.#leaders, leader, change)
    const slots = childOf(this.#followers, leader)
    for (let position = 1; position < replicas.length; position++) {
      const followers = childOf(slots, slotOf(replicas.length, position))
      addCount(followers, replicas[position] as BrokerId, change)
    }
  }

  /** The number of partitions whose preferred leader is this broker. */
  leaderCount(id: BrokerId): number {
    return (this.#leaders.get(id) ?? 0) + (this.#base?.leaderCount(id) ?? 0)
  }

  /** Returns a function that counts how often a broker follows `leader` at this position. */
  followerCounter(
    leader: BrokerId,
    replicationFactor: number,
    position: number,
  ): (id: BrokerId) => number {
    const counts = this.#followers.get(leader)?.get(slotOf(replicationFactor, position))
    const inBase = this.#base?.followerCounter(leader, replicationFactor, position)
    return id => (counts?.get(id) ?? 0) + (inBase?.(id) ?? 0)
  }
}

function addCount(counts: Map<BrokerId, number>, id: BrokerId, change: number): void {
  const count = (counts.get(id) ?? 0) + change
  if (count === 0) counts.delete(id)
  else counts.set(id, count)
}

function childOf<V>(parent: Map<number, Map<number, V>>, key: number): Map<number, V> {
  let child = parent.get(key)
  if (child === undefined) parent.set(key, (child = new Map()))
  return child
}
