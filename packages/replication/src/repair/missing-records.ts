import { ClusterError, type TopicId, type NewEvent } from '@trimaran/common'
import type { CorruptLog, BrokerLogs, DataLoss } from '@trimaran/log'
import { mayResumeCopy, type PartitionImage } from '@trimaran/metadata'
import type { Services } from '../services.ts'
import { roleIn } from '../isr.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../reporting/replica-events.ts'
import type { IncompleteReplica } from '../types.ts'
import { decide } from './decision-table.ts'
import { reportMissingPrefix } from './deleted-prefixes.ts'

type Context = Services<
  'brokerId' | 'clock' | 'emit' | 'jbod' | 'missingPrefixes' | 'table' | 'takeOffline'
>

/**
 * Tracks replicas that lost records while the broker was down. The broker's registration lists
 * them, so they are removed from the ISR and ELR, or, if they were the last member, recorded by the
 * controller as possibly incomplete. Such a replica leads only if the controller finds no more
 * complete replica, or after an unclean election. The record of the loss is kept and reported until
 * the partition has a leader.
 */
export class MissingRecords {
  readonly #context: Context
  readonly #logs: BrokerLogs

  constructor(context: Context, logs: BrokerLogs) {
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
   * Resolves a recorded loss before the replica takes its role. Returns true if it leads anyway.
   */
  beforeRole(partition: Partition, image: PartitionImage): boolean {
    const role = roleIn(image, this.#context.brokerId)
    if (role !== 'leaderless') this.#context.jbod?.onLeaderKnown(partition)
    const loss = this.#logs.lossOf(partition.log)
    if (loss === undefined) return false
    const { action } = decide({ fault: 'missingTail', role })
    if (action === 'catchUp') this.#logs.acceptLoss(loss)
    else if (action === 'salvage') this.#leadDespite(loss, partition, image)
    return action === 'salvage'
  }

  /**
   * After a power loss shared with the other replicas, the leader continues at its log end, as in
   * Kafka. Otherwise it skips the lost offsets instead of reusing them, because consumers that had
   * read that far would miss the new records. A mirror never skips them: its log end is where the
   * copy resumes, with the same records.
   */
  #leadDespite(loss: DataLoss, partition: Partition, image: PartitionImage): void {
    const lostRecords = Math.max(0, loss.previousEndOffset - partition.logEndOffset)
    this.#context.emit({
      kind: 'replica.salvaged',
      facts: { reason: 'missing' },
      // An announced first write does not show how many records there were, if any.
      cost: loss.isFirstWritePending ? {} : { lostRecords },
      ...this.#lossEventFields(partition, loss),
    })
    const hasOtherReplicas = image.replicas.length > 1
    const options = {
      leaderEpoch: image.leaderEpoch,
      nowWallMs: this.#context.clock.wallMs(),
      hasOtherReplicas,
    }
    const topic = this.#context.table.image.topicsById.get(partition.topicId)
    const reusesOffsets = mayResumeCopy(topic) || (hasOtherReplicas && loss.isUnsyncedTailLoss)
    try {
      if (reusesOffsets) this.#logs.acceptLoss(loss)
      else this.#logs.resumeAfterLoss(partition.log, options)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#context.takeOffline(partition, error)
    }
    partition.clampHighWatermark()
  }

  /** Returns the replicas with missing records, including those of `unhealthy` that are damaged. */
  all(unhealthy: readonly Partition[]): IncompleteReplica[] {
    const { table } = this.#context
    const incomplete = Array.from(this.#logs.corruptLogs(), describeCorruptLog)
    for (const replica of unhealthy) {
      const { health } = replica
      if (health.kind === 'failed' && !health.isCorrupt) continue
      const isUnreadable = health.kind === 'unreadable' || health.kind === 'deletedPrefix'
      incomplete.push({ ...describeOpenReplica(replica, 1, true), isUnreadable })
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
