import { ClusterError, type LeaderEpoch, type Offset } from '@trimaran/common'
import { compareBatches } from '@trimaran/log/batch-comparison'
import { type BatchHeader, errorCodes, readBatchHeader } from '@trimaran/protocol'
import type { ReplicaFetchResult } from '../channels.ts'
import { truncationOffset } from '../epoch-ends.ts'
import { comparisonPartitionEpoch } from '../isr.ts'
import type { Partition } from '../partition.ts'
import type { FetchPosition, FollowerAction } from './follower-state.ts'

interface ComparisonOptions {
  /**
   * If true, the log is kept only as far as it is proven to match. Otherwise it is kept unless it
   * is proven to differ.
   */
  readonly requiresProof: boolean
  /** Returns true once the replica cannot be elected, so that its log may be emptied. */
  ensureIneligible(): boolean
  /** Has the replica rebuilt, because a fault of its own log prevents the comparison. */
  onLocalFault(error: ClusterError): void
  refetch(): void
  onUnreadable(offset: Offset): void
}

type Step = FollowerAction | 'again' | 'idle' | 'backOff'
type Verdict = 'same' | 'different' | 'unknown'

/** After this many failures, with backoff, a batch counts as unreadable. */
const readFailuresMax = 8

/**
 * Compares a follower's records with its leader's. Two quorums that were forked by a restore assign
 * the same leader epochs, so equal epochs do not prove equal records.
 *
 * It uses ordinary fetches, which leaders of any release serve. A fetch beyond the log end finds
 * where the common epochs end, and a second one returns the last batch before that. Forked logs
 * never converge, so if that batch matches, all earlier ones do. If not, a binary search finds the
 * first difference.
 */
export class LogComparison {
  readonly #partition: Partition
  readonly #options: ComparisonOptions
  readonly #logEndOffset: Offset
  #epoch: LeaderEpoch
  /** The batch being compared. `local` is undefined during its read, and null without a result. */
  #sample: { readonly offset: Offset; local?: BatchHeader | null } | null = null
  #localError: ClusterError | null = null
  /** The range of offsets that is still undecided. */
  #low: Offset = 0
  #high: Offset = 0
  #leaderLogStartOffset: Offset = 0
  #hasMatch = false
  #hasMismatch = false
  #readFailures = 0
  #outcome: FollowerAction | 'keep' | null = null

  constructor(partition: Partition, options: ComparisonOptions) {
    this.#partition = partition
    this.#options = options
    this.#epoch = partition.log.latestEpoch
    this.#logEndOffset = partition.logEndOffset
  }

  /** True once leader epochs can be trusted for what remains of the log. */
  get isDone(): boolean {
    const { sizeBytes, logEndOffset } = this.#partition
    return this.#outcome === 'keep' || sizeBytes === 0 || logEndOffset !== this.#logEndOffset
  }

  /** The fields that replace those of an ordinary fetch. */
  nextFetch() {
    const sample = this.#sample
    return {
      fetchOffset: sample?.offset ?? Number.MAX_SAFE_INTEGER,
      lastFetchedEpoch: sample ? this.#partition.log.leaderEpochAt(sample.offset) : this.#epoch,
      partitionEpoch: comparisonPartitionEpoch,
      maxBytes: sample?.local?.sizeBytes ?? 1,
    }
  }

  onResponse(requested: FetchPosition, result: ReplicaFetchResult): Step {
    if (result.leaderEpoch !== requested.currentLeaderEpoch) return 'backOff'
    const { fetchOffset, lastFetchedEpoch } = this.nextFetch()
    if (requested.fetchOffset !== fetchOffset || requested.lastFetchedEpoch !== lastFetchedEpoch)
      return 'again'
    if (this.#sample !== null) return this.#onSample(result, fetchOffset, this.#sample.local)
    if (result.diverging === null && !isOutOfRange(result)) return 'backOff'
    if (this.#outcome === null) return this.#onEpochEnd(result)
    if (this.#outcome === 'keep') return 'again'
    if (this.#options.requiresProof && !this.#options.ensureIneligible()) return 'backOff'
    // Retention may have advanced since the search.
    if (this.#outcome.kind === 'truncate' && this.#low < this.#partition.log.logStartOffset)
      return { kind: 'restart', atOffset: this.#leaderLogStartOffset, isForked: true }
    return this.#outcome
  }

  #onEpochEnd({ diverging, logStartOffset }: ReplicaFetchResult): Step {
    const { log } = this.#partition
    this.#leaderLogStartOffset = logStartOffset
    this.#low = Math.max(log.logStartOffset, logStartOffset)
    this.#high = diverging === null ? -1 : truncationOffset(diverging, log)
    // Ordinary replication removes all records of a log that has no common range.
    if (diverging === null || this.#high <= this.#low) return this.#finish('keep')
    const epoch = log.leaderEpochAt(this.#high - 1)
    if (epoch >= diverging.epoch) return this.#startSample(this.#high - 1)
    this.#epoch = epoch
    return 'again'
  }

  #startSample(offset: Offset): Step {
    const { log } = this.#partition
    this.#sample = { offset }
    this.#localError = null
    const limits = { maxBytes: 1, endOffset: log.logEndOffset, minOneBatch: true }
    void log
      .fetchAsync(offset, { ...limits, reader: 'replica' })
      .then(({ records }) => (records.length > 0 ? readBatchHeader(records, 0) : null))
      .catch((error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        this.#localError = error
        return null
      })
      .then(local => {
        this.#sample = { offset, local }
        this.#options.refetch()
      })
    return 'idle'
  }

  #onSample(result: ReplicaFetchResult, offset: Offset, local?: BatchHeader | null): Step {
    if (local === undefined) return 'idle'
    if (result.diverging !== null) return this.#narrow('different', offset, result)
    if (isOutOfRange(result)) return this.#narrow('unknown', offset, result)
    if (local === null || result.errorCode !== errorCodes.NONE)
      return this.#onReadFailure(result, offset, local)
    if (result.records.length === 0) return 'idle'
    return this.#narrow(compare(offset, local, readBatchHeader(result.records, 0)), offset, result)
  }

  #onReadFailure(result: ReplicaFetchResult, offset: Offset, local: BatchHeader | null): Step {
    if (++this.#readFailures === readFailuresMax) this.#options.onUnreadable(offset)
    if (this.#readFailures >= readFailuresMax) {
      if (this.#hasMismatch) return this.#narrow('unknown', offset, result)
      // Waiting could keep the only intact copy of the batch out of the ISR.
      if (!this.#options.requiresProof) return this.#finish('keep')
      // While the leader cannot serve the batch, this log could not be replicated again either. It
      // is kept, and the replica acknowledges nothing until the leader is repaired or replaced.
      if (result.errorCode === errorCodes.NONE) {
        if (this.#localError === null) return this.#narrow('unknown', offset, result)
        this.#options.onLocalFault(this.#localError)
      }
    }
    if (local === null) this.#startSample(offset)
    return 'backOff'
  }

  #narrow(verdict: Verdict, offset: Offset, result: ReplicaFetchResult): Step {
    this.#hasMismatch ||= verdict === 'different'
    if (!this.#hasMismatch)
      return this.#finish(verdict === 'same' ? 'keep' : this.#withoutEvidence(result))
    this.#hasMatch ||= verdict === 'same'
    if (verdict === 'same') this.#low = offset + 1
    else this.#high = offset
    if (this.#low < this.#high) return this.#startSample(Math.floor((this.#low + this.#high) / 2))
    // Without a match, the producer state from below the common range is suspect too.
    const leaderLogStartOffset = this.#leaderLogStartOffset
    return this.#finish(
      this.#hasMatch
        ? { kind: 'truncate', toOffset: this.#low, leaderLogStartOffset, isForked: true }
        : { kind: 'restart', atOffset: leaderLogStartOffset, isForked: true },
    )
  }

  /** The last common batch was compacted or tiered, so the log is replaced as a precaution. */
  #withoutEvidence({ errorCode, logStartOffset }: ReplicaFetchResult): FollowerAction | 'keep' {
    if (!this.#options.requiresProof) return 'keep'
    if (errorCode === errorCodes.OFFSET_MOVED_TO_TIERED_STORAGE && this.#high === logStartOffset)
      return { kind: 'bootstrap', leaderLocalStartOffset: logStartOffset }
    // The leader no longer has the common range, so ordinary replication removes it here too.
    if (errorCode !== errorCodes.NONE) return 'keep'
    // Unlike a rebuild, a restart reports the loss of committed records.
    if (this.#high < this.#partition.highWatermark)
      return { kind: 'restart', atOffset: logStartOffset }
    return { kind: 'rebuild', atOffset: logStartOffset, isUnverified: true }
  }

  #finish(outcome: FollowerAction | 'keep'): Step {
    this.#sample = null
    this.#outcome = outcome
    return 'again'
  }
}

const isOutOfRange = ({ errorCode }: ReplicaFetchResult): boolean =>
  errorCode === errorCodes.OFFSET_OUT_OF_RANGE ||
  errorCode === errorCodes.OFFSET_MOVED_TO_TIERED_STORAGE

function compare(offset: Offset, ours: BatchHeader, theirs: BatchHeader): Verdict {
  const result = compareBatches(ours, theirs)
  if (result === 'same') return result
  // After a gap, the batches may be beyond the range that the logs have in common.
  const isAtOffset = ours.baseOffset <= offset && theirs.baseOffset <= offset
  return result === 'different' && isAtOffset ? result : 'unknown'
}
