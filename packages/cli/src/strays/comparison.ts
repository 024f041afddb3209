/**
 * Finds the quarantined records that are missing from their partition. Offsets cannot be used,
 * because the partition has reused them, and a restored or resent record has a new offset. Records
 * are therefore compared by content, counting duplicates.
 */
import type { DecodedRecord } from '@trimaran/protocol'
import type { QuarantinedLog, TransactionOutcome } from './quarantined-log.ts'
import { contentDigest, Digests, keyDigest } from './digests.ts'

export interface ComparisonOptions {
  /** If true, only the newest value of each key is restored, and never over a newer one. */
  readonly isCompacted: boolean
  /** False if the topic uses LogAppendTime. */
  readonly keepsTimestamps: boolean
  /** Older records would soon be deleted by retention. */
  readonly retainedSinceMs: number
  readonly withOpenTransactions: boolean
  /** Returns the offset below which a log's records were deleted on purpose. */
  readonly deletedBelow: (copy: QuarantinedLog) => number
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
export interface Tally {
  lacking: number
  present: number
  aborted: number
  open: number
  deleted: number
  /** Records of a compacted topic that have no key, or whose key has a newer value. */
  superseded: number
  /** How many of the missing records retention will delete again. */
  pastRetention: number
}

export const emptyTally = (): Tally => ({
  lacking: 0,
  present: 0,
  aborted: 0,
  open: 0,
  deleted: 0,
  superseded: 0,
  pastRetention: 0,
})

/**
 * Each record uses up to 49 bytes, so this caps the tables at 200 MB. Larger inputs are compared in
 * several passes.
 */
const recordsPerPass = 4_000_000

/** The comparison result for one quarantined log: which of its records to restore. */
export class LogComparison {
  readonly copy: QuarantinedLog
  readonly tally = emptyTally()
  /** One bit per record, in the order of `QuarantinedLog.records`. */
  readonly #lacking: Uint8Array

  constructor(copy: QuarantinedLog) {
    this.copy = copy
    this.#lacking = new Uint8Array(Math.ceil(copy.survey.recordCount / 8))
  }

  markLacking(number: number): void {
    const at = Math.floor(number / 8)
    this.#lacking[at] = (this.#lacking[at] as number) | (1 << (number % 8))
    this.tally.lacking++
  }

  *lackingRecords(): Generator<DecodedRecord> {
    if (this.tally.lacking === 0) return
    let number = 0
    for (const [record] of this.copy.records()) {
      if (((this.#lacking[Math.floor(number / 8)] as number) >> (number % 8)) & 1) yield record
      number++
    }
  }
}

export async function compare(
  copies: readonly QuarantinedLog[],
  terms: ComparisonOptions,
): Promise<LogComparison[]> {
  const verdicts = copies.map(copy => new LogComparison(copy))
  const recordCount = copies.reduce((sum, { survey }) => sum + survey.recordCount, 0)
  const passCount = Math.ceil(recordCount / (terms.recordsPerPass ?? recordsPerPass))
  for (let pass = 0; pass < passCount; pass++)
    await new Pass(verdicts, terms, { pass, passCount }).run()
  return verdicts
}

interface Digested {
  readonly content: bigint
  /** Null unless the topic is compacted and the record has a key. */
  readonly key: bigint | null
}

interface Candidate extends Digested {
  readonly verdict: LogComparison
  readonly number: number
  readonly timestampMs: number
  readonly standing: TransactionOutcome | 'deleted'
}

/**
 * Compares the records in one hash bucket. Equal records, and records with the same key, always
 * share a bucket.
 */
class Pass {
  readonly #verdicts: readonly LogComparison[]
  readonly #terms: ComparisonOptions
  readonly #pass: bigint
  readonly #passCount: bigint
  readonly #contents = new Digests()
  readonly #keys = new Digests()

  constructor(
    verdicts: readonly LogComparison[],
    terms: ComparisonOptions,
    of: { pass: number; passCount: number },
  ) {
    this.#verdicts = verdicts
    this.#terms = terms
    this.#pass = BigInt(of.pass)
    this.#passCount = BigInt(of.passCount)
  }

  async run(): Promise<void> {
    for (const { content, key } of this.#candidates()) {
      this.#contents.add(content)
      if (key !== null) this.#keys.add(key)
    }
    const newest = new NewestValues(this.#keys)
    if (this.#terms.isCompacted) for (const each of this.#candidates()) newest.offer(each)
    /** How often each content digest occurs in the partition. */
    const stored = new Uint32Array(this.#contents.size)
    for await (const records of this.#terms.readPartition()) {
      for (const record of records) {
        const digested = this.#digest(record)
        if (digested === null) continue
        const number = this.#contents.numberOf(digested.content)
        if (number >= 0) stored[number] = (stored[number] as number) + 1
        newest.noteStored(digested, number >= 0)
      }
    }
    this.#judge(stored, newest)
  }

  #judge(stored: Uint32Array, newest: NewestValues): void {
    const seen = new Uint32Array(stored.length)
    /** How often each content digest has been counted, across all quarantined logs. */
    const counted = new Uint32Array(stored.length)
    let current: LogComparison | null = null
    for (const candidate of this.#candidates()) {
      const { verdict, standing } = candidate
      if (verdict !== current) seen.fill(0)
      current = verdict
      const number = this.#contents.numberOf(candidate.content)
      // A producer may have resent the same record after an abort, and the resent one is counted
      // separately.
      if (standing === 'aborted') {
        verdict.tally.aborted++
        continue
      }
      const occurrence = (seen[number] = (seen[number] as number) + 1)
      const isPresent = occurrence <= (stored[number] as number)
      if (standing !== 'committed' && !isPresent) {
        verdict.tally[standing]++
        continue
      }
      if (occurrence <= (counted[number] as number)) continue
      counted[number] = occurrence
      if (this.#terms.isCompacted ? newest.take(candidate) : !isPresent) {
        verdict.markLacking(candidate.number)
        if (candidate.timestampMs < this.#terms.retainedSinceMs) verdict.tally.pastRetention++
      } else verdict.tally[isPresent ? 'present' : 'superseded']++
    }
  }

  *#candidates(): Generator<Candidate> {
    const { withOpenTransactions, deletedBelow } = this.#terms
    for (const verdict of this.#verdicts) {
      const startOffset = deletedBelow(verdict.copy)
      let number = -1
      for (const [record, outcome] of verdict.copy.records()) {
        number++
        const digested = this.#digest(record)
        if (digested === null) continue
        const decided = outcome === 'open' && withOpenTransactions ? 'committed' : outcome
        const standing = record.offset < startOffset ? 'deleted' : decided
        yield { ...digested, verdict, number, timestampMs: record.timestampMs, standing }
      }
    }
  }

  /** Returns null if the record belongs to another pass. */
  #digest(record: DecodedRecord): Digested | null {
    const { isCompacted, keepsTimestamps, onRecord } = this.#terms
    onRecord()
    const content = contentDigest(record, keepsTimestamps)
    const key = isCompacted && record.key !== null ? keyDigest(record.key) : null
    return (key ?? content) % this.#passCount === this.#pass ? { content, key } : null
  }
}

/** Tracks the newest quarantined record of each key, and whether it needs to be restored. */
class NewestValues {
  readonly #keys: Digests
  readonly #contents: BigUint64Array
  readonly #timestampsMs: Float64Array
  readonly #verdicts: LogComparison[] = []
  /** 1 if the partition already has that record, or a newer one, as the key's latest value. */
  readonly #isSettled: Uint8Array

  constructor(keys: Digests) {
    this.#keys = keys
    this.#contents = new BigUint64Array(keys.size)
    this.#timestampsMs = new Float64Array(keys.size).fill(-Infinity)
    this.#isSettled = new Uint8Array(keys.size)
    this.#verdicts.length = keys.size
  }

  /** Within one log, the later record is newer. Across logs, timestamps decide. */
  offer({ key, content, timestampMs, standing, verdict }: Candidate): void {
    if (key === null || standing !== 'committed') return
    const number = this.#keys.numberOf(key)
    const isOlder = timestampMs < (this.#timestampsMs[number] as number)
    if (isOlder && this.#verdicts[number] !== verdict) return
    this.#contents[number] = content
    this.#timestampsMs[number] = timestampMs
    this.#verdicts[number] = verdict
  }

  /**
   * Records a value found in the partition. If it is in none of the quarantined logs, it was
   * written after them.
   */
  noteStored({ key, content }: Digested, isInCopies: boolean): void {
    const number = key === null ? -1 : this.#keys.numberOf(key)
    if (number >= 0)
      this.#isSettled[number] = Number(!isInCopies || content === this.#contents[number])
  }

  /** Returns true once for each key whose newest record is missing from the partition. */
  take({ key, content }: Candidate): boolean {
    const number = key === null ? -1 : this.#keys.numberOf(key)
    if (number < 0 || this.#isSettled[number] === 1 || content !== this.#contents[number])
      return false
    this.#isSettled[number] = 1
    return true
  }
}
