import type { Offset, ServingDisk } from '@trimaran/common'
import { startMarkerPrefix } from '../directory/file-names.ts'

/**
 * An empty file whose name records the base offset of a log's first segment. It is the only way to
 * distinguish a manually deleted first segment from one deleted by retention. It is renamed before
 * the segments and in the same directory, so it needs no sync. It is created with the log's second
 * segment.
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

  /**
   * Finds the marker in the directory. Older markers, left by copying a backup over the directory,
   * are removed.
   */
  find(): void {
    for (const offset of startMarkerOffsets(this.#disk, this.#directory)) {
      if (this.#offset !== null) this.#disk.removeFile(this.#markerPath(this.#offset))
      this.#offset = offset
    }
  }

  /**
   * Removes the marker, which is stale after a release without start markers has run on the log.
   */
  discard(): void {
    this.find()
    if (this.#offset !== null) this.#disk.removeFile(this.#markerPath(this.#offset))
    this.#offset = null
  }

  /** Returns the marker of a copy of the log's directory. */
  copiedTo(disk: ServingDisk, directory: string): StartMarker {
    const copy = new StartMarker(disk, directory)
    copy.#offset = this.#offset
    return copy
  }

  moveTo(offset: Offset): void {
    if (offset === this.#offset) return
    const path = this.#markerPath(offset)
    if (this.#offset === null) this.#disk.open(path, { create: true }).close()
    else this.#disk.rename(this.#markerPath(this.#offset), path)
    this.#offset = offset
  }

  #markerPath(offset: Offset): string {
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
