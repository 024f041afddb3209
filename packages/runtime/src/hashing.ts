import { createHash, createHmac, timingSafeEqual } from 'node:crypto'
import type { Hashing, Random } from '@trimaran/common'

/** Node's hashes. Only `random` is not deterministic, so the simulator gives its own, and a node `systemRandom()`. */
export function hashingWith(random: Random): Hashing {
  return {
    hash: (algorithm, data) => createHash(algorithm).update(data).digest(),
    hmac: (algorithm, key, data) => createHmac(algorithm, key).update(data).digest(),
    equal: (a, b) => a.length === b.length && timingSafeEqual(a, b),
    randomBytes: count => random.bytes(count),
  }
}
