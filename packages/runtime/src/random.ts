import { randomBytes } from 'node:crypto'
import { Prng, type Random } from '@trimaran/common'

/** Draws small numbers from a generator that the system seeds, and bytes (identifiers) from the system itself. */
export function systemRandom(): Random {
  const seed = randomBytes(8)
  const numbers = new Prng(seed.readInt32LE(0), seed.readInt32LE(4))
  return {
    between: (min, max) => numbers.between(min, max),
    bytes: count => new Uint8Array(randomBytes(count)),
  }
}
