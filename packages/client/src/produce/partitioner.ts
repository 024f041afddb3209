/**
 * Computes Kafka's murmur2, so that a key goes to the partition where every other client puts it.
 */
export function murmur2(key: Uint8Array): number {
  const mix = 0x5bd1e995
  let hash = (0x9747b28c ^ key.length) | 0
  const alignedLength = key.length & ~3
  for (let index = 0; index < alignedLength; index += 4) {
    let word =
      (key[index] as number) |
      ((key[index + 1] as number) << 8) |
      ((key[index + 2] as number) << 16) |
      ((key[index + 3] as number) << 24)
    word = Math.imul(word, mix)
    word ^= word >>> 24
    word = Math.imul(word, mix)
    hash = Math.imul(hash, mix) ^ word
  }
  const rest = key.length & 3
  if (rest === 3) hash ^= (key[alignedLength + 2] as number) << 16
  if (rest >= 2) hash ^= (key[alignedLength + 1] as number) << 8
  if (rest >= 1) hash = Math.imul(hash ^ (key[alignedLength] as number), mix)
  hash ^= hash >>> 13
  hash = Math.imul(hash, mix)
  return hash ^ (hash >>> 15)
}

/** Returns the partition that Kafka's default partitioner chooses for a key. */
export const partitionForKey = (key: Uint8Array, partitionCount: number): number =>
  (murmur2(key) & 0x7fffffff) % partitionCount
