import { type ClusterError, noLeader, partitionKey, type TopicId } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'
import type { ReplicationContext } from '../context.ts'
import type { FollowerSide } from '../follower/follower-side.ts'
import { isInIsrOrElr } from '../isr.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../replica-events.ts'
import type { PartitionName } from '../types.ts'
import type { LostReplicas } from './lost-replicas.ts'
import { UnreadableReplicas } from './unreadable-replicas.ts'

/** A damaged partition is copied anew at most once an hour: if the copy is damaged too, the disk is to blame. */
const copyIntervalMinMs = 3_600_000

/**
 * Replicas in whose log a read has met damaged bytes. Checksums keep such bytes from being served, and other replicas
 * have them whole. So the log is set aside and fetched anew, but only once no election can choose this replica:
 *
 * - A leader serves the rest of its log until another replica that has every committed record leads.
 * - A follower in the ISR or the ELR stops fetching and asks to be taken out of both.
 * - A follower in neither goes on until it is in one, because its leader may be about to take it into the ISR, where an
 *   empty log must not be. One that cannot cut off what its leader lacks would never get there, and begins anew at once.
 * - While no other replica is in sync, or eligible and up, this one is the best there is, and stays. An
 *   unclean election makes it go on without the damaged records.
 *
 * A replica with read errors is repaired in the same way, but only while all other replicas are in
 * sync. Until then it yields leadership and keeps its log, which may have the last readable copy of
 * other records. Replicas with different bad sectors thus take turns to serve the one under repair.
 *
 * Each map has at most one entry per partition of the broker.
 */
export class DamagedReplicas {
  readonly unreadable: UnreadableReplicas
  readonly #context: ReplicationContext
  readonly #lost: LostReplicas
  readonly #followerSide: FollowerSide
  readonly #damaged = new Map<string, PartitionName>()
  /** When each replica last began anew. */
  readonly #setAsideMs = new Map<string, number>()

  constructor(
    context: ReplicationContext,
    lost: LostReplicas,
    followerSide: FollowerSide,
    recovered: (partition: Partition) => void,
  ) {
    this.#context = context
    this.#lost = lost
    this.#followerSide = followerSide
    this.unreadable = new UnreadableReplicas(context, {
      repair: partition => this.handOver(partition),
      hasSuccessor: partition => lost.hasSuccessor(partition.image),
      failOver: ({ topicId, image: { partition, leaderEpoch } }) =>
        lost.giveUp(topicId, partition, {
          isServing: true,
          isWanted: now => now.leaderEpoch === leaderEpoch || this.mustLeave(topicId, now),
        }),
      recovered,
    })
  }

  has(topicId: TopicId, partition: number): boolean {
    return this.#damaged.size > 0 && this.#damaged.has(partitionKey(topicId, partition))
  }

  all(): Iterable<PartitionName> {
    return this.#damaged.values()
  }

  onDamage(partition: Partition, error: ClusterError): void {
    const { topicId, partition: number } = partition
    const key = partitionKey(topicId, number)
    if (partition.failure || this.#damaged.has(key)) return
    if (this.#wasCopiedRecently(key)) return
    this.#damaged.set(key, { topicId, partition: number })
    this.#context.tell({
      kind: 'replica.damaged',
      about: aboutReplica(this.#context.brokerId, partition),
      facts: { reason: 'corrupt', code: error.code },
      details: { role: partition.role, isr: partition.isr, err: error },
    })
    this.handOver(partition)
  }

  #wasCopiedRecently(key: string): boolean {
    const setAsideMs = this.#setAsideMs.get(key) ?? -Infinity
    return this.#context.clock.monotonicMs() < setAsideMs + copyIntervalMinMs
  }

  #isRepairDue(topicId: TopicId, { partition: number, replicas, isr }: PartitionImage): boolean {
    if (this.has(topicId, number)) return true
    const { table, brokerId } = this.#context
    const partition = table.get(topicId, number)
    if (partition === undefined || !this.unreadable.has(partition)) return false
    if (this.#wasCopiedRecently(partitionKey(topicId, number))) return false
    return replicas.every(id => id === brokerId || isr.includes(id))
  }

  /** True if the replica is damaged and in the ISR or the ELR, where others count on its records. */
  mustLeave(topicId: TopicId, image: PartitionImage): boolean {
    return this.#isRepairDue(topicId, image) && isInIsrOrElr(image, this.#context.brokerId)
  }

  /** Gives the replica up if it is in the ISR or the ELR. Called when that may be new, or another one can take over. */
  handOver(partition: Partition): void {
    const { topicId, image } = partition
    if (!this.mustLeave(topicId, image)) return
    this.#followerSide.unfollow(partition)
    this.#lost.giveUp(topicId, image.partition, {
      isServing: true,
      isWanted: now => this.#isRepairDue(topicId, now),
    })
  }

  /** A member of the ELR may be up again, and able to lead. */
  onBrokersChange(): void {
    for (const { topicId, partition: number } of this.#damaged.values()) {
      const partition = this.#context.table.get(topicId, number)
      if (partition?.leading) this.handOver(partition)
    }
  }

  /** True if the log may be set aside: others lead, and this replica neither fetches nor is in the ISR or the ELR. */
  mayBeginAnew(partition: Partition, image: PartitionImage): boolean {
    const { brokerId } = this.#context
    if (!this.#isRepairDue(partition.topicId, image) || partition.following) return false
    const isLedElsewhere = image.leader !== brokerId && image.leader !== noLeader
    return isLedElsewhere && !this.mustLeave(partition.topicId, image)
  }

  /** True if an unclean election has just made this replica the leader, which then goes on without what is damaged. */
  maySalvage(partition: Partition, image: PartitionImage): boolean {
    const { topicId, failure, leaderEpoch } = partition
    if (!image.recovering || image.leaderEpoch === leaderEpoch) return false
    return failure === null ? this.has(topicId, image.partition) : failure.code === 'CORRUPT'
  }

  onSetAside(topicId: TopicId, partition: number): void {
    const key = partitionKey(topicId, partition)
    this.#damaged.delete(key)
    this.#setAsideMs.set(key, this.#context.clock.monotonicMs())
  }

  forget(topicId: TopicId, partition: number): void {
    const key = partitionKey(topicId, partition)
    this.#damaged.delete(key)
    this.#setAsideMs.delete(key)
  }
}
