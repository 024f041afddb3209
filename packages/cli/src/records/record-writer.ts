/** Writes the records of `consume` to stdout, many at a time. */
import type { ConsumedRecord } from '@trimaran/client'
import { OutputBuffer } from '@trimaran/client/output-buffer'
import { writeStdout } from '@trimaran/terminal/output'
import type { RecordFormatter } from './formats.ts'

/** The capacity of a pipe on Linux. Larger writes save no more time. */
const writeBytes = 64 * 1024
/**
 * A write has at most one record for this many that were written before it. Only a write detects
 * that a reader such as `head` has exited, so one large write at the start could leave the command
 * waiting for new records. If that write failed instead, a group would commit none of the records
 * that the reader has seen.
 */
const writtenPerPendingRecord = 64

export class RecordWriter {
  readonly #format: RecordFormatter
  readonly #onWritten: (records: readonly ConsumedRecord[]) => void
  readonly #output = new OutputBuffer()
  #pending: ConsumedRecord[] = []
  #writtenCount = 0

  /** `onWritten` receives records only after stdout has accepted all of their output. */
  constructor(format: RecordFormatter, onWritten: (records: readonly ConsumedRecord[]) => void) {
    this.#format = format
    this.#onWritten = onWritten
  }

  /** True if the caller must await `flush` before it adds another record. */
  get isFull(): boolean {
    return (
      this.#output.length >= writeBytes ||
      this.#pending.length * writtenPerPendingRecord >= this.#writtenCount
    )
  }

  /** `shown` is the form in which the record is printed, or null if it is skipped. */
  add(record: ConsumedRecord, shown: ConsumedRecord | null): void {
    if (shown !== null) this.#format(shown, this.#output)
    this.#pending.push(record)
  }

  /** Resolves to false if stdout was closed. */
  async flush(): Promise<boolean> {
    const [records, bytes] = [this.#pending, this.#output.take()]
    this.#pending = []
    if (bytes.length > 0 && !(await writeStdout(bytes))) return false
    this.#writtenCount += records.length
    this.#onWritten(records)
    return true
  }
}
