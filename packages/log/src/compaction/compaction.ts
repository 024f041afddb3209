import { type Offset, type ProducerId, totalLength } from '@trimaran/common'
import { BATCH_OVERHEAD, type BatchHeader, readBatchHeader } from '@trimaran/protocol'
import { failDirectoryOnError, type LogState } from '../log-state.ts'
import type { SnapshotContent } from '../producers/snapshots.ts'
import type { IndexEntries } from '../segment/index-entries.ts'
import {
  type DiskRead,
  type ReadOutcome,
  tryReadAsync,
  tryReadSync,
  type ReadTask,
  resume,
} from '../segment/reading.ts'
import { compactedBatchesMax, relativeOffsetMax } from '../segment/offset-index.ts'
import type { Segment, SegmentScan } from '../segment/segment.ts'
import { readAbortedEntry, appendAbortedEntry } from '../segment/transaction-index.ts'
import {
  type BatchKeys,
  keyWords,
  kindWord,
  offsetDeltaWord,
  recordKinds,
  type Rewrite,
  stepWorkMax,
  workOf,
} from './batch-jobs.ts'
import { BatchJobRunner, type BatchWithHeader } from './batch-job-runner.ts'
import {
  AbortedTransactions,
  emptyPaddingBatch,
  filterBatch,
  type FilterRules,
  needsKeys,
  type ScannedKeys,
  type SegmentRules,
} from './compaction-filter.ts'
import type { CompactionLimits, CompactionPlan } from './compaction-plan.ts'
import { OffsetMap } from './offset-map.ts'

export interface CompactionPass {
  /** The bytes that the pass has read and written so far. */
  readonly processedBytes: number
  /**
   * Processes up to a megabyte or a few thousand records. Returns true if work remains.
   * @throws ClusterError under the same conditions as other log operations
   */
  step(): boolean
  /**
   * Like `step`, but runs reads and jobs off the event loop. Resolves once the step's output has
   * been written to disk.
   */
  stepAsync(): Promise<boolean>
  /** Aborts the pass between steps and removes its unfinished segment. */
  abandon(): void
}

/** A generator that yields disk reads and jobs, and `undefined` at the end of each step. */
type Steps<T> = Generator<DiskRead | undefined, T, unknown>

/**
 * One compaction pass over a log. It records the newest offset of each key in the dirty section,
 * then copies the segments without superseded records, merging each group of segments into one.
 * Offsets are preserved. The work is split into short steps to keep the event loop responsive.
 *
 * If the key table fills up, the pass ends at that record and the next pass resumes there.
 */
export class Compaction implements CompactionPass {
  processedBytes = 0
  readonly #state: LogState
  readonly #limits: CompactionLimits
  readonly #passNumber: number
  readonly #wasEnabled: boolean
  readonly #work: BatchJobRunner
  readonly #steps: Steps<void>
  #removedMarkerCount = 0
  /** The end offset of the previous step. Each segment is read sequentially from its start. */
  #readEndOffset: Offset = 0
  #lastStepBytes = 0

  constructor(state: LogState, limits: CompactionLimits, { count, dirtyFrom }: CompactionPlan) {
    this.#state = state
    this.#limits = limits
    this.#wasEnabled = state.log.config.cleanupCompact
    this.#passNumber = ++state.compactionPass
    this.#work = new BatchJobRunner(state.context.threads, state.context.random.bytes(16))
    failDirectoryOnError(state, () => state.compactionSteps?.return())
    this.#steps = this.#run(count, dirtyFrom, state.sizeBytes)
    state.compactionSteps = this.#steps
  }

  step(): boolean {
    let next = this.#resume({ value: undefined })
    while (typeof next !== 'boolean') next = this.#resume(tryReadSync(next))
    return next
  }

  async stepAsync(): Promise<boolean> {
    const { context, segments } = this.#state
    let next = this.#resume({ value: undefined })
    while (typeof next !== 'boolean') next = this.#resume(await tryReadAsync(next, segments))
    // Apply backpressure: on a slow disk the output would accumulate in memory and delay appends to
    // the log.
    await context.disk.settled(segments.directory)
    return next
  }

  abandon(): void {
    failDirectoryOnError(this.#state, () => this.#steps.return())
  }

  /** Resumes the pass. Returns the next read or, at the end of a step, whether work remains. */
  #resume(outcome: ReadOutcome): DiskRead | boolean {
    const { compactionPass, log, context } = this.#state
    const isDisabled =
      (this.#wasEnabled && !log.config.cleanupCompact) || log.compactionHold === 'all'
    // Truncation or retention since the pass started invalidates what it has read.
    const isCurrent =
      compactionPass === this.#passNumber && !log.isClosed && context.failed === null && !isDisabled
    return failDirectoryOnError(this.#state, () => {
      const next = isCurrent ? resume(this.#steps, outcome) : this.#steps.return()
      return next.done === true ? false : (next.value ?? true)
    })
  }

  *#run(count: number, dirtyFrom: Offset, bytesBefore: number): Steps<void> {
    const state = this.#state
    const { segments, producers, epochs } = state
    const { config, nowWallMs, canRemoveTombstones } = this.#limits
    const sources = segments.all.slice(0, count)
    const aborted = new AbortedTransactions()
    for (const segment of segments.all.slice()) {
      const index = (yield* segments.readIndexes(segment)).aborted
      for (let entry = 0; entry < index.count; entry++) aborted.add(readAbortedEntry(index, entry))
      yield
    }
    const ends = sources.map((_, segmentIndex) => segments.endOffset(segmentIndex, Infinity))
    const scanned = yield* this.#scanKeys({ sources, ends }, dirtyFrom, aborted)
    let rules: FilterRules = {
      scanned,
      aborted,
      producers,
      epochs,
      nowWallMs,
      canRemoveTombstones,
      deleteRetentionMs: config.deleteRetentionMs,
      producersWithData: new Set(),
    }
    const scannedSources = {
      sources: sources.filter(each => each.baseOffset < scanned.endOffset),
      ends,
    }
    const segmentBytes = Math.min(config.segmentBytes, state.context.diskCapacity.segmentBytesMax)
    for (let compactedCount = 0; compactedCount < scannedSources.sources.length; yield) {
      const group = nextSegmentGroup(compactedCount, scannedSources, segmentBytes)
      const first = group[0] as Segment
      // If the first segment is larger than the rest of the group together, do not copy it merely
      // to merge the others into it.
      const canSkipCopy = 2 * first.sizeBytes > group.reduce((sum, each) => sum + each.sizeBytes, 0)
      if (canSkipCopy && (yield* this.#isUnchanged(first, ends[compactedCount] as Offset, rules))) {
        // Recovery assumes that segments below the cleaner checkpoint are durable.
        if ((ends[compactedCount] as Offset) > state.flusher.recoveryPoint) first.file.queueSync()
        compactedCount++
        continue
      }
      const endOffset = ends[compactedCount + group.length - 1] as Offset
      const endSnapshot = yield* segments.snapshotContentAt(endOffset)
      const producersWithData = new Set(rules.producersWithData)
      const cleaned = yield* this.#copy(group, endOffset, rules)
      if (rules.canRemoveTombstones && state.log.compactionHold !== undefined) {
        // A hold has begun, so copy the group again with its tombstones. If the pass ended
        // instead, periodic backups could keep a large log from ever being compacted.
        segments.discard(cleaned)
        rules = { ...rules, canRemoveTombstones: false, producersWithData }
        continue
      }
      this.#replace(group, cleaned, endSnapshot)
      compactedCount += group.length
    }
    state.firstDirtyOffset = scanned.endOffset
    state.context.logEvent('debug', 'log compacted', {
      directory: segments.directory,
      endOffset: state.firstDirtyOffset,
      removedBytes: bytesBefore - state.sizeBytes,
      removedMarkerCount: this.#removedMarkerCount,
    })
  }

  *#read(segment: Segment, position: number): ReturnType<typeof readStep> {
    // The index confirms the offsets next to gaps, so reload it if it was evicted.
    yield* this.#state.segments.readIndexes(segment)
    const step = yield* readStep(segment, {
      from: position,
      minOffset: position === 0 ? segment.baseOffset : this.#readEndOffset,
      // Consecutive steps have similar sizes, and growing reads would end far beyond a step.
      expectedBytes: Math.ceil(1.125 * Math.min(this.#lastStepBytes, 2 * stepWorkMax)),
    })
    this.#readEndOffset = (step.batches.at(-1)?.header.lastOffset ?? -1) + 1
    this.#lastStepBytes = step.endPosition - position
    this.processedBytes += this.#lastStepBytes
    return step
  }

  /** Replaces the source segments with the cleaned segment, which must be complete and durable. */
  #replace(sources: readonly Segment[], cleaned: Segment, endSnapshot: SnapshotContent): void {
    const state = this.#state
    const { segments } = state
    // During the swap, no snapshot records the sizes of the source segments, so recovery would
    // mistake one that lost its tail in a power loss for a compacted one. Sync them first, unless
    // they are below the recovery point, as they almost always are.
    const last = segments.all.indexOf(sources.at(-1) as Segment)
    if (segments.endOffset(last, state.logEndOffset) > state.flusher.recoveryPoint) {
      for (const source of sources) source.file.queueSync()
    }
    segments.replace(sources, cleaned, endSnapshot)
    state.tailCache?.clear()
    state.sizeBytes = segments.sizeBytes
    state.context.logEvent('trace', 'segment compacted', {
      directory: segments.directory,
      baseOffset: cleaned.baseOffset,
      replacedCount: sources.length,
    })
  }

  /** Builds the key table from `fromOffset` until the sources end or the table is full. */
  *#scanKeys(all: Sources, fromOffset: Offset, aborted: AbortedTransactions): Steps<ScannedKeys> {
    const newest = new OffsetMap(this.#state.context.compactionKeyBytesMax())
    // If the keys do not fit in the table, more passes are needed, and each copies the log again. A
    // mostly dirty log tends to have unique keys, which need no table slot with the Bloom filter.
    const mayUseBloomFilter = isMostlyDirty(all.sources, fromOffset)
    const withoutFilter = {
      readFrom: fromOffset,
      fromOffset,
      stopsForBloomFilter: mayUseBloomFilter,
    }
    const scanned = yield* this.#fillKeyTable(newest, all, withoutFilter, aborted)
    if (scanned.endOffset === all.ends.at(-1) || !mayUseBloomFilter || !newest.enableBloomFilter())
      return scanned
    return yield* this.#fillKeyTable(
      newest,
      all,
      { readFrom: 0, fromOffset, stopsForBloomFilter: false },
      aborted,
    )
  }

  *#fillKeyTable(
    newest: OffsetMap,
    { sources, ends }: Sources,
    { readFrom, fromOffset, stopsForBloomFilter }: FillOptions,
    aborted: AbortedTransactions,
  ): Steps<ScannedKeys> {
    let endOffset = ends.at(-1) as Offset
    let firstDeletion = Infinity
    const addKey = (keys: BatchKeys, index: number, offset: Offset): boolean => {
      const kind = keys[index + kindWord]
      if (offset < fromOffset) {
        if (kind !== recordKinds.keyless) newest.markSeen(keys, index)
        return true
      }
      if (kind !== recordKinds.value) firstDeletion = Math.min(firstDeletion, offset)
      if (kind === recordKinds.keyless || newest.set(keys, index, offset)) return true
      // Guarantee progress, even if all records of a batch have the same offset.
      endOffset = Math.max(offset, fromOffset + 1)
      return false
    }
    const shouldScan = (header: BatchHeader): boolean =>
      header.lastOffset >= readFrom && !header.isControl && !aborted.has(header)
    const addBatchKeys = ({ header }: BatchWithHeader, keys: BatchKeys | null): boolean => {
      if (keys === null) return true
      for (let index = 0; index < keys.length; index += keyWords)
        if (!addKey(keys, index, header.baseOffset + (keys[index + offsetDeltaWord] as number)))
          return false
      return true
    }
    let hasCapacity = true
    for (const [segmentIndex, segment] of sources.entries()) {
      if ((ends[segmentIndex] as Offset) <= readFrom) continue
      for (let position = 0; hasCapacity && position < segment.sizeBytes; yield) {
        const step = yield* this.#read(segment, position)
        hasCapacity = yield* this.#work.visitWithKeys(step.batches, shouldScan, addBatchKeys)
        position = step.endPosition
        const readEnd = (step.batches.at(-1)?.header.lastOffset ?? -1) + 1
        if (!hasCapacity || !stopsForBloomFilter || readEnd <= fromOffset) continue
        if (!newest.needsFilter((readEnd - fromOffset) / (endOffset - fromOffset))) continue
        endOffset = readEnd
        hasCapacity = false
      }
    }
    const liveEndOffset = Math.min(endOffset, firstDeletion, newest.firstSupersededOffset)
    return { newest, fromOffset, endOffset, liveEndOffset }
  }

  /**
   * Returns true if compaction would leave the segment unchanged. Only in that case is the
   * transaction state in `passRules` updated.
   */
  *#isUnchanged(segment: Segment, endOffset: Offset, passRules: FilterRules): Steps<boolean> {
    const producersWithData = new Set(passRules.producersWithData)
    const rules = { ...passRules, producersWithData, openAtStart: new Set<ProducerId>() }
    let hasLoadedOpenTransactions = false
    let nextOffset = segment.baseOffset
    const isBatchUnchanged = (
      { bytes, header }: BatchWithHeader,
      keys: BatchKeys | null,
    ): boolean => {
      const dropsAbortedEntry =
        header.isControl &&
        !producersWithData.has(header.producerId) &&
        rules.aborted.find(header) !== null
      const filtered = filterBatch(bytes, header, keys, rules)
      if (dropsAbortedEntry || isRewrite(filtered)) return false
      nextOffset = header.lastOffset + 1
      const isPadding =
        header.recordCount === 0 && header.producerId < 0 && nextOffset === endOffset
      return (
        filtered === bytes ||
        (filtered !== null && Buffer.compare(filtered, bytes) === 0) ||
        isPadding
      )
    }
    for (let position = 0; position < segment.sizeBytes; yield) {
      const step = yield* this.#read(segment, position)
      hasLoadedOpenTransactions ||= yield* this.#loadOpenTransactions(
        segment.baseOffset,
        step.batches,
        rules,
      )
      if (
        !(yield* this.#work.visitWithKeys(
          step.batches,
          header => needsKeys(header, rules),
          isBatchUnchanged,
        ))
      )
        return false
      position = step.endPosition
    }
    if (nextOffset < endOffset) return false
    passRules.producersWithData.clear()
    for (const producerId of producersWithData) passRules.producersWithData.add(producerId)
    return true
  }

  /**
   * If the batches include a marker, fills `openAtStart` and returns true. Loading it lazily avoids
   * reading snapshots for logs without transactions.
   */
  *#loadOpenTransactions(
    baseOffset: Offset,
    batches: readonly BatchWithHeader[],
    rules: SegmentRules,
  ): ReadTask<boolean> {
    if (!batches.some(({ header }) => header.isControl)) return false
    const atStart = yield* this.#state.segments.producersAt(baseOffset)
    for (const { producerId } of atStart.openTransactions()) rules.openAtStart.add(producerId)
    return true
  }

  /**
   * Copies a group of segments into one, with its indexes. `endOffset` is the base offset of the
   * next segment.
   */
  *#copy(group: readonly Segment[], endOffset: Offset, passRules: FilterRules): Steps<Segment> {
    const { segments, epochs } = this.#state
    const { config } = this.#limits
    const cleaned = yield* segments.createCleanedSegment(group)
    const rules = { ...passRules, openAtStart: new Set<ProducerId>() }
    let hasLoadedOpenTransactions = false
    let nextOffset = cleaned.baseOffset
    let last = { maxTimestampMs: -1, partitionLeaderEpoch: -1 }
    let isComplete = false
    const append = (parts: readonly Uint8Array[]): void => {
      let position = cleaned.sizeBytes
      for (const part of parts) {
        const header = readBatchHeader(part, 0)
        cleaned.journal.add(header, position)
        position += part.length
        cleaned.indexBatch(header, config.indexIntervalBytes)
        nextOffset = header.lastOffset + 1
      }
      const sizeBytes = totalLength(parts)
      cleaned.file.append(parts, sizeBytes)
      this.processedBytes += sizeBytes
    }
    try {
      const { aborted } = segments.indexesOf(cleaned)
      for (const segment of group) {
        for (let position = 0; position < segment.sizeBytes; yield) {
          const step = yield* this.#read(segment, position)
          hasLoadedOpenTransactions ||= yield* this.#loadOpenTransactions(
            cleaned.baseOffset,
            step.batches,
            rules,
          )
          append(yield* this.#filter(step.batches, rules, aborted))
          last = step.batches.at(-1)?.header ?? last
          position = step.endPosition
        }
      }
      if (nextOffset < endOffset) {
        const lastOffset = endOffset - 1
        // Epochs below the log start offset have been dropped, but a power loss can move the start
        // offset back.
        const epoch = Math.max(last.partitionLeaderEpoch, epochs.epochAt(lastOffset))
        append([emptyPaddingBatch(lastOffset, epoch, last.maxTimestampMs)])
      }
      cleaned.file.queueSync()
      isComplete = true
    } finally {
      if (!isComplete) segments.discard(cleaned)
    }
    return cleaned
  }

  /** Returns the filtered batches, and adds the aborted transactions among them to `aborted`. */
  *#filter(
    batches: readonly BatchWithHeader[],
    rules: SegmentRules,
    aborted: IndexEntries,
  ): ReadTask<Uint8Array[]> {
    const parts: (Uint8Array | Rewrite)[] = []
    const changed: Uint8Array[] = []
    const rewrites: Rewrite[] = []
    const filter = ({ bytes, header }: BatchWithHeader, keys: BatchKeys | null): boolean => {
      // An index entry is removed with the last batch of its transaction. If it outlived the
      // marker, consumers would skip the producer's later records.
      const endsRetainedTransaction =
        header.isControl && rules.producersWithData.has(header.producerId)
      const entry = endsRetainedTransaction ? rules.aborted.find(header) : null
      if (entry !== null) appendAbortedEntry(aborted, entry)
      const filtered = filterBatch(bytes, header, keys, rules)
      if (filtered !== null) parts.push(filtered)
      else if (header.isControl) this.#removedMarkerCount++
      if (isRewrite(filtered)) {
        changed.push(bytes)
        rewrites.push(filtered)
      }
      return true
    }
    yield* this.#work.visitWithKeys(batches, header => needsKeys(header, rules), filter)
    const written = yield* this.#work.rewrite(changed, rewrites)
    let next = 0
    return parts.map(part => (isRewrite(part) ? (written[next++] as Uint8Array) : part))
  }
}

const isRewrite = (filtered: Uint8Array | Rewrite | null): filtered is Rewrite =>
  filtered !== null && !ArrayBuffer.isView(filtered)

/**
 * Keys from `readFrom` up to `fromOffset` go into the Bloom filter only. Later keys also go into
 * the table.
 */
interface FillOptions {
  readonly readFrom: Offset
  readonly fromOffset: Offset
  /**
   * Stop as soon as the keys are unlikely to fit, so that the caller can retry with the Bloom
   * filter.
   */
  readonly stopsForBloomFilter: boolean
}

/**
 * Returns true if at least two thirds of the bytes are in segments that begin at `dirtyFrom` or
 * later.
 */
function isMostlyDirty(sources: readonly Segment[], dirtyFrom: Offset): boolean {
  let cleanBytes = 0
  let dirtyBytes = 0
  for (const { baseOffset, sizeBytes } of sources) {
    if (baseOffset < dirtyFrom) cleanBytes += sizeBytes
    else dirtyBytes += sizeBytes
  }
  return dirtyBytes >= 2 * cleanBytes
}

/**
 * Reads and verifies the batches of one step. A rewritten batch gets a new checksum and
 * index entry, which would hide existing corruption permanently.
 */
function* readStep(
  segment: Segment,
  range: SegmentScan,
): ReadTask<{ readonly batches: readonly BatchWithHeader[]; readonly endPosition: number }> {
  const batches: BatchWithHeader[] = []
  let endPosition = range.from
  let work = 0
  yield* segment.scan(range, batch => {
    batches.push({ header: batch.header, bytes: batch.bytes() })
    endPosition += batch.header.sizeBytes
    work += workOf(batch.header)
    return work < stepWorkMax
  })
  return { batches, endPosition }
}

/** Sealed segments, and the offset at which each one ends. */
interface Sources {
  readonly sources: readonly Segment[]
  readonly ends: readonly Offset[]
}

/**
 * Returns the segment at index `first` and the following segments that fit into one segment with
 * it.
 */
function nextSegmentGroup(
  first: number,
  { sources, ends }: Sources,
  segmentBytes: number,
): Segment[] {
  const { baseOffset } = sources[first] as Segment
  let sizeBytes = 0
  let batchesMax = 0
  let end = first
  for (; end < sources.length; end++) {
    const [source, endOffset] = [sources[end] as Segment, ends[end] as Offset]
    sizeBytes += source.sizeBytes
    batchesMax += Math.min(endOffset - source.baseOffset, source.sizeBytes / BATCH_OVERHEAD)
    const fits =
      sizeBytes <= segmentBytes &&
      batchesMax <= compactedBatchesMax &&
      endOffset - baseOffset <= relativeOffsetMax
    if (!fits && end > first) break
  }
  return sources.slice(first, end)
}
