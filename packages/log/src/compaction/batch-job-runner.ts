import type { Job, JobPayload, Threads } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'
import { yieldDiskCall, type ReadTask } from '../segment/reading.ts'
import { type BatchKeys, digestKeys, keyWords, type Rewrite, rewriteBatches } from './batch-jobs.ts'

export interface BatchWithHeader {
  readonly header: BatchHeader
  readonly bytes: Uint8Array
}

/**
 * Runs the jobs of one compaction pass. The pass yields while a job runs, as it does for a disk
 * read, so the event loop stays free.
 */
export class BatchJobRunner {
  readonly #threads: Threads
  readonly #secret: Uint8Array

  /** `secret` is 16 random bytes. */
  constructor(threads: Threads, secret: Uint8Array) {
    this.#threads = threads
    // Copy it: sending a view would clone its entire underlying buffer to the worker thread.
    this.#secret = Uint8Array.from(secret)
  }

  /**
   * Visits the batches in order, passing the keys of those that `needsKeys` selects. Returns false
   * if `visit` stopped the iteration by returning false.
   * @throws ClusterError CORRUPT on reaching a selected batch that cannot be decompressed
   */
  *visitWithKeys(
    batches: readonly BatchWithHeader[],
    needsKeys: (header: BatchHeader) => boolean,
    visit: (batch: BatchWithHeader, keys: BatchKeys | null) => boolean,
  ): ReadTask<boolean> {
    const selected = batches.filter(({ header }) => needsKeys(header))
    let words: Int32Array = new Int32Array(0)
    let digestedCount = 0
    let next = 0
    let wordIndex = 0
    for (const batch of batches) {
      if (batch !== selected[next]) {
        if (visit(batch, null)) continue
        return false
      }
      if (next++ === digestedCount) {
        const bytes = selected.slice(digestedCount).map(each => each.bytes)
        const { data } = yield* this.#run(digestKeys, { data: { secret: this.#secret }, bytes })
        digestedCount += data.batchCount
        words = data.words
        wordIndex = 0
      }
      const from = wordIndex
      wordIndex += Math.max(batch.header.recordCount, 0) * keyWords
      if (!visit(batch, words.subarray(from, wordIndex))) return false
    }
    return true
  }

  *rewrite(
    bytes: readonly Uint8Array[],
    data: readonly Rewrite[],
  ): ReadTask<readonly Uint8Array[]> {
    return bytes.length === 0 ? [] : (yield* this.#run(rewriteBatches, { data, bytes })).bytes
  }

  /** Yields the job like a disk read, so that the caller can run it inline or on a worker. */
  #run<Input, Output>(
    job: Job<Input, Output>,
    input: JobPayload<Input>,
  ): ReadTask<JobPayload<Output>> {
    return yieldDiskCall({
      runSync: () => job.run(input),
      runAsync: () => Promise.resolve(this.#threads.run(job, input)),
    })
  }
}
