import { emptyBytes, freeBuffer, type Offset, type ProducerId } from '@trimaran/common'
import { offsetAfter, type PartitionLog } from '@trimaran/log'
import { producerSnapshotAt, readAbortedTransactions, readForUpload } from '@trimaran/log/tiering'
import { packedTierFormatVersion } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { encodeChunk, encodePackedSnapshot } from '../format/chunk.ts'
import { encodeDocument, encodeJson } from '../format/document.ts'
import { chunkKey, indexKey, snapshotKey } from '../format/keys.ts'
import type { ChunkEntry, SegmentEntry } from '../format/manifest.ts'
import { combineExtents } from './manifest-edits.ts'

export interface UploadRange {
  readonly baseOffset: Offset
  /** At or below the last stable offset, and at a batch boundary. */
  readonly endOffset: Offset
  /** The producer state at `endOffset`, or null to read it from the log. */
  readonly producers: Uint8Array | null
  /** The new value of this field of the remote log, unless it is 0. */
  readonly compactedEndOffset?: Offset
}

export interface UploadedSegment {
  readonly entry: SegmentEntry
  readonly abortedProducerIds: readonly ProducerId[]
}

interface EncodedChunk {
  readonly entry: ChunkEntry
  readonly parts: readonly Uint8Array[]
}

/** One connection to S3 carries about 80 MB/s, which a single partition can exceed. */
const chunksInFlightMax = 2
/** A new replica downloads a whole packed segment to get its producer snapshot. */
const packedBytesMax = 1024 * 1024

/**
 * Copies one range of a leader's log to the object store. After a failure, `run` resumes with the
 * chunks that are not stored yet. It writes the same bytes to each key again, so a PUT that
 * completes after its timeout is harmless.
 */
export class SegmentUpload {
  readonly range: UploadRange
  readonly #context: TierContext
  readonly #log: PartitionLog
  readonly #key: string
  /** True if the records were already lost when the upload was planned. */
  readonly #isGap: boolean
  readonly #chunks: ChunkEntry[] = []
  /** Decided once, so that a retry writes the same bytes. */
  readonly #canPack: boolean
  #storedCount = 0
  #producers: Uint8Array | null

  constructor(context: TierContext, log: PartitionLog, key: string, range: UploadRange) {
    this.#context = context
    this.#log = log
    this.#key = key
    this.range = range
    this.#isGap = range.endOffset <= log.logStartOffset
    this.#producers = range.producers
    this.#canPack = context.image().formatVersion >= packedTierFormatVersion
  }

  /** Resolves with null if the upload cannot be completed, because the log has changed. */
  async run(isLeader: () => boolean): Promise<UploadedSegment | null> {
    const { store, clock } = this.#context
    const { baseOffset, endOffset } = this.range
    this.#producers ??= await producerSnapshotAt(this.#log, endOffset)
    const lastAborted = await readAbortedTransactions(this.#log, endOffset - 1, endOffset)
    while ((this.#chunks[this.#storedCount - 1]?.endOffset ?? baseOffset) < endOffset)
      if (!(await this.#storeNextChunks(isLeader))) return null
    const { recordsCrc, abortedCrc, producersPosition } = this.#chunks[0] as ChunkEntry
    const packed =
      producersPosition === undefined ? null : { recordsCrc, abortedCrc, producersPosition }
    if (packed === null)
      await allSettled([
        store.put(indexKey(this.#key), [encodeJson('index', this.#chunks)]),
        store.put(snapshotKey(this.#key), [encodeDocument('producers', this.#producers)]),
      ])
    const extent = combineExtents(this.#chunks)
    // Clamp the timestamp: some producers send nanoseconds, which the metadata cannot represent.
    const retentionTimestampMs =
      extent.maxTimestampMs < 0
        ? clock.wallMs()
        : Math.min(extent.maxTimestampMs, Number.MAX_SAFE_INTEGER)
    return {
      entry: {
        key: this.#key,
        ...extent,
        retentionTimestampMs,
        ...(packed ? { packed } : { chunkCount: this.#chunks.length }),
      },
      abortedProducerIds: lastAborted
        .filter(({ lastOffset }) => lastOffset >= endOffset)
        .map(({ producerId }) => producerId),
    }
  }

  async #storeNextChunks(isLeader: () => boolean): Promise<boolean> {
    const { store, throttleCopy } = this.#context
    const chunks: EncodedChunk[] = []
    while (
      chunks.length < chunksInFlightMax &&
      chunks.at(-1)?.entry.endOffset !== this.range.endOffset
    ) {
      const chunk = await this.#readChunk(this.#storedCount + chunks.length)
      // After losing leadership, this replica may have truncated its log.
      if (chunk === null || !isLeader()) return false
      chunks.push(chunk)
    }
    await allSettled(
      chunks.map(async ({ entry, parts }, index) => {
        await throttleCopy(entry.sizeBytes)
        await store.put(chunkKey(this.#key, this.#storedCount + index), parts)
        freeBuffer(parts[0] as Uint8Array)
      }),
    )
    this.#storedCount += chunks.length
    return true
  }

  async #readChunk(chunkIndex: number): Promise<EncodedChunk | null> {
    const log = this.#log
    const previous = this.#chunks[chunkIndex]
    const from = this.#chunks[chunkIndex - 1]?.endOffset ?? this.range.baseOffset
    const { endOffset } = previous ?? this.range
    const { version } = log
    const records = this.#isGap
      ? emptyBytes
      : await readForUpload(log, from, endOffset, this.#context.config().chunkBytes)
    if (records === null) return null
    const to = records.length === 0 ? endOffset : offsetAfter(records, from)
    const aborted = await readAbortedTransactions(log, from, to)
    if (log.version !== version || log.logStartOffset > (this.#isGap ? to : from)) return null
    const chunk = this.#packIfSmall(encodeChunk({ records, aborted }, from, to))
    if (previous !== undefined && !isSameChunk(previous, chunk.entry)) return null
    this.#chunks[chunkIndex] = chunk.entry
    return chunk
  }

  #packIfSmall(chunk: EncodedChunk): EncodedChunk {
    const { entry, parts } = chunk
    const { baseOffset, endOffset } = this.range
    const producers = this.#producers as Uint8Array
    const isOnlyChunk = entry.baseOffset === baseOffset && entry.endOffset === endOffset
    const producersPosition = parts.reduce((sum, part) => sum + part.length, 0)
    const isSmall = producersPosition + producers.length <= packedBytesMax
    if (!this.#canPack || !isOnlyChunk || !isSmall) return chunk
    // If the manifest is lost, only an index can show that a gap is not a loss.
    if (entry.hasGaps) return chunk
    return {
      entry: { ...entry, producersPosition },
      parts: [...parts, encodePackedSnapshot(entry, producers)],
    }
  }
}

const isSameChunk = (a: ChunkEntry, b: ChunkEntry): boolean =>
  a.endOffset === b.endOffset && a.recordsCrc === b.recordsCrc && a.abortedCrc === b.abortedCrc

/** Like `Promise.all`, but leaves no call in flight when it rejects, which bounds memory. */
async function allSettled(calls: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(calls)
  await Promise.all(calls)
}
