import type { Offset, ServingDisk } from '@trimaran/common'
import { startMarkerPrefix } from '../directory/file-names.ts'

/**
 * An empty file whose name says where the first segment of a log begins. Nothing else tells a first segment that
 * somebody has removed from one that retention has. The file is renamed before the segments are, in the same directory,
 * so it needs no sync. A log gets it with its second segment.
 */
export class StartMarker {
  readonly #disk: ServingDisk
  readonly #directory: string
  #offset: Offset | null = null

  constructor(disk: ServingDisk, directory: string) {
    this.#disk = disk
    this.#directory = directory
  }

  /** Returns null if the log has no marker. */
  get offset(): Offset | null {
    return this.#offset
  }

  /** Finds the marker among the names of the directory. A backup that was copied over it has brought an older one. */
  find(): void {
    for (const offset of startMarkerOffsets(this.#disk, this.#directory)) {
      if (this.#offset !== null) this.#disk.removeFile(this.#pathOf(this.#offset))
      this.#offset = offset
    }
  }

  /** A release without start markers has run on the log, and has left this one outdated. */
  discard(): void {
    this.find()
    if (this.#offset !== null) this.#disk.removeFile(this.#pathOf(this.#offset))
    this.#offset = null
  }

  moveTo(offset: Offset): void {
    if (offset === this.#offset) return
    const path = this.#pathOf(offset)
    if (this.#offset === null) this.#disk.open(path, { create: true }).close()
    else this.#disk.rename(this.#pathOf(this.#offset), path)
    this.#offset = offset
  }

  #pathOf(offset: Offset): string {
    return `${this.#directory}/${startMarkerPrefix}${String(offset).padStart(20, '0')}`
  }
}

/** Returns the offsets of the markers in a log's directory, ascending. */
export function startMarkerOffsets(disk: ServingDisk, directory: string): Offset[] {
  return disk.list(directory).flatMap(name => {
    const digits = name.startsWith(startMarkerPrefix) ? name.slice(startMarkerPrefix.length) : ''
    return /^\d{20}$/.test(digits) && Number.isSafeInteger(Number(digits)) ? [Number(digits)] : []
  })
}
