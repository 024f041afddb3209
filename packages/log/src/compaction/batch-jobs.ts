/**
 * The CPU-intensive parts of compaction, as jobs that can run on any thread. The key table stays on
 * the thread of the compaction pass: one job hashes the keys of batches, and the other re-encodes
 * batches without the dropped records.
 */
import { ClusterError, type Job } from '@trimaran/common'
import {
  type BatchHeader,
  type DecodedRecord,
  encodeBatch,
  readBatchHeader,
} from '@trimaran/protocol/records'
import { forEachStoredRecord, decodeStoredRecords } from '../segment/stored-records.ts'
import { SipHash } from './sip-hash.ts'

/**
 * Maximum decompressed size of a stored batch. The leader limited it to 32 times
 * `max.message.bytes`, but that setting may have been much larger at the time.
 */
const decompressedBytesMax = 1024 ** 3

/** The work of one step of a pass. It occupies a thread for about 10 ms at most. */
export const stepWorkMax = 1024 * 1024

/**
 * Estimates the work of compacting a batch, in bytes of large uncompressed records. A step
 * therefore has up to 4,096 records, or 128 KiB of compressed data.
 */
export const workOf = ({ sizeBytes, recordCount, compression }: BatchHeader): number =>
  Math.max(compression === 'none' ? sizeBytes : 8 * sizeBytes, 256 * recordCount)

/** A step cannot end inside a batch, so a very large batch needs a worker thread. */
const isBrief = (batches: readonly Uint8Array[]): boolean =>
  batches.reduce((sum, batch) => sum + workOf(readBatchHeader(batch, 0)), 0) <= 2 * stepWorkMax

/** Six words per record of a batch: the key digest (four words), the offset delta and the kind. */
export type BatchKeys = Int32Array
export const keyWords = 6
export const offsetDeltaWord = 4
export const kindWord = 5
export const recordKinds = { value: 0, tombstone: 1, keyless: 2 } as const

export interface DigestedKeys {
  /** The concatenated `BatchKeys` of the first `batchCount` batches (at least one). */
  readonly words: Int32Array
  readonly batchCount: number
}

/**
 * Hashes the keys of batches with a secret. Stops before a batch that cannot be decompressed,
 * because the pass may never reach it, and throws CORRUPT only if that is the first batch.
 */
export const digestKeys: Job<{ readonly secret: Uint8Array }, DigestedKeys> = {
  name: 'digest-keys',
  run({ data, bytes }) {
    const keys = new KeyWriter(new SipHash(data.secret))
    let batchCount = 0
    let wordCount = 0
    for (const batch of bytes) {
      try {
        keys.add(batch)
      } catch (error) {
        if (batchCount === 0 || !(error instanceof ClusterError)) throw error
        break
      }
      batchCount++
      wordCount = keys.length
    }
    return { data: { words: keys.words.slice(0, wordCount), batchCount }, bytes: [] }
  },
  runBriefly: input => (isBrief(input.bytes) ? digestKeys.run(input) : null),
}

class KeyWriter {
  /** Grows with the actual records, because the record count in a header is untrusted. */
  words = new Int32Array(256 * keyWords)
  length = 0
  readonly #hash: SipHash

  constructor(hash: SipHash) {
    this.#hash = hash
  }

  add(batch: Uint8Array): void {
    forEachStoredRecord(batch, decompressedBytesMax, record => {
      if (this.length === this.words.length) this.#grow()
      const { words, length: index } = this
      this.length += keyWords
      words[index + offsetDeltaWord] = record.offsetDelta
      if (record.keyLength < 0) {
        words[index + kindWord] = recordKinds.keyless
        return
      }
      words[index + kindWord] = record.valueLength < 0 ? recordKinds.tombstone : recordKinds.value
      this.#hash.hash(record.bytes, record.keyPosition, record.keyLength)
      const { digest } = this.#hash
      for (let word = 0; word < 4; word++) words[index + word] = digest[word] as number
    })
  }

  #grow(): void {
    const words = new Int32Array(2 * this.words.length)
    words.set(this.words)
    this.words = words
  }
}

/**
 * A change to a batch: records are removed, a delete horizon is set for its tombstones, or both.
 */
export interface Rewrite {
  /** One byte per record: 1 to retain it, 0 to drop it. */
  readonly retained: Uint8Array
  readonly horizonMs: number | null
}

/** Re-encodes each batch according to the `Rewrite` at the same index. */
export const rewriteBatches: Job<readonly Rewrite[], null> = {
  name: 'rewrite-batches',
  run: ({ data, bytes }) => ({
    data: null,
    bytes: bytes.map((batch, batchIndex) => {
      const { retained, horizonMs } = data[batchIndex] as Rewrite
      const retainedRecords = decodeRecords(batch).filter((_, index) => retained[index] === 1)
      return reencodeBatch(readBatchHeader(batch, 0), retainedRecords, horizonMs)
    }),
  }),
  runBriefly: input => (isBrief(input.bytes) ? rewriteBatches.run(input) : null),
}

export const decodeRecords = (batch: Uint8Array): readonly DecodedRecord[] =>
  decodeStoredRecords(batch, decompressedBytesMax)

export function reencodeBatch(
  header: BatchHeader,
  records: readonly DecodedRecord[],
  horizonMs: number | null,
): Uint8Array {
  const deleteHorizonMs = horizonMs ?? (header.hasDeleteHorizon ? header.baseTimestampMs : null)
  return encodeBatch({
    records: records.map(record => ({ ...record, offsetDelta: record.offset - header.baseOffset })),
    baseOffset: header.baseOffset,
    partitionLeaderEpoch: header.partitionLeaderEpoch,
    compression:
      records.length === 0 || header.compression === 'unknown' ? 'none' : header.compression,
    timestampType: header.timestampType,
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    baseSequence: header.baseSequence,
    isTransactional: header.isTransactional,
    isControl: header.isControl,
    lastOffsetDelta: header.lastOffsetDelta,
    ...(records.length === 0 ? { maxTimestampMs: header.maxTimestampMs } : {}),
    ...(deleteHorizonMs === null ? {} : { deleteHorizonMs }),
  })
}
