import { createHash, createHmac, timingSafeEqual } from 'node:crypto'
import type { Hashing, Random } from '@trimaran/common'

/**
 * Hashing backed by `node:crypto`. `random` is injected so that the simulator stays deterministic.
 */
export function createHashing(random: Random): Hashing {
  return {
    hash: (algorithm, data) => createHash(algorithm).update(data).digest(),
    hmac: (algorithm, key, data) => createHmac(algorithm, key).update(data).digest(),
    equal: (a, b) => a.length === b.length && timingSafeEqual(a, b),
    randomBytes: count => random.bytes(count),
  }
}
