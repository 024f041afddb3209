import type { LeaderEpoch, Offset } from '@trimaran/common'
import { type BatchExtent, int32At, batchBaseOffset } from '@trimaran/protocol/records'
import type { StoredJournal } from './header-journal.ts'

export const journalMismatch = 'offset or leader epoch differs from the header journal'

/** Compares consecutive batches with their segment's header journal (header-journal.ts). */
export class JournalCheck {
  readonly #journal: StoredJournal
  #entryAt = 0
  /** What the next batch has unless it is recorded; null if the previous one is unconfirmed. */
  #implied: { readonly baseOffset: Offset; readonly epoch: LeaderEpoch } | null = null

  constructor(journal: StoredJournal) {
    this.#journal = journal
  }

  check(
    header: BatchExtent,
    position: number,
    hasSuccessor: boolean,
  ): 'confirmed' | 'corrupt' | 'unknown' {
    const { entries, isComplete, checkpoint } = this.#journal
    let expected = this.#implied
    this.#implied = null
    const isRecorded = this.#seek(position)
    if (isRecorded) {
      const at = this.#entryAt
      // The entry describes another batch if the segment was replaced by hand.
      if (int32At(entries, at + 4) !== (header.crc | 0)) return 'unknown'
      expected = { baseOffset: batchBaseOffset(entries, at + 8), epoch: int32At(entries, at + 16) }
    }
    if (expected === null) return 'unknown'
    const { baseOffset, epoch } = expected
    if (header.baseOffset === baseOffset && header.partitionLeaderEpoch === epoch) {
      this.#implied = { baseOffset: header.lastOffset + 1, epoch }
      return 'confirmed'
    }
    if (isRecorded) return 'corrupt'
    const start = checkpoint?.find(each => each.epoch === header.partitionLeaderEpoch)
    if (header.baseOffset === baseOffset && start?.startOffset === baseOffset) return 'unknown'
    // A power loss can keep unsynced batches without their entries. An unrecorded successor tells
    // that from corruption. Without one, the batch is truncated and quarantined.
    const endsRun = !hasSuccessor || this.#seek(position + header.sizeBytes)
    return isComplete && endsRun ? 'corrupt' : 'unknown'
  }

  /** Returns whether there is an entry for `position`. */
  #seek(position: number): boolean {
    const { entries, entryBytes } = this.#journal
    while (this.#entryAt < entries.length && int32At(entries, this.#entryAt) < position)
      this.#entryAt += entryBytes
    return this.#entryAt < entries.length && int32At(entries, this.#entryAt) === position
  }
}
