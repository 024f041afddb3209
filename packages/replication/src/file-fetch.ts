import { ClusterError, must, isBytes, assert } from '@trimaran/common'
import {
  batchesWithin,
  type Fetched,
  type FetchedRecords,
  type FetchLimits,
  emptyFetchResult,
  type PartitionLog,
  type ReadLimits,
  type RegionFetchLimits,
} from '@trimaran/log'

/**
 * An asynchronous disk read, for one response, of records that are not in the log's in-memory tail.
 */
export class FileFetch {
  /** Resolves when `take` can be called. It never rejects. */
  readonly loaded: Promise<void>
  readonly #log: PartitionLog
  readonly #version: number
  readonly #limits: FetchLimits
  #outcome: Fetched<FetchedRecords> | ClusterError | null = null

  constructor(
    log: PartitionLog,
    offset: number,
    limits: Omit<RegionFetchLimits, 'allowsRegion'>,
    allowsRegion = false,
  ) {
    this.#log = log
    this.#version = log.version
    this.#limits = limits
    this.loaded = log.fetchAsync(offset, { ...limits, allowsRegion }).then(
      fetched => {
        this.#outcome = fetched
      },
      (error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        this.#outcome = error
      },
    )
  }

  /** Records appended since the read started are above this offset. */
  get endOffset(): number {
    return this.#limits.endOffset
  }

  get isLoaded(): boolean {
    return this.#outcome !== null
  }

  get hasFailed(): boolean {
    return this.#outcome instanceof ClusterError
  }

  get region(): Exclude<FetchedRecords, Uint8Array> | null {
    const outcome = this.#outcome
    if (outcome === null || outcome instanceof ClusterError) return null
    return isBytes(outcome.records) ? null : outcome.records
  }

  get sizeBytes(): number {
    const outcome = this.#outcome
    return outcome === null || outcome instanceof ClusterError ? 0 : outcome.records.length
  }

  /** Returns false if the log was truncated, compacted or replaced since the read started. */
  isValidFor(log: PartitionLog): boolean {
    // Retention can delete the segment of a file region without changing the log's version.
    if (this.region?.isValid === false) return false
    return log === this.#log && log.version === this.#version
  }

  /**
   * Returns the batches that fit into the response.
   *
   * @throws ClusterError if the read failed
   */
  take(available: Pick<ReadLimits, 'maxBytes' | 'minOneBatch'>): Fetched<FetchedRecords> {
    const outcome = this.#outcome
    if (outcome instanceof ClusterError) throw outcome
    const fetched = must(outcome, 'cannot take records before they are loaded')
    if (!isBytes(fetched.records)) {
      // The first partition of a response was read with a limit no larger than this one, so its
      // file region needs no trimming.
      const region = available.minOneBatch
        ? fetched.records
        : fetched.records.prefix(available.maxBytes)
      return region === null ? emptyFetchResult(this.#limits) : { ...fetched, records: region }
    }
    const records = batchesWithin(fetched.records, available)
    return records.length === 0 ? emptyFetchResult(this.#limits) : { ...fetched, records }
  }

  /** Like `take`, for a read that did not allow a file region. */
  takeBytes(available: Pick<ReadLimits, 'maxBytes' | 'minOneBatch'>): Uint8Array {
    const { records } = this.take(available)
    assert(isBytes(records), 'a read returned an unexpected file region')
    return records
  }
}
