/** Computes Java's `String.hashCode()`, which runs over UTF-16 units and wraps at 32 bits. */
export function javaHashCode(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index++)
    hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0
  return hash
}

/**
 * Returns the `__consumer_offsets` partition whose leader coordinates the group. As in Kafka, this
 * uses the absolute value of the hash (0 for the minimum int32), whereas producers mask the sign
 * bit.
 */
export function partitionFor(groupId: string, partitionCount: number): number {
  const hash = javaHashCode(groupId)
  return hash === -0x8000_0000 ? 0 : Math.abs(hash) % partitionCount
}
