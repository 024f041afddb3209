/**
 * Finds the quarantined records (those in `*-stray` directories) that are missing from their
 * partition. Offsets cannot be used, because the partition has reused them, and a restored or
 * resent record has a new offset. Records are therefore compared by content, counting duplicates.
 */
import type { DecodedRecord } from '@trimaran/protocol'
import type { QuarantinedLog, TransactionOutcome } from './quarantined-log.ts'
import { contentDigest, DigestSet, keyDigest } from './digests.ts'

export interface ComparisonOptions {
  /** If true, only the newest value of each key is restored, and never over a newer one. */
  readonly isCompacted: boolean
  /** False if the topic uses LogAppendTime. */
  readonly keepsTimestamps: boolean
  /** Older records would soon be deleted by retention. */
  readonly retainedSinceMs: number
  readonly withOpenTransactions: boolean
  /** Returns the offset below which a log's records were deleted on purpose. */
  readonly deletedBelow: (log: QuarantinedLog) => number
  /**
   * Returns the offset below which a log's records may have had a copy in the deleted part of the
   * partition.
   */
  readonly uncomparableBelow: (log: QuarantinedLog) => number
  /** Reads the range of the partition that could contain the quarantined records. */
  readonly readPartition: () => AsyncIterable<readonly DecodedRecord[]>
  readonly onRecord: () => void
  /** Overridden in tests. */
  readonly recordsPerPass?: number
}

/**
 * Record counts. A record in several quarantined logs is counted only in the first, unless it is
 * aborted, open or deleted.
 */
export interface RecordCounts {
  /** Records to restore, because they were not found in the partition. */
  missing: number
  present: number
  aborted: number
  /** Records of transactions with no commit or abort marker. */
  open: number
  /** Records below the partition's log start offset. */
  deleted: number
  /** Records of a compacted topic that have no key, or whose key has a newer value. */
  superseded: number
  /** How many of the missing records retention will delete again. */
  pastRetention: number
  /** How many of the missing records may have been in the partition, below its log start offset. */
  uncompared: number
}

export const emptyCounts = (): RecordCounts => ({
  missing: 0,
  present: 0,
  aborted: 0,
  open: 0,
  deleted: 0,
  superseded: 0,
  pastRetention: 0,
  uncompared: 0,
})

/**
 * Each record uses up to 49 bytes, so this caps the tables at 200 MB. Larger inputs are compared in
 * several passes.
 */
const recordsPerPass = 4_000_000

/** The comparison result for one quarantined log: which of its records to restore. */
export class LogComparison {
  readonly log: QuarantinedLog
  readonly counts = emptyCounts()
  /** One bit per record, in the order of `QuarantinedLog.records`. */
  readonly #missing: Uint8Array

  constructor(log: QuarantinedLog) {
    this.log = log
    this.#missing = new Uint8Array(Math.ceil(log.summary.recordCount / 8))
  }

  markMissing(index: number): void {
    const byteIndex = Math.floor(index / 8)
    this.#missing[byteIndex] = (this.#missing[byteIndex] as number) | (1 << (index % 8))
    this.counts.missing++
  }

  *missingRecords(): Generator<DecodedRecord> {
    if (this.counts.missing === 0) return
    let index = 0
    for (const [record] of this.log.records()) {
      if (((this.#missing[Math.floor(index / 8)] as number) >> (index % 8)) & 1) yield record
      index++
    }
  }
}

export async function compareWithPartition(
  logs: readonly QuarantinedLog[],
  options: ComparisonOptions,
): Promise<LogComparison[]> {
  const comparisons = logs.map(log => new LogComparison(log))
  const recordCount = logs.reduce((sum, { summary }) => sum + summary.recordCount, 0)
  const passCount = Math.ceil(recordCount / (options.recordsPerPass ?? recordsPerPass))
  for (let pass = 0; pass < passCount; pass++)
    await new ComparisonPass(comparisons, options, { pass, passCount }).run()
  return comparisons
}

interface RecordDigests {
  readonly content: bigint
  /** Null unless the topic is compacted and the record has a key. */
  readonly key: bigint | null
}

interface Candidate extends RecordDigests {
  readonly comparison: LogComparison
  readonly index: number
  readonly timestampMs: number
  readonly status: TransactionOutcome | 'deleted'
  readonly isComparable: boolean
}

/**
 * Compares the records in one hash bucket. Equal records, and records with the same key, always
 * share a bucket.
 */
class ComparisonPass {
  readonly #comparisons: readonly LogComparison[]
  readonly #options: ComparisonOptions
  readonly #passIndex: bigint
  readonly #passCount: bigint
  readonly #contents = new DigestSet()
  readonly #keys = new DigestSet()

  constructor(
    comparisons: readonly LogComparison[],
    options: ComparisonOptions,
    bucket: { pass: number; passCount: number },
  ) {
    this.#comparisons = comparisons
    this.#options = options
    this.#passIndex = BigInt(bucket.pass)
    this.#passCount = BigInt(bucket.passCount)
  }

  async run(): Promise<void> {
    for (const { content, key } of this.#candidates()) {
      this.#contents.add(content)
      if (key !== null) this.#keys.add(key)
    }
    const newest = new NewestValues(this.#keys)
    if (this.#options.isCompacted) for (const each of this.#candidates()) newest.offer(each)
    /** How often each content digest occurs in the partition. */
    const partitionCounts = new Uint32Array(this.#contents.size)
    for await (const records of this.#options.readPartition()) {
      for (const record of records) {
        const digests = this.#digest(record)
        if (digests === null) continue
        const index = this.#contents.indexOf(digests.content)
        if (index >= 0) partitionCounts[index] = (partitionCounts[index] as number) + 1
        newest.addStored(digests, index >= 0)
      }
    }
    this.#classify(partitionCounts, newest)
  }

  #classify(partitionCounts: Uint32Array, newest: NewestValues): void {
    const countsInLog = new Uint32Array(partitionCounts.length)
    /** How often each content digest has been counted, across all quarantined logs. */
    const counted = new Uint32Array(partitionCounts.length)
    let current: LogComparison | null = null
    for (const candidate of this.#candidates()) {
      const { comparison, status } = candidate
      if (comparison !== current) countsInLog.fill(0)
      current = comparison
      const index = this.#contents.indexOf(candidate.content)
      // A producer may have resent the same record after an abort, and the resent one is counted
      // separately.
      if (status === 'aborted') {
        comparison.counts.aborted++
        continue
      }
      const occurrence = (countsInLog[index] = (countsInLog[index] as number) + 1)
      const isPresent = occurrence <= (partitionCounts[index] as number)
      if (status !== 'committed' && !isPresent) {
        comparison.counts[status]++
        continue
      }
      if (occurrence <= (counted[index] as number)) continue
      counted[index] = occurrence
      if (this.#options.isCompacted ? newest.take(candidate) : !isPresent) {
        comparison.markMissing(candidate.index)
        if (candidate.timestampMs < this.#options.retainedSinceMs) comparison.counts.pastRetention++
        if (!isPresent && !candidate.isComparable) comparison.counts.uncompared++
      } else comparison.counts[isPresent ? 'present' : 'superseded']++
    }
  }

  *#candidates(): Generator<Candidate> {
    const { withOpenTransactions, deletedBelow, uncomparableBelow } = this.#options
    for (const comparison of this.#comparisons) {
      const startOffset = deletedBelow(comparison.log)
      const firstComparableOffset = uncomparableBelow(comparison.log)
      let index = -1
      for (const [record, outcome] of comparison.log.records()) {
        index++
        const digests = this.#digest(record)
        if (digests === null) continue
        const effectiveOutcome = outcome === 'open' && withOpenTransactions ? 'committed' : outcome
        const status = record.offset < startOffset ? 'deleted' : effectiveOutcome
        yield {
          ...digests,
          comparison,
          index,
          timestampMs: record.timestampMs,
          status,
          isComparable: record.offset >= firstComparableOffset,
        }
      }
    }
  }

  /** Returns null if the record belongs to another pass. */
  #digest(record: DecodedRecord): RecordDigests | null {
    const { isCompacted, keepsTimestamps, onRecord } = this.#options
    onRecord()
    const content = contentDigest(record, keepsTimestamps)
    const key = isCompacted && record.key !== null ? keyDigest(record.key) : null
    return (key ?? content) % this.#passCount === this.#passIndex ? { content, key } : null
  }
}

/** Tracks the newest quarantined record of each key, and whether it needs to be restored. */
class NewestValues {
  readonly #keys: DigestSet
  readonly #contents: BigUint64Array
  readonly #timestampsMs: Float64Array
  readonly #comparisons: LogComparison[] = []
  /** 1 if the partition already has that record, or a newer one, as the key's latest value. */
  readonly #isUpToDate: Uint8Array

  constructor(keys: DigestSet) {
    this.#keys = keys
    this.#contents = new BigUint64Array(keys.size)
    this.#timestampsMs = new Float64Array(keys.size).fill(-Infinity)
    this.#isUpToDate = new Uint8Array(keys.size)
    this.#comparisons.length = keys.size
  }

  /** Within one log, the later record is newer. Across logs, timestamps decide. */
  offer({ key, content, timestampMs, status, comparison }: Candidate): void {
    if (key === null || status !== 'committed') return
    const index = this.#keys.indexOf(key)
    const isOlder = timestampMs < (this.#timestampsMs[index] as number)
    if (isOlder && this.#comparisons[index] !== comparison) return
    this.#contents[index] = content
    this.#timestampsMs[index] = timestampMs
    this.#comparisons[index] = comparison
  }

  /**
   * Records a value found in the partition. If it is in none of the quarantined logs, it was
   * written after them.
   */
  addStored({ key, content }: RecordDigests, isQuarantined: boolean): void {
    const index = key === null ? -1 : this.#keys.indexOf(key)
    if (index >= 0)
      this.#isUpToDate[index] = Number(!isQuarantined || content === this.#contents[index])
  }

  /** Returns true once for each key whose newest record is missing from the partition. */
  take({ key, content }: Candidate): boolean {
    const index = key === null ? -1 : this.#keys.indexOf(key)
    if (index < 0 || this.#isUpToDate[index] === 1 || content !== this.#contents[index])
      return false
    this.#isUpToDate[index] = 1
    return true
  }
}
