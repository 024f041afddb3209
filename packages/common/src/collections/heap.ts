/** An element of a heap. It can be in only one heap at a time. */
export interface HeapItem {
  /** The item's position in its heap; −1 if it is in none. Only the heap writes it. */
  heapIndex: number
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
    if (item.heapIndex < 0) item.heapIndex = this.#items.push(item) - 1
    this.#siftUp(item)
    this.#siftDown(item)
  }

  /** Does nothing if the item is in no heap. */
  remove(item: Item): void {
    const vacatedIndex = item.heapIndex
    if (vacatedIndex < 0) return
    item.heapIndex = -1
    const last = this.#items.pop() as Item
    if (last === item) return
    last.heapIndex = vacatedIndex
    this.#items[vacatedIndex] = last
    this.#siftUp(last)
    this.#siftDown(last)
  }

  clear(): void {
    for (const item of this.#items) item.heapIndex = -1
    this.#items.length = 0
  }

  #siftUp(item: Item): void {
    while (item.heapIndex > 0) {
      const parent = this.#items[(item.heapIndex - 1) >> 1] as Item
      if (!this.#isBefore(item, parent)) return
      this.#swap(parent, item)
    }
  }

  #siftDown(item: Item): void {
    for (;;) {
      const leftIndex = item.heapIndex * 2 + 1
      const left = this.#items[leftIndex]
      const right = this.#items[leftIndex + 1]
      if (left === undefined) return
      const child = right !== undefined && this.#isBefore(right, left) ? right : left
      if (!this.#isBefore(child, item)) return
      this.#swap(item, child)
    }
  }

  #swap(upper: Item, lower: Item): void {
    const { heapIndex } = upper
    upper.heapIndex = lower.heapIndex
    lower.heapIndex = heapIndex
    this.#items[upper.heapIndex] = upper
    this.#items[heapIndex] = lower
  }
}
