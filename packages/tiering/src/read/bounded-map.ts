/**
 * Evicts the entries that were set longest ago, but never the newest. Lookups do not affect the
 * order, because a fetch looks up all of its partitions, including those that it does not read.
 */
export class BoundedMap<V> {
  readonly #entries = new Map<string, { readonly value: V; readonly sizeBytes: number }>()
  readonly #bytesMax: () => number
  #sizeBytes = 0

  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax
  }

  get(key: string): V | undefined {
    return this.#entries.get(key)?.value
  }

  set(key: string, value: V, sizeBytes: number): void {
    this.delete(key)
    this.#sizeBytes += sizeBytes
    const bytesMax = this.#bytesMax()
    for (const oldest of this.#entries.keys()) {
      if (this.#sizeBytes <= bytesMax) break
      this.delete(oldest)
    }
    this.#entries.set(key, { value, sizeBytes })
  }

  delete(key: string): void {
    this.#sizeBytes -= this.#entries.get(key)?.sizeBytes ?? 0
    this.#entries.delete(key)
  }
}
