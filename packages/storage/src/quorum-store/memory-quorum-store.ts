import { assert } from '@trimaran/common'
import type {
  DurableState,
  DurableVote,
  Entry,
  QuorumStore,
  QuorumWrite,
  Snapshot,
} from '@trimaran/raft'

/**
 * An in-memory store. Like a disk it survives a killed node, but it does not survive the process.
 */
export class MemoryQuorumStore {
  #vote: DurableVote = { epoch: 0, votedFor: null, led: false }
  #snapshot: Snapshot | null = null
  #logStartOffset = 0
  readonly #entries: Entry[] = []
  #generation = 0

  /** Each node start gets its own handle, so that late writes of a killed node have no effect. */
  open(): { durable: DurableState; store: QuorumStore } {
    const generation = ++this.#generation
    const durable: DurableState = {
      vote: this.#vote,
      snapshot: this.#snapshot,
      logStartOffset: this.#logStartOffset,
      entries: [...this.#entries],
    }
    const store: QuorumStore = {
      write: (write, done) => {
        if (generation !== this.#generation) return
        this.#apply(write)
        queueMicrotask(() => {
          if (generation === this.#generation) done()
        })
      },
    }
    return { durable, store }
  }

  #apply({ vote, truncateTo, append, snapshot }: QuorumWrite): void {
    if (vote !== undefined) this.#vote = vote
    if (truncateTo !== undefined) {
      this.#entries.length = Math.min(
        this.#entries.length,
        Math.max(0, truncateTo - this.#logStartOffset),
      )
    }
    if (append !== undefined) {
      const endOffset = this.#logStartOffset + this.#entries.length
      assert(
        append.baseOffset === endOffset,
        `cannot append at ${append.baseOffset}: the log ends at ${endOffset}`,
      )
      for (const entry of append.entries) this.#entries.push(entry)
    }
    if (snapshot !== undefined) {
      this.#entries.splice(0, Math.max(0, snapshot.id.endOffset - this.#logStartOffset))
      this.#snapshot = snapshot
      this.#logStartOffset = snapshot.id.endOffset
    }
  }
}
