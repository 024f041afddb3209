import type { Offset } from '@trimaran/common'
import type { DecodedRecord } from '@trimaran/protocol'
import { violated } from '../violation.ts'

export type Side = 'source' | 'target'
type Content = Omit<DecodedRecord, 'offset'>

export interface Transaction {
  outcome: 'committed' | 'aborted' | 'unknown'
}

export interface Write {
  readonly side: Side
  readonly content: Content
  readonly transaction: Transaction | undefined
  /** Known once the write is acknowledged, or has been read from the side that received it. */
  offset?: Offset
  acknowledgedAtMs?: number
}

/** What a read_committed consumer gets from one partition. */
export interface Dump {
  readonly startOffset: Offset
  readonly endOffset: Offset
  readonly records: readonly DecodedRecord[]
}

const text = (bytes: Uint8Array | string | null) => bytes && Buffer.from(bytes).toString()

const format = ({ key, value, timestampMs, headers }: Content): string =>
  JSON.stringify([
    text(key),
    text(value),
    timestampMs,
    headers.map(each => [each.key, text(each.value)]),
  ])

/** What applications have written to one partition, on either side. Every record is unique. */
export class PartitionHistory {
  /** The highest offsets below which a deletion was requested, and was acknowledged. */
  readonly deleted = { requested: 0, acknowledged: 0 }
  readonly #name: string
  readonly #isCompacted: boolean
  readonly #writes = new Map<string, Write>()

  constructor(name: string, isCompacted: boolean) {
    this.#name = name
    this.#isCompacted = isCompacted
  }

  add(write: Write): void {
    this.#writes.set(format(write.content), write)
  }

  /** The end of the writes that the source had acknowledged before this time. */
  acknowledgedEnd(beforeMs: number): Offset {
    let end = 0
    for (const { side, offset = -1, acknowledgedAtMs = Infinity } of this.#writes.values())
      if (side === 'source' && acknowledgedAtMs < beforeMs) end = Math.max(end, offset + 1)
    return end
  }

  /** Checks X1, and learns the outcome of the side's own unacknowledged writes. */
  checkServed(side: Side, { records }: Dump): void {
    for (const record of records) {
      const where = `${this.#name}@${record.offset} on the ${side}`
      const write =
        this.#writes.get(format(record)) ??
        violated('X1', `nobody wrote ${where}: ${format(record)}`)
      if (write.transaction?.outcome === 'aborted') violated('X1', `${where} was aborted`)
      if (write.transaction && write.side === side) write.transaction.outcome = 'committed'
      write.offset ??= record.offset
      if (write.offset !== record.offset)
        violated('X1', `${where} has offset ${write.offset} on the ${write.side}`)
    }
  }

  /** Checks X6 for the offsets that were deleted since the copy was at `copiedOffset`. */
  checkMissed(reported: number, copiedOffset: Offset): void {
    const missed = Math.max(0, this.deleted.acknowledged - copiedOffset)
    if (reported !== missed)
      violated('X6', `${this.#name} has missed ${missed} offsets, but run reports ${reported}`)
  }

  /** Checks X2 for the side that applications now use. Call `checkServed` for both sides first. */
  checkComplete(side: Side, { records, startOffset }: Dump, writtenTo?: Side): void {
    const served = new Set(records.map(format))
    const lastOffsets = new Map(records.map(({ key, offset }) => [text(key), offset]))
    if (startOffset < this.deleted.acknowledged)
      violated('X1', `the ${side} serves deleted records from ${this.#name}@${startOffset}`)
    for (const [id, { offset, content, transaction, side: origin }] of this.#writes) {
      if (offset === undefined || offset < this.deleted.requested || served.has(id)) continue
      if ((transaction?.outcome ?? 'committed') !== 'committed') continue
      if (origin !== (writtenTo ?? origin)) continue
      if (this.#isCompacted && (lastOffsets.get(text(content.key)) ?? -1) > offset) continue
      violated('X2', `the ${side} lacks ${this.#name}@${offset}, which the ${origin} committed`)
    }
  }
}
