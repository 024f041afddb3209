import type { Offset, ProducerId } from '@trimaran/common'
import { type BatchHeader, readBatchHeader, verifyBatchCrc } from '@trimaran/protocol'
import type { LogConfig } from '../config.ts'
import { guarded, type LogState } from '../log-state.ts'
import { corrupt } from '../segment/batch-scan.ts'
import { relativeOffsetMax, type Segment } from '../segment/segment.ts'
import type { Segments } from '../segment/segments.ts'
import { abortedAt, appendAborted } from '../segment/transaction-index.ts'
import {
  AbortedData,
  closingBatch,
  filterBatch,
  type FilterRules,
  NewestByKey,
  recordsOf,
} from './compaction-filter.ts'

/** Log bytes that one step reads. At some 100 MB/s of decoding it holds the event loop for ten milliseconds. */
const stepBytesMax = 1024 * 1024

export interface CompactionPass {
  /** Reads about a megabyte; true while there is more to do. @throws ClusterError as the log's own operations */
  step(): boolean
  /** Resolves when the disk has done what the steps so far have asked of it. */
  written(): Promise<void>
}

interface CompactionLimits {
  readonly config: LogConfig
  /** Only records below this offset are compacted: they are replicated, and every transaction there is decided. */
  readonly stableOffset: Offset
  readonly nowWallMs: number
  /** This is true if every replica has the tombstones and markers, so that old ones may go. */
  readonly deletionsMayGo: boolean
}

/** Plans a pass over the sealed segments that may be compacted. Returns null if it would gain too little. */
export function planCompaction(state: LogState, limits: CompactionLimits): CompactionPass | null {
  const { segments } = state
  const { config } = limits
  let count = 0
  let cleanBytes = 0
  let dirtyBytes = 0
  let isOverdue = false
  const dirtyFrom = Math.max(state.firstDirtyOffset, segments.first.baseOffset)
  while (count < segments.all.length - 1) {
    const segment = segments.at(count)
    const end = segments.endOffset(count, Infinity)
    if (end > limits.stableOffset) break
    if (isTooYoung(segments, segment, limits)) break
    if (end <= dirtyFrom) cleanBytes += segment.sizeBytes
    else {
      dirtyBytes += segment.sizeBytes
      isOverdue ||= isTooOld(segment, limits)
    }
    count++
  }
  if (dirtyBytes === 0) return null
  const isWorthIt = dirtyBytes >= config.minCleanableDirtyRatio * (cleanBytes + dirtyBytes)
  if (!isWorthIt && !isOverdue) return null
  return new Compaction(state, limits, count, dirtyFrom)
}

function isTooYoung(
  segments: Segments,
  segment: Segment,
  { config, nowWallMs }: CompactionLimits,
): boolean {
  if (config.minCompactionLagMs <= 0 || segment.isEmpty) return false
  return segments.largestTimestampMs(segment) > nowWallMs - config.minCompactionLagMs
}

function isTooOld(segment: Segment, { config, nowWallMs }: CompactionLimits): boolean {
  if (config.maxCompactionLagMs >= nowWallMs || segment.isEmpty) return false
  const firstMs = segment.firstTimestampMs()
  return firstMs !== null && firstMs > 0 && nowWallMs - firstMs > config.maxCompactionLagMs
}

/**
 * One pass over a log. It notes the newest offset of each key in the dirty part, then copies the segments without
 * superseded records, in groups that make one segment each. Offsets stay. Short steps keep the event loop free.
 */
class Compaction implements CompactionPass {
  readonly #state: LogState
  readonly #limits: CompactionLimits
  readonly #number: number
  readonly #steps: Generator<void, void>
  #removedMarkerCount = 0

  constructor(state: LogState, limits: CompactionLimits, count: number, dirtyFrom: Offset) {
    this.#state = state
    this.#limits = limits
    this.#number = ++state.compactionPass
    this.#steps = this.#run(count, dirtyFrom, state.sizeBytes)
  }

  step(): boolean {
    const { compactionPass, log, context } = this.#state
    // If the log was cut or shortened since the pass began, what the pass has read may be gone.
    const isCurrent = compactionPass === this.#number && !log.isClosed && context.failed === null
    return guarded(this.#state, () => {
      if (isCurrent) return this.#steps.next().done !== true
      this.#steps.return()
      return false
    })
  }

  async written(): Promise<void> {
    await this.#state.context.disk.settled?.(this.#state.segments.directory)
  }

  *#run(count: number, dirtyFrom: Offset, bytesBefore: number): Generator<void, void> {
    const state = this.#state
    const { segments, producers, epochs } = state
    const { config, nowWallMs, deletionsMayGo } = this.#limits
    const sources = segments.all.slice(0, count)
    const aborted = new AbortedData()
    for (const segment of segments.all.slice()) {
      const index = segments.indexesOf(segment).aborted
      for (let at = 0; at < index.count; at++) aborted.add(abortedAt(index, at))
      yield
    }
    const newest = new NewestByKey()
    const noted = yield* this.#noteKeys(sources, dirtyFrom, { newest, aborted })
    const rules: FilterRules = {
      newest,
      aborted,
      producers,
      epochs,
      nowWallMs,
      deletionsMayGo,
      deleteRetentionMs: config.deleteRetentionMs,
      withData: new Set(),
    }
    const ends = sources.map((_, number) => segments.endOffset(number, Infinity))
    let copied = 0
    const groups = groupsOf(sources.slice(0, noted), { ends, segmentBytes: config.segmentBytes })
    for (const group of groups) {
      copied += group.length
      this.#replace(group, yield* this.#copy(group, ends[copied - 1] as Offset, rules))
      yield
    }
    state.firstDirtyOffset = ends[noted - 1] as Offset
    state.context.logEvent('debug', 'log compacted', {
      directory: segments.directory,
      endOffset: state.firstDirtyOffset,
      removedBytes: bytesBefore - state.sizeBytes,
      removedMarkerCount: this.#removedMarkerCount,
    })
  }

  /** Puts a segment that is ready and durable in the place of its sources. */
  #replace(sources: readonly Segment[], cleaned: Segment): void {
    const state = this.#state
    const { segments } = state
    // During the replacement no snapshot vouches for the sources: one that lost its end in a power loss would pass for
    // one that compaction has shortened. So they must be durable, which they nearly always are already.
    const last = segments.all.indexOf(sources.at(-1) as Segment)
    if (segments.endOffset(last, state.logEndOffset) > state.flusher.recoveryPoint) {
      for (const source of sources) source.file.syncNow()
    }
    segments.replace(sources, cleaned, state.log.config.fileDeleteDelayMs)
    state.tail?.clear()
    state.sizeBytes = segments.sizeBytes
    state.context.logEvent('trace', 'segment compacted', {
      directory: segments.directory,
      baseOffset: cleaned.baseOffset,
      replacedCount: sources.length,
    })
  }

  /** Notes the keys and returns how many segments that covers. A full map ends the pass at the end of a segment. */
  *#noteKeys(
    sources: readonly Segment[],
    dirtyFrom: Offset,
    into: { readonly newest: NewestByKey; readonly aborted: AbortedData },
  ): Generator<void, number> {
    const { segments } = this.#state
    for (const [number, segment] of sources.entries()) {
      if (segments.endOffset(number, Infinity) <= dirtyFrom) continue
      if (number > 0 && into.newest.isFull) return number
      yield* inSteps(segment, (bytes, header) => {
        if (header.isControl || into.aborted.has(header)) return
        for (const record of recordsOf(bytes)) {
          if (record.key !== null) into.newest.set(record.key, record.offset)
        }
      })
    }
    return sources.length
  }

  /** Copies a group of segments into one, with its indexes. `endOffset` is where the next segment begins. */
  *#copy(
    group: readonly Segment[],
    endOffset: Offset,
    rulesOfPass: FilterRules,
  ): Generator<void, Segment> {
    const { segments, epochs } = this.#state
    const { config } = this.#limits
    const cleaned = segments.detached(group)
    const rules = { ...rulesOfPass, openAtStart: openTransactionsAt(segments, cleaned.baseOffset) }
    let nextOffset = cleaned.baseOffset
    let lastTimestampMs = -1
    let lastEpoch = -1
    let isWhole = false
    const append = (parts: readonly Uint8Array[]): void => {
      for (const part of parts) {
        const header = readBatchHeader(part, 0)
        cleaned.note(header, config.indexIntervalBytes)
        nextOffset = header.lastOffset + 1
      }
      cleaned.file.append(parts, sizeOf(parts))
    }
    try {
      const { aborted } = segments.indexesOf(cleaned)
      for (const segment of group) {
        const parts: Uint8Array[] = []
        for (const _ of inSteps(segment, (bytes, header) => {
          lastTimestampMs = header.maxTimestampMs
          lastEpoch = header.partitionLeaderEpoch
          // An entry goes with the last batch of its transaction. If it outlived the marker, consumers would skip the
          // producer's later records.
          const endsData = header.isControl && rules.withData.has(header.producerId)
          const entry = endsData ? rules.aborted.of(header) : null
          if (entry !== null) appendAborted(aborted, entry)
          const kept = filterBatch(bytes, header, rules)
          if (kept !== null) parts.push(kept)
          else if (header.isControl) this.#removedMarkerCount++
        })) {
          append(parts)
          parts.length = 0
          yield
        }
      }
      if (nextOffset < endOffset) {
        const lastOffset = endOffset - 1
        // The epochs below the log's start are forgotten, but a power loss may move the start back.
        const epoch = Math.max(lastEpoch, epochs.epochAt(lastOffset))
        append([closingBatch(lastOffset, epoch, lastTimestampMs)])
      }
      cleaned.file.syncNow()
      isWhole = true
    } finally {
      if (!isWhole) segments.discard(cleaned)
    }
    return cleaned
  }
}

/** The snapshot is read when the first marker asks for it, so never in a log without transactions. */
function openTransactionsAt(segments: Segments, offset: Offset): () => Set<ProducerId> {
  let open: Set<ProducerId> | undefined
  return () =>
    (open ??= new Set(
      Array.from(segments.producersAt(offset).openTransactions(), entry => entry.producerId),
    ))
}

function sizeOf(parts: readonly Uint8Array[]): number {
  let sizeBytes = 0
  for (const part of parts) sizeBytes += part.length
  return sizeBytes
}

/** Visits all batches of a segment, and yields after each `stepBytesMax`. */
function* inSteps(
  segment: Segment,
  visit: (bytes: Uint8Array, header: BatchHeader) => void,
): Generator<void> {
  let position = 0
  while (position < segment.sizeBytes) {
    const stepEnd = position + stepBytesMax
    position = segment.scan({ from: position }, batch => {
      if (batch.position >= stepEnd) return false
      const bytes = batch.bytes()
      // A rewritten batch gets a new checksum, with which damage would look whole ever after.
      if (!verifyBatchCrc(bytes, 0, bytes.length)) {
        throw corrupt(segment.file.path, 'checksum mismatch', batch.position)
      }
      visit(bytes, batch.header)
      return true
    })
    yield
  }
}

function groupsOf(
  sources: readonly Segment[],
  limits: { readonly ends: readonly Offset[]; readonly segmentBytes: number },
): Segment[][] {
  const groups: Segment[][] = []
  let sizeBytes = 0
  let firstBase = 0
  for (const [number, segment] of sources.entries()) {
    const fits =
      number > 0 &&
      sizeBytes + segment.sizeBytes <= limits.segmentBytes &&
      (limits.ends[number] as Offset) - firstBase <= relativeOffsetMax
    if (fits) {
      groups.at(-1)?.push(segment)
    } else {
      groups.push([segment])
      sizeBytes = 0
      firstBase = segment.baseOffset
    }
    sizeBytes += segment.sizeBytes
  }
  return groups
}
