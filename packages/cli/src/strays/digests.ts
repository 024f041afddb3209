/** Hashes records, so that `strays restore` can compare millions of them in memory. */
import { hash } from 'node:crypto'
import type { DecodedRecord } from '@trimaran/protocol'

/**
 * Returns the first 64 bits of the SHA-1 hash. With ten million records, a collision occurs in
 * about one of 300,000 restores.
 */
const computeDigest = (bytes: Uint8Array): bigint => hash('sha1', bytes, 'buffer').readBigUInt64BE()

export const keyDigest = (key: Uint8Array): bigint => computeDigest(key)

export function contentDigest(record: DecodedRecord, withTimestamp: boolean): bigint {
  const { key, value, headers, timestampMs } = record
  const parts = [key, value, ...headers.flatMap(each => [Buffer.from(each.key), each.value])]
  const sizes = parts.map(part => part?.length ?? -1)
  const head = Buffer.from(`${withTimestamp ? timestampMs : ''}:${sizes.join()}:`)
  return computeDigest(Buffer.concat([head, ...parts.filter(part => part !== null)]))
}

/**
 * A set that stores each digest in 8 bytes and assigns it an index. All additions must precede the
 * first lookup.
 */
export class DigestSet {
  #digests = new BigUint64Array(1024)
  #size = 0
  #isSorted = false

  /** The exclusive upper bound of the indexes. */
  get size(): number {
    return this.#size
  }

  add(digest: bigint): void {
    if (this.#size === this.#digests.length) {
      const grown = new BigUint64Array(this.#size * 2)
      grown.set(this.#digests)
      this.#digests = grown
    }
    this.#digests[this.#size++] = digest
  }

  /** Returns −1 for a digest that was not added. */
  indexOf(digest: bigint): number {
    const digests = this.#digests
    if (!this.#isSorted) digests.subarray(0, this.#size).sort()
    this.#isSorted = true
    let low = 0
    for (let high = this.#size; low < high;) {
      const middle = (low + high) >>> 1
      if ((digests[middle] as bigint) < digest) low = middle + 1
      else high = middle
    }
    return low < this.#size && digests[low] === digest ? low : -1
  }
}
