import { isBelow, parentOf } from './path-map.ts'

/** A null `from` makes a new name with nothing below it. A null `to` removes the name with all below it. */
interface NameChange {
  /** Changes are numbered in the order of the calls. */
  readonly number: number
  readonly from: string | null
  readonly to: string | null
}

/** Changes of names that every caller sees already, but the disk perhaps does not. */
export class PendingNames {
  /** The changes from or to each path, oldest first. */
  readonly #byPath = new Map<string, NameChange[]>()
  #count = 0

  /** Call the result when the change is made on the disk. */
  made(path: string): () => void {
    return this.#add(null, path)
  }

  removed(path: string): () => void {
    return this.#add(path, null)
  }

  moved(from: string, to: string): () => void {
    return this.#add(from, to)
  }

  #add(from: string | null, to: string | null): () => void {
    const change = { number: this.#count++, from, to }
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
   * Returns the places where the disk may have a path, the oldest first: during a change it may have the old or the new
   * name.
   */
  placesOf(path: string): readonly string[] {
    let at = path
    const places = [path]
    let change = this.#lastBefore(Infinity, at)
    for (; change !== null; change = this.#lastBefore(change.number, at)) {
      const { from, to } = change
      if (from === null || to === null || !(at === to || isBelow(at, to))) return [path]
      at = from + at.slice(to.length)
      places.unshift(at)
    }
    return places
  }

  /** Returns the last change before that of `number` to a path or to a directory above it. */
  #lastBefore(number: number, path: string): NameChange | null {
    let last: NameChange | null = null
    for (let at = path; at !== ''; at = parentOf(at)) {
      const change = this.#byPath.get(at)?.findLast(each => each.number < number)
      if (change !== undefined && (last === null || change.number > last.number)) last = change
    }
    return last
  }
}
