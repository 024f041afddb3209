import type { LeaderEpoch, Offset, ProducerId } from '@trimaran/common'
import {
  type BatchHeader,
  type ErrorCode,
  errorCodes,
  type StoredMarker,
  type TransactionGuard,
} from '@trimaran/protocol'

/** Batches per producer whose retry is answered with the original offset; clients have at most five in flight. */
export const batchesKeptMax = 5
/** Beyond this count a partition forgets its longest silent producer. 50,000 × ~400 B = 20 MB at worst. */
export const producerCountMax = 50_000
/** A leader opens no more transactions than this. Their producers cannot be forgotten, so it is below the count above. */
export const openTransactionCountMax = 10_000
/** No client gets this epoch, and no marker can have a higher one. */
const exhaustedEpoch = 32_767
/** Transactions whose marker may still be truncated. More of them are merged, which only delays their visibility. */
const undeterminedMax = 1000
const sequenceCount = 2 ** 31
/** A producer that has appended within this time may send a batch again. Kafka's clients give up after two minutes. */
const silenceMs = 5 * 60_000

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
  /** Where the open transaction begins; −1 if none is open. */
  currentTransactionFirstOffset: Offset
  lastTimestampMs: number
  /** When `expire` first looked after the last batch; null until then. */
  silentSinceWallMs: number | null
  /** The batches all belong to `producerEpoch`, and the oldest comes first. */
  batches: ProducedBatch[]
  /** The markers that this replica has appended as a leader. Only guards need them, so no snapshot has them. */
  markers?: {
    readonly lastOffset: Offset
    /** Offset of the last one below transaction version 2, which may leave the epoch as it is; −1 if there is none. */
    readonly lastUnfencedOffset: Offset
  }
}

/** What a leader knows of a batch beyond its bytes. */
export interface AppendTerms {
  /** The outcome of the verification of a transactional batch. Without one, the caller vouches for the batch. */
  readonly guard?: TransactionGuard
  /** The transaction version of a marker. The default is 0. */
  readonly markerVersion?: number
}

interface OffsetSpan {
  readonly firstOffset: Offset
  /** Offset of the marker. */
  readonly lastOffset: Offset
}

/** A transaction whose marker is in the log, but perhaps not yet replicated. */
export interface DecidedTransaction extends OffsetSpan {
  readonly producerId: ProducerId
  readonly committed: boolean
}

export type ProducerVerdict =
  | { readonly kind: 'next' }
  | { readonly kind: 'duplicate'; readonly batch: ProducedBatch }
  | {
      readonly kind: 'rejected'
      readonly errorCode: ErrorCode
      readonly errorMessage: string
      /** The phrase for the debug log, if the rejection is a rare one. */
      readonly event?: string
    }

/** All partitions without producers share these collections, so nothing may write to them. */
const noEntries = new Map<ProducerId, ProducerEntry>()
const noneOpen = new Map<ProducerId, Offset>()
const noneUndetermined: OffsetSpan[] = []

const next: ProducerVerdict = { kind: 'next' }

/**
 * What a partition remembers of its producers: the last five batches of each, and where open transactions begin. It is
 * a fold over the batches of the log; nothing here decides what is in the log except through `check`.
 */
export class ProducerStates {
  /** The producers are in order of their last append, so that the longest silent one is found first. */
  #entries: Map<ProducerId, ProducerEntry> = noEntries
  /** First offsets of open transactions; in the order they began, so the first is the smallest. */
  #open: Map<ProducerId, Offset> = noneOpen
  #firstOpenOffset: Offset | null = null
  /**
   * Decided transactions whose marker is not known to be replicated. One that lies within a later one is left out, so
   * both offsets ascend, and only the first entry can hold the last stable offset.
   */
  #undetermined: OffsetSpan[] = noneUndetermined
  /** End of the last batch that changed anything here. */
  #changedAt: Offset = 0
  /** Offset of the newest marker whose producer has been forgotten. */
  #forgottenMarkerOffset: Offset = -1

  get count(): number {
    return this.#entries.size
  }

  get changedAt(): Offset {
    return this.#changedAt
  }

  get(producerId: ProducerId): ProducerEntry | undefined {
    return this.#entries.get(producerId)
  }

  entries(): Iterable<ProducerEntry> {
    return this.#entries.values()
  }

  /** Returns the producers with an open transaction, the oldest transaction first. */
  *openTransactions(): Iterable<ProducerEntry> {
    for (const producerId of this.#open.keys()) yield this.#entries.get(producerId) as ProducerEntry
  }

  get undetermined(): readonly OffsetSpan[] {
    return this.#undetermined
  }

  /**
   * Checks a batch before the leader writes it, and changes nothing. The order of the checks matters: a fenced producer
   * can recover from INVALID_PRODUCER_EPOCH, but not from INVALID_TXN_STATE (KAFKA-19690).
   */
  check(
    header: BatchHeader,
    marker: StoredMarker | null,
    leaderEpoch: LeaderEpoch,
    terms?: AppendTerms,
  ): ProducerVerdict {
    const entry = this.#entries.get(header.producerId)
    if (marker !== null) return checkMarker(entry, header, marker, terms?.markerVersion ?? 0)
    const opening = header.isTransactional
      ? this.#checkOpening(entry, header, leaderEpoch, terms?.guard)
      : null
    if (entry === undefined) return opening ?? next
    const duplicate = findDuplicate(entry, header)
    if (duplicate !== undefined) return { kind: 'duplicate', batch: duplicate }
    return (
      checkEpoch(entry, header) ??
      opening ??
      checkSequence(entry, header, terms?.guard) ??
      checkTransaction(entry, header)
    )
  }

  /** Checks a batch that would open a transaction. Every client sends a batch again after NOT_ENOUGH_REPLICAS. */
  #checkOpening(
    entry: ProducerEntry | undefined,
    header: BatchHeader,
    leaderEpoch: LeaderEpoch,
    guard: TransactionGuard | undefined,
  ): ProducerVerdict | null {
    if (entry !== undefined && isInOpenTransaction(entry, header)) return null
    if (this.#open.size >= openTransactionCountMax && !this.#open.has(header.producerId)) {
      return rejected(
        errorCodes.NOT_ENOUGH_REPLICAS,
        `the partition has ${openTransactionCountMax} open transactions, which is the limit: try again when one has ended`,
      )
    }
    if (guard === undefined) return null
    if (guard.leaderEpoch !== leaderEpoch || this.#forgottenMarkerOffset >= guard.logEndOffset) {
      return rejected(
        errorCodes.NOT_ENOUGH_REPLICAS,
        'the partition has changed while the transaction was verified: try again',
      )
    }
    // A marker of version 2 needs no such check: if it ends this transaction, its epoch fences the batch.
    if ((entry?.markers?.lastUnfencedOffset ?? -1) >= guard.logEndOffset) {
      return rejected(
        errorCodes.INVALID_TXN_STATE,
        `the transaction of producer ${header.producerId} has ended while the batch was verified`,
        'batch refused: its marker came first',
      )
    }
    if (entry !== undefined || header.baseSequence <= guard.firstSequenceMax) return null
    return rejected(
      errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
      `producer ${header.producerId} epoch ${header.producerEpoch}: sequence ${header.baseSequence}, expected ${guard.firstSequenceMax}`,
      'batch refused: an earlier one is due',
    )
  }

  /** Notes a marker that the leader has just appended and applied, for the guards that are under way. */
  noteMarker({ producerId, lastOffset }: BatchHeader, transactionVersion: number): void {
    const entry = this.#entries.get(producerId)
    if (entry === undefined) return
    const lastUnfencedOffset =
      transactionVersion < 2 ? lastOffset : (entry.markers?.lastUnfencedOffset ?? -1)
    entry.markers = { lastOffset, lastUnfencedOffset }
  }

  /** Takes in a batch of the log, after its write or in a replay. Returns the transaction that a marker ended. */
  apply(header: BatchHeader, marker: StoredMarker | null): DecidedTransaction | null {
    const entry = this.#touch(header.producerId)
    this.#changedAt = header.lastOffset + 1
    if (entry.producerEpoch !== header.producerEpoch) {
      entry.producerEpoch = header.producerEpoch
      entry.batches = []
    }
    entry.lastTimestampMs = header.maxTimestampMs
    entry.silentSinceWallMs = null
    if (marker !== null) return this.#end(entry, header, marker)
    if (header.baseSequence >= 0) {
      entry.batches.push({
        lastSequence: header.lastSequence,
        lastOffset: header.lastOffset,
        offsetDelta: header.lastOffsetDelta,
        timestampMs: header.maxTimestampMs,
      })
      if (entry.batches.length > batchesKeptMax) entry.batches.shift()
    }
    if (header.isTransactional && entry.currentTransactionFirstOffset < 0) {
      entry.currentTransactionFirstOffset = header.baseOffset
      this.#open.set(header.producerId, header.baseOffset)
      this.#firstOpenOffset ??= header.baseOffset
    }
    return null
  }

  /** Replaces the shared empty collections before the first change. */
  #own(): void {
    if (this.#entries !== noEntries) return
    this.#entries = new Map()
    this.#open = new Map()
    if (this.#undetermined === noneUndetermined) this.#undetermined = []
  }

  #touch(producerId: ProducerId): ProducerEntry {
    this.#own()
    let entry = this.#entries.get(producerId)
    if (entry === undefined) {
      if (this.#entries.size >= producerCountMax) this.#dropLongestSilent()
      entry = {
        producerId,
        producerEpoch: -1,
        coordinatorEpoch: -1,
        currentTransactionFirstOffset: -1,
        lastTimestampMs: -1,
        silentSinceWallMs: null,
        batches: [],
      }
    } else {
      this.#entries.delete(producerId)
    }
    this.#entries.set(producerId, entry)
    return entry
  }

  #end(entry: ProducerEntry, header: BatchHeader, marker: StoredMarker): DecidedTransaction | null {
    entry.coordinatorEpoch = marker.coordinatorEpoch
    const firstOffset = entry.currentTransactionFirstOffset
    if (firstOffset < 0) return null
    entry.currentTransactionFirstOffset = -1
    this.#open.delete(header.producerId)
    if (firstOffset === this.#firstOpenOffset)
      this.#firstOpenOffset = this.#open.values().next().value ?? null
    const decided = { firstOffset, lastOffset: header.lastOffset }
    this.#addUndetermined(decided)
    return { ...decided, producerId: header.producerId, committed: marker.isCommit }
  }

  #addUndetermined(decided: OffsetSpan): void {
    const list = this.#undetermined
    while ((list.at(-1)?.firstOffset ?? -1) > decided.firstOffset) list.pop()
    list.push(decided)
    if (list.length <= undeterminedMax) return
    const { firstOffset } = list.shift() as OffsetSpan
    list[0] = { firstOffset, lastOffset: (list[0] as OffsetSpan).lastOffset }
  }

  #dropLongestSilent(): void {
    for (const entry of this.#entries.values()) {
      if (entry.currentTransactionFirstOffset >= 0) continue
      this.#forget(entry)
      return
    }
  }

  #forget({ producerId, markers }: ProducerEntry): void {
    this.#entries.delete(producerId)
    this.#forgottenMarkerOffset = Math.max(this.#forgottenMarkerOffset, markers?.lastOffset ?? -1)
  }

  /**
   * Returns the first offset of a transaction that is open, or whose marker is not below the high watermark; null if
   * there is none. Until its marker is replicated, a transaction may still be truncated and decided otherwise.
   */
  firstUnstableOffset(highWatermark: Offset): Offset | null {
    const list = this.#undetermined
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
   * Forgets producers whose last record is older than `expirationMs`, but none with an open transaction, and none that
   * has appended in the last minutes: its records may carry timestamps of years ago, and its last batch may be sent
   * again. That time counts from the first call after the batch.
   */
  expire(nowWallMs: number, expirationMs: number): number {
    let expired = 0
    for (const entry of this.#entries.values()) {
      entry.silentSinceWallMs = Math.min(entry.silentSinceWallMs ?? nowWallMs, nowWallMs)
      if (entry.currentTransactionFirstOffset >= 0) continue
      if (nowWallMs - entry.silentSinceWallMs < Math.min(silenceMs, expirationMs)) continue
      if (nowWallMs - entry.lastTimestampMs < expirationMs) continue
      this.#forget(entry)
      expired++
    }
    return expired
  }

  /** Puts back what a snapshot as of `offset` holds, into an empty state. */
  restore(
    entries: readonly ProducerEntry[],
    undetermined: readonly OffsetSpan[],
    offset: Offset,
  ): void {
    this.#changedAt = offset
    if (entries.length > 0) this.#own()
    for (const entry of entries) {
      this.#entries.set(entry.producerId, entry)
    }
    const open = entries.filter(entry => entry.currentTransactionFirstOffset >= 0)
    open.sort((a, b) => a.currentTransactionFirstOffset - b.currentTransactionFirstOffset)
    for (const entry of open) this.#open.set(entry.producerId, entry.currentTransactionFirstOffset)
    this.#firstOpenOffset = open[0]?.currentTransactionFirstOffset ?? null
    this.#undetermined = []
    for (const decided of undetermined) this.#addUndetermined(decided)
  }
}

function rejected(errorCode: ErrorCode, errorMessage: string, event?: string): ProducerVerdict {
  return { kind: 'rejected', errorCode, errorMessage, ...(event && { event }) }
}

/** A duplicate has the same epoch and the same first and last sequence (KIP-98). Each epoch counts from 0 again. */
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

function checkEpoch(entry: ProducerEntry, header: BatchHeader): ProducerVerdict | null {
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
): ProducerVerdict | null {
  // Only a coordinator's batch for a producer has no sequence. Validation refuses such batches of clients.
  if (header.baseSequence < 0) return null
  const isNewEpoch = header.producerEpoch !== entry.producerEpoch
  const last = isNewEpoch ? undefined : entry.batches.at(-1)
  // A marker has no sequence. If it is all that is known, the batches before it may have gone with a deleted topic.
  const first = isNewEpoch ? 0 : (guard?.firstSequenceMax ?? 0)
  const expected = last === undefined ? first : (last.lastSequence + 1) % sequenceCount
  if (header.baseSequence === expected) return null
  return rejected(
    errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `producer ${header.producerId} epoch ${header.producerEpoch}: sequence ${header.baseSequence}, expected ${expected}`,
  )
}

function checkTransaction(entry: ProducerEntry, header: BatchHeader): ProducerVerdict {
  if (entry.currentTransactionFirstOffset < 0 || header.isTransactional) return next
  return rejected(
    errorCodes.INVALID_TXN_STATE,
    `producer ${header.producerId} has an open transaction, the batch is not part of it`,
  )
}

function checkMarker(
  entry: ProducerEntry | undefined,
  header: BatchHeader,
  marker: StoredMarker,
  transactionVersion: number,
): ProducerVerdict {
  if (entry === undefined) return next
  const stale = checkEpoch(entry, header)
  if (stale !== null) return stale
  // A marker of version 2 has the epoch of the producer's next transaction. If that one is open, the marker is a late
  // repeat that must not end it. If none is open, a repeat is harmless and has to succeed (KAFKA-19999).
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
  return next
}
