import * as fs from 'node:fs'
import { dirname } from 'node:path'
import type { Random } from '@trimaran/common'
import { isBusy } from '@trimaran/runtime/platform/busy-files'
import { isBelow, PathMap } from '../write-behind/path-map.ts'

/** Tracks how much of a file is durable, across renames. */
export class FileState {
  /** Bytes that were fsynced, or that existed when this process opened the file. */
  durableBytes: number
  readonly #syncing = new Set<{ coversBytes: number }>()

  constructor(durableBytes: number) {
    this.durableBytes = durableBytes
  }

  /**
   * Call this with the file size when an fsync starts, and call the returned function when it
   * completes.
   */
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

/** A create or rename that a power loss undoes, unless the directory has been fsynced since. */
interface EntryChange {
  readonly kind: 'created' | 'renamed'
  readonly path: string
  /** The path before the rename. */
  readonly from: string
}

export interface PowerLossSummary {
  readonly bytes: number
  readonly files: number
  readonly names: number
}

/**
 * A file system zero-fills blocks that it allocated but never wrote. One block is enough for a
 * test.
 */
const zeroTailBytesMax = 4096

/**
 * Tracks the writes of this process that are not yet fsynced, and discards them as a power loss
 * would. A file loses any part of its unsynced tail, or has zeros there. Creates and renames since
 * the last fsync of their directory are undone, newest first, as in a journaling file system.
 *
 * Data that existed when the process started counts as durable, and truncations and deletions reach
 * the device immediately. Paths are absolute. One small object is kept for each file that was
 * opened.
 */
export class UnsyncedWrites {
  readonly #files = new PathMap<FileState>()
  #entryChanges: EntryChange[] = []

  opened(path: string, isNew: boolean, sizeBytes: number): FileState {
    const existing = this.#files.get(path)
    if (existing !== undefined) return existing
    const state = new FileState(isNew ? 0 : sizeBytes)
    this.#files.set(path, state)
    if (isNew) this.#entryChanges.push({ kind: 'created', path, from: '' })
    return state
  }

  directoryCreated(path: string): void {
    this.#entryChanges.push({ kind: 'created', path, from: '' })
  }

  /**
   * A rename over an existing file is not undone: after a power loss either content is valid, but
   * the name must exist.
   */
  renamed(from: string, to: string, replaces: boolean): void {
    for (const [path, state] of this.#files.take(from))
      this.#files.set(to + path.slice(from.length), state)
    this.#entryChanges = this.#entryChanges.map(change =>
      isBelow(change.path, from)
        ? { ...change, path: to + change.path.slice(from.length) }
        : change,
    )
    if (!replaces) this.#entryChanges.push({ kind: 'renamed', path: to, from })
  }

  removed(path: string): void {
    this.#files.take(path)
    this.#entryChanges = this.#entryChanges.filter(
      change => change.path !== path && !isBelow(change.path, path),
    )
  }

  /**
   * Returns the unsynced creates and renames in a directory. Pass them to `directorySynced` when an
   * fsync that starts now completes.
   */
  unsyncedChangesIn(directory: string): ReadonlySet<EntryChange> {
    return new Set(this.#entryChanges.filter(({ path }) => dirname(path) === directory))
  }

  directorySynced(changes: ReadonlySet<EntryChange>): void {
    this.#entryChanges = this.#entryChanges.filter(change => !changes.has(change))
  }

  /**
   * Synchronous, so that nothing else in the process runs meanwhile. Nothing should run afterwards.
   */
  cutPower(random: Random): PowerLossSummary {
    let bytes = 0
    let files = 0
    for (const [path, { durableBytes }] of this.#files.entries()) {
      const lost = discardUnsyncedTail(path, durableBytes, random)
      bytes += lost
      files += lost > 0 ? 1 : 0
    }
    const survivingCount = random.between(0, this.#entryChanges.length)
    const undone = this.#entryChanges.slice(survivingCount).toReversed()
    // Changes become durable in order, so those before one that cannot be undone survive too.
    const blockedAt = undone.findIndex(change => !tryUndo(change))
    return { bytes, files, names: blockedAt === -1 ? undone.length : blockedAt }
  }
}

/**
 * Removes the entire unsynced tail half of the time. Otherwise it keeps as much as the kernel might
 * have written, sometimes followed by zeros.
 */
function discardUnsyncedTail(path: string, durableBytes: number, random: Random): number {
  const sizeBytes = fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0
  if (sizeBytes <= durableBytes) return 0
  const keepsPart = random.between(0, 1) === 1
  const keptBytes = keepsPart ? random.between(durableBytes, sizeBytes - 1) : durableBytes
  fs.truncateSync(path, keptBytes)
  if (keepsPart && random.between(0, 1) === 1) {
    const zeros = Math.min(zeroTailBytesMax, sizeBytes - keptBytes)
    fs.truncateSync(path, keptBytes + zeros)
  }
  return sizeBytes - keptBytes
}

/** Returns false if open files prevent it, as they do on NTFS. */
function tryUndo({ kind, path, from }: EntryChange): boolean {
  try {
    if (kind === 'created') fs.rmSync(path, { recursive: true, force: true })
    else if (fs.existsSync(path) && !fs.existsSync(from)) fs.renameSync(path, from)
    return true
  } catch (error) {
    if (isBusy(error)) return false
    throw error
  }
}
