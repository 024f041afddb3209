import type { ServingDisk } from '@trimaran/common'
import type { LogIdentity } from './context.ts'
import { aliasDirectoryName, partitionDirectoryName } from './file-names.ts'
import { toInventoryKey } from './inventory-file.ts'

/**
 * Assigns directory names to logs. The default file systems of macOS and Windows are
 * case-insensitive, so the topics `Orders` and `orders` would share a directory. The second log
 * therefore gets an alias: a directory name that also contains its topic id. This applies on every
 * file system, because a data directory may be copied to another one.
 */
export class DirectoryNames {
  readonly #disk: ServingDisk
  readonly #directory: string
  /** The standard directory names in use, grouped by their lowercase form. */
  readonly #caseVariants = new Map<string, readonly string[]>()
  /** The logs that have an alias. */
  readonly #aliased = new Set<string>()

  constructor(disk: ServingDisk, directory: string) {
    this.#disk = disk
    this.#directory = directory
  }

  /** Returns the path of the log's directory, or the path it would get if created now. */
  pathOf(log: LogIdentity): string {
    return `${this.#directory}/${this.needsAlias(log) ? aliasDirectoryName(log) : standardName(log)}`
  }

  needsAlias(log: LogIdentity): boolean {
    if (this.#aliased.size > 0 && this.#aliased.has(toInventoryKey(log))) return true
    const name = standardName(log)
    return this.#caseVariants.get(name.toLowerCase())?.includes(name) === false
  }

  /** Returns the path of the log's directory, which stays the same until `release`. */
  reserve(log: LogIdentity): string {
    this.register(log, { isAlias: this.needsAlias(log) })
    return this.pathOf(log)
  }

  /** Registers a log whose directory name is already decided. */
  register(log: LogIdentity, { isAlias }: { readonly isAlias: boolean }): void {
    if (isAlias) return void this.#aliased.add(toInventoryKey(log))
    const name = standardName(log)
    const others = this.#caseVariants.get(name.toLowerCase())?.filter(each => each !== name) ?? []
    // Always create a new array: `release` compares identity to detect that the name was reused.
    this.#caseVariants.set(name.toLowerCase(), [...others, name])
  }

  /**
   * Frees the name once the directory's rename has completed, because the disk does not order
   * operations on paths that differ in case.
   */
  release(log: LogIdentity): void {
    if (this.#aliased.delete(toInventoryKey(log))) return
    const name = standardName(log)
    const key = name.toLowerCase()
    const caseVariants = this.#caseVariants.get(key)
    if (caseVariants?.includes(name) !== true) return
    void this.#disk.settled(`${this.#directory}/${name}`).then(() => {
      if (this.#caseVariants.get(key) !== caseVariants) return
      if (caseVariants.length === 1) this.#caseVariants.delete(key)
      else
        this.#caseVariants.set(
          key,
          caseVariants.filter(each => each !== name),
        )
    })
  }
}

const standardName = (log: LogIdentity): string =>
  partitionDirectoryName(log.topicName, log.partition)
