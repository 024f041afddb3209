/** Verifies acknowledged records, and keeps only those that it has not verified yet. */

export interface WrittenRecord {
  readonly partition: number
  readonly offset: number
  /** Null if the record was aborted, and so must not be readable. */
  readonly value: string | null
  readonly writtenMs: number
}

/** Returns the committed values in an inclusive offset range, by offset. */
type ReadRange = (partition: number, first: number, last: number) => Promise<Map<number, string>>

/** Many times what the fastest workload writes before retention deletes it. */
const pendingCountMax = 20_000

export class RecordChecker {
  verifiedCount = 0
  readonly #pending = new Set<WrittenRecord>()
  #violation: string | null = null

  get pendingCount(): number {
    return this.#pending.size
  }

  /** The first violation, if any. */
  get violation(): string | null {
    return this.#violation
  }

  add(record: WrittenRecord): void {
    if (this.#pending.size < pendingCountMax) this.#pending.add(record)
    else this.#violation ??= `${pendingCountMax} records are waiting for verification`
  }

  /** If a read fails, its records stay pending. */
  async verify(writtenBeforeMs: number, read: ReadRange): Promise<void> {
    const due = [...this.#pending].filter(({ writtenMs }) => writtenMs < writtenBeforeMs)
    for (const [partition, records] of Map.groupBy(due, record => record.partition)) {
      const offsets = records.map(({ offset }) => offset)
      const values = await read(partition, Math.min(...offsets), Math.max(...offsets))
      for (const record of records) {
        this.#pending.delete(record)
        const problem = record.value === null ? 'was aborted but is readable' : 'is lost'
        if ((values.get(record.offset) ?? null) === record.value) this.verifiedCount++
        else this.#violation ??= `offset ${record.offset} of partition ${partition} ${problem}`
      }
    }
  }
}
