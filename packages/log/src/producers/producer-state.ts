import {
  type LeaderEpoch,
  LinkedList,
  type ListNode,
  type Offset,
  type ProducerId,
} from '@trimaran/common'
import {
  type BatchHeader,
  type ErrorCode,
  errorCodes,
  sequenceAfter,
  type StoredMarker,
  type TransactionGuard,
} from '@trimaran/protocol'

/** Batches kept per producer for deduplicating retries. Clients have at most five in flight. */
export const retainedBatchesMax = 5
/**
 * Beyond this count a partition evicts its least recently active producer. 50,000 × ~400 B = 20 MB
 * at worst.
 */
export const producerCountMax = 50_000
/**
 * Maximum open transactions per partition. Their producers cannot be evicted, so this is below
 * `producerCountMax`.
 */
export const openTransactionCountMax = 10_000
/** The maximum producer epoch. It is never given to a client, and no marker can exceed it. */
const exhaustedEpoch = 32_767
/**
 * Maximum tracked transactions whose marker is not yet replicated. Further ones are merged, which
 * only delays their visibility.
 */
const unreplicatedMax = 1000
/**
 * A producer that appended within this time may still retry a batch. Kafka clients give up after
 * two minutes.
 */
const minIdleMs = 5 * 60_000

export interface ProducedBatch {
  readonly lastSequence: number
  readonly lastOffset: Offset
  readonly offsetDelta: number
  readonly timestampMs: number
}

export interface ProducerEntry {
  readonly producerId: ProducerId
  producerEpoch: number
  /** Epoch of the coordinator that wrote the last marker; −1 if there was none. */
  coordinatorEpoch: number
  /** First offset of the open transaction, or −1 if none is open. */
  currentTransactionFirstOffset: Offset
  lastTimestampMs: number
  /**
   * Since when the producer counts as idle: the first `expire` call after its last batch. Null
   * until then.
   */
  silentSinceWallMs: number | null
  /** The batches of `producerEpoch`, oldest first. Later appends reuse the objects. */
  batches: ProducedBatch[]
  /**
   * The latest transaction markers that this replica appended as leader. They are needed only to
   * detect that a transaction ended while a batch was being verified, so snapshots omit them.
   */
  markers?: {
    readonly lastOffset: Offset
    /**
     * Offset of the last marker below transaction version 2, which may not bump the epoch; −1 if
     * there is none.
     */
    readonly lastUnfencedOffset: Offset
  }
}

/** Additional context for an append as leader. */
export interface AppendOptions {
  /** The verification guard of a transactional batch. If omitted, the batch is trusted. */
  readonly guard?: TransactionGuard
  /** The transaction version of a marker. The default is 0. */
  readonly markerVersion?: number
  /** The batch's header, if the caller has parsed it. The append sets its offsets and epoch. */
  readonly header?: BatchHeader
}

interface OffsetSpan {
  readonly firstOffset: Offset
  /** Offset of the marker. */
  readonly lastOffset: Offset
}

/** A transaction whose marker is in the log, but perhaps not yet replicated. */
export interface CompletedTransaction extends OffsetSpan {
  readonly producerId: ProducerId
  readonly committed: boolean
}

export type ProducerCheckResult =
  | { readonly kind: 'next' }
  | { readonly kind: 'duplicate'; readonly batch: ProducedBatch }
  | {
      readonly kind: 'rejected'
      readonly errorCode: ErrorCode
      readonly errorMessage: string
      /** Message for the debug log, set only for rare rejections. */
      readonly event?: string
    }

/** Shared by all partitions without producers. Must not be modified. */
const noEntries = new Map<ProducerId, ListNode<ProducerEntry>>()
const emptyOrder = new LinkedList<ProducerEntry>()
const noOpenTransactions = new Map<ProducerId, Offset>()
const noneUnreplicated: OffsetSpan[] = []

const accepted: ProducerCheckResult = { kind: 'next' }

/**
 * The producer state of a partition: the last five batches of each producer and the first offsets
 * of open transactions. It is derived entirely from the batches in the log, and affects appends
 * only through `check`.
 */
export class ProducerStates {
  #entries: Map<ProducerId, ListNode<ProducerEntry>> = noEntries
  /** Ordered by last append, so the least recently active producer is first. */
  #order: LinkedList<ProducerEntry> = emptyOrder
  /** First offsets of open transactions, in ascending order. */
  #openTransactions: Map<ProducerId, Offset> = noOpenTransactions
  #firstOpenOffset: Offset | null = null
  /**
   * Completed transactions whose marker is not known to be replicated. A transaction nested within
   * a later one is omitted, so both offsets ascend and only the first entry can hold back the last
   * stable offset.
   */
  #unreplicated: OffsetSpan[] = noneUnreplicated
  /** End offset of the last batch that changed this state. */
  #lastChangeEndOffset: Offset = 0
  /** Offset of the newest marker whose producer has been expired or evicted. */
  #evictedMarkerOffset: Offset = -1

  get count(): number {
    return this.#entries.size
  }

  get lastChangeEndOffset(): Offset {
    return this.#lastChangeEndOffset
  }

  get(producerId: ProducerId): ProducerEntry | undefined {
    return this.#entries.get(producerId)?.value
  }

  entries(): Iterable<ProducerEntry> {
    return this.#order.toArray()
  }

  /** Returns the producers with an open transaction, the oldest transaction first. */
  *openTransactions(): Iterable<ProducerEntry> {
    for (const producerId of this.#openTransactions.keys())
      yield this.get(producerId) as ProducerEntry
  }

  get unreplicated(): readonly OffsetSpan[] {
    return this.#unreplicated
  }

  /**
   * Validates a batch before the leader appends it, without changing state. The order of the checks
   * matters: a fenced producer can recover from INVALID_PRODUCER_EPOCH, but not from
   * INVALID_TXN_STATE (KAFKA-19690).
   */
  check(
    header: BatchHeader,
    marker: StoredMarker | null,
    leaderEpoch: LeaderEpoch,
    options?: AppendOptions,
  ): ProducerCheckResult {
    const entry = this.get(header.producerId)
    if (marker !== null) return checkMarker(entry, header, marker, options?.markerVersion ?? 0)
    const startRejection = header.isTransactional
      ? this.#checkTransactionStart(entry, header, leaderEpoch, options?.guard)
      : null
    if (entry === undefined) return startRejection ?? accepted
    // The usual batch continues the sequence, and needs no search.
    const isNext = entry.batches.at(-1)?.lastSequence === header.baseSequence - 1
    const duplicate = isNext ? undefined : findDuplicate(entry, header)
    if (duplicate !== undefined) return { kind: 'duplicate', batch: duplicate }
    return (
      checkEpoch(entry, header) ??
      startRejection ??
      checkSequence(entry, header, options?.guard) ??
      checkTransaction(entry, header)
    )
  }

  /**
   * Validates a batch that would open a transaction. NOT_ENOUGH_REPLICAS is used because every
   * client retries it.
   */
  #checkTransactionStart(
    entry: ProducerEntry | undefined,
    header: BatchHeader,
    leaderEpoch: LeaderEpoch,
    guard: TransactionGuard | undefined,
  ): ProducerCheckResult | null {
    if (entry !== undefined && isInOpenTransaction(entry, header)) return null
    if (
      this.#openTransactions.size >= openTransactionCountMax &&
      !this.#openTransactions.has(header.producerId)
    ) {
      return rejected(
        errorCodes.NOT_ENOUGH_REPLICAS,
        `the partition has reached the limit of ${openTransactionCountMax} open transactions: retry after one completes`,
      )
    }
    if (guard === undefined) return null
    if (guard.leaderEpoch !== leaderEpoch || this.#evictedMarkerOffset >= guard.logEndOffset) {
      return rejected(
        errorCodes.NOT_ENOUGH_REPLICAS,
        'the partition changed during transaction verification: retry the request',
      )
    }
    // Version 2 markers need no such check, because they bump the epoch, which fences the batch.
    if ((entry?.markers?.lastUnfencedOffset ?? -1) >= guard.logEndOffset) {
      return rejected(
        errorCodes.INVALID_TXN_STATE,
        `the transaction of producer ${header.producerId} ended while the batch was being verified`,
        'batch rejected: its transaction has already ended',
      )
    }
    if (entry !== undefined || header.baseSequence <= guard.firstSequenceMax) return null
    return rejected(
      errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
      `producer ${header.producerId} epoch ${header.producerEpoch}: sequence ${header.baseSequence}, expected ${guard.firstSequenceMax}`,
      'batch rejected: an earlier sequence is expected',
    )
  }

  /**
   * Records a marker that the leader has just appended, so that in-flight verifications can detect
   * it.
   */
  recordMarker({ producerId, lastOffset }: BatchHeader, transactionVersion: number): void {
    const entry = this.get(producerId)
    if (entry === undefined) return
    const lastUnfencedOffset =
      transactionVersion < 2 ? lastOffset : (entry.markers?.lastUnfencedOffset ?? -1)
    entry.markers = { lastOffset, lastUnfencedOffset }
  }

  /**
   * Applies a batch after it is written or during replay. For a marker, returns the transaction
   * that it completed.
   */
  apply(header: BatchHeader, marker: StoredMarker | null): CompletedTransaction | null {
    const entry = this.#touch(header.producerId)
    this.#lastChangeEndOffset = header.lastOffset + 1
    if (entry.producerEpoch !== header.producerEpoch) {
      entry.producerEpoch = header.producerEpoch
      entry.batches = []
    }
    entry.lastTimestampMs = header.maxTimestampMs
    entry.silentSinceWallMs = null
    if (marker !== null) return this.#completeTransaction(entry, header, marker)
    if (header.baseSequence >= 0) retainBatch(entry.batches, header)
    if (header.isTransactional && entry.currentTransactionFirstOffset < 0) {
      entry.currentTransactionFirstOffset = header.baseOffset
      this.#openTransactions.set(header.producerId, header.baseOffset)
      this.#firstOpenOffset ??= header.baseOffset
    }
    return null
  }

  /** Replaces the shared empty collections before the first change. */
  #allocateCollections(): void {
    if (this.#entries !== noEntries) return
    this.#entries = new Map()
    this.#order = new LinkedList()
    this.#openTransactions = new Map()
    if (this.#unreplicated === noneUnreplicated) this.#unreplicated = []
  }

  #touch(producerId: ProducerId): ProducerEntry {
    const node = this.#entries.get(producerId)
    if (node !== undefined) {
      this.#order.moveToEnd(node)
      return node.value
    }
    this.#allocateCollections()
    if (this.#entries.size >= producerCountMax) this.#evictLeastRecent()
    const entry: ProducerEntry = {
      producerId,
      producerEpoch: -1,
      coordinatorEpoch: -1,
      currentTransactionFirstOffset: -1,
      lastTimestampMs: -1,
      silentSinceWallMs: null,
      batches: [],
    }
    this.#entries.set(producerId, this.#order.push(entry))
    return entry
  }

  #completeTransaction(
    entry: ProducerEntry,
    header: BatchHeader,
    marker: StoredMarker,
  ): CompletedTransaction | null {
    entry.coordinatorEpoch = marker.coordinatorEpoch
    const firstOffset = entry.currentTransactionFirstOffset
    if (firstOffset < 0) return null
    entry.currentTransactionFirstOffset = -1
    this.#openTransactions.delete(header.producerId)
    if (firstOffset === this.#firstOpenOffset)
      this.#firstOpenOffset = this.#openTransactions.values().next().value ?? null
    const completed = { firstOffset, lastOffset: header.lastOffset }
    this.#addUnreplicated(completed)
    return { ...completed, producerId: header.producerId, committed: marker.isCommit }
  }

  #addUnreplicated(completed: OffsetSpan): void {
    const list = this.#unreplicated
    while ((list.at(-1)?.firstOffset ?? -1) > completed.firstOffset) list.pop()
    list.push(completed)
    if (list.length <= unreplicatedMax) return
    const { firstOffset } = list.shift() as OffsetSpan
    list[0] = { firstOffset, lastOffset: (list[0] as OffsetSpan).lastOffset }
  }

  #evictLeastRecent(): void {
    for (const entry of this.#order.values()) {
      if (entry.currentTransactionFirstOffset >= 0) continue
      this.#remove(entry)
      return
    }
  }

  #remove({ producerId, markers }: ProducerEntry): void {
    this.#order.remove(this.#entries.get(producerId) as ListNode<ProducerEntry>)
    this.#entries.delete(producerId)
    this.#evictedMarkerOffset = Math.max(this.#evictedMarkerOffset, markers?.lastOffset ?? -1)
  }

  /**
   * Returns the first offset of the earliest transaction that is open or whose marker is not below
   * the high watermark, or null if there is none. Until a marker is replicated, it may still be
   * truncated and the outcome may change.
   */
  firstUnstableOffset(highWatermark: Offset): Offset | null {
    const list = this.#unreplicated
    while (list.length > 0) {
      const { firstOffset, lastOffset } = list[0] as OffsetSpan
      if (lastOffset >= highWatermark)
        return Math.min(firstOffset, this.#firstOpenOffset ?? firstOffset)
      list.shift()
    }
    return this.#firstOpenOffset
  }

  firstOpenOffset(): Offset | null {
    return this.#firstOpenOffset
  }

  /**
   * Expires producers whose last record timestamp is older than `expirationMs`. Producers with an
   * open transaction are kept. So are those that appended in the last few minutes, because their
   * records may carry old timestamps and their last batch may be retried. Idle time is measured
   * from the first call after that batch.
   */
  expire(nowWallMs: number, expirationMs: number): number {
    let expired = 0
    for (const entry of this.#order.values()) {
      entry.silentSinceWallMs = Math.min(entry.silentSinceWallMs ?? nowWallMs, nowWallMs)
      if (entry.currentTransactionFirstOffset >= 0) continue
      if (nowWallMs - entry.silentSinceWallMs < Math.min(minIdleMs, expirationMs)) continue
      if (nowWallMs - entry.lastTimestampMs < expirationMs) continue
      this.#remove(entry)
      expired++
    }
    return expired
  }

  /** The entry must have no open transaction. */
  addIfUnknown(entry: ProducerEntry): void {
    if (this.#entries.has(entry.producerId) || this.count >= producerCountMax) return
    Object.assign(this.#touch(entry.producerId), entry, {
      batches: entry.batches.map(batch => ({ ...batch })),
    })
  }

  /** Loads a snapshot taken at `offset` into this state, which must be empty. */
  restore(
    entries: readonly ProducerEntry[],
    unreplicated: readonly OffsetSpan[],
    offset: Offset,
  ): void {
    this.#lastChangeEndOffset = offset
    if (entries.length > 0) this.#allocateCollections()
    for (const entry of entries) {
      if (this.#entries.has(entry.producerId)) this.#remove(entry)
      this.#entries.set(entry.producerId, this.#order.push(entry))
    }
    const open = entries.filter(entry => entry.currentTransactionFirstOffset >= 0)
    open.sort((a, b) => a.currentTransactionFirstOffset - b.currentTransactionFirstOffset)
    for (const entry of open)
      this.#openTransactions.set(entry.producerId, entry.currentTransactionFirstOffset)
    this.#firstOpenOffset = open[0]?.currentTransactionFirstOffset ?? null
    this.#unreplicated = []
    for (const completed of unreplicated) this.#addUnreplicated(completed)
  }
}

/**
 * Reuses the object of the oldest batch. With many partitions, a new one would live long enough to
 * be promoted to the old generation.
 */
function retainBatch(batches: ProducedBatch[], header: BatchHeader): void {
  const { lastSequence, lastOffset, lastOffsetDelta, maxTimestampMs } = header
  if (batches.length < retainedBatchesMax) {
    batches.push({
      lastSequence,
      lastOffset,
      offsetDelta: lastOffsetDelta,
      timestampMs: maxTimestampMs,
    })
    return
  }
  const batch = batches.shift() as Record<keyof ProducedBatch, number>
  batch.lastSequence = lastSequence
  batch.lastOffset = lastOffset
  batch.offsetDelta = lastOffsetDelta
  batch.timestampMs = maxTimestampMs
  batches.push(batch)
}

function rejected(errorCode: ErrorCode, errorMessage: string, event?: string): ProducerCheckResult {
  return { kind: 'rejected', errorCode, errorMessage, ...(event && { event }) }
}

/**
 * A duplicate has the same epoch and the same first and last sequence (KIP-98). Sequences restart
 * at 0 in each epoch.
 */
export function findDuplicate(
  entry: ProducerEntry,
  header: BatchHeader,
): ProducedBatch | undefined {
  if (entry.producerEpoch !== header.producerEpoch || header.baseSequence < 0) return undefined
  return entry.batches.find(
    batch =>
      batch.lastSequence === header.lastSequence && batch.offsetDelta === header.lastOffsetDelta,
  )
}

const isInOpenTransaction = (entry: ProducerEntry, header: BatchHeader): boolean =>
  entry.currentTransactionFirstOffset >= 0 && entry.producerEpoch === header.producerEpoch

function checkEpoch(entry: ProducerEntry, header: BatchHeader): ProducerCheckResult | null {
  if (header.producerEpoch >= entry.producerEpoch) return null
  return rejected(
    errorCodes.INVALID_PRODUCER_EPOCH,
    `producer ${header.producerId} has epoch ${entry.producerEpoch}, not ${header.producerEpoch}`,
  )
}

function checkSequence(
  entry: ProducerEntry,
  header: BatchHeader,
  guard: TransactionGuard | undefined,
): ProducerCheckResult | null {
  // Only batches written by a coordinator on behalf of a producer have no sequence. Validation
  // rejects them from clients.
  if (header.baseSequence < 0) return null
  const isNewEpoch = header.producerEpoch !== entry.producerEpoch
  const last = isNewEpoch ? undefined : entry.batches.at(-1)
  // If only a transaction marker is known for this epoch, there is no last sequence, and the
  // earlier batches may have been lost with a deleted topic. The guard then gives the sequence.
  const first = isNewEpoch ? 0 : (guard?.firstSequenceMax ?? 0)
  const expected = last === undefined ? first : sequenceAfter(last.lastSequence, 1)
  if (header.baseSequence === expected) return null
  return rejected(
    errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `producer ${header.producerId} epoch ${header.producerEpoch}: sequence ${header.baseSequence}, expected ${expected}`,
  )
}

function checkTransaction(entry: ProducerEntry, header: BatchHeader): ProducerCheckResult {
  if (entry.currentTransactionFirstOffset < 0 || header.isTransactional) return accepted
  return rejected(
    errorCodes.INVALID_TXN_STATE,
    `producer ${header.producerId} sent a non-transactional batch while it has an open transaction`,
  )
}

function checkMarker(
  entry: ProducerEntry | undefined,
  header: BatchHeader,
  marker: StoredMarker,
  transactionVersion: number,
): ProducerCheckResult {
  if (entry === undefined) return accepted
  const stale = checkEpoch(entry, header)
  if (stale !== null) return stale
  // A version 2 marker has the epoch of the producer's next transaction. If that transaction is
  // open, the marker is a late retry and must not end it. If none is open, a retry is harmless and
  // must succeed (KAFKA-19999).
  if (
    transactionVersion >= 2 &&
    isInOpenTransaction(entry, header) &&
    header.producerEpoch < exhaustedEpoch
  ) {
    return rejected(
      errorCodes.INVALID_PRODUCER_EPOCH,
      `the open transaction of producer ${header.producerId} needs a marker with an epoch above ${entry.producerEpoch}`,
    )
  }
  if (marker.coordinatorEpoch < entry.coordinatorEpoch) {
    return rejected(
      errorCodes.TRANSACTION_COORDINATOR_FENCED,
      `the marker has coordinator epoch ${marker.coordinatorEpoch}, but the log has seen epoch ${entry.coordinatorEpoch}`,
    )
  }
  return accepted
}
