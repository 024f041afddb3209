import { ClusterError, type ServingDisk } from '@trimaran/common'
import { type FileContent, isUnreadable, ReadError } from './read-error.ts'

/** A disk operation in blocking and asynchronous form. */
export interface DiskRead<T = unknown> {
  /**
   * If this file is closed before the result is used, its segment was removed from the log and the
   * result is stale.
   */
  readonly file?: { readonly isClosed?: boolean; readonly path?: string }
  readonly position?: number
  readonly lengthBytes?: number
  /** Absent if the call does not itself read a file. */
  readonly content?: FileContent
  runSync(): T
  runAsync(): Promise<T>
}

/**
 * A computation that yields its disk reads instead of performing them, so that the same code can
 * run in two ways: blocking with `readSync` at startup and in tools, and with `readAsync` in a
 * running broker. Other work may run at each `yield*`.
 */
export type ReadTask<T> = Generator<DiskRead, T, unknown>

export interface ReadableFile {
  readonly path: string
  readonly isClosed?: boolean
  read(position: number, lengthBytes: number): Uint8Array
  readAsync(position: number, lengthBytes: number): Promise<Uint8Array>
}

export function* yieldDiskCall<T>(read: DiskRead<T>): ReadTask<T> {
  return (yield read) as T
}

export function readBytes(
  file: ReadableFile,
  position: number,
  lengthBytes: number,
): ReadTask<Uint8Array> {
  return yieldDiskCall(createRecordsRead(file, position, lengthBytes))
}

export function createRecordsRead(
  file: ReadableFile,
  position: number,
  lengthBytes: number,
): DiskRead<Uint8Array> {
  return {
    file,
    position,
    lengthBytes,
    content: 'records',
    runSync: () => file.read(position, lengthBytes),
    runAsync: () => file.readAsync(position, lengthBytes),
  }
}

/**
 * Reads an index or snapshot file. Returns null if it is missing or unreadable, so that it is
 * rebuilt.
 */
export function* readWholeFile(disk: ServingDisk, path: string): ReadTask<Uint8Array | null> {
  if (!disk.exists(path)) return null
  try {
    return yield* yieldDiskCall({
      content: 'derived',
      runSync: () => disk.readFile(path),
      runAsync: () => disk.readFileAsync(path),
    })
  } catch (error) {
    if (isUnreadable(error)) return null
    throw error
  }
}

/**
 * The result of a read. An error is thrown into the generator, so that its `catch` and `finally`
 * blocks run.
 */
export type ReadOutcome<T = unknown> = { readonly value: T } | { readonly error: unknown }

export function tryReadSync(read: DiskRead): ReadOutcome {
  try {
    return { value: read.runSync() }
  } catch (failure) {
    return { error: toReadError(read, failure) ?? failure }
  }
}

const isInLog = (read: DiskRead): boolean => read.file?.isClosed !== true

/** Returns null unless the disk failed this very read. */
function toReadError(read: DiskRead, failure: unknown): ReadError | null {
  const isDiskFailure = failure instanceof ClusterError && failure.code === 'DISK_FAILED'
  if (!isDiskFailure || read.content === undefined) return null
  const error = new ReadError(failure, read.content, async () => isInLog(read) && read.runAsync())
  const { file, position = 0, lengthBytes = 1 } = read
  if (file?.path !== undefined) error.range = { path: file.path, position, lengthBytes }
  return error
}

export interface ReadOwner {
  readonly version: number
  onReadError(error: ReadError): void
}

/** All reads of a running broker go through this function, so every read failure is reported. */
export async function tryReadAsync<T>(
  read: DiskRead<T>,
  owner: ReadOwner,
): Promise<ReadOutcome<T>> {
  try {
    return { value: await read.runAsync() }
  } catch (failure) {
    const error = toReadError(read, failure)
    if (error !== null && isInLog(read)) owner.onReadError(error)
    return { error: error ?? failure }
  }
}

export function resume<Y, T>(
  work: Generator<Y, T, unknown>,
  outcome: ReadOutcome,
): IteratorResult<Y, T> {
  return 'error' in outcome ? work.throw(outcome.error) : work.next(outcome.value)
}

/** Runs the work synchronously, blocking the event loop on each read. */
export function readSync<T>(work: ReadTask<T>): T {
  let next = work.next()
  while (next.done !== true) next = resume(work, tryReadSync(next.value))
  return next.value
}

/**
 * Runs the work with its reads off the event loop. Work that needs no read completes synchronously.
 * The work is restarted if `version` changes during a read or the file is removed from the log, so
 * it must have no side effects before its last read.
 */
export function readAsync<T>(createWork: () => ReadTask<T>, owner: ReadOwner): T | Promise<T> {
  const work = createWork()
  const first = work.next()
  if (first.done === true) return first.value
  const startVersion = owner.version
  const continueReading = async (): Promise<T> => {
    let next: IteratorResult<DiskRead, T> = first
    while (next.done !== true) {
      const read: DiskRead = next.value
      const isOutdated = (): boolean =>
        owner.version !== startVersion || read.file?.isClosed === true
      const outcome = isOutdated() ? null : await tryReadAsync(read, owner)
      if (outcome === null || isOutdated()) return readAsync(createWork, owner)
      next = resume(work, outcome)
    }
    return next.value
  }
  return continueReading()
}
