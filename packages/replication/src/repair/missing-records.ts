import { ClusterError, noLeader, type TopicId, type NewEvent } from '@trimaran/common'
import type { CorruptLog, BrokerLogs, DataLoss } from '@trimaran/log'
import type { PartitionImage } from '@trimaran/metadata'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../replica-events.ts'
import type { IncompleteReplica, PartitionName } from '../types.ts'
import { reportMissingPrefix } from './deleted-prefixes.ts'

/**
 * Tracks replicas that lost records while the broker was down. The broker's registration lists
 * them, so they are removed from the ISR and ELR, or, if they were the last member, recorded by the
 * controller as possibly incomplete. Such a replica leads only if the controller finds no more
 * complete replica, or after an unclean election. The record of the loss is kept and reported until
 * the partition has a leader.
 */
export class MissingRecords {
  readonly #context: ReplicationContext
  readonly #logs: BrokerLogs

  constructor(context: ReplicationContext, logs: BrokerLogs) {
    this.#context = context
    this.#logs = logs
  }

  /**
   * Discards the losses of partitions no longer assigned to this broker, whose directories were
   * removed on purpose.
   */
  forgetUnassigned(isHosted: (topicId: TopicId, partition: number) => boolean): void {
    const { topicsByName } = this.#context.table.image
    for (const loss of Array.from(this.#logs.losses())) {
      const topicId = loss.topicId ?? topicsByName.get(loss.topicName)?.id
      if (topicId === undefined || !isHosted(topicId, loss.partition)) this.#logs.acceptLoss(loss)
    }
  }

  onHosted(partition: Partition): void {
    // A missing prefix means that the log's oldest segment files were deleted manually.
    reportMissingPrefix(this.#context, partition)
    const loss = this.#logs.lossOf(partition.log)
    if (loss === undefined) return
    const reason = loss.logEndOffset === null ? 'missingDirectory' : 'missingEnd'
    const facts = { reason, code: null } as const
    this.#context.emit({
      kind: 'replica.damaged',
      facts,
      ...this.#lossEventFields(partition, loss),
    })
  }

  /**
   * Discards the recorded loss once another broker leads, since this is then an ordinary lagging
   * replica.
   */
  onFollow(partition: Partition): void {
    if (partition.leader !== noLeader) this.#context.jbod?.onLeaderKnown(partition)
    const loss = this.#logs.lossOf(partition.log)
    if (loss !== undefined && partition.leader !== noLeader) this.#logs.acceptLoss(loss)
  }

  /**
   * Prepares the replica to lead, and returns true if its log has changed. After a power loss
   * shared with the other replicas, it continues at its log end, as in Kafka. Otherwise it skips
   * the lost offsets instead of reusing them, because consumers that had read that far would miss
   * the new records.
   */
  beforeLead(partition: Partition, image: PartitionImage): boolean {
    this.#context.jbod?.onLeaderKnown(partition)
    const loss = this.#logs.lossOf(partition.log)
    if (loss === undefined) return false
    this.#context.emit({
      kind: 'replica.salvaged',
      facts: { reason: 'missing' },
      cost: { lostRecords: Math.max(0, loss.previousEndOffset - partition.logEndOffset) },
      ...this.#lossEventFields(partition, loss),
    })
    const hasOtherReplicas = image.replicas.length > 1
    const options = {
      leaderEpoch: image.leaderEpoch,
      nowWallMs: this.#context.clock.wallMs(),
      hasOtherReplicas,
    }
    try {
      if (hasOtherReplicas && loss.isUnsyncedTailLoss) this.#logs.acceptLoss(loss)
      else this.#logs.resumeAfterLoss(partition.log, options)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#context.takeOffline(partition, error)
    }
    partition.clampHighWatermark()
    return true
  }

  /** Returns true if the controller elected this replica despite the reported corruption. */
  maySalvage({ readableState }: CorruptLog, image: PartitionImage): boolean {
    const isAlone = image.leader === this.#context.brokerId && image.isr.length === 1
    const { gaps } = readableState
    return isAlone && gaps !== null && (image.recovering || !gaps.needsUncleanElection)
  }

  /** Discards a log's corrupt records. `onReopened` is called once the log is open again. */
  salvage(topicId: TopicId, image: PartitionImage, onReopened: () => void): void {
    this.#logs.salvage(topicId, image.partition, image.leaderEpoch).then(
      isIntact => isIntact && onReopened(),
      (error: unknown) => {
        // A disk failure is reported through `logs.failed`, which stops the node.
        if (!(error instanceof ClusterError)) throw error
      },
    )
  }

  /**
   * Returns the replicas with missing records. `corrupt` lists the open replicas in which a read
   * found corruption.
   */
  all(corrupt: Iterable<PartitionName>, unreadable: readonly Partition[]): IncompleteReplica[] {
    const { table } = this.#context
    const incomplete = Array.from(this.#logs.corruptLogs(), describeCorruptLog)
    for (const replica of unreadable)
      incomplete.push({ ...describeOpenReplica(replica, 1, true), isUnreadable: true })
    for (const { topicId, partition } of corrupt) {
      const replica = table.get(topicId, partition)
      if (replica) incomplete.push(describeOpenReplica(replica, 1, true))
    }
    for (const { topicId, topicName, partition, previousEndOffset } of this.#logs.losses()) {
      const replica = table.get(
        topicId ?? table.image.topicsByName.get(topicName)?.id ?? '',
        partition,
      )
      if (replica)
        incomplete.push(
          describeOpenReplica(replica, previousEndOffset - replica.logEndOffset, false),
        )
    }
    return incomplete
  }

  #lossEventFields(partition: Partition, loss: DataLoss): Pick<NewEvent, 'about' | 'details'> {
    const { directory, logEndOffset } = partition.log
    const { previousEndOffset, isUnsyncedTailLoss } = loss
    return {
      about: aboutReplica(this.#context.brokerId, partition),
      // These become log fields, whose names are a released interface.
      details: {
        directory,
        logEndOffset,
        formerEndOffset: previousEndOffset,
        isOfUnsyncedTail: isUnsyncedTailLoss,
      },
    }
  }
}

function describeOpenReplica(
  partition: Partition,
  missingCount: number,
  isCorrupt: boolean,
): IncompleteReplica {
  const { topicId, topicName, sizeBytes, logStartOffset, logEndOffset } = partition
  const extent = { sizeBytes, logStartOffset, logEndOffset }
  return {
    topicId,
    topicName,
    partition: partition.partition,
    ...extent,
    missingCount,
    isCorrupt,
  }
}

function describeCorruptLog({
  topicId,
  topicName,
  partition,
  ...log
}: CorruptLog): IncompleteReplica {
  const { files, gaps, logStartOffset, logEndOffset } = log.readableState
  return {
    topicId,
    topicName,
    partition,
    sizeBytes: files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    logStartOffset,
    logEndOffset,
    missingCount: Math.max(1, (gaps?.offsetCount ?? 0) + log.previousEndOffset - logEndOffset),
    isCorrupt: true,
  }
}
