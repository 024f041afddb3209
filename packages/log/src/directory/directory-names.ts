import type { ServingDisk } from '@trimaran/common'
import type { LogIdentity } from './context.ts'
import { aliasDirectoryName, partitionDirectoryName } from './file-names.ts'
import { keyOf } from './inventory-file.ts'

/**
 * Gives each log the name of its directory. The usual file systems of macOS and Windows ignore letter case, so topics
 * `Orders` and `orders` would share one. The log that comes second gets an alias. It does so on every file system,
 * because a data directory may be copied to another one.
 */
export class DirectoryNames {
  readonly #disk: ServingDisk
  readonly #directory: string
  /** The spellings that are in use of each usual name, by that name in lower case. */
  readonly #spellings = new Map<string, readonly string[]>()
  /** The logs that have an alias. */
  readonly #aliased = new Set<string>()

  constructor(disk: ServingDisk, directory: string) {
    this.#disk = disk
    this.#directory = directory
  }

  /** Returns the path that the log's directory has, or would get now. */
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

  /** The log has this kind of name already. */
  found(log: LogIdentity, { isAlias }: { readonly isAlias: boolean }): void {
    if (isAlias) return void this.#aliased.add(keyOf(log))
    const name = usualName(log)
    const others = this.#spellings.get(name.toLowerCase())?.filter(each => each !== name) ?? []
    // The array is a new one each time, by which `release` knows that the name has been taken again.
    this.#spellings.set(name.toLowerCase(), [...others, name])
  }

  /** Frees the name once the disk has renamed the directory. It does not order changes under different spellings. */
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
