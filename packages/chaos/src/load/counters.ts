import { CorruptBatchError } from '@trimaran/client/fetched-records'

/**
 * Counters for the live progress output of a chaos run. The run's history file records each
 * operation in detail.
 */
export class LoadCounters {
  unknownOutcomeCount = 0
  errors = 0
  readCount = 0
  committedTransactionCount = 0
  lastError = ''
  /**
   * The first checksum error. It is kept here because a corrupt batch is never decoded, and so
   * never appears in the history.
   */
  corruption: string | null = null
  /** When each partition of every topic last acknowledged a record. */
  readonly #lastAckMs = new Map<string, number>()
  #acknowledged = 0
  #nextValue = 1

  constructor(partitions: readonly string[]) {
    for (const partition of partitions) this.#lastAckMs.set(partition, performance.now())
  }

  /** Returns record values that are unique within the run. */
  nextValues(count: number): number[] {
    return Array.from({ length: count }, () => this.#nextValue++)
  }

  recordAcknowledged(partition: string, count: number): void {
    this.#acknowledged += count
    this.#lastAckMs.set(partition, performance.now())
  }

  recordError(error: Error | string): void {
    this.errors++
    this.lastError = typeof error === 'string' ? error : error.message
    if (error instanceof CorruptBatchError) this.corruption ??= error.message
  }

  get acknowledgedCount(): number {
    return this.#acknowledged
  }

  get partitionCount(): number {
    return this.#lastAckMs.size
  }

  /** Returns the number of the topic's partitions without an acknowledgement in the given time. */
  stalledCount(longerThanMs: number, topic: string): number {
    const before = performance.now() - longerThanMs
    return [...this.#lastAckMs].filter(
      ([partition, lastMs]) => partition.startsWith(`${topic}/`) && lastMs < before,
    ).length
  }
}
