/** Appends batches to a partition log: validation as leader, then the write itself. */
import { assert, AssertionError, type LeaderEpoch, type Offset } from '@trimaran/common'
import {
  type BatchHeader,
  decodeMarkerBatch,
  encodeMarkerBatch,
  type ErrorCode,
  errorCodes,
  mayAppendAt,
  readBatchHeader,
  setLogAppendTime,
  assignOffsetAndEpoch,
  type StoredMarker,
} from '@trimaran/protocol'
import type { LogState } from './log-state.ts'
import type { AppendOptions } from './producers/producer-state.ts'
import { applyBatch } from './producers/replay.ts'
import { needsRoll } from './rolling.ts'
import { regionFinderFor } from './segment/region-finder.ts'
import { TailCache } from './tail-cache.ts'

export type AppendResult =
  | {
      readonly kind: 'appended' | 'duplicate'
      readonly baseOffset: Offset
      readonly lastOffset: Offset
      /** −1 unless `message.timestamp.type` is LogAppendTime. */
      readonly logAppendTimeMs: number
    }
  | { readonly kind: 'rejected'; readonly errorCode: ErrorCode; readonly errorMessage: string }

interface BatchWithMarker {
  readonly header: BatchHeader
  readonly marker: StoredMarker | null
}

/** See PartitionLog.appendAsLeader. */
export function appendAsLeader(
  state: LogState,
  batch: Uint8Array,
  leaderEpoch: LeaderEpoch,
  options?: AppendOptions,
): AppendResult {
  const incomingHeader = options?.header ?? readBatchHeader(batch, 0)
  assert(
    incomingHeader.sizeBytes === batch.length,
    'a leader must append exactly one batch at a time',
  )
  // In an empty log, the latest epoch comes only from the checkpoint file and no batch confirms it.
  // If it is ahead of the leader epoch, treat it as corrupt and discard it.
  if (state.sizeBytes === 0 && leaderEpoch < state.epochs.latestEpoch) state.epochs.clear()
  if (leaderEpoch < state.epochs.latestEpoch)
    throw new AssertionError(
      `cannot append in leader epoch ${leaderEpoch} after epoch ${state.epochs.latestEpoch}`,
    )
  // Transaction markers are exempt from the size limit, because nothing else can end their
  // transaction.
  if (batch.length > state.log.config.segmentBytes && !incomingHeader.isControl) {
    const errorMessage = `the batch has ${batch.length} bytes, but segment.bytes is ${state.log.config.segmentBytes}`
    return { kind: 'rejected', errorCode: errorCodes.RECORD_LIST_TOO_LARGE, errorMessage }
  }
  const marker = incomingHeader.isControl ? decodeMarkerBatch(batch) : null
  if (incomingHeader.producerId >= 0) {
    const check = state.producers.check(incomingHeader, marker, leaderEpoch, options)
    if (check.kind === 'rejected') {
      const { event, errorMessage } = check
      if (event)
        state.context.logEvent('debug', event, {
          directory: state.segments.directory,
          errorMessage,
        })
      return check
    }
    if (check.kind === 'duplicate') {
      const { lastOffset, offsetDelta, timestampMs } = check.batch
      const logAppendTimeMs = state.log.config.timestampType === 'LogAppendTime' ? timestampMs : -1
      const baseOffset = lastOffset - offsetDelta
      return { kind: 'duplicate', baseOffset, lastOffset, logAppendTimeMs }
    }
    if (!mayAppendAt(incomingHeader, state.logEndOffset)) {
      const errorMessage = `conditional append failed: the log end offset is ${state.logEndOffset}`
      return { kind: 'rejected', errorCode: errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER, errorMessage }
    }
    if (incomingHeader.isTransactional && marker === null)
      abortOlderTransaction(state, incomingHeader, leaderEpoch)
  }
  assignOffsetAndEpoch(batch, 0, state.logEndOffset, leaderEpoch)
  let logAppendTimeMs = -1
  if (state.log.config.timestampType === 'LogAppendTime') {
    logAppendTimeMs = state.context.clock.wallMs()
    setLogAppendTime(batch, 0, logAppendTimeMs)
  }
  const header =
    logAppendTimeMs < 0
      ? withOffsetAndEpoch(incomingHeader, state.logEndOffset, leaderEpoch)
      : readBatchHeader(batch, 0)
  writeBatches(state, batch, [{ header, marker }])
  if (marker !== null) state.producers.recordMarker(header, options?.markerVersion ?? 0)
  state.tailCache ??= new TailCache(state.context.tailCacheBudget)
  state.tailCache.append(header.baseOffset, state.logEndOffset, batch)
  return {
    kind: 'appended',
    baseOffset: header.baseOffset,
    lastOffset: header.lastOffset,
    logAppendTimeMs,
  }
}

/** Updates the header in place, which is cheaper than parsing the batch again. */
function withOffsetAndEpoch(
  header: { -readonly [Field in keyof BatchHeader]: BatchHeader[Field] },
  baseOffset: Offset,
  leaderEpoch: LeaderEpoch,
): BatchHeader {
  header.baseOffset = baseOffset
  header.lastOffset = baseOffset + header.lastOffsetDelta
  header.partitionLeaderEpoch = leaderEpoch
  return header
}

/**
 * Aborts a transaction left open by an older epoch of the batch's producer. The coordinator has
 * completed it and will not resend the marker, and the new transaction must not inherit its
 * records.
 */
function abortOlderTransaction(
  state: LogState,
  { producerId, producerEpoch: newEpoch }: BatchHeader,
  leaderEpoch: LeaderEpoch,
): void {
  const entry = state.producers.get(producerId)
  if (!entry || entry.currentTransactionFirstOffset < 0 || entry.producerEpoch === newEpoch) return
  const { producerEpoch, coordinatorEpoch, currentTransactionFirstOffset: firstOffset } = entry
  const abort = { producerId, producerEpoch, coordinatorEpoch, isCommit: false }
  const batch = encodeMarkerBatch(abort, state.context.clock.wallMs())
  assert(
    appendAsLeader(state, batch, leaderEpoch).kind === 'appended',
    'the log must accept its own abort marker',
  )
  state.context.logEvent('warn', 'open transaction of an older epoch aborted', {
    directory: state.segments.directory,
    producerId,
    producerEpoch,
    firstOffset,
    hint: 'this replica is missing the transaction marker: it was elected uncleanly, or is no longer the leader',
  })
}

/**
 * The only path by which records enter the log. In-memory state changes only after a successful
 * write, and those changes cannot fail.
 */
export function writeBatches(
  state: LogState,
  bytes: Uint8Array,
  batches: readonly BatchWithMarker[],
): void {
  const { header: last } = batches.at(-1) as BatchWithMarker
  let maxTimestampMs = -1
  for (const { header } of batches) maxTimestampMs = Math.max(maxTimestampMs, header.maxTimestampMs)
  const nowWallMs = state.context.clock.wallMs()
  const incoming = {
    sizeBytes: bytes.length,
    lastOffset: last.lastOffset,
    maxTimestampMs,
    nowWallMs,
  }
  const { active } = state.segments
  // A segment's end offset confirms its last batch, if the index cannot.
  const hasUnindexedGap =
    !active.canIndexGap && (batches[0] as BatchWithMarker).header.baseOffset > state.logEndOffset
  if (hasUnindexedGap || needsRoll(active, state.log.config, incoming, state.context.diskCapacity))
    state.log.roll()
  const segment = state.segments.active
  // Loading may rebuild the indexes, which can fail, so do it before the write.
  const indexes = segment.indexes ?? state.segments.indexesOf(segment)
  let position = segment.sizeBytes
  for (const { header } of batches) {
    segment.journal.add(header, position)
    position += header.sizeBytes
  }
  try {
    // A pending file writes its journal when it is created.
    if (!segment.file.isPending) segment.journal.write()
    segment.file.append([bytes], bytes.length)
  } catch (error) {
    throw state.context.fail(error, segment.file.path)
  }
  segment.writtenAtWallMs = nowWallMs
  regionFinderFor(state.segments, segment)?.onAppend(bytes.length, batches.some(isEmpty))
  for (const { header, marker } of batches) {
    segment.indexBatch(header, state.log.config.indexIntervalBytes)
    // As in recovery, an offset gap before a batch belongs to that batch's epoch.
    if (header.partitionLeaderEpoch >= 0) {
      state.epochs.assign(header.partitionLeaderEpoch, state.logEndOffset)
    }
    state.logEndOffset = header.lastOffset + 1
    applyBatch(state.producers, header, marker, indexes)
  }
  state.sizeBytes += bytes.length
  state.writtenOffset.onFileAppend(state.logEndOffset, segment.file)
  state.flusher.onAppend(state.logEndOffset)
}

const isEmpty = ({ header }: BatchWithMarker): boolean => header.recordCount === 0
