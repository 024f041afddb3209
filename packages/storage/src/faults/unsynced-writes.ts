import * as fs from 'node:fs'
import { dirname } from 'node:path'
import type { Random } from '@trimaran/common'
import { isBelow, PathMap } from '../write-behind/path-map.ts'

/** How much of a file is durable. It stays the same object when the file is renamed. */
export class FileState {
  /** Bytes that an fsync has covered, or that were there when this process opened the file. */
  durableBytes: number
  readonly #syncing = new Set<{ coversBytes: number }>()

  constructor(durableBytes: number) {
    this.durableBytes = durableBytes
  }

  /** Call it when an fsync begins, with the size of the file, and call the result when the fsync is done. */
  syncing(sizeBytes: number): () => void {
    const sync = { coversBytes: sizeBytes }
    this.#syncing.add(sync)
    return () => {
      this.#syncing.delete(sync)
      this.durableBytes = Math.max(this.durableBytes, sync.coversBytes)
    }
  }

  truncated(toBytes: number): void {
    this.durableBytes = Math.min(this.durableBytes, toBytes)
    for (const sync of this.#syncing) sync.coversBytes = Math.min(sync.coversBytes, toBytes)
  }
}

/** A change of a name that a power cut undoes, unless the directory has been synced since. */
interface NameChange {
  readonly kind: 'made' | 'renamed'
  readonly path: string
  /** The former path of what was renamed. */
  readonly from: string
}

export interface Lost {
  readonly bytes: number
  readonly files: number
  readonly names: number
}

/** A file system fills blocks with zeros that it had allocated and not written. One block is enough for a test. */
const zeroTailBytesMax = 4096

/**
 * Knows what no fsync of this process has covered yet, and takes it away as a power cut does. A file loses any part of
 * its unsynced tail, or has zeros there. Names that were changed after the last sync of their directory are changed
 * back, the newest first, as a journal loses them.
 *
 * What is on the disk when the process starts counts as durable, and truncations and removals reach the device at once.
 * Paths are absolute. There is one small object for each file that was opened.
 */
export class UnsyncedWrites {
  readonly #files = new PathMap<FileState>()
  #names: NameChange[] = []

  opened(path: string, isNew: boolean, sizeBytes: number): FileState {
    const known = this.#files.get(path)
    if (known !== undefined) return known
    const state = new FileState(isNew ? 0 : sizeBytes)
    this.#files.set(path, state)
    if (isNew) this.#names.push({ kind: 'made', path, from: '' })
    return state
  }

  madeDirectory(path: string): void {
    this.#names.push({ kind: 'made', path, from: '' })
  }

  /**
   * A rename over an existing file is not undone: after a power cut either content is valid, but the name must exist.
   */
  renamed(from: string, to: string, replaces: boolean): void {
    for (const [path, state] of this.#files.take(from))
      this.#files.set(to + path.slice(from.length), state)
    this.#names = this.#names.map(change =>
      isBelow(change.path, from)
        ? { ...change, path: to + change.path.slice(from.length) }
        : change,
    )
    if (!replaces) this.#names.push({ kind: 'renamed', path: to, from })
  }

  removed(path: string): void {
    this.#files.take(path)
    this.#names = this.#names.filter(change => change.path !== path && !isBelow(change.path, path))
  }

  /** Returns a directory's name changes so far. Pass them to `directorySynced` after a sync that begins now. */
  namesIn(directory: string): ReadonlySet<NameChange> {
    return new Set(this.#names.filter(({ path }) => dirname(path) === directory))
  }

  directorySynced(changes: ReadonlySet<NameChange>): void {
    this.#names = this.#names.filter(change => !changes.has(change))
  }

  /** Runs synchronously, so that nothing else of the process runs meanwhile. Nothing should run afterwards. */
  cutPower(random: Random): Lost {
    let bytes = 0
    let files = 0
    for (const [path, { durableBytes }] of this.#files.entries()) {
      const lost = cutFile(path, durableBytes, random)
      bytes += lost
      files += lost > 0 ? 1 : 0
    }
    const kept = random.between(0, this.#names.length)
    const undone = this.#names.slice(kept).toReversed()
    for (const change of undone) undo(change)
    return { bytes, files, names: undone.length }
  }
}

/**
 * Removes all of the unsynced tail in half of the cases. Else it keeps as much as the kernel might have written,
 * sometimes with zeros after it.
 */
function cutFile(path: string, durableBytes: number, random: Random): number {
  const sizeBytes = fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0
  if (sizeBytes <= durableBytes) return 0
  const keeps = random.between(0, 1) === 1
  const keptBytes = keeps ? random.between(durableBytes, sizeBytes - 1) : durableBytes
  fs.truncateSync(path, keptBytes)
  if (keeps && random.between(0, 1) === 1) {
    const zeros = Math.min(zeroTailBytesMax, sizeBytes - keptBytes)
    fs.truncateSync(path, keptBytes + zeros)
  }
  return sizeBytes - keptBytes
}

function undo({ kind, path, from }: NameChange): void {
  if (kind === 'made') fs.rmSync(path, { recursive: true, force: true })
  else if (fs.existsSync(path) && !fs.existsSync(from)) fs.renameSync(path, from)
}
