import type { Clock, LeaderEpoch, Offset } from '@trimaran/common'
import { decodeBatch, forEachBatch, ProtocolError, verifyBatchCrc } from '@trimaran/protocol'
import type { GroupConfig } from './config.ts'
import { decodeGroupRecord, type GroupRecord } from './group/records.ts'
import type { StoredGroups } from './group/stored-groups.ts'
import type { OffsetsLog } from './offsets-log.ts'

/** While the high watermark is behind, the loader polls it with pauses that double between these bounds. */
const firstPauseMs = 2
const pauseMsMax = 100

/** Other software may have stored compressed batches. They may unpack to 100 times what the topic accepts. */
const unpackedBytesMax = 100 << 20

export type LoadResult =
  | { readonly kind: 'loaded'; readonly records: number; readonly skipped: number }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'corrupt'; readonly offset: Offset; readonly reason: string }

export interface LoadOptions {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly clock: Clock
  readonly config: GroupConfig
  readonly log: OffsetsLog
}

/** Replays the committed records of a partition of `__consumer_offsets`. The head of shard.ts says where it stops. */
export class ShardLoader {
  readonly #options: LoadOptions
  readonly #stored: StoredGroups
  /** Offsets of undecided transactions by producer (KIP-98). Data of other brokers may hold some. */
  readonly openTransactions: Map<number, GroupRecord[]> = new Map()
  #records = 0
  #skipped = 0
  #cancelled = false
  #endPause: (() => void) | null = null

  constructor(options: LoadOptions, stored: StoredGroups) {
    this.#options = options
    this.#stored = stored
  }

  cancel(): void {
    this.#cancelled = true
    this.#endPause?.()
  }

  async load(): Promise<LoadResult> {
    const { log, partition, leaderEpoch, config } = this.#options
    let next: Offset = -1
    let end: Offset = -1
    let pauseMs = firstPauseMs
    while (!this.#cancelled) {
      const bounds = log.bounds(partition, leaderEpoch)
      if (bounds !== null) {
        if (end < 0) end = bounds.logEndOffset
        next = Math.max(next, bounds.logStartOffset)
        if (next >= end) return this.#loaded()
        const batches =
          next < bounds.highWatermark
            ? await log.read(partition, next, config.offsetsLoadBufferBytes)
            : null
        if (batches !== null && batches.length > 0) {
          try {
            next = this.#replay(batches, next)
          } catch (error) {
            if (!(error instanceof ProtocolError)) throw error
            return { kind: 'corrupt', offset: next, reason: error.message }
          }
          pauseMs = firstPauseMs
          // The rest of the node gets its turn between two buffers.
          await this.#pause(0)
          continue
        }
        // Compaction has removed the last records of the log.
        if (batches !== null && bounds.highWatermark >= end) return this.#loaded()
      }
      await this.#pause(pauseMs)
      pauseMs = Math.min(2 * pauseMs, pauseMsMax)
    }
    return { kind: 'cancelled' }
  }

  #loaded(): LoadResult {
    return { kind: 'loaded', records: this.#records, skipped: this.#skipped }
  }

  #pause(ms: number): Promise<void> {
    const { clock } = this.#options
    return new Promise(resolve => {
      const cancel = clock.wakeAt(clock.monotonicMs() + ms, () => {
        this.#endPause = null
        resolve()
      })
      this.#endPause = () => {
        cancel()
        resolve()
      }
    })
  }

  #replay(batches: Uint8Array, from: Offset): Offset {
    if (this.#cancelled) return from
    let next = from
    forEachBatch(batches, (header, at) => {
      if (header.lastOffset < from) return
      if (!verifyBatchCrc(batches, at, header.sizeBytes)) {
        throw new ProtocolError(`batch at offset ${header.baseOffset} has a wrong checksum`)
      }
      next = header.lastOffset + 1
      const { records } = decodeBatch(batches, at, { maxDecompressedBytes: unpackedBytesMax })
      if (header.isControl) {
        this.#endTransaction(header.producerId, records[0]?.key ?? null)
        return
      }
      for (const { key, value } of records) {
        const record = key === null ? null : decodeGroupRecord(key, value)
        if (record === null) this.#skipped++
        else if (header.isTransactional) this.#hold(header.producerId, record)
        else this.#stored.replay(record)
        this.#records++
      }
    })
    return next
  }

  #hold(producerId: number, record: GroupRecord): void {
    const held = this.openTransactions.get(producerId)
    if (held === undefined) this.openTransactions.set(producerId, [record])
    else held.push(record)
  }

  /** The offsets of a transaction count from its marker on, not from their own place in the log. */
  #endTransaction(producerId: number, markerKey: Uint8Array | null): void {
    const held = this.openTransactions.get(producerId)
    this.openTransactions.delete(producerId)
    // The key of a control record is a version and a type, both i16. Type 0 aborts, and 1 commits.
    const isCommit = markerKey !== null && markerKey[2] === 0 && markerKey[3] === 1
    if (held !== undefined && isCommit) for (const record of held) this.#stored.replay(record)
  }
}
