/** Returns the directory that a path lies in; empty for a name alone. */
export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')))

export const isBelow = (path: string, directory: string): boolean =>
  path.startsWith(`${directory}/`)

/**
 * Returns the entry of a file, or those below a directory. Retention and compaction rename thousands of files, so a file
 * that is known is found without a walk over the others.
 */
export function entriesAt<T>(byFile: ReadonlyMap<string, T>, path: string): [string, T][] {
  const own = byFile.get(path)
  if (own !== undefined) return [[path, own]]
  const below: [string, T][] = []
  const prefix = `${path}/`
  byFile.forEach((value, file) => {
    if (file.startsWith(prefix)) below.push([file, value])
  })
  return below
}

/** A null `from` makes a new name with nothing below it. A null `to` removes the name with all below it. */
interface NameChange {
  readonly from: string | null
  readonly to: string | null
}

/** Changes of names that every caller sees already, but the disk perhaps does not. */
export class PendingNames {
  /** The changes are in the order of the calls. */
  readonly #changes: NameChange[] = []

  /** Call the result when the change is made on the disk. */
  made(path: string): () => void {
    return this.#add({ from: null, to: path })
  }

  removed(path: string): () => void {
    return this.#add({ from: path, to: null })
  }

  moved(from: string, to: string): () => void {
    return this.#add({ from, to })
  }

  #add(change: NameChange): () => void {
    this.#changes.push(change)
    return () => {
      this.#changes.splice(this.#changes.indexOf(change), 1)
    }
  }

  /**
   * Returns the places where the disk may have a path, the oldest first: during a change it may have the old or the new
   * name.
   */
  placesOf(path: string): readonly string[] {
    let at = path
    const places = [path]
    for (let number = this.#changes.length - 1; number >= 0; number--) {
      const { from, to } = this.#changes[number] as NameChange
      if (to !== null && (at === to || isBelow(at, to))) {
        if (from === null) return [path]
        at = from + at.slice(to.length)
        places.unshift(at)
      } else if (from !== null && (at === from || isBelow(at, from))) return [path]
    }
    return places
  }
}
