import { isBelow, parentOf } from './path-map.ts'

/**
 * A null `from` creates a new, empty entry. A null `to` removes the entry and everything below it.
 */
interface EntryChange {
  /** Sequence number, in call order. */
  readonly sequence: number
  readonly from: string | null
  readonly to: string | null
}

/**
 * Creates, renames and deletions that callers already see, but that may not have reached the disk.
 */
export class PendingEntryChanges {
  /** The changes from or to each path, oldest first. */
  readonly #byPath = new Map<string, EntryChange[]>()
  #count = 0

  /** Call the returned function when the change has reached the disk. */
  created(path: string): () => void {
    return this.#add(null, path)
  }

  removed(path: string): () => void {
    return this.#add(path, null)
  }

  moved(from: string, to: string): () => void {
    return this.#add(from, to)
  }

  #add(from: string | null, to: string | null): () => void {
    const change = { sequence: this.#count++, from, to }
    const paths = [from, to].filter(path => path !== null)
    for (const path of paths) this.#byPath.set(path, [...(this.#byPath.get(path) ?? []), change])
    return () => {
      for (const path of paths) {
        const others = this.#byPath.get(path)?.filter(each => each !== change) ?? []
        if (others.length === 0) this.#byPath.delete(path)
        else this.#byPath.set(path, others)
      }
    }
  }

  /**
   * Returns the paths that a file may currently have on disk, oldest first. During a rename it may
   * have the old or the new name.
   */
  possiblePaths(path: string): readonly string[] {
    let current = path
    const candidates = [path]
    let change = this.#lastBefore(Infinity, current)
    for (; change !== null; change = this.#lastBefore(change.sequence, current)) {
      const { from, to } = change
      if (from === null || to === null || !(current === to || isBelow(current, to))) return [path]
      current = from + current.slice(to.length)
      candidates.unshift(current)
    }
    return candidates
  }

  /** Returns the last change before `sequence` that affects the path or one of its ancestors. */
  #lastBefore(sequence: number, path: string): EntryChange | null {
    let last: EntryChange | null = null
    for (let current = path; current !== ''; current = parentOf(current)) {
      const change = this.#byPath.get(current)?.findLast(each => each.sequence < sequence)
      if (change !== undefined && (last === null || change.sequence > last.sequence)) last = change
    }
    return last
  }
}
