import { type BrokerEpoch, type BrokerId, noLeader, type TopicId } from '@trimaran/common'
import { isBrokerActive, type PartitionChangeRecord, type PartitionImage } from '@trimaran/metadata'
import { type Cluster, isAliveIn, needsFullSession } from '../cluster.ts'

/**
 * True if a broker has not contacted this controller, but may have unreplicated acks=1 records. One
 * that needs no full session may have inherited them, or may run without a lease. That allows a
 * failover if it is unreachable, but no planned leader change (P29).
 */
export const isAwaited = (cluster: Cluster, id: BrokerId): boolean =>
  !cluster.hasContacted(id) &&
  isBrokerActive(cluster.image.brokers.get(id)) &&
  !cluster.isBeingRemovedFromIsrs(id) &&
  (needsFullSession(cluster, id) !== 'no' || !cluster.isUnreachable(id))

/**
 * Unless an awaited leader is known to need its full session, another replica must be active.
 * Otherwise the ISR would shrink to a leader that may have crashed and lost its records.
 */
export const keepsAwaitedLeader = (
  cluster: Cluster,
  { leader, isr }: PartitionImage,
  isActive: (id: BrokerId) => boolean,
): boolean =>
  isAwaited(cluster, leader) && (needsFullSession(cluster, leader) === 'yes' || isr.some(isActive))

/**
 * The awaited leaders that lost a partition because no other in-sync replica was active. All
 * replicas may have crashed together, so the partition goes offline with its whole ISR. But the
 * leader may also be running, so the election waits until it returns or is fenced.
 */
export class SuspendedLeaders {
  readonly #topics = new Map<TopicId, Map<number, { id: BrokerId; epoch: BrokerEpoch }>>()

  /** `cluster` does not include the change yet. */
  onChange(cluster: Cluster, { topicId, partition, leader }: PartitionChangeRecord): void {
    if (leader === undefined) return
    if (leader !== noLeader) return void this.#topics.get(topicId)?.delete(partition)
    const { brokers, topicsById } = cluster.image
    const broker = brokers.get(topicsById.get(topicId)?.partitions[partition]?.leader ?? noLeader)
    if (broker === undefined || !isAwaited(cluster, broker.id)) return
    this.#topics.set(topicId, (this.#topics.get(topicId) ?? new Map()).set(partition, broker))
  }

  discardTopic(topicId: TopicId): void {
    this.#topics.delete(topicId)
  }

  /** Returns null if the leader has since been fenced or has restarted. */
  get(cluster: Cluster, topicId: TopicId, partition: number): BrokerId | null {
    const leader = this.#topics.get(topicId)?.get(partition)
    if (leader === undefined) return null
    const { id, epoch } = leader
    if (cluster.image.brokers.get(id)?.epoch !== epoch) return null
    return isAwaited(cluster, id) || isAliveIn(cluster)(id) ? id : null
  }
}
