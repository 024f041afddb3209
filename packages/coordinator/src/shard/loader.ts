import {
  type Clock,
  type LeaderEpoch,
  type Offset,
  JobCancelled,
  schedulerOf,
  type SlicedJob,
  type Steps,
} from '@trimaran/common'
import {
  decodeBatch,
  decodeMarkerBatch,
  ProtocolError,
  verifyBatchCrc,
  BATCH_OVERHEAD,
  type BatchHeader,
  readBatchHeader,
} from '@trimaran/protocol'
import type { CoordinatorLog } from './coordinator-log.ts'
import type { RecordCodec, StoredState } from './stored-state.ts'

/** The bounds of the exponential backoff for polling a high watermark that is behind. */
const initialBackoffMs = 2
const backoffMsMax = 100

/**
 * Other software may have written compressed batches. Allow them to decompress to 100 times the
 * topic's batch limit.
 */
const decompressedBytesMax = 100 << 20

/** Replaying a record takes about 2 µs. */
const recordsPerStep = 50

export type LoadResult =
  | { readonly kind: 'loaded'; readonly records: number; readonly skipped: number }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'corrupt'; readonly offset: Offset; readonly reason: string }

export interface LoadOptions<Rec> {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly clock: Clock
  readonly log: CoordinatorLog
  readonly codec: RecordCodec<Rec>
  readonly stored: StoredState<Rec>
  /** Bytes replayed per read. */
  readonly loadBufferBytes: number
}

/**
 * Replays a partition's committed records, up to the log end offset at the start of the load (see
 * shard.ts).
 */
export class ShardLoader<Rec> {
  readonly #options: LoadOptions<Rec>
  /** Urgent, because the partition's clients wait for the load. */
  readonly #job: SlicedJob = {
    name: 'coordinator load',
    isUrgent: true,
    owner: ShardLoader,
    isCancelled: () => this.#cancelled,
  }
  #records = 0
  #skipped = 0
  #cancelled = false
  #cancelSleep: (() => void) | null = null
  #releaseCompaction: (() => void) | undefined

  constructor(options: LoadOptions<Rec>) {
    this.#options = options
  }

  cancel(): void {
    this.#cancelled = true
    this.#cancelSleep?.()
  }

  async load(): Promise<LoadResult> {
    try {
      return await this.#load()
    } finally {
      this.#releaseCompaction?.()
    }
  }

  async #load(): Promise<LoadResult> {
    const { clock, log, partition, leaderEpoch, loadBufferBytes } = this.#options
    let next: Offset = -1
    let end: Offset = -1
    let backoffMs = initialBackoffMs
    while (!this.#cancelled) {
      const bounds = log.bounds(partition, leaderEpoch)
      if (bounds !== null) {
        if (end < 0) end = bounds.logEndOffset
        // Compaction could remove an expired tombstone after its value has been replayed.
        this.#releaseCompaction ??= log.holdCompaction?.(partition)
        next = Math.max(next, bounds.logStartOffset)
        if (next >= end) return this.#loaded()
        // Capture the high watermark first: the bounds are live, and it may advance during an empty
        // read.
        const { highWatermark } = bounds
        const batches =
          next < highWatermark ? await log.read(partition, next, loadBufferBytes) : null
        if (batches !== null && batches.length > 0) {
          try {
            next = await schedulerOf(clock).enqueue(this.#job, this.#replay(batches, next))
          } catch (error) {
            if (error instanceof JobCancelled) break
            if (!(error instanceof ProtocolError)) throw error
            return { kind: 'corrupt', offset: next, reason: error.message }
          }
          backoffMs = initialBackoffMs
          continue
        }
        // The read was empty although everything up to `end` is committed, so compaction has
        // removed the remaining records.
        if (batches !== null && highWatermark >= end) return this.#loaded()
      }
      await this.#sleep(backoffMs)
      backoffMs = Math.min(2 * backoffMs, backoffMsMax)
    }
    return { kind: 'cancelled' }
  }

  #loaded(): LoadResult {
    return { kind: 'loaded', records: this.#records, skipped: this.#skipped }
  }

  #sleep(ms: number): Promise<void> {
    const { clock } = this.#options
    return new Promise(resolve => {
      const cancel = clock.wakeAt(clock.monotonicMs() + ms, () => {
        this.#cancelSleep = null
        resolve()
      })
      this.#cancelSleep = () => {
        cancel()
        resolve()
      }
    })
  }

  *#replay(batches: Uint8Array, from: Offset): Steps<Offset> {
    let next = from
    for (let position = 0; position + BATCH_OVERHEAD <= batches.length;) {
      const header = readBatchHeader(batches, position)
      if (position + header.sizeBytes > batches.length) break
      if (header.lastOffset >= from) {
        yield* this.#replayBatch(batches, header, position)
        next = header.lastOffset + 1
      }
      position += header.sizeBytes
      yield
    }
    return next
  }

  *#replayBatch(batches: Uint8Array, header: BatchHeader, position: number): Steps {
    const { codec, stored } = this.#options
    if (!verifyBatchCrc(batches, position, header.sizeBytes)) {
      throw new ProtocolError(`batch at offset ${header.baseOffset} has an invalid checksum`)
    }
    if (header.isControl) {
      // `marker` is null if compaction has emptied the batch. That happens only after the records
      // of its transaction are gone, so there is nothing to replay.
      const marker = decodeMarkerBatch(batches, position)
      if (marker !== null) stored.replayMarker?.(marker.producerId, marker.isCommit)
      return
    }
    const { records } = decodeBatch(batches, position, {
      maxDecompressedBytes: decompressedBytesMax,
    })
    const producer = header.isTransactional ? header : undefined
    for (const { key, value, timestampMs } of records) {
      const record = key === null ? null : codec.decode(key, value)
      if (record === null) this.#skipped++
      else stored.replay(record, producer, timestampMs)
      if (++this.#records % recordsPerStep === 0) yield
    }
  }
}
