/** A position in a `LinkedList`. Only the list changes it. */
export interface ListNode<T> {
  readonly value: T
  list: LinkedList<T> | null
  previous: ListNode<T> | null
  next: ListNode<T> | null
}

/**
 * Tracks operations in flight or an LRU order on the request path, where a Set is expensive. V8
 * replaces a Set's table after every few deletions, and each old table refers to its successor.
 * Once one is in the old generation, all later tables and their values survive until a full GC.
 */
export class LinkedList<T> {
  #first: ListNode<T> | null = null
  #last: ListNode<T> | null = null
  #size = 0

  get size(): number {
    return this.#size
  }

  get first(): T | undefined {
    return this.#first?.value
  }

  push(value: T): ListNode<T> {
    const node: ListNode<T> = { value, list: null, previous: null, next: null }
    this.moveToEnd(node)
    return node
  }

  /** Also inserts a node that was removed. */
  moveToEnd(node: ListNode<T>): void {
    if (node === this.#last) return
    node.list?.remove(node)
    node.list = this
    node.previous = this.#last
    if (this.#last === null) this.#first = node
    else this.#last.next = node
    this.#last = node
    this.#size++
  }

  /** Does nothing if the node is not in this list. */
  remove(node: ListNode<T>): void {
    if (node.list !== this) return
    const { previous, next } = node
    if (previous === null) this.#first = next
    else previous.next = next
    if (next === null) this.#last = previous
    else next.previous = previous
    node.list = node.previous = node.next = null
    this.#size--
  }

  clear(): void {
    while (this.#first !== null) this.remove(this.#first)
  }

  /** The current value may be removed during the iteration. */
  *values(): Generator<T, void> {
    for (let node = this.#first; node !== null;) {
      const { value, next } = node
      yield value
      node = next
    }
  }

  toArray(): T[] {
    const values: T[] = []
    for (let node = this.#first; node !== null; node = node.next) values.push(node.value)
    return values
  }
}
