const loadFactor = 0.75
const smallestCapacity = 16

/**
 * Sorts entries in the iteration order of a Java HashMap. Kafka's tools print topic configs in this
 * order, and scripts and tutorials depend on it.
 */
export function inJavaHashMapOrder<T extends { readonly name: string }>(
  entries: readonly T[],
): T[] {
  let capacity = smallestCapacity
  while (entries.length > capacity * loadFactor) capacity *= 2
  const bucket = ({ name }: T): number => {
    let hash = 0
    for (let index = 0; index < name.length; index++)
      hash = (31 * hash + name.charCodeAt(index)) | 0
    return (hash ^ (hash >>> 16)) & (capacity - 1)
  }
  return entries.toSorted((a, b) => bucket(a) - bucket(b))
}
