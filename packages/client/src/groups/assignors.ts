/** The client-side partition assignors of the classic consumer group protocol. */
import { type AssignedPartition as Partition, toPartitionName } from '../partition-name.ts'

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
  const assignments = emptyAssignments(members)
  for (const [topic, unassigned] of Map.groupBy(partitions, each => each.topic)) {
    const subscribers = subscribersOf(members, topic)
    for (const [index, { memberId }] of subscribers.entries())
      assignments
        .get(memberId)
        ?.push(...unassigned.splice(0, Math.ceil(unassigned.length / (subscribers.length - index))))
  }
  return assignments
}

const roundrobin: Assignor = (members, partitions) => {
  const assignments = emptyAssignments(members)
  let cursor = 0
  for (const partition of partitions) {
    while (!members[cursor % members.length]?.topics.includes(partition.topic)) cursor++
    assignments.get(members[cursor++ % members.length]?.memberId ?? '')?.push(partition)
  }
  return assignments
}

/** Members keep their partitions, unless one has at least two more than another eligible member. */
const sticky: Assignor = (members, partitions) => {
  const assignments = emptyAssignments(members)
  const assignmentOf = ({ memberId }: Subscriber): Partition[] => assignments.get(memberId) ?? []
  const leastLoaded = (topic: string): Partition[] =>
    subscribersOf(members, topic)
      .map(assignmentOf)
      .reduce((least, assigned) => (assigned.length < least.length ? assigned : least))
  const unowned = new Map(partitions.map(each => [toPartitionName(each), each]))
  for (const member of members) {
    for (const each of member.owned)
      if (member.topics.includes(each.topic) && unowned.delete(toPartitionName(each)))
        assignmentOf(member).push(each)
  }
  for (const each of unowned.values()) leastLoaded(each.topic).push(each)
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false
    for (const assigned of assignments.values()) {
      // Search from the end, so that newly assigned partitions move before previously owned ones.
      const index = assigned.findLastIndex(
        ({ topic }) => leastLoaded(topic).length + 1 < assigned.length,
      )
      for (const moved of index < 0 ? [] : assigned.splice(index, 1))
        leastLoaded(moved.topic).push(moved)
      hasMoved ||= index >= 0
    }
  }
  return assignments
}

/**
 * A moved partition stays unassigned for one rebalance, until its owner has revoked it (KIP-429).
 */
const cooperativeSticky: Assignor = (members, partitions) => {
  const assignments = sticky(members, partitions)
  const ownedByAny = new Set(members.flatMap(({ owned }) => owned.map(toPartitionName)))
  for (const { memberId, owned } of members) {
    const ownedByMember = new Set(owned.map(toPartitionName))
    const isAssignable = (each: Partition): boolean =>
      ownedByMember.has(toPartitionName(each)) || !ownedByAny.has(toPartitionName(each))
    assignments.set(memberId, assignments.get(memberId)?.filter(isAssignable) ?? [])
  }
  return assignments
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
