/**
 * Chooses replication factors that nobody has chosen, and adds replicas to such topics when brokers
 * join. The controller adds them with ordinary reassignments, so clients are not interrupted.
 */
import type { BrokerId, Steps } from '@trimaran/common'
import {
  type BrokerImage,
  defaultReplicationFactor,
  explicitSetting,
  haveAllBrokersReported,
  type InternalTopicKeys,
  internalTopicKeys,
  isCordoned,
  type MetadataRecord,
  type PartitionImage,
} from '@trimaran/metadata'
import { fullReplicationFactor } from '@trimaran/metadata/min-isr'
import { type Cluster, isAliveIn, type NamedPartition } from '../cluster.ts'
import {
  changePartition,
  defaultChangeOptions,
  resolvePartitions,
} from '../partitions/partition-changes.ts'
import { canGainReplicas, intermediateAssignment } from '../reassignments/replica-assignment.ts'

/**
 * No replica is added while this many partitions are being reassigned, by anyone. That bounds the
 * size of a step and the number of concurrent copies. The internal topics have 151 by default.
 */
export const concurrentReassignmentsMax = 200

/** A copy to a broker that is down or full does not count, because it may never complete. */
function* freeReassignmentSlots(cluster: Cluster): Steps<number> {
  const isAlive = isAliveIn(cluster)
  const canCopy = (id: BrokerId): boolean => isAlive(id) && !cluster.hasFullDisk(id)
  let free = concurrentReassignmentsMax
  for (const { partition } of resolvePartitions(cluster, cluster.index.reassigning)) {
    if (!partition.addingReplicas.some(canCopy)) yield
    else if (--free === 0) break
  }
  return free
}

/** Returns the highest value that a node sets for a shared key, if any does. */
export function explicitNumber({ image, config }: Cluster, key: string | null): number | undefined {
  const text = key === null ? undefined : explicitSetting(image, config.staticBrokerConfig, key)
  return text === undefined ? undefined : Number(text)
}

/** Returns the factor of a new topic that has none. `internal` is undefined for a user's topic. */
export function factorForNewTopic(cluster: Cluster, internal?: InternalTopicKeys): number {
  const fitted = defaultReplicationFactor(cluster.image)
  if (internal === undefined) return explicitNumber(cluster, 'default.replication.factor') ?? fitted
  if (internal.factorKey === null) return fitted
  const lowest = explicitNumber(cluster, 'internal.topics.replicas.min') ?? 1
  return (
    explicitNumber(cluster, internal.factorKey) ??
    Math.max(fitted, Math.min(lowest, fullReplicationFactor))
  )
}

/** Returns the factor that a defaulted topic should have if there were enough brokers. */
function desiredFactor(cluster: Cluster, internal?: InternalTopicKeys): number {
  if (internal !== undefined)
    return explicitNumber(cluster, internal.factorKey) ?? fullReplicationFactor
  // A higher default applies only to new topics, as in Kafka. A lower one opts out.
  const explicit = explicitNumber(cluster, 'default.replication.factor') ?? Infinity
  return Math.min(explicit, fullReplicationFactor)
}

function availableBrokers(cluster: Cluster): BrokerImage[] {
  const { image } = cluster
  const isAlive = isAliveIn(cluster)
  return [...image.brokers.values()].filter(({ id }) => isAlive(id) && !isCordoned(image, id))
}

/**
 * Returns a function that gives the factor to which the controller would now raise a topic, or 0 if
 * it leaves the topic alone.
 */
export function reachableFactors(cluster: Cluster): (topicName: string) => number {
  const internalTopics = internalTopicKeys(cluster.image)
  const brokerCount = availableBrokers(cluster).length
  return topicName => {
    const internal = internalTopics.get(topicName)
    const isDefaulted =
      internal !== undefined || cluster.image.topicsByName.get(topicName)?.hasDefaultFactor === true
    return isDefaulted ? Math.min(desiredFactor(cluster, internal), brokerCount) : 0
  }
}

/** Yields the partitions that may have too few replicas, starting with the internal topics. */
function* candidates(cluster: Cluster, brokerCount: number): IterableIterator<NamedPartition> {
  const { image, index } = cluster
  const internalTopics = internalTopicKeys(image)
  for (const name of internalTopics.keys()) {
    const topic = image.topicsByName.get(name)
    if (topic !== undefined) yield* resolvePartitions(cluster, index.partitionsOfTopic(topic.id))
  }
  for (let factor = 1; factor < Math.min(desiredFactor(cluster), brokerCount); factor++)
    for (const each of resolvePartitions(cluster, index.defaultedWithFactor(factor)))
      if (!internalTopics.has(each.topicName)) yield each
}

/**
 * Picks the brokers for new replicas: in the least used rack, and then with the fewest replicas.
 */
class ReplicaPicker {
  readonly #brokers: ReadonlyMap<BrokerId, BrokerImage>
  readonly #targets: readonly BrokerImage[]
  readonly #loads = new Map<BrokerId, number>()

  constructor({ index, hasFullDisk }: Cluster, brokers: readonly BrokerImage[]) {
    this.#brokers = new Map(brokers.map(broker => [broker.id, broker]))
    this.#targets = brokers.filter(({ id }) => !hasFullDisk(id))
    for (const { id } of brokers) this.#loads.set(id, index.replicaCount(id))
  }

  /** A cordoned broker may be being drained, with a plan that assumes the current replicas. */
  areAllAvailable({ replicas }: PartitionImage): boolean {
    return replicas.every(id => this.#brokers.has(id))
  }

  /** Returns fewer than `factor` replicas if too few brokers have room. */
  extend(replicas: readonly BrokerId[], factor: number): BrokerId[] {
    const chosen = [...replicas]
    while (chosen.length < factor) {
      const racks = chosen.map(id => this.#brokers.get(id)?.rack)
      const unused = this.#targets.filter(({ id }) => !chosen.includes(id))
      if (unused.length === 0) break
      const best = unused
        .map(({ id, rack }) => ({
          id,
          inRack: racks.filter(each => each === rack).length,
          load: this.#loads.get(id) ?? 0,
        }))
        .reduce((a, b) => ((b.inRack - a.inRack || b.load - a.load || b.id - a.id) < 0 ? b : a))
      this.#loads.set(best.id, best.load + 1)
      chosen.push(best.id)
    }
    return chosen
  }
}

/**
 * Starts the next reassignments that add replicas to defaulted topics. It waits until all brokers
 * have reported their settings, because one of them may opt out.
 */
export function* addDefaultReplicas(cluster: Cluster): Steps<MetadataRecord[]> {
  const { image } = cluster
  if (!haveAllBrokersReported(image) || image.tier?.state === 'restoring') return []
  const brokers = availableBrokers(cluster)
  const reachableFactor = reachableFactors(cluster)
  const picker = new ReplicaPicker(cluster, brokers)
  const freeSlots = yield* freeReassignmentSlots(cluster)
  const records: MetadataRecord[] = []
  for (const { topicId, topicName, partition } of candidates(cluster, brokers.length)) {
    if (records.length === freeSlots) break
    const factor = reachableFactor(topicName)
    if (partition.replicas.length >= factor) continue
    yield
    if (!canGainReplicas(partition) || !picker.areAllAvailable(partition)) continue
    const replicas = picker.extend(partition.replicas, factor)
    if (replicas.length === partition.replicas.length) continue
    const record = changePartition(topicId, partition, {
      ...defaultChangeOptions(cluster, topicName),
      assignment: intermediateAssignment(partition, replicas),
    })
    if (record !== null) records.push(record)
  }
  return records
}
