/** Copies selected records out of stored batches, as a job that can run on a worker thread. */
import { concatBytes, type Job, type JobPayload, type Offset } from '@trimaran/common'
import { OutputTooLargeError, ProtocolError } from '../errors.ts'
import { type BatchHeader, readBatchHeader } from './batch.ts'
import { DECOMPRESSED_BYTES_MAX, recordCursor } from './batch-codec.ts'

interface Selection {
  /** In ascending order. */
  readonly offsets: readonly Offset[]
  readonly recordBytesMax: number
  /** The job ends once it has copied this much. */
  readonly targetBytes: number
}

/** Why a record could not be copied. */
export type ExtractionFailure = 'deleted' | 'too-large' | 'malformed'

/** A length of −1 stands for null. */
type Extracted = { readonly keyLength: number; readonly valueLength: number } | ExtractionFailure

/** This much can be decompressed in about 10 ms. A job starts no further batch beyond it. */
const inlineBytesMax = 8 * 1024 * 1024

/**
 * The input is one buffer of consecutive batches, read from the first offset on. The output
 * describes a prefix of the offsets, and has their keys and values in one buffer.
 */
export const extractRecords: Job<Selection, readonly Extracted[]> = {
  name: 'extract-records',
  run: input => new Extraction(input.data, DECOMPRESSED_BYTES_MAX).run(input.bytes),
  runBriefly(input) {
    const extraction = new Extraction(input.data, inlineBytesMax)
    const output = extraction.run(input.bytes)
    return extraction.hasExceededLimit ? null : output
  },
}

class Extraction {
  hasExceededLimit = false
  readonly #selection: Selection
  readonly #batchBytesMax: number
  readonly #results: Extracted[] = []
  readonly #pieces: Uint8Array[] = []
  #copiedBytes = 0
  #scannedBytes = 0

  constructor(selection: Selection, batchBytesMax: number) {
    this.#selection = selection
    this.#batchBytesMax = batchBytesMax
  }

  /** Infinity once the job is complete. */
  get #nextOffset(): Offset {
    const { offsets, targetBytes } = this.#selection
    return this.#copiedBytes < targetBytes ? (offsets[this.#results.length] ?? Infinity) : Infinity
  }

  run(input: readonly Uint8Array[]): JobPayload<readonly Extracted[]> {
    const bytes = input[0] as Uint8Array
    for (let position = 0; position < bytes.length && this.#scannedBytes < inlineBytesMax;) {
      const header = readBatchHeader(bytes, position)
      this.#failBelow(header.baseOffset, 'deleted')
      try {
        if (this.#nextOffset <= header.lastOffset) this.#scan(bytes, position, header)
        this.#failBelow(header.lastOffset + 1, 'deleted')
      } catch (error) {
        this.hasExceededLimit = error instanceof OutputTooLargeError
        if (!this.hasExceededLimit && !(error instanceof ProtocolError)) throw error
        this.#failBelow(header.lastOffset + 1, this.hasExceededLimit ? 'too-large' : 'malformed')
        break
      }
      position += header.sizeBytes
    }
    return { data: this.#results, bytes: [concatBytes(this.#pieces)] }
  }

  #scan(bytes: Uint8Array, position: number, header: BatchHeader): void {
    const cursor = recordCursor(bytes, position, header, this.#batchBytesMax)
    this.#scannedBytes += cursor.remaining
    for (let left = header.recordCount; left > 0 && this.#nextOffset <= header.lastOffset; left--) {
      cursor.next()
      const { offsetDelta, keyPosition, keyLength, valuePosition, valueLength } = cursor
      const offset = header.baseOffset + offsetDelta
      if (offset > header.lastOffset) throw new ProtocolError('a record is outside its batch')
      this.#failBelow(offset, 'deleted')
      if (offset !== this.#nextOffset) continue
      const key = cursor.bytes.subarray(keyPosition, keyPosition + Math.max(keyLength, 0))
      const value = cursor.bytes.subarray(valuePosition, valuePosition + Math.max(valueLength, 0))
      if (key.length + value.length > this.#selection.recordBytesMax)
        this.#results.push('too-large')
      else {
        this.#results.push({ keyLength, valueLength })
        this.#pieces.push(key, value)
        this.#copiedBytes += key.length + value.length
      }
    }
  }

  #failBelow(offset: Offset, failure: ExtractionFailure): void {
    while (this.#nextOffset < offset) this.#results.push(failure)
  }
}
