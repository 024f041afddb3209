/** Maps each key to a set of values, in insertion order. */
export class MultiMap<K, V> {
  readonly #sets = new Map<K, Set<V>>()

  add(key: K, value: V): void {
    this.#sets.set(key, (this.#sets.get(key) ?? new Set<V>()).add(value))
  }

  delete(key: K, value: V): void {
    const set = this.#sets.get(key)
    if (set?.delete(value) && set.size === 0) this.#sets.delete(key)
  }

  keys(): Iterable<K> {
    return this.#sets.keys()
  }

  first(key: K): V | undefined {
    return this.#sets.get(key)?.values().next().value
  }

  all(key: K): V[] {
    return [...(this.#sets.get(key) ?? [])]
  }
}
