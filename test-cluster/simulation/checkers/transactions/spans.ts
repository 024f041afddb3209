import type { Offset } from '@trimaran/common'
import type { StoredBatch } from '../stored-batch.ts'

/** The committed batches of one transaction in one partition. */
export interface Span {
  readonly data: StoredBatch[]
  /** The batch of the marker; null while the transaction is open. */
  end: StoredBatch | null
}

/** Groups the committed transactional batches of a partition by the markers between them. */
export class Spans {
  /** The open transactions, by producer id. */
  readonly open = new Map<number, Span>()
  readonly #ofBatch = new Map<StoredBatch, Span>()

  commit(batch: StoredBatch): Span {
    const span = this.open.get(batch.producerId) ?? { data: [], end: null }
    this.#ofBatch.set(batch, span)
    if (batch.marker === null) {
      span.data.push(batch)
      this.open.set(batch.producerId, span)
    } else {
      span.end = batch
      this.open.delete(batch.producerId)
    }
    return span
  }

  of(batch: StoredBatch): Span | undefined {
    return this.#ofBatch.get(batch)
  }

  /** True if this batch is visible to read_committed consumers. */
  isVisible(batch: StoredBatch): boolean {
    if (!batch.isTransactional) return true
    return batch.marker === null && this.of(batch)?.end?.marker?.isCommit === true
  }

  /** True if a transaction that has since ended was open at this log end offset. */
  wasOpenAt(offset: Offset): boolean {
    return [...this.#ofBatch].some(
      ([batch, { end }]) => batch.baseOffset < offset && offset <= (end?.baseOffset ?? -1),
    )
  }

  /** Returns the first offset from `from` on that belongs to an open transaction, or Infinity. */
  firstOpen(from: Offset): Offset {
    let first = Infinity
    for (const { data } of this.open.values()) {
      first = Math.min(
        first,
        data.find(({ lastOffset }) => lastOffset >= from)?.baseOffset ?? Infinity,
      )
    }
    return Math.max(first, from)
  }
}
