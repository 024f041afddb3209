/** An element of a heap. It can be in only one heap at a time. */
export interface HeapItem {
  /** The item's position in its heap; −1 if it is in none. Only the heap writes it. */
  place: number
}

/**
 * A binary heap whose items store their index, so any item can be updated or removed in O(log n).
 */
export class Heap<Item extends HeapItem> {
  readonly #items: Item[] = []
  readonly #isBefore: (a: Item, b: Item) => boolean

  constructor(isBefore: (a: Item, b: Item) => boolean) {
    this.#isBefore = isBefore
  }

  get size(): number {
    return this.#items.length
  }

  get first(): Item | undefined {
    return this.#items[0]
  }

  /** Inserts the item, or repositions it after its key has changed. */
  put(item: Item): void {
    if (item.place < 0) item.place = this.#items.push(item) - 1
    this.#siftUp(item)
    this.#siftDown(item)
  }

  /** Does nothing if the item is in no heap. */
  remove(item: Item): void {
    const vacatedIndex = item.place
    if (vacatedIndex < 0) return
    item.place = -1
    const last = this.#items.pop() as Item
    if (last === item) return
    last.place = vacatedIndex
    this.#items[vacatedIndex] = last
    this.#siftUp(last)
    this.#siftDown(last)
  }

  clear(): void {
    for (const item of this.#items) item.place = -1
    this.#items.length = 0
  }

  #siftUp(item: Item): void {
    while (item.place > 0) {
      const parent = this.#items[(item.place - 1) >> 1] as Item
      if (!this.#isBefore(item, parent)) return
      this.#swap(parent, item)
    }
  }

  #siftDown(item: Item): void {
    for (;;) {
      const leftIndex = item.place * 2 + 1
      const left = this.#items[leftIndex]
      const right = this.#items[leftIndex + 1]
      if (left === undefined) return
      const child = right !== undefined && this.#isBefore(right, left) ? right : left
      if (!this.#isBefore(child, item)) return
      this.#swap(item, child)
    }
  }

  #swap(upper: Item, lower: Item): void {
    const { place } = upper
    upper.place = lower.place
    lower.place = place
    this.#items[upper.place] = upper
    this.#items[place] = lower
  }
}
