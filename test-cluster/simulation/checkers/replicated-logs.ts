import {
  TopicPartitionMap,
  ClusterError,
  type NodeId,
  type Offset,
  type TopicId,
} from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { effectiveMinIsr } from '@trimaran/metadata/min-isr'
import { batchSizeBytes, type DecodedRecord, readBatchHeader } from '@trimaran/protocol'
import type { NodeView, ReplicaView } from './cluster-view.ts'
import { CommittedLog, type LogWatch, Mirror, noIncarnation } from './committed-log.ts'
import { deadLetterTopic } from './groups/records.ts'
import type { StoredBatch } from './stored-batch.ts'
import { checkRemains, noteExpired } from './compacted-replicas.ts'
import { LogStarts } from './log-starts.ts'
import { violated } from './violation.ts'

const scanBytes = 1024 * 1024

/**
 * Mirrors every replica's log, batch by batch, and derives the committed log from them.
 *
 * - P5: only a leader with enough in-sync replicas commits, and no high watermark exceeds the
 *   committed offset.
 * - P7: replicas are identical below their high watermarks.
 * - P8: a replica never truncates below its own high watermark.
 * - P12: see CommittedLog.
 */
export class ReplicatedLogs {
  readonly logs = new TopicPartitionMap<CommittedLog>()
  /** Partitions whose ISR has to be checked again: see isr-completeness.ts. */
  readonly changed = new Set<CommittedLog>()
  readonly starts = new LogStarts()
  truncations = 0
  /** Called when a leader commits records, with the size of its ISR. */
  onCommit: ((replica: ReplicaView, inSyncCount: number) => void) | null = null
  /** Called for each batch that a replica has written to its files. */
  onStored: ((mirror: Mirror, batch: StoredBatch) => void) | null = null
  /** The checkers of coordinators, in a cluster with transactions or the new types of groups. */
  readonly watches: LogWatch[] = []
  /** Counts logs with offset gaps, for the coverage points in coverage-points.ts. */
  readonly gaps = { opened: 0, copied: 0, copiedWithoutCompaction: 0 }
  /** Avoids the lookup by partition, which would dominate the cost of each check. */
  readonly #mirrorOfReplica = new WeakMap<ReplicaView, Mirror>()
  readonly #readValue: (record: DecodedRecord) => number
  readonly #compacts: boolean
  readonly #minIsr: (image: Image, topicName: string) => number
  readonly #compactedTopics = new Set<TopicId>()

  /** `compacts` is true if cleaners run in this cluster. */
  constructor(
    readValue: (record: DecodedRecord) => number,
    compacts: boolean,
    minIsr: (image: Image, topicName: string) => number,
  ) {
    this.#minIsr = minIsr
    this.#readValue = readValue
    this.#compacts = compacts
  }

  /** The topic has cleanup.policy=compact: from now on records may be missing in its logs. */
  compacted(topicId: TopicId): void {
    if (this.#compactedTopics.has(topicId)) return
    this.#compactedTopics.add(topicId)
    for (const log of this.logs.values()) if (log.topicId === topicId) log.isCompacted = true
  }

  log(topicId: TopicId, partition: number): CommittedLog | undefined {
    return this.logs.get(topicId, partition)
  }

  mirror(nodeId: NodeId, topicId: TopicId, partition: number): Mirror | undefined {
    return this.log(topicId, partition)?.mirrors.get(nodeId)
  }

  /**
   * Called before an operator deletes a stopped replica's segments below `offset`. Returns false if
   * they may hold uncommitted records. User topics do not refetch them, so later faults may destroy
   * the other copies. The `delete-prefixes` disaster checks that the cluster itself keeps them.
   */
  erasePrefix(nodeId: NodeId, topicId: TopicId, partition: number, offset: Offset): boolean {
    const mirror = this.mirror(nodeId, topicId, partition)
    if (mirror === undefined || offset > mirror.highWatermark) return false
    mirror.erasedBelow = Math.max(mirror.erasedBelow, offset)
    mirror.log.erasedPrefixEnds.add(offset)
    if (!mirror.log.name.startsWith('__') && offset > mirror.log.tieredEnd)
      mirror.log.requestedDeletions.add({ below: offset })
    return true
  }

  /** A compacted segment has replaced others in the node's log in this directory. */
  cleaned(node: NodeView, directory: string): void {
    for (const replica of node.replicas()) {
      const mirror = this.#mirrorOfReplica.get(replica)
      // A corrupt log is not reread, because the read would reveal the corruption to the node.
      if (replica.log.directory === directory && mirror?.isRotten === false) mirror.isCleaned = true
    }
  }

  #noteGaps(mirror: Mirror, replica: ReplicaView, isOpened: boolean): void {
    mirror.hasGaps = true
    if (isOpened) this.gaps.opened++
    else if (mirror.before === null) {
      this.gaps.copied++
      if (!replica.log.config.cleanupCompact) this.gaps.copiedWithoutCompaction++
    }
  }

  look(node: NodeView): void {
    const { incarnation } = node
    for (const replica of node.replicas()) {
      const mirror = this.#mirrorOf(node, replica)
      const isRefetching =
        replica.log.logStartOffset < mirror.start &&
        (mirror.start <= Math.max(mirror.erasedBelow, mirror.log.disabledTieredEnd) ||
          mirror.start === mirror.inheritedErasedEnd ||
          isReplacingUnverifiedLog(mirror, node, replica))
      if (mirror.incarnation !== incarnation || isRefetching) this.#restarted(mirror, node, replica)
      this.#update(mirror, node, replica)
      mirror.leading = replica.leading
      if (mirror.isrState !== replica.leading?.isrState) this.changed.add(mirror.log)
      mirror.isrState = replica.leading?.isrState
      mirror.logDirectory = replica.log.logDirectory
    }
  }

  #update(mirror: Mirror, node: NodeView, replica: ReplicaView): void {
    const { logEndOffset, highWatermark } = replica
    const { logStartOffset } = replica.log
    const { log } = mirror
    // If one event both commits records and deletes them (or records they supersede), process the
    // commit first.
    const isCommittedFirst =
      highWatermark > log.end &&
      highWatermark <= mirror.end &&
      logStartOffset > Math.min(log.end, log.mayBeginAt)
    if (isCommittedFirst && replica.failure === null) this.#moved(mirror, node, replica)
    if (logStartOffset !== mirror.start) this.#begins(mirror, node, replica)
    const isSame = logEndOffset === mirror.end && highWatermark === mirror.highWatermark
    if (isSame && !mirror.isCleaned && mirror.unwritten.length === 0) return
    if (replica.failure !== null) return
    // A failed directory cannot be read. Its replicas stop serving in the next event.
    const needsRead = mirror.isCleaned || logEndOffset > mirror.end
    if (needsRead && replica.log.fileState?.context.failed) return
    if (logEndOffset < mirror.end) this.#truncated(mirror, node, replica)
    if (mirror.isCleaned) {
      mirror.forget()
      mirror.end = logStartOffset
    }
    if (logEndOffset > mirror.end) this.#grown(mirror, node, replica)
    this.#noteWritten(mirror, replica)
    if (mirror.before !== null) noteExpired(mirror, mirror.before, node)
    mirror.before = null
    if (highWatermark !== mirror.highWatermark) this.#moved(mirror, node, replica)
  }

  #noteWritten(mirror: Mirror, { log: { writtenEndOffset } }: ReplicaView): void {
    const batches = mirror.unwritten.filter(batch => mirror.at(batch.baseOffset) === batch)
    mirror.unwritten = batches.filter(batch => batch.lastOffset >= writtenEndOffset)
    for (const batch of batches)
      if (batch.lastOffset < writtenEndOffset) this.onStored?.(mirror, batch)
  }

  #mirrorOf(node: NodeView, replica: ReplicaView): Mirror {
    const known = this.#mirrorOfReplica.get(replica)
    if (known) return known
    const mirror = this.#namedMirror(node, replica)
    // The log is new even if the node had this partition before: a reassignment removed the old
    // one.
    mirror.incarnation = noIncarnation
    this.#mirrorOfReplica.set(replica, mirror)
    return mirror
  }

  #namedMirror(node: NodeView, replica: ReplicaView): Mirror {
    const { topicId, topicName, partition } = replica
    let log = this.logs.get(topicId, partition)
    if (log === undefined) {
      const isWrittenByBrokers = topicName.startsWith('__') || topicName === deadLetterTopic
      const readValue = isWrittenByBrokers ? null : this.#readValue
      log = new CommittedLog(replica, readValue, this.#compacts, this.watches)
      log.isCompacted = this.#compactedTopics.has(topicId)
      this.logs.set(topicId, partition, log)
    }
    const known = log.mirrors.get(node.id)
    if (known) return known
    const mirror = new Mirror(node.id, log)
    log.mirrors.set(node.id, mirror)
    return mirror
  }

  #begins(mirror: Mirror, node: NodeView, replica: ReplicaView): void {
    const { logStartOffset } = replica.log
    if (mirror.log.isSkippingTo(logStartOffset))
      mirror.log.skipTo(logStartOffset, replica.leaderEpoch)
    this.starts.moved(mirror, node, replica)
    if (mirror.end >= mirror.start) return
    // The replica was fully truncated and restarts after the records that the others deleted.
    mirror.batches = []
    mirror.end = mirror.start
    if (mirror.log.erasedPrefixEnds.has(mirror.start)) mirror.inheritedErasedEnd = mirror.start
    this.changed.add(mirror.log)
  }

  /** After a restart the log is read again from its start. */
  #restarted(mirror: Mirror, node: NodeView, replica: ReplicaView): void {
    mirror.incarnation = node.incarnation
    mirror.forget()
    mirror.isOpened = true
    mirror.start = -1
    mirror.end = replica.log.logStartOffset
    this.changed.add(mirror.log)
  }

  #truncated(mirror: Mirror, node: NodeView, replica: ReplicaView): void {
    const { logEndOffset } = replica
    this.truncations++
    const isFullTruncation =
      logEndOffset === replica.log.logStartOffset &&
      (mayMissDeletion(mirror) || mayRefetchWhileIneligible(mirror, node, replica))
    if (logEndOffset < mirror.highWatermark && !isFullTruncation) {
      violated(
        'P8',
        `node ${mirror.nodeId} truncates ${mirror.log.name} to ${logEndOffset}, below its high watermark ${mirror.highWatermark}`,
      )
    }
    while ((mirror.batches.at(-1)?.lastOffset ?? -1) >= logEndOffset) mirror.batches.pop()
    mirror.end = logEndOffset
    this.changed.add(mirror.log)
  }

  #grown(mirror: Mirror, node: NodeView, replica: ReplicaView): void {
    const { logEndOffset } = replica
    const { log } = mirror
    const by = { wallMs: node.wallMs, deleteRetentionMs: replica.log.config.deleteRetentionMs }
    const isOpened = mirror.isOpened
    mirror.isOpened = false
    while (mirror.end < logEndOffset) {
      const from = Math.max(mirror.end, replica.log.logStartOffset)
      const bytes = this.#read(mirror, replica, from)
      if (bytes === null) continue
      if (bytes.length === 0) {
        violated('D2', `node ${mirror.nodeId} cannot read ${log.name}@${mirror.end}`)
      }
      for (let at = 0; at < bytes.length;) {
        const sizeBytes = batchSizeBytes(bytes, at)
        const header = readBatchHeader(bytes, at)
        const content = bytes.subarray(at, at + sizeBytes)
        const batch = log.store(header, content)
        at += sizeBytes
        if (batch.lastOffset < mirror.end) continue
        // In a compacted log, `#compare` checks the hole once it is below the high watermark.
        if (batch.baseOffset > mirror.end && !log.isCompacted) {
          violated('P12', `node ${mirror.nodeId}: ${log.name} has an offset gap at ${mirror.end}`)
        }
        const isGap = batch.baseOffset > mirror.end
        if (isGap && !mirror.hasGaps) this.#noteGaps(mirror, replica, isOpened)
        mirror.batches.push(batch)
        mirror.unwritten.push(batch)
        mirror.remains.delete(batch.baseOffset)
        if (header.crc !== batch.crc && log.compaction !== null) {
          const remains = log.compaction.remains(batch, { header, bytes: content }, by)
          mirror.remains.set(batch.baseOffset, remains)
        }
        mirror.end = batch.lastOffset + 1
      }
    }
  }

  /** Returns null if the log reports corruption, after adding the original batch to the mirror. */
  #read(mirror: Mirror, { log, logEndOffset }: ReplicaView, from: Offset): Uint8Array | null {
    try {
      return log.read(from, { maxBytes: scanBytes, endOffset: logEndOffset, minOneBatch: true })
    } catch (error) {
      // The corrupt batch may be an uncommitted one that only this replica had.
      const previousBatch = mirror.before?.batches.find(({ baseOffset }) => baseOffset === from)
      const stored = mirror.isRotten ? (previousBatch ?? mirror.log.knownAt(from)) : undefined
      const isCorruptionReported = error instanceof ClusterError && error.code === 'CORRUPT'
      if (!isCorruptionReported || stored === undefined) throw error
      mirror.batches.push(stored)
      mirror.end = stored.lastOffset + 1
      return null
    }
  }

  /** A leader applies a lowered minimum with its new ISR, one step before the replica's config. */
  #requiredIsrSize({ image }: NodeView, replica: ReplicaView): number {
    const partition = image.topicsById.get(replica.topicId)?.partitions[replica.partition]
    if (partition === undefined) return replica.effectiveMinIsr
    const latest = effectiveMinIsr(this.#minIsr(image, replica.topicName), partition)
    return Math.min(replica.effectiveMinIsr, latest)
  }

  #moved(mirror: Mirror, node: NodeView, replica: ReplicaView): void {
    const { highWatermark } = replica
    // A leader may commit and resign within one event.
    const leading =
      mirror.leading?.highWatermark === highWatermark ? mirror.leading : replica.leading
    const { log } = mirror
    if (highWatermark > log.end) {
      if (leading === null) {
        violated(
          'P5',
          `follower ${mirror.nodeId} has ${log.name} committed to ${highWatermark}, beyond ${log.end}`,
        )
      } else if (leading.isrState.isr.size < this.#requiredIsrSize(node, replica)) {
        violated(
          'P5',
          `leader ${mirror.nodeId} commits ${log.name} to ${highWatermark} with too few in-sync replicas`,
        )
      } else if (highWatermark > replica.log.writtenEndOffset) {
        violated(
          'P5',
          `leader ${mirror.nodeId} commits ${log.name} to ${highWatermark} before it has written that far`,
        )
      }
      if (leading !== null) this.onCommit?.(replica, leading.isrState.isr.size)
      this.#commit(mirror, highWatermark)
      this.changed.add(log)
    }
    this.#compare(mirror, Math.min(mirror.verified, highWatermark), highWatermark)
    mirror.highWatermark = highWatermark
  }

  #commit(mirror: Mirror, highWatermark: Offset): void {
    const { log } = mirror
    while (log.end < highWatermark) {
      const batch = mirror.at(log.end)
      if (batch === undefined)
        violated('P5', `${log.name} is committed beyond the log of ${mirror.nodeId}`)
      else log.commit(batch)
    }
  }

  #compare(mirror: Mirror, from: Offset, to: Offset): void {
    // The start of the log may have been deleted. log-starts.ts checks that this was allowed.
    for (let offset = Math.max(from, mirror.start); offset < to;) {
      const batch = mirror.at(offset)
      if (batch === undefined) {
        const missing = mirror.log.batches[mirror.log.indexOf(offset)] as StoredBatch
        checkRemains(mirror, missing, { from: offset })
        offset = missing.lastOffset + 1
        continue
      }
      const committed = mirror.log.committedAt(batch.baseOffset)
      if (committed !== batch) {
        violated(
          'P7',
          `node ${mirror.nodeId}: the batch at ${mirror.log.name}@${batch.baseOffset} ` +
            `(epoch ${batch.leaderEpoch}) differs from the committed one (epoch ${committed?.leaderEpoch})`,
        )
      }
      const left = mirror.remains.get(batch.baseOffset)?.offsets
      if (left !== undefined) checkRemains(mirror, batch, { from: offset, left })
      offset = batch.lastOffset + 1
    }
    mirror.verified = to
  }
}

/**
 * A replica may refetch a compacted log from the start if its log ends inside a transaction or
 * before a record that compaction may remove.
 */
function mayMissDeletion({ log, end }: Mirror): boolean {
  if (!log.isCompacted) return false
  if (log.spans.wasOpenAt(end)) return true
  for (let offset = end; offset < log.end; offset++) if (log.mayLack(offset)) return true
  return false
}

/**
 * A replica that cannot be elected may also refetch a compacted log in two cases. Without its
 * metadata log, it cannot trust its leader epochs, and compaction may have removed the batch that
 * it would compare. And offsets that a leader has skipped look compacted before they are committed.
 */
function mayRefetchWhileIneligible(
  { log, end }: Mirror,
  node: NodeView,
  replica: ReplicaView,
): boolean {
  const state = node.image.topicsById.get(replica.topicId)?.partitions[replica.partition]
  const hasGapAhead = [...log.skipped.keys()].some(endOffset => endOffset > end)
  if (!(node.hasLostMetadata || hasGapAhead) || !log.isCompacted || state === undefined)
    return false
  return ![...state.isr, ...(state.elr ?? [])].includes(node.id)
}

/**
 * Another quorum may have accepted a DeleteRecords request too, so the replica restarts at its
 * leader's log start offset. That is lower if the leader was killed before its next checkpoint.
 */
const isReplacingUnverifiedLog = (mirror: Mirror, node: NodeView, replica: ReplicaView): boolean =>
  node.hasLostMetadata === true &&
  replica.logEndOffset === replica.log.logStartOffset &&
  mayRefetchWhileIneligible(mirror, node, replica)
