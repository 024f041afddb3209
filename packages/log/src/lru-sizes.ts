import { LinkedList, type ListNode } from '@trimaran/common'

/** The sizes of the caches that share a memory budget, in the order of their last use. */
export class LruSizes<Owner> {
  readonly #nodes = new Map<Owner, ListNode<{ readonly owner: Owner; sizeBytes: number }>>()
  readonly #order = new LinkedList<{ readonly owner: Owner; sizeBytes: number }>()
  #totalBytes = 0

  get totalBytes(): number {
    return this.#totalBytes
  }

  get oldest(): Owner | undefined {
    return this.#order.first?.owner
  }

  /** Records a use, with the owner's current size. */
  touch(owner: Owner, sizeBytes: number): void {
    const node = this.#nodes.get(owner)
    if (node === undefined) this.#nodes.set(owner, this.#order.push({ owner, sizeBytes: 0 }))
    else this.#order.moveToEnd(node)
    if (node?.value.sizeBytes !== sizeBytes) this.resize(owner, sizeBytes)
  }

  /** Changes the size of a known owner, but not its position. */
  resize(owner: Owner, sizeBytes: number): void {
    const entry = this.#nodes.get(owner)?.value
    if (entry === undefined) return
    this.#totalBytes += sizeBytes - entry.sizeBytes
    entry.sizeBytes = sizeBytes
  }

  delete(owner: Owner): void {
    const node = this.#nodes.get(owner)
    if (node === undefined) return
    this.#totalBytes -= node.value.sizeBytes
    this.#order.remove(node)
    this.#nodes.delete(owner)
  }
}
