/**
 * The work of compaction that grows with the bytes, as jobs that any thread can do. The table of keys stays with the
 * pass: one job tells it the keys of batches, and the other writes batches without the records that it has dropped.
 */
import { ClusterError, type Job } from '@trimaran/common'
import {
  type BatchHeader,
  type DecodedRecord,
  encodeBatch,
  readBatchHeader,
} from '@trimaran/protocol/records'
import { forEachStoredRecord, storedRecords } from '../segment/stored-records.ts'
import { SipHash } from './sip-hash.ts'

/**
 * A stored batch may unpack to this size. Its leader accepted it within 32 times `max.message.bytes`, but that setting
 * may have been much larger then.
 */
const unpackedBytesMax = 1024 ** 3
/** A job begins no further batch after this many records. They make 1.5 MB, and cost the pass some milliseconds. */
const recordsPerJobMax = 64 * 1024

/** The records of a batch, each as the four words of its key's digest, its offset delta and its kind. */
export type BatchKeys = Int32Array
export const keyWords = 6
export const offsetDeltaWord = 4
export const kindWord = 5
export const recordKinds = { value: 0, tombstone: 1, keyless: 2 } as const

export interface DigestedKeys {
  /** The `BatchKeys` of the first batches, one after the other. There is at least one batch. */
  readonly words: Int32Array
  readonly batchCount: number
}

/**
 * Hashes the keys of batches under a secret. It ends before a batch that cannot be unpacked, which the pass may never
 * reach, and throws CORRUPT only if that is the first one.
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
      if (wordCount >= recordsPerJobMax * keyWords) break
    }
    return { data: { words: keys.words.slice(0, wordCount), batchCount }, bytes: [] }
  },
}

class KeyWriter {
  /** It grows with the records that are there, not with what a header claims. */
  words = new Int32Array(256 * keyWords)
  length = 0
  readonly #hash: SipHash

  constructor(hash: SipHash) {
    this.#hash = hash
  }

  add(batch: Uint8Array): void {
    forEachStoredRecord(batch, unpackedBytesMax, record => {
      if (this.length === this.words.length) this.#grow()
      const { words, length: at } = this
      this.length += keyWords
      words[at + offsetDeltaWord] = record.offsetDelta
      if (record.keyLength < 0) {
        words[at + kindWord] = recordKinds.keyless
        return
      }
      words[at + kindWord] = record.valueLength < 0 ? recordKinds.tombstone : recordKinds.value
      this.#hash.hash(record.bytes, record.keyAt, record.keyLength)
      const { digest } = this.#hash
      for (let word = 0; word < 4; word++) words[at + word] = digest[word] as number
    })
  }

  #grow(): void {
    const words = new Int32Array(2 * this.words.length)
    words.set(this.words)
    this.words = words
  }
}

/** How a batch changes. It loses records, or gets a horizon for its tombstones, or both. */
export interface Rewrite {
  /** It has a 1 for each record that stays, and a 0 for the others. */
  readonly stays: Uint8Array
  readonly horizonMs: number | null
}

/** Encodes each batch anew, as the rewrite at its place says. */
export const rewriteBatches: Job<readonly Rewrite[], null> = {
  name: 'rewrite-batches',
  run: ({ data, bytes }) => ({
    data: null,
    bytes: bytes.map((batch, number) => {
      const { stays, horizonMs } = data[number] as Rewrite
      const kept = recordsOf(batch).filter((_, at) => stays[at] === 1)
      return rewritten(readBatchHeader(batch, 0), kept, horizonMs)
    }),
  }),
}

export const recordsOf = (batch: Uint8Array): readonly DecodedRecord[] =>
  storedRecords(batch, unpackedBytesMax)

export function rewritten(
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
