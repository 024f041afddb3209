import type { BatchHeader, DecodedRecord } from '@trimaran/protocol'
import { readMarker } from '../../../checkers/transactions/records.ts'

interface Aborted {
  readonly producerId: number
  readonly firstOffset: number
}

/**
 * Filters out aborted batches like franz-go and kafkajs, which rely on the order of the broker's
 * list.
 */
export class AbortedFilter {
  readonly #ahead: Aborted[]
  readonly #aborting = new Set<number>()

  constructor(aborted: readonly Aborted[]) {
    this.#ahead = [...aborted]
  }

  /** Takes the next batch of the response. Returns true if the application gets its records. */
  shows(header: BatchHeader, records: readonly DecodedRecord[]): boolean {
    for (
      let next = this.#ahead[0];
      next && next.firstOffset <= header.lastOffset;
      next = this.#ahead[0]
    ) {
      this.#aborting.add(next.producerId)
      this.#ahead.shift()
    }
    if (!header.isControl) return !header.isTransactional || !this.#aborting.has(header.producerId)
    if (records.length > 0 && !readMarker(records).isCommit)
      this.#aborting.delete(header.producerId)
    return false
  }
}
