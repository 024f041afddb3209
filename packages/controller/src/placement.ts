import type { BrokerId, Random } from '@trimaran/common'
import { type Image, isBrokerActive, isCordoned } from '@trimaran/metadata'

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
  replicaCount: number
  leaderCount: number
}

/**
 * Placement orders the brokers in a ring, and a partition's followers are its leader's neighbors.
 * With the same ring for every topic, one broker would inherit all of a dead broker's leaderships,
 * so clusters larger than this shuffle the ring for each topic. In smaller ones, shuffling would
 * gain little.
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
      replicaCount: 0,
      leaderCount: 0,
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

/**
 * Places one partition. The leader goes to the broker with the fewest leaderships, and each
 * follower to the rack and broker with the fewest replicas. Active brokers are preferred.
 * `rotation` breaks ties round-robin.
 */
function placePartition(
  brokers: readonly Candidate[],
  replicationFactor: number,
  rotation: number,
  partitionsMax: number,
): Candidate[] {
  const chosen = new Set<Candidate>()
  const chosenPerRack = new Map<string | null, number>()
  for (let replica = 0; replica < replicationFactor; replica++) {
    let best: Candidate | undefined
    let bestScore = Infinity
    for (let step = 0; step < brokers.length; step++) {
      const candidate = brokers[(rotation + step) % brokers.length] as Candidate
      // The criteria are packed as digits of one score, most significant first. No digit overflows,
      // because a broker has at most one replica per partition.
      const isDown = candidate.isActive ? 0 : 1
      const leaderCount = replica === 0 ? candidate.leaderCount : 0
      const byLoad = leaderCount * (partitionsMax + 1) + candidate.replicaCount
      // Most candidates can be ruled out by load alone, without a map lookup.
      if (byLoad >= bestScore || chosen.has(candidate)) continue
      const byRack = isDown * (replicationFactor + 1) + (chosenPerRack.get(candidate.rack) ?? 0)
      const score = byRack * (partitionsMax + 1) ** 2 + byLoad
      if (score >= bestScore) continue
      best = candidate
      bestScore = score
    }
    if (best === undefined) break
    chosen.add(best)
    chosenPerRack.set(best.rack, (chosenPerRack.get(best.rack) ?? 0) + 1)
  }
  return [...chosen]
}

/**
 * Spreads new partitions across racks and uncordoned brokers.
 *
 * Invariants: a partition's replicas are on different brokers, and in different racks while there
 * are unused racks with active brokers. With racks of equal size, leader counts differ by at most
 * one and replica counts by at most two. Offline brokers are used only when there are too few
 * others, and never lead.
 *
 * O(partitions × replicas × brokers): at most 10,000 × 3 × 1,000, or a few hundred milliseconds.
 */
export function placePartitions(
  image: Image,
  random: Random,
  request: PlacementRequest,
): Placement {
  const { partitionCount, replicationFactor } = request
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
  const count = (broker: Candidate | undefined, index: number): void => {
    if (broker === undefined) return
    broker.replicaCount++
    if (index === 0) broker.leaderCount++
  }
  for (const replicas of request.existing)
    replicas.forEach((id, index) => count(byId.get(id), index))
  const partitionsMax = request.existing.length + partitionCount
  const assignments: BrokerId[][] = []
  for (let rotation = 0; rotation < partitionCount; rotation++) {
    const chosen = placePartition(brokers, replicationFactor, rotation, partitionsMax)
    chosen.forEach(count)
    assignments.push(chosen.map(broker => broker.id))
  }
  return { ok: true, assignments }
}
