import type { Offset } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'

/**
 * Summarizes batches by offset range, for comparing replicas. A batch counts in every range that
 * it overlaps, so the digests do not depend on where segments or logs start.
 */
export class RangeDigests {
  readonly digests: Int32Array
  /** The end of the last batch that compaction has rewritten. */
  compactedEndOffset: Offset = 0
  readonly #boundaries: readonly Offset[]
  #first = 0

  constructor(boundaries: readonly Offset[]) {
    this.#boundaries = boundaries
    this.digests = new Int32Array(Math.max(0, boundaries.length - 1))
  }

  /** Batches must be added in offset order, with verified checksums. */
  add(header: BatchHeader): void {
    const { baseOffset, lastOffset } = header
    const { digests } = this
    const boundaries = this.#boundaries
    if (header.recordCount <= header.lastOffsetDelta || header.hasDeleteHorizon)
      this.compactedEndOffset = lastOffset + 1
    // The checksum stands for everything but the base offset and the leader epoch.
    const hash = mix(mix(mix(header.crc) ^ baseOffset) ^ header.partitionLeaderEpoch)
    while (this.#first < digests.length && boundaries[this.#first + 1]! <= baseOffset) this.#first++
    for (let at = this.#first; at < digests.length && boundaries[at]! <= lastOffset; at++)
      digests[at]! += hash
  }
}

/** A nonlinear bijection, so that the differences of several batches do not cancel in a sum. */
function mix(value: number): number {
  const product = Math.imul(value ^ (value >>> 16), 0x9e3779b1)
  return product ^ (product >>> 15)
}
