import {
  assert,
  LinkedList,
  type ListNode,
  type PendingWrite,
  type ServingDisk,
  type ServingFile,
  type UseDescriptor,
} from '@trimaran/common'
import { type FileCreation, PendingFile } from './pending-files.ts'

/**
 * The open files of one data directory. When there are too many, the least recently used one is
 * closed, so that thousands of idle partitions hold no descriptors.
 */
export class FilePool {
  readonly #disk: ServingDisk
  readonly #openCountMax: number
  #openCount = 0
  /** Open files without in-flight I/O, least recently used first. */
  readonly #idle = new LinkedList<PooledFile>()

  constructor(disk: ServingDisk, openCountMax: number) {
    assert(openCountMax >= 1, 'a file pool must allow at least one open file')
    this.#disk = disk
    this.#openCountMax = openCountMax
  }

  handle(file: PooledFile): ServingFile {
    const { open } = file
    if (open !== null) {
      if (file.callsInFlight === 0) this.#idle.moveToEnd(open.node)
      return open.handle
    }
    const handle = this.#disk.open(file.path, { sizeBytes: file.sizeBytes })
    this.register(file, handle)
    return handle
  }

  handleIfOpen(file: PooledFile): ServingFile | undefined {
    return file.open?.handle
  }

  register(file: PooledFile, handle: ServingFile): void {
    if (file.open === null) this.#openCount++
    const node = file.open?.node ?? this.#idle.push(file)
    file.open = { handle, node }
    if (file.callsInFlight > 0) this.#idle.remove(node)
    while (this.#openCount > this.#openCountMax) {
      const oldest = this.#idle.first ?? file
      if (oldest === file) break
      this.close(oldest)
    }
  }

  close(file: PooledFile): void {
    const { open } = file
    if (open === null) return
    file.writtenAtClose = open.handle.written ?? file.writtenAtClose
    file.open = null
    this.#openCount--
    this.#idle.remove(open.node)
    open.handle.close()
  }

  /** Keeps the file open while I/O is in flight. */
  callStarted(file: PooledFile): void {
    file.callsInFlight++
    if (file.open !== null) this.#idle.remove(file.open.node)
  }

  callEnded(file: PooledFile): void {
    const { open } = file
    if (--file.callsInFlight > 0 || open === null) return
    if (file.isClosed || this.#openCount > this.#openCountMax) this.close(file)
    else this.#idle.moveToEnd(open.node)
  }
}

/**
 * A file that is opened on demand. Invariant: `sizeBytes` tracks the broker's own writes, and is
 * never re-read from the disk.
 */
export class PooledFile {
  readonly #pool: FilePool
  /**
   * Set until the file is created on disk. That happens on first use, or a little later if that use
   * is an append (pending-files.ts).
   */
  #pending: PendingFile | null = null
  /** Only the pool sets this. */
  open: { readonly handle: ServingFile; readonly node: ListNode<PooledFile> } | null = null
  /** Resolves when the appends of the handles that the pool has closed are written. */
  writtenAtClose: Promise<void> | null = null
  /** The owner sets this after it has renamed the file. */
  path: string
  #sizeBytes: number
  #isClosed = false
  /** Number of asynchronous syncs and reads in flight. */
  callsInFlight = 0
  truncationCount = 0
  /** When this process last wrote records to the file; Infinity during such a write. */
  writeEndedAtWallMs = -Infinity
  /** Observes the appends at the end of a move to another log directory. */
  onAppend: ((parts: readonly Uint8Array[], sizeBytes: number) => void) | null = null

  private constructor(pool: FilePool, path: string, sizeBytes: number) {
    this.#pool = pool
    this.path = path
    this.#sizeBytes = sizeBytes
  }

  /** Blocks on the disk if `sizeBytes` is omitted. */
  static openExisting(
    pool: FilePool,
    disk: ServingDisk,
    path: string,
    sizeBytes?: number,
  ): PooledFile {
    if (sizeBytes !== undefined) return new PooledFile(pool, path, sizeBytes)
    const handle = disk.open(path)
    const file = new PooledFile(pool, path, handle.sizeBytes)
    // The file was opened only to get its size.
    handle.close()
    return file
  }

  static create(pool: FilePool, disk: ServingDisk, path: string): PooledFile {
    const file = new PooledFile(pool, path, 0)
    pool.register(file, openTruncatedTo(disk, path, 0))
    return file
  }

  static pending(pool: FilePool, path: string, creation: FileCreation): PooledFile {
    const file = new PooledFile(pool, path, 0)
    file.#pending = new PendingFile(creation, (handle, parts) => {
      pool.register(file, handle)
      if (parts.length > 0) handle.append(parts)
      file.#pending = null
      return handle.written
    })
    return file
  }

  /**
   * Resolves when all appends have been written or the file is closed. Null if they are already
   * written.
   */
  get pendingWrite(): Promise<void> | null {
    return this.#pending?.written ?? this.open?.handle.written ?? this.writtenAtClose
  }

  /** Read it right after an append. If it is null, use `pendingWrite`. */
  get lastWrite(): PendingWrite | null {
    return this.open?.handle.lastWrite ?? null
  }

  /** Creates a pending file, with everything that was appended to it. */
  ensureCreated(): void {
    this.#pending?.create()
  }

  get isPending(): boolean {
    return this.#pending !== null
  }

  get #handle(): ServingFile {
    this.ensureCreated()
    return this.#pool.handle(this)
  }

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  append(parts: readonly Uint8Array[], sizeBytes: number): void {
    if (this.#pending === null || !this.#pending.tryBuffer(parts, sizeBytes))
      this.#handle.append(parts)
    this.#sizeBytes += sizeBytes
    this.onAppend?.(parts, sizeBytes)
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#handle.read(position, lengthBytes)
  }

  readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    return this.#trackCall(handle => handle.readAsync(position, lengthBytes))
  }

  descriptorIfOpen(end: number): number | null {
    return this.#pool.handleIfOpen(this)?.descriptorIfOpen?.(end) ?? null
  }

  withDescriptor<T>(
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T | null> {
    return this.#trackCall(
      async handle => handle.withDescriptor?.(position, lengthBytes, use) ?? null,
    )
  }

  /** Keeps the file open, even after `close`, until the returned function is called. */
  pin(): () => void {
    this.ensureCreated()
    this.#pool.handle(this)
    this.#pool.callStarted(this)
    return () => this.#pool.callEnded(this)
  }

  /**
   * The truncation is synced before any later append is written, so a crash cannot mix new data
   * with truncated data.
   */
  truncate(sizeBytes: number, removesSentBytes = false): void {
    const handle = this.#handle
    this.truncationCount++
    handle.truncate(sizeBytes, removesSentBytes)
    handle.queueSync()
    this.#sizeBytes = sizeBytes
  }

  sync(onStart?: () => void): Promise<void> {
    return this.#trackCall(handle => handle.sync(onStart))
  }

  async #trackCall<T>(call: (handle: ServingFile) => Promise<T>): Promise<T> {
    const handle = this.#handle
    this.#pool.callStarted(this)
    try {
      return await call(handle)
    } finally {
      this.#pool.callEnded(this)
    }
  }

  queueSync(): void {
    this.#handle.queueSync()
  }

  close(): void {
    this.#pending?.cancel()
    this.#isClosed = true
    this.releaseHandle()
  }

  /** Releases the descriptor. The next use reopens the file. */
  releaseHandle(): void {
    if (this.callsInFlight === 0) this.#pool.close(this)
  }

  get isClosed(): boolean {
    return this.#isClosed
  }
}

/**
 * Opens or creates a file and truncates it to `sizeBytes`. An existing file is always truncated,
 * because checking its size would block.
 */
export function openTruncatedTo(disk: ServingDisk, path: string, sizeBytes: number): ServingFile {
  const needsTruncation = sizeBytes > 0 || disk.exists(path)
  const file = disk.open(path, { create: true })
  try {
    if (needsTruncation) file.truncate(sizeBytes)
    return file
  } catch (error) {
    file.close()
    throw error
  }
}
