import { ClusterError, noLeader, type TopicId, type NewEvent } from '@trimaran/common'
import type { DamagedLog, LogDirectory, Loss } from '@trimaran/log'
import type { PartitionImage } from '@trimaran/metadata'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../replica-events.ts'
import type { LackingReplica, PartitionName } from '../types.ts'
import { reportMissingPrefix } from './deleted-prefixes.ts'

/**
 * Replicas that have less than they had before the broker started. The registration has named them, so they are in no
 * ISR or ELR, or are in doubt as its last member. Such a replica leads only if the controller has found no copy with
 * more, or by an unclean election. Until some replica leads, the loss is kept and reported.
 */
export class MissingRecords {
  readonly #context: ReplicationContext
  readonly #logs: LogDirectory

  constructor(context: ReplicationContext, logs: LogDirectory) {
    this.#context = context
    this.#logs = logs
  }

  /** Forgets the losses of partitions that are not on this broker: their directories are gone on purpose. */
  forgetOthers(isHosted: (topicId: TopicId, partition: number) => boolean): void {
    const { topicsByName } = this.#context.table.image
    for (const loss of Array.from(this.#logs.losses())) {
      const topicId = loss.topicId ?? topicsByName.get(loss.topicName)?.id
      if (topicId === undefined || !isHosted(topicId, loss.partition)) this.#logs.acceptLoss(loss)
    }
  }

  onHosted(partition: Partition): void {
    reportMissingPrefix(this.#context, partition)
    const loss = this.#logs.lossOf(partition.log)
    if (loss === undefined) return
    const reason = loss.logEndOffset === null ? 'missingDirectory' : 'missingEnd'
    const facts = { reason, code: null } as const
    this.#context.tell({ kind: 'replica.damaged', facts, ...this.#placeOf(partition, loss) })
  }

  /** With a leader elsewhere, the replica is one that is behind, like any other. */
  onFollow(partition: Partition): void {
    const loss = this.#logs.lossOf(partition.log)
    if (loss !== undefined && partition.leader !== noLeader) this.#logs.acceptLoss(loss)
  }

  /**
   * The replica is about to lead. Returns true if its log has changed. After a loss of power that the other replicas
   * have shared, it goes on at its end as in Kafka. Otherwise it leaves out the offsets that it has lost.
   */
  beforeLead(partition: Partition, image: PartitionImage): boolean {
    const loss = this.#logs.lossOf(partition.log)
    if (loss === undefined) return false
    this.#context.tell({
      kind: 'replica.salvaged',
      facts: { reason: 'missing' },
      cost: { lostRecords: Math.max(0, loss.formerEndOffset - partition.logEndOffset) },
      ...this.#placeOf(partition, loss),
    })
    const hasOtherReplicas = image.replicas.length > 1
    const terms = {
      leaderEpoch: image.leaderEpoch,
      nowWallMs: this.#context.clock.wallMs(),
      hasOtherReplicas,
    }
    try {
      if (hasOtherReplicas && loss.isOfUnsyncedTail) this.#logs.acceptLoss(loss)
      else this.#logs.resumeAfterLoss(partition.log, terms)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#context.takeOffline(partition, error)
    }
    partition.clampHighWatermark()
    return true
  }

  /** Returns true if the controller has elected this replica although it knew of the damage. */
  maySalvage({ remains }: DamagedLog, image: PartitionImage): boolean {
    const isAlone = image.leader === this.#context.brokerId && image.isr.length === 1
    return isAlone && (image.recovering || !remains.gaps.needsUncleanElection)
  }

  /** Gives up the damaged records of a log. `onWhole` is called when the log is open again. */
  salvage(topicId: TopicId, image: PartitionImage, onWhole: () => void): void {
    this.#logs.salvage(topicId, image.partition, image.leaderEpoch).then(
      isWhole => isWhole && onWhole(),
      (error: unknown) => {
        // A failure of the disk shows in `logs.failed`, which stops the node.
        if (!(error instanceof ClusterError)) throw error
      },
    )
  }

  /** Returns the replicas that lack records. `damaged` are the open ones in which a read has met damage. */
  all(damaged: Iterable<PartitionName>, unreadable: readonly Partition[]): LackingReplica[] {
    const { table } = this.#context
    const lacking = Array.from(this.#logs.damaged(), describeDamaged)
    for (const open of unreadable)
      lacking.push({ ...describeOpen(open, 1, true), isUnreadable: true })
    for (const { topicId, partition } of damaged) {
      const open = table.get(topicId, partition)
      if (open) lacking.push(describeOpen(open, 1, true))
    }
    for (const { topicId, topicName, partition, formerEndOffset } of this.#logs.losses()) {
      const open = table.get(
        topicId ?? table.image.topicsByName.get(topicName)?.id ?? '',
        partition,
      )
      if (open) lacking.push(describeOpen(open, formerEndOffset - open.logEndOffset, false))
    }
    return lacking
  }

  #placeOf(partition: Partition, loss: Loss): Pick<NewEvent, 'about' | 'details'> {
    const { directory, logEndOffset } = partition.log
    const { formerEndOffset, isOfUnsyncedTail } = loss
    return {
      about: aboutReplica(this.#context.brokerId, partition),
      details: { directory, logEndOffset, formerEndOffset, isOfUnsyncedTail },
    }
  }
}

function describeOpen(
  partition: Partition,
  missingCount: number,
  isDamaged: boolean,
): LackingReplica {
  const { topicId, topicName, sizeBytes, logStartOffset, logEndOffset } = partition
  const extent = { sizeBytes, logStartOffset, logEndOffset }
  return { topicId, topicName, partition: partition.partition, ...extent, missingCount, isDamaged }
}

function describeDamaged({ topicId, topicName, partition, ...log }: DamagedLog): LackingReplica {
  const { files, gaps, logStartOffset, logEndOffset } = log.remains
  return {
    topicId,
    topicName,
    partition,
    sizeBytes: files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    logStartOffset,
    logEndOffset,
    missingCount: Math.max(1, gaps.offsetCount + log.formerEndOffset - logEndOffset),
    isDamaged: true,
  }
}
