import type { ServingDisk } from '@trimaran/common'
import type { LogIdentity } from './context.ts'
import { aliasDirectoryName, partitionDirectoryName } from './file-names.ts'
import { keyOf } from './inventory-file.ts'

/**
 * Assigns directory names to logs. The default file systems of macOS and Windows are
 * case-insensitive, so the topics `Orders` and `orders` would share a directory. The second log
 * therefore gets an alias. This applies on every file system, because a data directory may be
 * copied to another one.
 */
export class DirectoryNames {
  readonly #disk: ServingDisk
  readonly #directory: string
  /** The standard directory names in use, grouped by their lowercase form. */
  readonly #spellings = new Map<string, readonly string[]>()
  /** The logs that have an alias. */
  readonly #aliased = new Set<string>()

  constructor(disk: ServingDisk, directory: string) {
    this.#disk = disk
    this.#directory = directory
  }

  /** Returns the path of the log's directory, or the path it would get if created now. */
  pathOf(log: LogIdentity): string {
    return `${this.#directory}/${this.needsAlias(log) ? aliasDirectoryName(log) : usualName(log)}`
  }

  needsAlias(log: LogIdentity): boolean {
    if (this.#aliased.size > 0 && this.#aliased.has(keyOf(log))) return true
    const name = usualName(log)
    return this.#spellings.get(name.toLowerCase())?.includes(name) === false
  }

  /** Returns the path of the log's directory, which stays the same until `release`. */
  reserve(log: LogIdentity): string {
    this.found(log, { isAlias: this.needsAlias(log) })
    return this.pathOf(log)
  }

  /** Registers a log whose directory name is already decided. */
  found(log: LogIdentity, { isAlias }: { readonly isAlias: boolean }): void {
    if (isAlias) return void this.#aliased.add(keyOf(log))
    const name = usualName(log)
    const others = this.#spellings.get(name.toLowerCase())?.filter(each => each !== name) ?? []
    // Always create a new array: `release` compares identity to detect that the name was reused.
    this.#spellings.set(name.toLowerCase(), [...others, name])
  }

  /**
   * Frees the name once the directory's rename has completed, because the disk does not order
   * operations on paths that differ in case.
   */
  release(log: LogIdentity): void {
    if (this.#aliased.delete(keyOf(log))) return
    const name = usualName(log)
    const key = name.toLowerCase()
    const spellings = this.#spellings.get(key)
    if (spellings?.includes(name) !== true) return
    void this.#disk.settled(`${this.#directory}/${name}`).then(() => {
      if (this.#spellings.get(key) !== spellings) return
      if (spellings.length === 1) this.#spellings.delete(key)
      else
        this.#spellings.set(
          key,
          spellings.filter(each => each !== name),
        )
    })
  }
}

const usualName = (log: LogIdentity): string => partitionDirectoryName(log.topicName, log.partition)
