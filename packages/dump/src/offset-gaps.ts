/**
 * The offset gaps of a segment, as pairs of an offset and its non-consecutive successor. A
 * compacted segment can have millions of gaps, so they are stored as plain numbers, 16 bytes per
 * pair.
 */
export class OffsetGaps {
  readonly #numbers: number[] = []
  #isAscending = true

  get isEmpty(): boolean {
    return this.#numbers.length === 0
  }

  add(offset: number, next: number): void {
    const previousOffset = this.#numbers.at(-2) ?? -Infinity
    if (offset <= previousOffset) this.#isAscending = false
    this.#numbers.push(offset, next)
  }

  /**
   * Sorted by first offset, as in Kafka's tool. If pairs share a first offset, the last one wins.
   */
  *sorted(): Iterable<readonly [number, number]> {
    const numbers = this.#numbers
    if (!this.#isAscending) {
      const nextByOffset = new Map<number, number>()
      for (let index = 0; index < numbers.length; index += 2)
        nextByOffset.set(numbers[index]!, numbers[index + 1]!)
      yield* [...nextByOffset].toSorted(([a], [b]) => a - b)
      return
    }
    for (let index = 0; index < numbers.length; index += 2)
      yield [numbers[index]!, numbers[index + 1]!]
  }
}
