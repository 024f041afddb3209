import type { NodeId, Offset } from '@trimaran/common'
import type { Image, PartitionImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { NodeView, ReplicaView } from './cluster-view.ts'
import type { RequestedDeletion, CommittedLog, Mirror } from './committed-log.ts'
import type { StoredBatch } from './stored-batch.ts'
import { violated } from './violation.ts'

/**
 * P14: a log starts at offset 0 until records are deleted or expire. Records removed from the start
 * must be committed, and covered by a DeleteRecords request or by retention according to the
 * replica's own clock and topic configs. The log start offset never decreases while a replica runs.
 */
export class LogStarts {
  /** Batches that retention has deleted. */
  retained = 0

  /** Checks a log start offset that has changed since the last check. */
  moved(mirror: Mirror, node: NodeView, replica: ReplicaView): void {
    const { log } = mirror
    const { logStartOffset } = replica.log
    const at = `node ${mirror.nodeId}: ${log.name} starts at ${logStartOffset}`
    if (logStartOffset < mirror.start)
      violated('P14', `${at}, but previously started at ${mirror.start}`)
    if (logStartOffset > log.end) violated('P14', `${at}, beyond the committed offset ${log.end}`)
    mirror.start = logStartOffset
    // The tier has these records. TierChecker checks the start offset that includes it.
    if (logStartOffset <= log.tieredEnd) return
    // A coordinator replica that lost its oldest segments must refetch them before it is electable.
    const isErased = logStartOffset > log.mayBeginAt && logStartOffset <= mirror.erasedBelow
    if (isErased) return
    if (logStartOffset > log.mayBeginAt) this.#checkRetention(log, node, replica)
    log.begin = Math.max(log.begin, logStartOffset)
  }

  /** Checks each committed batch once: after one replica expires it, all replicas may. */
  #checkRetention(log: CommittedLog, node: NodeView, replica: ReplicaView): void {
    const { retentionMs, retentionBytes, cleanupDelete } = replica.log.config
    const from = log.indexOf(log.mayBeginAt)
    const end = log.indexOf(replica.log.logStartOffset)
    // The log size remaining when a batch was deleted. The oldest batches are deleted first, so
    // later batches still counted even if they expired in the same pass.
    let leftBytes = replica.log.sizeBytes
    for (let at = end - 1; at >= from; at--) {
      const batch = log.batches[at] as StoredBatch
      const isExcess = retentionBytes >= 0 && leftBytes >= retentionBytes
      leftBytes += batch.sizeBytes
      const ageMs = node.wallMs - batch.maxTimestampMs
      const isExpired = retentionMs >= 0 && ageMs > retentionMs
      this.retained++
      if (cleanupDelete && (isExpired || isExcess)) continue
      // Compaction may have removed the batch before, and its segment may have expired without it.
      if (batch.keyed.length > 0 && batch.keyed.every(({ offset }) => log.mayLack(offset))) continue
      violated(
        'P14',
        `node ${node.id}: ${log.name}@${batch.baseOffset} was deleted at age ${ageMs} ms (retention.ms ${retentionMs}) ` +
          `with ${leftBytes - batch.sizeBytes} bytes left (retention.bytes ${retentionBytes}), and deletion was allowed only below ${log.mayBeginAt}`,
      )
    }
  }
}

/**
 * True if nothing was deleted. After any other error the leader may have deleted its own records,
 * as in Kafka: the followers were too slow, or the leader resigned while it waited for them.
 */
export const isRejection = (errorCode: number): boolean =>
  errorCode === errorCodes.OFFSET_OUT_OF_RANGE ||
  errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION

/** Checks one DeleteRecords request, from the moment it is sent. */
export class Deletion {
  readonly #log: CommittedLog
  readonly #look: () => Cluster
  readonly #requested: RequestedDeletion
  readonly #to: NodeId
  readonly #before: PartitionImage | undefined
  /** The incarnations of the ISR members when the request was sent. */
  readonly #incarnations = new Map<NodeId, number>()

  /**
   * An `offset` of -1 means the high watermark when the request reaches the leader, which is not
   * yet known.
   */
  constructor(
    log: CommittedLog,
    look: () => Cluster,
    { offset, to }: { readonly offset: Offset; readonly to: NodeId },
  ) {
    this.#log = log
    this.#to = to
    this.#look = look
    this.#requested = { below: offset < 0 ? Infinity : offset }
    log.requestedDeletions.add(this.#requested)
    this.#before = this.#image()
    for (const id of this.#before?.isr ?? []) {
      const node = look().nodes.get(id)
      if (node !== undefined) this.#incarnations.set(id, node.incarnation)
    }
  }

  /** Checks the response. Null means there was none, and the request may still take effect. */
  ended(reported: { readonly errorCode: number; readonly lowWatermark: Offset } | null): void {
    if (reported === null) return
    const { errorCode, lowWatermark } = reported
    if (errorCode === errorCodes.NONE) this.#acknowledged(lowWatermark)
    else if (isRejection(errorCode)) this.#log.requestedDeletions.delete(this.#requested)
    else this.#requested.below = Math.min(this.#requested.below, this.#log.end)
  }

  /**
   * All live replicas must start at or above the low watermark (KIP-107). Checks the replicas that
   * stayed in the ISR without restarting.
   */
  #acknowledged(lowWatermark: Offset): void {
    const log = this.#log
    const { below } = this.#requested
    if (below !== Infinity && lowWatermark < below)
      violated(
        'P14',
        `${log.name} was deleted up to ${below}, but its low watermark is ${lowWatermark}`,
      )
    if (lowWatermark > log.end)
      violated(
        'P14',
        `${log.name} was deleted up to ${lowWatermark}, beyond the committed offset ${log.end}`,
      )
    this.#requested.below = Math.min(below, lowWatermark)
    const image = this.#image()
    if (image === undefined || image.partitionEpoch !== this.#before?.partitionEpoch) return
    // As in Kafka, a deposed leader does not know the current ISR.
    if (image.leader !== this.#to) return
    for (const id of image.isr) {
      const node = this.#look().nodes.get(id)
      if (node === undefined || this.#incarnations.get(id) !== node.incarnation) continue
      const replica = node.replica(log.topicId, log.partition)
      if (replica === undefined || replica.failure !== null) continue
      if (replica.logStartOffset >= lowWatermark) continue
      violated(
        'P14',
        `${log.name} was deleted up to ${lowWatermark}, but ISR member ${id} starts at ${replica.logStartOffset}`,
      )
    }
  }

  #image(): PartitionImage | undefined {
    const { topicId, partition } = this.#log
    return this.#look().image.topicsById.get(topicId)?.partitions[partition]
  }
}

export interface Cluster {
  readonly image: Image
  readonly nodes: ReadonlyMap<NodeId, NodeView>
}
