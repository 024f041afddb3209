import type { BrokerId, Random } from '@trimaran/common'
import { type Image, isBrokerActive, isCordoned } from '@trimaran/metadata'
import { AssignmentCounts } from './assignment-counts.ts'

export interface PlacementRequest {
  readonly partitionCount: number
  readonly replicationFactor: number
  /**
   * The assignments of the topic's existing partitions, so that new ones go to the least loaded
   * brokers.
   */
  readonly existing: readonly (readonly BrokerId[])[]
}

export type Placement =
  | { readonly ok: true; readonly assignments: readonly (readonly BrokerId[])[] }
  | { readonly ok: false; readonly error: string }

interface Candidate {
  readonly id: BrokerId
  readonly rack: string | null
  readonly isActive: boolean
  /** The topic's partitions in which the broker is the preferred leader, or another replica. */
  leaderCount: number
  followerCount: number
}

/**
 * Placement orders the brokers in a ring, and breaks ties in that order. Clusters larger than this
 * have many ties, so they shuffle the ring for each topic to vary the replica sets.
 */
const fixedRingBrokersMax = 6

function shuffle(items: unknown[], random: Random): void {
  for (let index = items.length - 1; index > 0; index--) {
    const other = random.between(0, index)
    ;[items[index], items[other]] = [items[other], items[index]]
  }
}

/**
 * Orders the brokers so that neighbors are in different racks. The start is random, so that
 * single-partition topics do not all land on the same broker.
 */
function rackAlternatingRing(image: Image, random: Random): Candidate[] {
  const racks = new Map<string | null, Candidate[]>()
  for (const broker of [...image.brokers.values()].toSorted((a, b) => a.id - b.id)) {
    const { id, rack } = broker
    if (isCordoned(image, id)) continue
    const candidate = {
      id,
      rack,
      isActive: isBrokerActive(broker),
      leaderCount: 0,
      followerCount: 0,
    }
    const others = racks.get(rack)
    if (others === undefined) racks.set(rack, [candidate])
    else others.push(candidate)
  }
  const byRack = [...racks.values()]
  if (image.brokers.size > fixedRingBrokersMax) for (const rack of byRack) shuffle(rack, random)
  const longest = Math.max(0, ...byRack.map(rack => rack.length))
  const alternating = Array.from({ length: longest }, (_, index) =>
    byRack.flatMap(rack => rack[index] ?? []),
  )
  const brokers = alternating.flat()
  if (brokers.length === 0) return brokers
  const start = random.between(0, brokers.length - 1)
  return [...brokers.slice(start), ...brokers.slice(0, start)]
}

/** The state of one topic's placement. */
interface Layout {
  readonly brokers: readonly Candidate[]
  /** Includes the existing partitions. */
  readonly partitionCount: number
  readonly replicationFactor: number
  /** Each active broker's share of the topic's followers, rounded up. */
  readonly followerShare: number
  readonly topic: AssignmentCounts
  readonly cluster: AssignmentCounts
}

/** Rates a broker for a replica. Lower is better. */
type Criterion = (broker: Candidate) => number

/**
 * Only this many equally loaded brokers are compared further, which keeps placement fast in a large
 * cluster. The rotation still gives each broker its turn.
 */
const shortlistMax = 32

/**
 * Returns the best brokers for the next replica by the criteria that matter most, in ring order
 * from `rotation`: active, in the least used rack, and with the least load from this topic.
 */
function shortlist(layout: Layout, rotation: number, chosen: readonly Candidate[]): Candidate[] {
  const { brokers, replicationFactor, followerShare, partitionCount } = layout
  const best: Candidate[] = []
  let bestScore = Infinity
  for (let step = 0; step < brokers.length; step++) {
    const broker = brokers[(rotation + step) % brokers.length] as Candidate
    // Brokers below their share count as equal. Always taking the least loaded one would pair each
    // leader with the same followers.
    const load =
      chosen.length === 0
        ? broker.leaderCount
        : Math.max(broker.followerCount + 1 - followerShare, 0)
    // Most brokers can be ruled out by load alone.
    if (load > bestScore || (load === bestScore && best.length === shortlistMax)) continue
    if (chosen.includes(broker)) continue
    let byRack = broker.isActive ? 0 : replicationFactor
    for (const { rack } of chosen) if (rack === broker.rack) byRack++
    // The criteria are packed as digits of one score. A broker has at most one replica per
    // partition, so the load does not overflow.
    const score = byRack * (partitionCount + 2) + load
    if (score < bestScore) best.length = 0
    if (score <= bestScore && best.length < shortlistMax) best.push(broker)
    bestScore = Math.min(score, bestScore)
  }
  return best
}

/** Compares by each criterion in turn. The earlier broker wins a tie. */
const bestOf = (brokers: readonly Candidate[], criteria: readonly Criterion[]): Candidate =>
  brokers.reduce((best, broker) => {
    for (const rate of criteria) {
      const difference = rate(broker) - rate(best)
      if (difference !== 0) return difference < 0 ? broker : best
    }
    return best
  })

/**
 * Places one partition. The leader is the broker with the fewest leaderships. Each follower is the
 * broker that has followed this leader least often, so that all brokers share the leader's
 * partitions if it fails. Both counts are compared within the topic first, and then across the
 * cluster, which balances small topics.
 */
function placePartition(layout: Layout, rotation: number): Candidate[] {
  const { replicationFactor, topic, cluster } = layout
  const leader = bestOf(shortlist(layout, rotation, []), [
    ({ id }) => cluster.leaderCount(id),
    ({ followerCount }) => followerCount,
  ])
  const chosen = [leader]
  for (let position = 1; position < replicationFactor; position++) {
    const inTopic = topic.followerCounter(leader.id, replicationFactor, position)
    const inCluster = cluster.followerCounter(leader.id, replicationFactor, position)
    const follower = bestOf(shortlist(layout, rotation, chosen), [
      ({ id }) => inTopic(id),
      ({ id }) => inCluster(id),
      ({ followerCount }) => followerCount,
    ])
    chosen.push(follower)
  }
  return chosen
}

/**
 * Spreads new partitions across racks and uncordoned brokers. `cluster` counts the assignments of
 * all topics.
 *
 * Invariants: a partition's replicas are on different brokers, and in different racks while there
 * are unused racks with active brokers. With racks of equal size, leader counts differ by at most
 * one, and a broker exceeds its share of the followers only if no other can take the replica.
 * Offline brokers are used only when there are too few others, and never lead.
 *
 * O(partitions × replicas × brokers): at most 10,000 × 3 × 1,000, or a few hundred milliseconds.
 */
export function placePartitions(
  image: Image,
  random: Random,
  request: PlacementRequest,
  cluster: AssignmentCounts = new AssignmentCounts(),
): Placement {
  const { partitionCount, replicationFactor, existing } = request
  const brokers = rackAlternatingRing(image, random)
  const hasCordoned = brokers.length < image.brokers.size
  if (!brokers.some(broker => broker.isActive)) {
    const fenced = hasCordoned ? 'cordoned, fenced' : 'fenced'
    return { ok: false, error: `All brokers are currently ${fenced} or in controlled shutdown.` }
  }
  if (replicationFactor > brokers.length) {
    const error =
      `The target replication factor of ${replicationFactor} cannot be reached because only ` +
      `${brokers.length} broker(s) are registered${hasCordoned ? ' and not cordoned' : ''}.`
    return { ok: false, error }
  }
  const byId = new Map(brokers.map(broker => [broker.id, broker]))
  const topic = new AssignmentCounts()
  const count = (replicas: readonly BrokerId[]): void => {
    topic.add(replicas)
    for (const [position, id] of replicas.entries()) {
      const broker = byId.get(id)
      if (broker !== undefined) broker[position === 0 ? 'leaderCount' : 'followerCount']++
    }
  }
  for (const replicas of existing) count(replicas)
  const total = existing.length + partitionCount
  const followerCount = total * (replicationFactor - 1)
  const followerShare = Math.ceil(followerCount / brokers.filter(each => each.isActive).length)
  const layout = {
    brokers,
    partitionCount: total,
    replicationFactor,
    followerShare,
    topic,
    cluster,
  }
  const assignments = Array.from({ length: partitionCount }, (_, rotation) => {
    const replicas = placePartition(layout, rotation).map(broker => broker.id)
    count(replicas)
    return replicas
  })
  return { ok: true, assignments }
}
