import { isBelow, parentOf, PathMap } from './path-map.ts'

const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1)

/**
 * Caches the entries of each directory, including pending changes. Listing the directory itself
 * would block behind a change in flight, which can take seconds.
 */
export class DirectoryEntryCache {
  readonly #entriesByDirectory = new PathMap<Set<string>>()
  readonly #root: string
  readonly #readDirectory: (directory: string) => readonly string[]

  /**
   * `readDirectory` is called once per directory, before its first change. All paths are below
   * `root`.
   */
  constructor(root: string, readDirectory: (directory: string) => readonly string[]) {
    this.#root = root
    this.#readDirectory = readDirectory
  }

  list(directory: string): readonly string[] {
    return [...this.#entriesIn(directory)].toSorted()
  }

  has(path: string): boolean {
    return this.#entriesIn(parentOf(path)).has(baseName(path))
  }

  created(path: string): void {
    this.#entriesIn(parentOf(path)).add(baseName(path))
  }

  directoryCreated(directory: string): void {
    if (directory === '' || directory === this.#root || this.has(directory)) return
    this.directoryCreated(parentOf(directory))
    this.created(directory)
    this.#entriesByDirectory.set(directory, new Set())
  }

  removed(path: string): void {
    this.#entriesIn(parentOf(path)).delete(baseName(path))
    this.#entriesByDirectory.take(path)
  }

  moved(from: string, to: string): void {
    // The cached subdirectories move with their parent.
    const below = this.#entriesByDirectory.take(from)
    this.removed(from)
    this.removed(to)
    this.created(to)
    for (const [directory, names] of below)
      this.#entriesByDirectory.set(to + directory.slice(from.length), names)
  }

  #entriesIn(directory: string): Set<string> {
    const cached = this.#entriesByDirectory.get(directory)
    if (cached !== undefined) return cached
    // Do not read the disk, which may still have a directory whose rename or removal is pending.
    if (isBelow(directory, this.#root) && !this.has(directory)) return new Set()
    const names = new Set(this.#readDirectory(directory))
    this.#entriesByDirectory.set(directory, names)
    return names
  }
}
