import {
  assert,
  must,
  type Offset,
  detachBytes,
  type QuorumEpoch,
  type Uuid,
} from '@trimaran/common'
import { type HistoryName, legacyHistoryId } from './history-id.ts'
import type { Entry, SnapshotId } from './messages.ts'
import { entryOverheadBytes } from './limits.ts'
import { decodeLeaderChange, type LeaderChange } from './voters.ts'

interface EpochStart {
  readonly epoch: QuorumEpoch
  readonly startOffset: Offset
  /** Null if the epoch's first entry was in a snapshot when this log was loaded. */
  readonly change: LeaderChange | null
}

/**
 * The log's entries after the snapshot, in memory, with the start offset of each epoch for
 * detecting divergence.
 *
 * Invariant: epochs never decrease along the log; `startOffset` is the snapshot's end offset, or 0.
 */
export class LogView {
  #startOffset: Offset
  /** Epoch of the entry before `startOffset`: the snapshot's, or 0. */
  #startEpoch: QuorumEpoch
  /** The incarnation id of that epoch's leader, if the snapshot records it. */
  #startIncarnationId: Uuid | null
  #entries: Entry[]
  /** First offset of each epoch that has entries here, ascending. */
  #epochStarts: EpochStart[] = []

  constructor(
    snapshot: SnapshotId | null,
    entries: readonly Entry[],
    incarnationId: Uuid | null = null,
  ) {
    this.#startIncarnationId = incarnationId
    this.#startOffset = snapshot?.endOffset ?? 0
    this.#startEpoch = snapshot?.epoch ?? 0
    this.#entries = []
    for (const entry of entries) this.append(entry)
  }

  get startOffset(): Offset {
    return this.#startOffset
  }

  get endOffset(): Offset {
    return this.#startOffset + this.#entries.length
  }

  get lastEpoch(): QuorumEpoch {
    return this.#epochStarts.at(-1)?.epoch ?? this.#startEpoch
  }

  /**
   * The quorum history ID, which identifies one bootstrap of the quorum, as written by the first
   * leader, committed or not. Null if no leader has written an entry.
   */
  get proposedHistory(): HistoryName | null {
    if (this.lastEpoch === 0) return null
    return this.#epochStarts.find(({ epoch }) => epoch > 0)?.change?.history ?? legacyHistoryId
  }

  /** The incarnation id of the epoch's leader, or null if this log does not record it. */
  incarnationOf(epoch: QuorumEpoch): Uuid | null {
    if (epoch === this.#startEpoch) return this.#startIncarnationId
    return this.#epochStarts.findLast(start => start.epoch === epoch)?.change?.incarnationId ?? null
  }

  append(entry: Entry): void {
    assert(entry.epoch >= this.lastEpoch, 'cannot append an entry from an older epoch')
    if (this.#epochStarts.at(-1)?.epoch !== entry.epoch) {
      const change = entry.kind === 'leaderChange' ? decodeLeaderChange(entry.payload) : null
      this.#epochStarts.push({ epoch: entry.epoch, startOffset: this.endOffset, change })
    }
    // Copy the payload: the entry lives until the next snapshot, and must not retain the entire
    // message buffer.
    const payload = detachBytes(entry.payload)
    this.#entries.push(payload === entry.payload ? entry : { ...entry, payload })
  }

  /** Removes the entries at and above `offset`. */
  truncate(offset: Offset): void {
    assert(offset >= this.#startOffset, 'cannot truncate entries covered by a snapshot')
    this.#entries.length = Math.min(this.#entries.length, offset - this.#startOffset)
    while ((this.#epochStarts.at(-1)?.startOffset ?? -1) >= offset) this.#epochStarts.pop()
  }

  /** Removes the entries below a snapshot's end offset, which must be within the log. */
  dropPrefix(snapshot: SnapshotId): void {
    assert(snapshot.endOffset <= this.endOffset, 'the snapshot ends beyond the log end offset')
    this.#startIncarnationId = this.incarnationOf(snapshot.epoch)
    this.#entries.splice(0, snapshot.endOffset - this.#startOffset)
    this.#startOffset = snapshot.endOffset
    this.#startEpoch = snapshot.epoch
    const starts = this.#epochStarts
    while (starts.length > 1 && (starts[1]?.startOffset ?? 0) <= snapshot.endOffset) starts.shift()
    const first = starts[0]
    if (first === undefined) return
    if (this.#entries.length === 0) starts.shift()
    else if (first.startOffset < snapshot.endOffset) {
      starts[0] = { ...first, startOffset: snapshot.endOffset }
    }
  }

  /** Discards all entries and restarts the log after a snapshot received from the leader. */
  restartAfter(snapshot: SnapshotId, incarnationId: Uuid | null = null): void {
    this.#startIncarnationId = incarnationId
    this.#entries = []
    this.#epochStarts = []
    this.#startOffset = snapshot.endOffset
    this.#startEpoch = snapshot.epoch
  }

  entryAt(offset: Offset): Entry {
    return must(this.#entries[offset - this.#startOffset], 'the offset is outside the log')
  }

  /** Epoch of the last entry below `endOffset`. */
  epochBefore(endOffset: Offset): QuorumEpoch {
    return endOffset === this.#startOffset ? this.#startEpoch : this.entryAt(endOffset - 1).epoch
  }

  /**
   * Returns the largest known epoch up to `epoch` and its end offset. Returns null if `epoch` is
   * older than all known epochs, in which case the follower needs a snapshot.
   */
  endOffsetForEpoch(epoch: QuorumEpoch): SnapshotId | null {
    let endOffset = this.endOffset
    for (let index = this.#epochStarts.length - 1; index >= 0; index--) {
      const start = this.#epochStarts[index] as EpochStart
      if (start.epoch <= epoch) return { epoch: start.epoch, endOffset }
      endOffset = start.startOffset
    }
    return this.#startEpoch <= epoch ? { epoch: this.#startEpoch, endOffset } : null
  }

  /**
   * On the leader, finds where a follower's log diverges from this one, given that it ends at
   * `fetchOffset` with an entry of `lastFetchedEpoch`. Returns null if it is a prefix of this log,
   * or too old to compare.
   */
  findDivergence(fetchOffset: Offset, lastFetchedEpoch: QuorumEpoch): SnapshotId | null {
    if (fetchOffset < this.#startOffset) return null
    const end = this.endOffsetForEpoch(lastFetchedEpoch)
    if (end === null) return null
    return end.epoch !== lastFetchedEpoch || end.endOffset < fetchOffset ? end : null
  }

  /**
   * On a follower, returns the truncation offset for the diverging epoch that the leader reported.
   */
  truncationOffset(divergence: SnapshotId): Offset {
    const localEpochEnd = this.endOffsetForEpoch(divergence.epoch)
    // The epoch is older than all known epochs, so only the snapshot is certain to match.
    if (localEpochEnd === null) return this.#startOffset
    return Math.min(localEpochEnd.endOffset, divergence.endOffset)
  }

  slice(from: Offset, to: Offset): readonly Entry[] {
    return this.#entries.slice(from - this.#startOffset, to - this.#startOffset)
  }

  /** Reads the entries in [from, to), up to `bytesMax` bytes but always at least one entry. */
  read(from: Offset, to: Offset, bytesMax: number): readonly Entry[] {
    let end = from
    let bytes = 0
    while (end < to) {
      bytes += this.entryAt(end).payload.length + entryOverheadBytes
      if (bytes > bytesMax && end > from) break
      end++
    }
    return this.slice(from, end)
  }
}
