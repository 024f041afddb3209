/** Returns a path's parent directory; empty for a bare name. */
export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')))

export const isBelow = (path: string, directory: string): boolean =>
  path.startsWith(`${directory}/`)

/** A map keyed by path that finds the entries below a directory without scanning the others. */
export class PathMap<T> {
  readonly #values = new Map<string, T>()
  /** For each directory, its direct children that have an entry or contain one. */
  readonly #children = new Map<string, Set<string>>()

  get(path: string): T | undefined {
    return this.#values.get(path)
  }

  entries(): Iterable<[string, T]> {
    return this.#values
  }

  set(path: string, value: T): void {
    this.#values.set(path, value)
    for (let child = path; child !== ''; child = parentOf(child)) {
      const siblings = this.#children.get(parentOf(child))
      if (siblings !== undefined) return void siblings.add(child)
      this.#children.set(parentOf(child), new Set([child]))
    }
  }

  delete(path: string): void {
    if (!this.#values.delete(path)) return
    for (let child = path; child !== ''; child = parentOf(child)) {
      if (this.#values.has(child) || this.#children.has(child)) return
      const siblings = this.#children.get(parentOf(child))
      siblings?.delete(child)
      if (siblings?.size === 0) this.#children.delete(parentOf(child))
    }
  }

  /** Removes the entries at and below a path, and returns them. */
  take(path: string): [string, T][] {
    const taken: [string, T][] = []
    const paths = [path]
    for (const each of paths) {
      const value = this.#values.get(each)
      if (value !== undefined) taken.push([each, value])
      for (const child of this.#children.get(each) ?? []) paths.push(child)
    }
    for (const [each] of taken) this.delete(each)
    return taken
  }
}
