/** SipHash-1-3 with 128-bit output. Collisions cannot be constructed without the secret. */
export class SipHash {
  /** The digest of the last input, as four little-endian words. */
  readonly digest = new Int32Array(4)
  readonly #secret: Int32Array

  /** `secret` is 16 bytes. */
  constructor(secret: Uint8Array) {
    this.#secret = Int32Array.from([0, 4, 8, 12], position => wordAt(secret, position, 16))
  }

  /**
   * The four 64-bit state words are stored as 32-bit halves, because BigInt would allocate at each
   * step.
   */
  hash(bytes: Uint8Array, from: number, length: number): void {
    const secret = this.#secret
    let low0 = (secret[0] as number) ^ 0x70736575
    let high0 = (secret[1] as number) ^ 0x736f6d65
    let low1 = (secret[2] as number) ^ 0x6e646f6d ^ 0xee
    let high1 = (secret[3] as number) ^ 0x646f7261
    let low2 = (secret[0] as number) ^ 0x6e657261
    let high2 = (secret[1] as number) ^ 0x6c796765
    let low3 = (secret[2] as number) ^ 0x79746573
    let high3 = (secret[3] as number) ^ 0x74656462
    const end = from + length
    const blockCount = (length >>> 3) + 1
    // Each block takes one round, and each half of the digest three more.
    for (let round = 0; round < blockCount + 6; round++) {
      const low = wordAt(bytes, from + 8 * round, end)
      let high = wordAt(bytes, from + 8 * round + 4, end)
      if (round === blockCount - 1) high |= length << 24
      else if (round === blockCount) low2 ^= 0xee
      else if (round === blockCount + 3) low1 ^= 0xdd
      low3 ^= low
      high3 ^= high

      high0 = (high0 + high1 + carry(low0, low1)) | 0
      low0 = (low0 + low1) | 0
      let rotated = rotateHalf(low1, high1, 13)
      high1 = rotateHalf(high1, low1, 13) ^ high0
      low1 = rotated ^ low0
      high2 = (high2 + high3 + carry(low2, low3)) | 0
      low2 = (low2 + low3) | 0
      rotated = rotateHalf(low3, high3, 16)
      high3 = rotateHalf(high3, low3, 16) ^ high2
      low3 = rotated ^ low2

      // Swapping the halves of words 0 and 2 rotates them by 32 bits.
      rotated = (low0 + high3 + carry(high0, low3)) | 0
      low0 = (high0 + low3) | 0
      high0 = rotated
      rotated = rotateHalf(low3, high3, 21)
      high3 = rotateHalf(high3, low3, 21) ^ high0
      low3 = rotated ^ low0
      rotated = (high2 + high1 + carry(low2, low1)) | 0
      high2 = (low2 + low1) | 0
      low2 = rotated
      rotated = rotateHalf(low1, high1, 17)
      high1 = rotateHalf(high1, low1, 17) ^ low2
      low1 = rotated ^ high2

      low0 ^= low
      high0 ^= high
      if (round === blockCount + 2 || round === blockCount + 5) {
        const position = round === blockCount + 2 ? 0 : 2
        this.digest[position] = low0 ^ low1 ^ low2 ^ low3
        this.digest[position + 1] = high0 ^ high1 ^ high2 ^ high3
      }
    }
  }
}

const carry = (a: number, b: number): number => ((a & b) | ((a | b) & ~(a + b))) >>> 31

/** Returns one half of a 64-bit word rotated left by `bits`. */
const rotateHalf = (half: number, other: number, bits: number): number =>
  (half << bits) | (other >>> (32 - bits))

/** Reads a little-endian word. Bytes at or after `end` are read as zero. */
function wordAt(bytes: Uint8Array, position: number, end: number): number {
  let word = 0
  for (let next = Math.min(position + 4, end) - 1; next >= position; next--)
    word = (word << 8) | (bytes[next] as number)
  return word
}
