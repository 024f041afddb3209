import { AssertionError, type LeaderEpoch, noEpoch, type Offset } from '@trimaran/common'

export interface EpochStart {
  readonly epoch: LeaderEpoch
  readonly startOffset: Offset
}

/**
 * A log keeps this many epochs and drops the oldest. At one leader change per minute, that covers a
 * month.
 */
const epochCountMax = 50_000

/** Shared by all logs without epochs. Must not be modified. */
const noStarts: EpochStart[] = []

/**
 * Maps each leader epoch to its start offset. Invariant: both are strictly ascending. The
 * checkpoint file is a cache of the epochs in the batches, written when the log is flushed, rolled
 * or closed. Recovery rebuilds any later entries. If the oldest segments were deleted manually,
 * their last epoch is also kept, but cannot be rebuilt.
 */
export class LeaderEpochs {
  /** An epoch that recovery found only in the last batch, where no successor confirms it. */
  unconfirmedEpoch: LeaderEpoch = noEpoch
  #starts: EpochStart[]
  /** The epoch of the last entry, which every append checks. */
  #latestEpoch: LeaderEpoch
  #isDirty: boolean

  constructor(starts: readonly EpochStart[], isDirty: boolean) {
    this.#starts = starts.length === 0 ? noStarts : [...starts]
    this.#latestEpoch = starts.at(-1)?.epoch ?? noEpoch
    this.#isDirty = isDirty
  }

  get starts(): readonly EpochStart[] {
    return this.#starts
  }

  get isDirty(): boolean {
    return this.#isDirty
  }

  get latestEpoch(): LeaderEpoch {
    return this.#latestEpoch
  }

  /**
   * Does nothing for a known epoch. An earlier epoch with the same start offset had no records and
   * is dropped.
   */
  assign(epoch: LeaderEpoch, startOffset: Offset): void {
    if (epoch === this.#latestEpoch) return
    if (epoch < this.#latestEpoch)
      throw new AssertionError(`cannot assign leader epoch ${epoch} after ${this.#latestEpoch}`)
    this.#latestEpoch = epoch
    while (
      this.#starts.length > 0 &&
      (this.#starts.at(-1) as EpochStart).startOffset >= startOffset
    ) {
      this.#starts.pop()
    }
    // An array literal takes less memory than one grown with `push`.
    if (this.#starts.length === 0) this.#starts = [{ epoch, startOffset }]
    else this.#starts.push({ epoch, startOffset })
    if (this.#starts.length > epochCountMax) this.#starts.shift()
    this.#isDirty = true
  }

  /**
   * Returns the largest known epoch not above `epoch` and its end offset (KIP-101, KIP-279). An
   * epoch older than all known ones ends where the first known one starts, since its records are
   * gone. For an epoch newer than the latest, both values are −1.
   */
  endOffset(epoch: LeaderEpoch, logEndOffset: Offset): { epoch: LeaderEpoch; endOffset: Offset } {
    const latest = this.#starts.at(-1)
    if (latest === undefined || epoch < 0) return { epoch: noEpoch, endOffset: -1 }
    if (epoch === latest.epoch) return { epoch, endOffset: logEndOffset }
    if (epoch > latest.epoch) return { epoch: noEpoch, endOffset: -1 }
    const index = this.#floor(epoch)
    if (index < 0) return { epoch, endOffset: (this.#starts[0] as EpochStart).startOffset }
    return {
      epoch: (this.#starts[index] as EpochStart).epoch,
      endOffset: (this.#starts[index + 1] as EpochStart).startOffset,
    }
  }

  /** Returns the epoch of the record at `offset`, or −1 if it is unknown. */
  epochAt(offset: Offset): LeaderEpoch {
    return epochAt(this.#starts, offset)
  }

  #floor(epoch: LeaderEpoch): number {
    let low = -1
    let high = this.#starts.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if ((this.#starts[middle] as EpochStart).epoch <= epoch) low = middle
      else high = middle - 1
    }
    return low
  }

  /** Removes the epochs that start at or after the new log end offset. */
  truncateFromEnd(endOffset: Offset): void {
    const retained = this.#starts.filter(start => start.startOffset < endOffset)
    this.#replace(retained)
  }

  /**
   * Removes the epochs before the new log start offset. The epoch that contains that offset now
   * starts there.
   */
  truncateFromStart(startOffset: Offset): void {
    let first = -1
    while (
      first + 1 < this.#starts.length &&
      (this.#starts[first + 1] as EpochStart).startOffset <= startOffset
    ) {
      first++
    }
    if (first < 0) return
    const [head, ...rest] = this.#starts.slice(first) as [EpochStart, ...EpochStart[]]
    if (first === 0 && head.startOffset === startOffset) return
    this.#replace([{ epoch: head.epoch, startOffset }, ...rest])
    this.#isDirty = true
  }

  clear(): void {
    this.#replace([])
  }

  markClean(): void {
    this.#isDirty = false
  }

  #replace(starts: EpochStart[]): void {
    if (starts.length !== this.#starts.length) this.#isDirty = true
    this.#starts = starts
    this.#latestEpoch = starts.at(-1)?.epoch ?? noEpoch
  }
}

/** Returns the epoch of the record at `offset`, or −1 if it is before the first entry. */
export function epochAt(starts: readonly EpochStart[], offset: Offset): LeaderEpoch {
  let low = -1
  let high = starts.length - 1
  while (low < high) {
    const middle = (low + high + 1) >>> 1
    if ((starts[middle] as EpochStart).startOffset <= offset) low = middle
    else high = middle - 1
  }
  return low < 0 ? noEpoch : (starts[low] as EpochStart).epoch
}
