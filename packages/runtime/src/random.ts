import { randomBytes } from 'node:crypto'
import { Prng, type Random } from '@trimaran/common'

/**
 * Numbers come from a randomly seeded PRNG. Bytes, which are used for identifiers, come from
 * `node:crypto`.
 */
export function systemRandom(): Random {
  const seed = randomBytes(8)
  const numbers = new Prng(seed.readInt32LE(0), seed.readInt32LE(4))
  return {
    between: (min, max) => numbers.between(min, max),
    bytes: count => new Uint8Array(randomBytes(count)),
  }
}
