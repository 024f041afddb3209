import type { Offset } from '@trimaran/common'
import type { CommittedLog } from '../committed-log.ts'
import type { StoredBatch } from '../stored-batch.ts'
import { violated } from '../violation.ts'

const decoder = new TextDecoder()
const nameOf = (log: CommittedLog, offset: Offset): string =>
  `${log.topicName}-${log.partition}@${offset}`

/**
 * Q6: a record's archiving state is committed first, then its dead-letter record, and only then its
 * completion.
 */
export class DeadLetters {
  readonly #archiving = new Set<string>()
  readonly #written = new Set<string>()
  /** The records that were written with their key or value. */
  readonly #copied = new Set<string>()

  archiving(source: CommittedLog, offset: Offset): void {
    this.#archiving.add(nameOf(source, offset))
  }

  committed({ records }: StoredBatch): void {
    for (const { headers, key, value } of records) {
      const [topic, partition, offset] = headers.map(each =>
        decoder.decode(each.value ?? undefined),
      )
      const name = `${topic}-${partition}@${offset}`
      if (!this.#archiving.has(name))
        violated('Q6', `${name} has a dead-letter record, but was never stored as archiving`)
      this.#written.add(name)
      if (key !== null || value !== null) this.#copied.add(name)
    }
  }

  /** Called when a record that no member has accepted is stored as complete. */
  archived(source: CommittedLog, offset: Offset, needsCopy: boolean): void {
    const name = nameOf(source, offset)
    if (!this.#written.has(name))
      violated('Q6', `${name} was archived without a dead-letter record`)
    if (needsCopy && !source.mayLack(offset) && !this.#copied.has(name))
      violated('Q6', `the dead-letter record of ${name} lacks its key and value`)
  }
}
