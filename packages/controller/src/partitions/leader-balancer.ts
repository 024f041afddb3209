import { type BrokerId, noLeader, type TopicId } from '@trimaran/common'
import { includesPartition, isCordoned, type PartitionImage, partitionOf } from '@trimaran/metadata'
import type { Cluster } from '../cluster.ts'
import type { ReplicaAssignment } from '../reassignments/replica-assignment.ts'

type Candidates = readonly BrokerId[]

/** Bounds the scan for a forecast to milliseconds, since each step of a failover repeats it. */
const forecastPartitionsMax = 10_000

/** Keeps the candidates that match, or all of them if none does. */
function prefer(candidates: Candidates, matches: (id: BrokerId) => boolean): Candidates {
  const matching = candidates.filter(matches)
  return matching.length > 0 ? matching : candidates
}

/** Excludes the candidates that would lose leadership again at once. */
function stableCandidates(
  cluster: Cluster,
  topicId: TopicId,
  { partition, removingReplicas }: ReplicaAssignment & Pick<PartitionImage, 'partition'>,
  candidates: Candidates,
): Candidates {
  const healthy = prefer(
    candidates,
    id =>
      cluster.diskStallOf(id)?.isHung !== true &&
      !cluster.isBeingRemovedFromIsrs(id) &&
      !includesPartition(cluster.damagedReplicasOf(id), topicId, partition),
  )
  return prefer(healthy, id => !removingReplicas.includes(id))
}

/**
 * Kafka elects in assignment order, and operators use that order to keep leadership away from some
 * brokers. Those brokers lead few partitions, so load alone would favor them. Two signs show such
 * an order:
 *
 * - The first two replicas share a rack. Automatic placement avoids that if it has other racks.
 * - A broker is cordoned, or is demoted: it is the preferred leader of no partition.
 *
 * The first candidate is never excluded for being demoted, because Kafka would elect it.
 */
function intendedCandidates(
  { image, index }: Cluster,
  { replicas }: ReplicaAssignment,
  candidates: Candidates,
): Candidates {
  const rackOf = (id: BrokerId = noLeader): string | null => image.brokers.get(id)?.rack ?? null
  const homeRack = rackOf(replicas[0])
  const isPinned = homeRack !== null && homeRack === rackOf(replicas[1])
  const near = isPinned ? prefer(candidates, id => rackOf(id) === homeRack) : candidates
  const uncordoned = prefer(near, id => !isCordoned(image, id))
  const isDemoted = (id: BrokerId): boolean => index.assignments.leaderCount(id) === 0
  return isDemoted(uncordoned[0] ?? noLeader) ? uncordoned : uncordoned.filter(id => !isDemoted(id))
}

/**
 * Estimates how many of a departing leader's undecided partitions each broker will inherit. Without
 * it, early elections would fill up a broker that is the only candidate for later ones.
 */
class Forecast {
  readonly #undecided = new Set<PartitionImage>()
  readonly #expected = new Map<BrokerId, number>()

  constructor({ image, index }: Cluster, leader: BrokerId, decided: ReadonlySet<PartitionImage>) {
    for (const ref of index.partitionsWithRole(leader, 'leading')) {
      if (this.#undecided.size === forecastPartitionsMax) break
      const partition = partitionOf(image, ref.topicId, ref.partition)
      if (partition === undefined || decided.has(partition)) continue
      this.#undecided.add(partition)
      this.#distribute(partition, 1)
    }
  }

  expectedBy(id: BrokerId): number {
    return this.#expected.get(id) ?? 0
  }

  remove(partition: PartitionImage): void {
    if (this.#undecided.delete(partition)) this.#distribute(partition, -1)
  }

  #distribute({ replicas, isr, leader }: PartitionImage, weight: number): void {
    const followers = isr.filter(id => id !== leader)
    const successors = prefer(followers, id => id === replicas[0])
    for (const id of successors)
      this.#expected.set(id, this.expectedBy(id) + weight / successors.length)
  }
}

/**
 * Spreads the elections of one decision over the brokers. The index does not include a decision's
 * records until they are written, so this class counts its leader changes meanwhile. It must not
 * outlive the decision.
 */
export class LeaderBalancer {
  readonly #gained = new Map<BrokerId, number>()
  readonly #decided = new Set<PartitionImage>()
  /** By departing leader. */
  readonly #forecasts = new Map<BrokerId, Forecast>()

  /**
   * Chooses among replicas that may all lead, given in assignment order: the preferred leader, or
   * else the broker that will lead the fewest partitions. Ties go to the earlier replica.
   */
  choose(
    cluster: Cluster,
    topicId: TopicId,
    partition: ReplicaAssignment & Pick<PartitionImage, 'partition'>,
    candidates: Candidates,
  ): BrokerId | undefined {
    const current = partitionOf(cluster.image, topicId, partition.partition)
    const leader = current?.leader ?? noLeader
    if (current !== undefined) {
      this.#decided.add(current)
      this.#forecasts.get(leader)?.remove(current)
    }
    if (candidates.length < 2) return candidates[0]
    const stable = stableCandidates(cluster, topicId, partition, candidates)
    if (stable[0] === partition.replicas[0] || cluster.config.balancesFailovers === false)
      return stable[0]
    const forecast = this.#forecasts.get(leader) ?? new Forecast(cluster, leader, this.#decided)
    this.#forecasts.set(leader, forecast)
    const loadOf = (id: BrokerId): number =>
      cluster.index.leadershipCount(id) + (this.#gained.get(id) ?? 0) + forecast.expectedBy(id)
    return intendedCandidates(cluster, partition, stable).reduce((best, id) =>
      loadOf(id) < loadOf(best) ? id : best,
    )
  }

  countChange(previous: BrokerId, next: BrokerId): void {
    this.#gained.set(previous, (this.#gained.get(previous) ?? 0) - 1)
    this.#gained.set(next, (this.#gained.get(next) ?? 0) + 1)
  }
}
