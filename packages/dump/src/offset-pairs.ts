/**
 * The gaps in the offsets of a segment: each offset that is not followed by the next one, with the one that follows it.
 * A compacted segment has millions of gaps, so they are held as plain numbers, 16 bytes a pair.
 */
export class OffsetPairs {
  readonly #numbers: number[] = []
  #isRising = true

  get isEmpty(): boolean {
    return this.#numbers.length === 0
  }

  add(offset: number, next: number): void {
    const previousOffset = this.#numbers.at(-2) ?? -Infinity
    if (offset <= previousOffset) this.#isRising = false
    this.#numbers.push(offset, next)
  }

  /** Sorted by first offset, as in Apache's tool. Of pairs with the same first offset the last one counts. */
  *sorted(): Iterable<readonly [number, number]> {
    const numbers = this.#numbers
    if (!this.#isRising) {
      const nextByOffset = new Map<number, number>()
      for (let at = 0; at < numbers.length; at += 2)
        nextByOffset.set(numbers[at]!, numbers[at + 1]!)
      yield* [...nextByOffset].toSorted(([a], [b]) => a - b)
      return
    }
    for (let at = 0; at < numbers.length; at += 2) yield [numbers[at]!, numbers[at + 1]!]
  }
}
