import { ClusterError, must } from '@trimaran/common'
import {
  batchesWithin,
  type Fetched,
  fetchedBytes,
  type FetchLimits,
  emptyFetchResult,
  type PartitionLog,
  type ReadLimits,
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
  #outcome: Fetched | ClusterError | null = null

  constructor(log: PartitionLog, offset: number, limits: FetchLimits) {
    this.#log = log
    this.#version = log.version
    this.#limits = limits
    this.loaded = log.fetchAsync(offset, limits).then(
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

  get sizeBytes(): number {
    const outcome = this.#outcome
    return outcome === null || outcome instanceof ClusterError ? 0 : fetchedBytes(outcome)
  }

  /** Returns false if the log was truncated, compacted or replaced since the read started. */
  isValidFor(log: PartitionLog): boolean {
    const outcome = this.#outcome
    // A zero-copy result (`region`) refers to a segment file, which retention can delete without
    // changing the log's version.
    if (!(outcome instanceof ClusterError) && outcome?.region?.isValid === false) return false
    return log === this.#log && log.version === this.#version
  }

  /**
   * Returns the batches that fit into the response.
   *
   * @throws ClusterError if the read failed
   */
  take(available: Pick<ReadLimits, 'maxBytes' | 'minOneBatch'>): Fetched {
    const outcome = this.#outcome
    if (outcome instanceof ClusterError) throw outcome
    const fetched = must(outcome, 'cannot take records before they are loaded')
    if (fetched.region !== undefined) {
      // The first partition of a response was read with a limit no larger than this one, so its
      // file region needs no trimming.
      const region = available.minOneBatch
        ? fetched.region
        : fetched.region.prefix(available.maxBytes)
      return region === null ? emptyFetchResult(this.#limits) : { ...fetched, region }
    }
    const records = batchesWithin(fetched.records, available)
    return records.length === 0 ? emptyFetchResult(this.#limits) : { ...fetched, records }
  }
}
