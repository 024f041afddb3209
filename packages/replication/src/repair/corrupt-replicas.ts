import { type ClusterError, noLeader, partitionKey, type TopicId } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'
import type { ReplicationContext } from '../context.ts'
import type { FollowerSide } from '../follower/follower-side.ts'
import { isInIsrOrElr } from '../isr.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../replica-events.ts'
import type { PartitionName } from '../types.ts'
import type { IsrRemovals } from './isr-removals.ts'
import { UnreadableReplicas } from './unreadable-replicas.ts'

/** A corrupt replica is rebuilt at most once an hour. Repeated corruption points to a bad disk. */
const rebuildIntervalMinMs = 3_600_000

const deferralAdvice = {
  minIsr:
    'acks=all would fail while the log is replicated again. To start the repair, add a replica ' +
    'or temporarily lower min.insync.replicas.',
  space: 'its disk has no space for a second copy. Free up space or enlarge the volume.',
}

/**
 * Repairs replicas in which a read found corruption. Checksums prevent corrupt bytes from being
 * served, and the other replicas have intact data. The log is therefore quarantined and replicated
 * again, but only once this replica cannot be elected:
 *
 * - A leader serves the rest of its log until a replica with all committed records takes over.
 * - A follower in the ISR or ELR stops fetching and asks the controller to remove it from both.
 * - A follower in neither keeps fetching until it joins one, because its leader may be about to add
 *   it to the ISR, which must never contain an empty log. A follower that cannot truncate its
 *   diverged records would never join, so it is rebuilt immediately.
 * - If no other replica is in sync, or eligible and alive, this one is kept as the best available.
 *   An unclean election lets it continue without the corrupt records.
 *
 * A replica with read errors is repaired in the same way, but only while all other replicas are in
 * sync. Until then it yields leadership and keeps its log, which may have the last readable copy of
 * other records. Replicas with different bad sectors thus take turns to serve the one under repair.
 * The repair also waits while it would fill the disk or take the ISR below `min.insync.replicas`.
 *
 * Each map has at most one entry per partition of the broker.
 */
export class CorruptReplicas {
  readonly unreadable: UnreadableReplicas
  readonly #context: ReplicationContext
  readonly #isrRemovals: IsrRemovals
  readonly #followerSide: FollowerSide
  readonly #corrupt = new Map<string, PartitionName>()
  /** When each replica was last quarantined and rebuilt. */
  readonly #quarantinedMs = new Map<string, number>()
  /** The final sizes of the rebuilds in progress, which compete for free space. */
  readonly #rebuilds = new Map<string, PartitionName & { readonly sizeBytes: number }>()

  constructor(
    context: ReplicationContext,
    isrRemovals: IsrRemovals,
    followerSide: FollowerSide,
    resume: (partition: Partition) => void,
  ) {
    this.#context = context
    this.#isrRemovals = isrRemovals
    this.#followerSide = followerSide
    this.unreadable = new UnreadableReplicas(context, {
      repair: partition => {
        if (this.mustLeaveIsr(partition.topicId, partition.image)) this.leaveIsrIfNeeded(partition)
        // The follower has stopped fetching for a repair that has since been deferred.
        else if (partition.role === 'offline' && partition.leader !== noLeader) resume(partition)
      },
      hasSuccessor: partition => isrRemovals.hasSuccessor(partition.topicId, partition.image),
      failOver: ({ topicId, image: { partition, leaderEpoch } }) =>
        isrRemovals.leaveIsr(topicId, partition, {
          isServing: true,
          isStillNeeded: latestImage =>
            latestImage.leaderEpoch === leaderEpoch || this.mustLeaveIsr(topicId, latestImage),
        }),
      recovered: resume,
    })
  }

  has(topicId: TopicId, partition: number): boolean {
    return this.#corrupt.size > 0 && this.#corrupt.has(partitionKey(topicId, partition))
  }

  all(): Iterable<PartitionName> {
    return this.#corrupt.values()
  }

  onCorruption(partition: Partition, error: ClusterError): void {
    const { topicId, partition: index } = partition
    const key = partitionKey(topicId, index)
    if (partition.failure || this.#corrupt.has(key)) return
    if (this.#wasRebuiltRecently(key)) return
    this.#corrupt.set(key, { topicId, partition: index })
    this.#context.emit({
      kind: 'replica.damaged',
      about: aboutReplica(this.#context.brokerId, partition),
      facts: { reason: 'corrupt', code: error.code },
      details: { role: partition.role, isr: partition.isr, err: error },
    })
    this.leaveIsrIfNeeded(partition)
  }

  #wasRebuiltRecently(key: string): boolean {
    const quarantinedMs = this.#quarantinedMs.get(key) ?? -Infinity
    return this.#context.clock.monotonicMs() < quarantinedMs + rebuildIntervalMinMs
  }

  #shouldRepair(topicId: TopicId, { partition: index, replicas, isr }: PartitionImage): boolean {
    if (this.has(topicId, index)) return true
    const { table, brokerId } = this.#context
    const partition = table.get(topicId, index)
    if (partition === undefined || !this.unreadable.needsRepair(partition)) return false
    if (this.#deferralReason(partition, replicas.length) !== null) return false
    if (this.#wasRebuiltRecently(partitionKey(topicId, index))) return false
    return replicas.every(id => id === brokerId || isr.includes(id))
  }

  #deferralReason(partition: Partition, replicaCount: number): keyof typeof deferralAdvice | null {
    if (replicaCount <= partition.config.minInsyncReplicas) return 'minIsr'
    const { diskCapacity: diskSpace, logDirectory } = partition.log
    // Use the same space limit as compaction, so that the copy cannot fill the disk and make the
    // node reject producers.
    const spareBytes =
      diskSpace.availableBytesFor('compaction') - this.#bytesLeftToCopy(logDirectory)
    return diskSpace.state === 'hasRoom' && partition.sizeBytes <= spareBytes ? null : 'space'
  }

  #bytesLeftToCopy(logDirectory: string): number {
    const { table, brokerId } = this.#context
    let bytes = 0
    for (const [key, { topicId, partition, sizeBytes }] of this.#rebuilds) {
      const replica = table.get(topicId, partition)
      if (replica === undefined || replica.isr.includes(brokerId)) this.#rebuilds.delete(key)
      else if (replica.log.logDirectory === logDirectory)
        bytes += Math.max(0, sizeBytes - replica.sizeBytes)
    }
    return bytes
  }

  reserveSpaceFor({ topicId, partition, sizeBytes }: Partition): void {
    this.#rebuilds.set(partitionKey(topicId, partition), { topicId, partition, sizeBytes })
  }

  get warnings(): string[] {
    const reasons = this.unreadable
      .all()
      .filter(each => each.replicas.length > 1 && this.unreadable.needsRepair(each))
      .flatMap(each => this.#deferralReason(each, each.replicas.length) ?? [])
    const deferrals = [...new Set(reasons)].map(
      reason =>
        `Node ${this.#context.brokerId} defers the repair of an unreadable replica, because ` +
        deferralAdvice[reason],
    )
    return [...this.unreadable.warnings, ...deferrals]
  }

  /** True if the replica needs repair and is in the ISR or ELR, where its records are relied on. */
  mustLeaveIsr(topicId: TopicId, image: PartitionImage): boolean {
    return this.#shouldRepair(topicId, image) && isInIsrOrElr(image, this.#context.brokerId)
  }

  /**
   * Asks to leave the ISR and ELR if necessary. Called when the replica may have joined them, or
   * another replica can take over.
   */
  leaveIsrIfNeeded(partition: Partition): void {
    const { topicId, image } = partition
    if (!this.mustLeaveIsr(topicId, image)) return
    this.#followerSide.unfollow(partition)
    this.#isrRemovals.leaveIsr(topicId, image.partition, {
      isServing: true,
      isStillNeeded: latestImage => this.#shouldRepair(topicId, latestImage),
    })
  }

  /**
   * Retries the failover of corrupt leaders, since an ELR member may have restarted and be able to
   * lead.
   */
  onBrokersChange(): void {
    for (const { topicId, partition: index } of this.#corrupt.values()) {
      const partition = this.#context.table.get(topicId, index)
      if (partition?.leading) this.leaveIsrIfNeeded(partition)
    }
  }

  /**
   * True if the log may be quarantined: another broker leads, and this replica is not fetching and
   * is in neither the ISR nor the ELR.
   */
  mayRebuild(partition: Partition, image: PartitionImage): boolean {
    const { brokerId } = this.#context
    if (!this.#shouldRepair(partition.topicId, image) || partition.following) return false
    const hasOtherLeader = image.leader !== brokerId && image.leader !== noLeader
    return hasOtherLeader && !this.mustLeaveIsr(partition.topicId, image)
  }

  /**
   * True if this replica has just won an unclean election and may salvage its log, which means to
   * continue without its corrupt records.
   */
  maySalvage(partition: Partition, image: PartitionImage): boolean {
    const { topicId, failure, leaderEpoch } = partition
    if (!image.recovering || image.leaderEpoch === leaderEpoch) return false
    return failure === null ? this.has(topicId, image.partition) : failure.code === 'CORRUPT'
  }

  onQuarantined(topicId: TopicId, partition: number): void {
    const key = partitionKey(topicId, partition)
    this.#corrupt.delete(key)
    this.#quarantinedMs.set(key, this.#context.clock.monotonicMs())
  }

  forget(topicId: TopicId, partition: number): void {
    const key = partitionKey(topicId, partition)
    this.#corrupt.delete(key)
    this.#quarantinedMs.delete(key)
    this.#rebuilds.delete(key)
  }
}
