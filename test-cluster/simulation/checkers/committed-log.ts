import type { NodeId, Offset, TopicId } from '@trimaran/common'
import { emptyPaddingBatch } from '@trimaran/log/testing'
import {
  type BatchHeader,
  decodeBatch,
  type DecodedRecord,
  readBatchHeader,
} from '@trimaran/protocol'
import type { ReplicaView } from './cluster-view.ts'
import { Compaction, isClosing, keyedRecords, type Remains } from './compaction.ts'
import type { StoredBatch } from './stored-batch.ts'
import { readMarker } from './transactions/records.ts'
import { Spans } from './transactions/spans.ts'
import { violated } from './violation.ts'

/** A DeleteRecords request that a client has sent. */
export interface RequestedDeletion {
  /** Records below this offset may be deleted. */
  below: Offset
}

/** Notified when a batch is first stored by any replica, and again when it is committed. */
export interface LogWatch {
  stored(log: CommittedLog, batch: StoredBatch): void
  committed(log: CommittedLog, batch: StoredBatch): void
}

/** Upper bound on leader epochs in a run, used to pack base offset and epoch into one number. */
const epochsMax = 65_536

/**
 * The cluster-wide model of one partition: every batch that any replica has stored, and the
 * committed batches in order. A batch is never uncommitted.
 */
export class CommittedLog {
  readonly name: string
  readonly topicName: string
  readonly topicId: TopicId
  readonly partition: number
  /** The replicas of this partition, by node. */
  readonly mirrors = new Map<NodeId, Mirror>()
  readonly #readValue: ((record: DecodedRecord) => number) | null
  /** This is null if the cluster runs no cleaners. */
  readonly compaction: Compaction | null
  /** True if the topic has, or ever had, cleanup.policy=compact. */
  isCompacted = false
  readonly spans = new Spans()
  readonly #watches: readonly LogWatch[]
  readonly #stored = new Map<number, StoredBatch>()
  readonly #storedAt = new Map<Offset, StoredBatch[]>()
  readonly batches: StoredBatch[] = []
  /** Maps a base offset to its index in `batches`. */
  readonly #at = new Map<Offset, number>()
  /** The numeric values of the committed records, by offset. */
  readonly values: number[] = []
  /** The highest high watermark that any leader had. */
  end: Offset = 0
  /** The highest log start offset of any replica that has passed the checks. */
  begin: Offset = 0
  /** Committed objects hold the records below this offset, as S4 verifies. */
  tieredEnd: Offset = 0
  /** The tiered end when tiering was disabled. A replica may refetch the records below it. */
  disabledTieredEnd: Offset = 0
  /** DeleteRecords requests that may take effect, which is all except the rejected ones. */
  readonly requestedDeletions = new Set<RequestedDeletion>()
  /** The offsets below which an operator has deleted the segments of some replica. */
  readonly erasedPrefixEnds = new Set<Offset>()
  /**
   * Offset ranges (end offset to first offset) that a new leader skips because its files lost them.
   * Each counts as one empty batch, so P7 fails if any of those offsets was committed.
   */
  readonly skipped = new Map<Offset, Offset>()

  constructor(
    of: { readonly topicId: TopicId; readonly topicName: string; readonly partition: number },
    readValue: ((record: DecodedRecord) => number) | null,
    compacts: boolean,
    watches: readonly LogWatch[],
  ) {
    this.#watches = watches
    this.topicName = of.topicName
    this.name = `${of.topicName}-${of.partition}`
    this.compaction = compacts ? new Compaction(this.name) : null
    this.topicId = of.topicId
    this.partition = of.partition
    this.#readValue = readValue
  }

  /**
   * P12: a leader assigns each offset once per epoch, so offset and epoch identify a batch, even
   * after compaction.
   */
  store(header: BatchHeader, bytes: Uint8Array): StoredBatch {
    const skippedFrom = isClosing(header) ? this.skipped.get(header.lastOffset + 1) : undefined
    if (this.isCompacted && isClosing(header)) {
      // A crash can undo a skip, and a batch of a later epoch can then end at the same offset.
      const closed = this.#endingWith(header)
      if (closed !== undefined) return closed
      if (skippedFrom === undefined) {
        violated(
          'C1',
          `${this.name} has an empty batch at ${header.lastOffset} in epoch ${header.partitionLeaderEpoch}, but no committed batch ended there`,
        )
      }
    }
    const { partitionLeaderEpoch, crc, lastOffset } = header
    const baseOffset = skippedFrom ?? header.baseOffset
    const key = baseOffset * epochsMax + partitionLeaderEpoch
    const known = this.#stored.get(key)
    if (known !== undefined) {
      const isSame = known.crc === crc || this.isCompacted
      if (!isSame || known.lastOffset !== lastOffset) {
        violated(
          'P12',
          `${this.name}@${baseOffset} was assigned twice in epoch ${partitionLeaderEpoch}`,
        )
      }
      return known
    }
    const batch: StoredBatch = {
      baseOffset,
      lastOffset,
      leaderEpoch: partitionLeaderEpoch,
      crc,
      maxTimestampMs: header.maxTimestampMs,
      sizeBytes: bytes.length,
      producerId: header.producerId,
      producerEpoch: header.producerEpoch,
      baseSequence: header.baseSequence,
      lastSequence: header.lastSequence,
      isTransactional: header.isTransactional,
      ...this.#readContent(header, bytes),
    }
    this.#stored.set(key, batch)
    const others = this.#storedAt.get(baseOffset)
    if (others) others.push(batch)
    else this.#storedAt.set(baseOffset, [batch])
    for (const watch of this.#watches) watch.stored(this, batch)
    return batch
  }

  #endingWith({ lastOffset, partitionLeaderEpoch }: BatchHeader): StoredBatch | undefined {
    const batch = this.batches[this.indexOf(lastOffset)]
    const isMatch = batch?.lastOffset === lastOffset && batch.leaderEpoch === partitionLeaderEpoch
    return isMatch ? batch : undefined
  }

  commit(batch: StoredBatch): void {
    if (batch.baseOffset !== this.end) {
      violated('P5', `${this.name}: ${batch.baseOffset} is committed after ${this.end}`)
    }
    this.#at.set(batch.baseOffset, this.batches.length)
    this.batches.push(batch)
    this.end = batch.lastOffset + 1
    batch.values?.forEach((value, at) => {
      this.values[batch.baseOffset + at] = value
    })
    const span = batch.isTransactional ? this.spans.commit(batch) : null
    this.compaction?.commit(batch, span)
    for (const watch of this.#watches) watch.committed(this, batch)
  }

  /**
   * True if an empty log skips lost offsets by starting at `offset`. None of them was committed,
   * and all earlier records may be deleted.
   */
  isSkippingTo(offset: Offset): boolean {
    return this.skipped.get(offset) === this.end && this.end <= this.mayBeginAt
  }

  /** Commits the skipped offsets as an empty batch that no replica stores. */
  skipTo(offset: Offset, leaderEpoch: number): void {
    const bytes = emptyPaddingBatch(offset - 1, leaderEpoch, 0)
    this.commit(this.store(readBatchHeader(bytes, 0), bytes))
    this.begin = offset
  }

  committedAt(baseOffset: Offset): StoredBatch | undefined {
    const at = this.#at.get(baseOffset)
    return at === undefined ? undefined : this.batches[at]
  }

  /**
   * Returns the committed batch at `offset` or, if none is committed there, the one that was stored
   * last.
   */
  knownAt(offset: Offset): StoredBatch | undefined {
    return this.batches[this.indexOf(offset)] ?? this.storedAt(offset).at(-1)
  }

  /** Any replica may have deleted the records below this offset. */
  get mayBeginAt(): Offset {
    let begin = this.begin
    for (const { below } of this.requestedDeletions) begin = Math.max(begin, below)
    return begin
  }

  /** No replica needs the records below this offset on its disk. */
  get mayBeginLocallyAt(): Offset {
    return Math.max(this.mayBeginAt, this.tieredEnd)
  }

  /** An upper bound on the bytes that any replica has had above `offset`. */
  storedBytesAbove(offset: Offset): number {
    let sum = 0
    for (const batch of this.#stored.values()) if (batch.baseOffset > offset) sum += batch.sizeBytes
    return sum
  }

  /**
   * True if the record may be absent from a replica because it was deleted, skipped or compacted.
   */
  mayLack(offset: Offset): boolean {
    if (offset < this.mayBeginAt) return true
    if (this.skipped.size > 0 && this.batches[this.indexOf(offset)]?.values?.length === 0)
      return true
    return this.isCompacted && this.compaction?.mayLack(offset) === true
  }

  /** Returns the index in `batches` of the batch that holds `offset`. */
  indexOf(offset: Offset): number {
    return indexIn(this.batches, offset)
  }

  /** Returns the batches that replicas have stored at this base offset, in any leader epoch. */
  storedAt(baseOffset: Offset): readonly StoredBatch[] {
    return this.#storedAt.get(baseOffset) ?? []
  }

  #readContent(
    { isControl }: BatchHeader,
    bytes: Uint8Array,
  ): Pick<StoredBatch, 'values' | 'keyed' | 'marker' | 'records'> {
    const readValue = this.#readValue
    const isKept = readValue === null && this.#watches.length > 0
    const isRead = isKept || readValue !== null || this.compaction !== null
    // Records that are kept must not point into the log's memory.
    const records = isRead ? decodeBatch(isKept ? Buffer.from(bytes) : bytes, 0).records : []
    return {
      values: readValue === null || isControl ? null : records.map(readValue),
      keyed: this.compaction === null ? [] : keyedRecords(records, isControl),
      marker: isControl ? readMarker(records) : null,
      records: isKept ? records : [],
    }
  }
}

/** What a replica held before its log was compacted, or before its process died. */
export interface MirrorSnapshot {
  readonly batches: readonly StoredBatch[]
  readonly remains: ReadonlyMap<Offset, Remains>
}

export const noIncarnation = -1

/** The checkers' copy of a replica's log, as of the last check. */
export class Mirror {
  readonly nodeId: NodeId
  readonly log: CommittedLog
  incarnation = noIncarnation
  logDirectory = ''
  batches: StoredBatch[] = []
  /** The last batches, if they are only in the process's memory, so that a kill erases them. */
  unwritten: StoredBatch[] = []
  /** The surviving records of each batch that compaction changed, by base offset. */
  remains = new Map<Offset, Remains>()
  /** True if compaction has replaced segments since the last check. */
  isCleaned = false
  /** True if a new process has opened the log and its batches have not been read since. */
  isOpened = false
  /** An operator has deleted this replica's segments below this offset. */
  erasedBelow: Offset = 0
  /** Set if the replica was rebuilt from a leader whose segments were deleted below this offset. */
  inheritedErasedEnd: Offset | null = null
  /** True if records are missing in the middle of the log. */
  hasGaps = false
  /** The mirror's contents before `forget`, kept until the next check has reread the log. */
  before: MirrorSnapshot | null = null
  /** The local log start offset, or -1 before the first check. */
  start: Offset = -1
  end: Offset = 0
  highWatermark: Offset = 0
  /** The replica's leader state at the last check, or null if it was not the leader. */
  leading: ReplicaView['leading'] = null
  /** The leader's ISR state at the last check. Each proposal replaces that object. */
  isrState: unknown
  /** The log has been compared with the committed log up to this offset. */
  verified: Offset = 0
  /**
   * True if records were corrupted. The log must report that to every reader, or the checks fail.
   */
  isRotten = false

  constructor(nodeId: NodeId, log: CommittedLog) {
    this.nodeId = nodeId
    this.log = log
  }

  rots(): void {
    this.isRotten = true
    if (this.log.compaction !== null) this.log.compaction.hasUnseen = true
  }

  /** Makes the next check reread the log from the start. */
  forget(): void {
    this.before = { batches: this.batches, remains: this.remains }
    this.batches = []
    this.unwritten = []
    this.remains = new Map()
    this.isCleaned = false
    this.hasGaps = false
    this.highWatermark = 0
    this.verified = 0
  }

  at(offset: Offset): StoredBatch | undefined {
    const batch = this.batches[indexIn(this.batches, offset)]
    return batch !== undefined && batch.baseOffset <= offset ? batch : undefined
  }
}

/** Returns the index of the first batch that ends at `offset` or later. */
function indexIn(batches: readonly StoredBatch[], offset: Offset): number {
  let low = 0
  let high = batches.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((batches[middle] as StoredBatch).lastOffset < offset) low = middle + 1
    else high = middle
  }
  return low
}
