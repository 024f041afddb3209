import { int32At } from '../big-endian.ts'
import { ATTRIBUTES_OFFSET, CRC_OFFSET } from './batch.ts'
import { crc32c } from './crc32c.ts'

/**
 * Verifies the checksums of adjacent batches in one call into native code, which for a small batch
 * costs ten times as much as the computation. It overwrites their headers.
 *
 * After a valid batch, the CRC register holds the complement of its checksum. Feeding it that value
 * clears it, zeros keep it clear, and inverting the next four bytes is equivalent to the initial
 * value. The bytes that no checksum covers are rewritten accordingly, so the CRC of the whole chain
 * is that of its last batch. A difference in the register carries through to the end.
 */
export class ChecksumChain {
  #bytes: Uint8Array | null = null
  #start = 0
  #end = 0
  #lastCrc = 0
  #isValid = true

  /** The batch must be complete, and stay in its buffer until `verify` is called. */
  add(bytes: Uint8Array, position: number, sizeBytes: number): void {
    const crc = int32At(bytes, position + CRC_OFFSET)
    const covered = position + ATTRIBUTES_OFFSET
    if (bytes === this.#bytes && position === this.#end) {
      for (let at = position + 4; at < covered; at++) bytes[at] = 0
      for (let index = 0; index < 4; index++) {
        bytes[position + index] = ~this.#lastCrc >>> (8 * index)
        bytes[covered + index] = ~bytes[covered + index]!
      }
    } else {
      this.verify()
      this.#bytes = bytes
      this.#start = covered
    }
    this.#end = position + sizeBytes
    this.#lastCrc = crc
  }

  /** Returns whether all batches added so far are valid. */
  verify(): boolean {
    if (this.#bytes !== null)
      this.#isValid &&= crc32c(this.#bytes, this.#start, this.#end) === this.#lastCrc >>> 0
    this.#bytes = null
    return this.#isValid
  }
}
