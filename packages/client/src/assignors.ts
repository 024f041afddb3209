import { type AssignedPartition as Partition, nameOf } from './partition-name.ts'

export interface Subscriber {
  readonly memberId: string
  readonly topics: readonly string[]
  /** The partitions that the member currently owns. Empty for members that rebalance eagerly. */
  readonly owned: readonly Partition[]
}

type Assignments = Map<string, Partition[]>
type Assignor = (members: readonly Subscriber[], partitions: readonly Partition[]) => Assignments

const emptyAssignments = (members: readonly Subscriber[]): Assignments =>
  new Map(members.map(({ memberId }) => [memberId, []]))
const subscribersOf = (members: readonly Subscriber[], topic: string): Subscriber[] =>
  members.filter(({ topics }) => topics.includes(topic))

/** Assigns contiguous ranges of each topic. The first members get the remainder. */
const range: Assignor = (members, partitions) => {
  const shares = emptyAssignments(members)
  for (const [topic, left] of Map.groupBy(partitions, each => each.topic)) {
    const takers = subscribersOf(members, topic)
    for (const [at, { memberId }] of takers.entries())
      shares.get(memberId)?.push(...left.splice(0, Math.ceil(left.length / (takers.length - at))))
  }
  return shares
}

const roundrobin: Assignor = (members, partitions) => {
  const shares = emptyAssignments(members)
  let turn = 0
  for (const partition of partitions) {
    while (!members[turn % members.length]?.topics.includes(partition.topic)) turn++
    shares.get(members[turn++ % members.length]?.memberId ?? '')?.push(partition)
  }
  return shares
}

/** Members keep their partitions, unless one has at least two more than another eligible member. */
const sticky: Assignor = (members, partitions) => {
  const shares = emptyAssignments(members)
  const shareOf = ({ memberId }: Subscriber): Partition[] => shares.get(memberId) ?? []
  const leastLoaded = (topic: string): Partition[] =>
    subscribersOf(members, topic)
      .map(shareOf)
      .reduce((least, share) => (share.length < least.length ? share : least))
  const free = new Map(partitions.map(each => [nameOf(each), each]))
  for (const member of members) {
    for (const each of member.owned)
      if (member.topics.includes(each.topic) && free.delete(nameOf(each)))
        shareOf(member).push(each)
  }
  for (const each of free.values()) leastLoaded(each.topic).push(each)
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false
    for (const share of shares.values()) {
      // Search from the end, so that newly assigned partitions move before previously owned ones.
      const at = share.findLastIndex(({ topic }) => leastLoaded(topic).length + 1 < share.length)
      for (const moved of at < 0 ? [] : share.splice(at, 1)) leastLoaded(moved.topic).push(moved)
      hasMoved ||= at >= 0
    }
  }
  return shares
}

/**
 * A moved partition stays unassigned for one rebalance, until its owner has revoked it (KIP-429).
 */
const cooperativeSticky: Assignor = (members, partitions) => {
  const shares = sticky(members, partitions)
  const held = new Set(members.flatMap(({ owned }) => owned.map(nameOf)))
  for (const { memberId, owned } of members) {
    const own = new Set(owned.map(nameOf))
    const mayRead = (each: Partition): boolean => own.has(nameOf(each)) || !held.has(nameOf(each))
    shares.set(memberId, shares.get(memberId)?.filter(mayRead) ?? [])
  }
  return shares
}

const assignors = { range, roundrobin, sticky, 'cooperative-sticky': cooperativeSticky }

/** The name of an assignor in the group protocol. */
export type AssignorName = keyof typeof assignors

export const isAssignor = (name: string): name is AssignorName => Object.hasOwn(assignors, name)

/**
 * Returns the assignment by member id. `counts` is the partition count of each subscribed topic.
 */
export function assign(
  name: AssignorName,
  members: readonly Subscriber[],
  counts: ReadonlyMap<string, number>,
): ReadonlyMap<string, readonly Partition[]> {
  const partitions = [...counts.keys()]
    .toSorted()
    .filter(topic => subscribersOf(members, topic).length > 0)
    .flatMap(topic =>
      Array.from({ length: counts.get(topic) ?? 0 }, (_, partition) => ({ topic, partition })),
    )
  const sorted = members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))
  return assignors[name](sorted, partitions)
}
