/**
 * The ports (injected interfaces) for all I/O, time and randomness. Production and the simulator
 * implement them and pass the same conformance suites. The packages that the simulator runs must
 * have no other source of nondeterminism.
 */

export interface Clock {
  /**
   * Fractional milliseconds since an arbitrary start. Never decreases. Used for deadlines and
   * leases.
   */
  monotonicMs(): number
  /** Unix time in integer milliseconds. Used only for timestamps and retention. */
  wallMs(): number
  /** The total time for which the event loop has not been idle, if that is known. */
  busyMs?(): number | undefined
  /**
   * The number of steps in the scheduler's next time slice. A simulated clock provides it, because
   * its time does not advance during a computation.
   */
  sliceSteps?(): number | undefined
  /**
   * Calls `wake` once, at or after the monotonic `deadlineMs`. Returns a function that cancels it.
   */
  wakeAt(deadlineMs: number, wake: () => void): () => void
}

/**
 * Reports a step of a startup or shutdown, such as one of `closing logs`. Each call extends the
 * timeouts that wait for the node, so a retry or a wait must not repeat it.
 */
export type ReportProgress = (activity: string, done?: number, total?: number) => void

export interface Random {
  /** Returns an integer from `min` to `max`, inclusive. */
  between(min: number, max: number): number
  bytes(count: number): Uint8Array
}

export type HashAlgorithm = 'sha256' | 'sha512'

/** Each call takes microseconds, so it may run on the event loop. */
export interface Hashing {
  hash(algorithm: HashAlgorithm, data: Uint8Array): Uint8Array
  hmac(algorithm: HashAlgorithm, key: Uint8Array, data: Uint8Array): Uint8Array
  /** Constant-time comparison: timing depends only on the lengths. Always use it for secrets. */
  equal(a: Uint8Array, b: Uint8Array): boolean
  /** Returns cryptographically secure bytes for nonces and salts. */
  randomBytes(count: number): Uint8Array
}

/*
 * Files. A change goes through three states:
 *
 *   visible   later calls of this process see it
 *   written   the kernel has it, so it survives kill -9
 *   durable   the device has it, so it survives a power cut
 *
 * On a `Disk` (synchronous) a change is visible and written when its call returns. On a
 * `ServingDisk` (the write-behind disk of a running node) it is only visible then. On both it is
 * durable only after a sync: of the file for its bytes, and of its directory for its name.
 *
 * Paths use `/`; relative ones are under the disk's root. Failures are ClusterError DISK_FULL or
 * DISK_FAILED.
 */

/**
 * The operations common to both kinds of disk. A change is visible on return, but not durable until
 * synced.
 */
export interface DiskCalls<File extends FileCalls = FileCalls> {
  open(path: string, options?: OpenOptions): File
  exists(path: string): boolean
  /** Returns the sorted names in a directory. Empty if the path does not exist or is a file. */
  list(directory: string): readonly string[]
  /** Creates the directory and its parents, unless it exists. */
  makeDirectory(directory: string): void
  rename(from: string, to: string): void
  removeFile(path: string): void
  /** Removes the directory recursively. The removal is visible and written when this resolves. */
  removeDirectory(directory: string): Promise<void>
  /** Blocks the event loop, so a running node uses `readFileAsync`. */
  readFile(path: string): Uint8Array
  readFileAsync(path: string): Promise<Uint8Array>
  /**
   * The creations, renames and removals in the directory from before the call are durable when it
   * resolves.
   */
  syncDirectoryAsync(directory: string): Promise<void>
  /**
   * Identifies a written file together with the page cache that holds it. While the id is
   * unchanged, no written data has been lost, whether or not it was durable. A copy of the file has
   * a different id. Null if unavailable.
   */
  pageCacheId(path: string): string | null
  /** The wall-clock time of the last write, or null if unavailable. Blocks like `readFile`. */
  modifiedAtMs(path: string): number | null
  modifiedAtMsAsync(path: string): Promise<number | null>
  /** The size and free space of this disk's volume, or null if unavailable. */
  volume(): Promise<VolumeSize | null>
}

/** A byte range of an open file. */
export interface DescriptorRange {
  readonly fd: number
  readonly position: number
  readonly lengthBytes: number
}

export type UseDescriptor<T> = (range: DescriptorRange) => Promise<T>

/** The file operations common to both kinds of disk. */
export interface FileCalls {
  readonly path: string
  readonly sizeBytes: number
  /**
   * Appends all parts to the file. A failure or a crash may leave a torn tail. The parts must not
   * change from then on, because a `ServingDisk` writes them later.
   */
  append(parts: readonly Uint8Array[]): void
  /**
   * Returns up to `lengthBytes` from `position`, fewer at the end of the file. The caller owns the
   * result. Blocks the event loop on a page cache miss.
   */
  read(position: number, lengthBytes: number): Uint8Array
  /** Works like `read`, off the event loop. */
  readAsync(position: number, lengthBytes: number): Promise<Uint8Array>
  /**
   * Lends the file's descriptor, for reading only, until `use` settles. Resolves with null if the
   * file has no descriptor or the range is not written yet.
   */
  withDescriptor?<T>(
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T | null>
  truncate(sizeBytes: number): void
  /**
   * The appends and truncations from before the call are durable when it resolves. The file's name
   * may not be.
   */
  sync(): Promise<void>
  close(): void
}

/**
 * The synchronous disk used at startup and by tools. A change is written when the call returns, or
 * the call throws.
 */
export interface Disk extends DiskCalls<DiskFile> {
  /**
   * Atomically replaces or creates the file. Its content and name are durable when this returns.
   */
  writeFileAtomic(path: string, content: Uint8Array): void
  /** The creations, renames and removals in the directory are durable when this returns. */
  syncDirectory(directory: string): void
}

export interface DiskFile extends FileCalls {
  /** The appends and truncations are durable when this returns. The file's name may not be. */
  syncNow(): void
}

/**
 * The disk of a running node. Changes never block: they are queued and written later. Code that
 * reports data as stored must first wait for `written`, `settled`, `sync` or `syncDirectoryAsync`.
 *
 * Each directory has a FIFO queue, as does each file directly in the log directory. Queues are not
 * ordered relative to each other, except through `inOrder`. A rename is in the queues of both
 * names. A directory is created, renamed or removed in its own queue, without waiting for its
 * subdirectories.
 *
 * A queued change that fails cannot throw to its caller, so it halts the node: nothing more is
 * written, `settled` resolves, and all other promises that wait for a queue never settle.
 */
export interface ServingDisk extends DiskCalls<ServingFile> {
  /**
   * Atomically replaces or creates the file: a crash leaves either the old or the new content. The
   * new content is durable before any later change in its queue is written, and when `settled`
   * resolves.
   */
  replaceFile(path: string, content: Uint8Array): void
  /**
   * Queues an fsync of the directory and returns immediately. The earlier creations, renames and
   * removals in the directory become durable before any later change of its queue is written.
   */
  queueDirectorySync(directory: string): void
  /**
   * Later changes in the queue of `path` are written after all earlier changes of every queue, or
   * at least of the queue of `after` if that is given.
   */
  inOrder(path: string, after?: string): void
  /**
   * Resolves when the earlier changes and syncs in the queue of this path, or in all queues, are
   * done, or the disk has failed. It syncs nothing by itself.
   */
  settled(path?: string): Promise<void>
  /** Opens the file for this read only. The result is shorter if the file ends earlier. */
  readRangeAsync(path: string, position: number, lengthBytes: number): Promise<Uint8Array>
  /**
   * Runs work that reads synchronously, although the node is serving. The caller must just have
   * read the same files asynchronously, so that they are cached.
   */
  runBlocking<T>(work: () => T): T
}

export interface WriteListener {
  onWritten(): void
  /** Called instead if the disk fails while its node keeps running. */
  onFailed(error: unknown): void
}

/** Consecutive appends to a file that are written together. */
export interface PendingWrite {
  listener: WriteListener | null
}

export interface ServingFile extends FileCalls {
  /**
   * The pending write that includes the last append. Unlike `written`, it allocates no promise.
   */
  readonly lastWrite?: PendingWrite | null
  /**
   * Resolves when the file's creation and all appends so far are written. Null if they are written
   * already.
   */
  readonly written: Promise<void> | null
  /**
   * An fsync may have to wait for its turn. `onStart` is called when it starts, if it does: the
   * appends that are written by then are also durable when this resolves.
   */
  sync(onStart?: () => void): Promise<void>
  /**
   * Queues an fsync of the file and returns immediately. The earlier appends and truncations become
   * durable before any later change of the file's queue is written.
   */
  queueSync(): void
  /**
   * Returns the file's descriptor for an immediate, non-blocking read. Null if the file has no open
   * descriptor, or if the bytes before `end` are not all written.
   */
  descriptorIfOpen?(end: number): number | null
  /**
   * With `preservePages`, the removed bytes stay unchanged in memory, because socket buffers still
   * refer to them after `sendfile`. This costs a copy of the retained prefix.
   */
  truncate(sizeBytes: number, preservePages?: boolean): void
}

export interface OpenOptions {
  readonly create?: boolean
  /** The file size, if known, which saves a stat call. */
  readonly sizeBytes?: number
}

/**
 * A `Disk` with asynchronous variants, on which a `ServingDisk` is built. Once resolved, each gives
 * the same guarantees as its synchronous counterpart. The caller must serialize calls that touch
 * the same paths.
 */
export interface AsyncDisk extends Disk {
  readonly groupWriter?: GroupWriter | undefined
  open(path: string, options?: OpenOptions): AsyncFile
  openAsync(path: string, options?: OpenOptions): Promise<AsyncFile>
  makeDirectoryAsync(directory: string): Promise<void>
  rename(from: string, to: string, closeFiles?: () => void): void
  /**
   * NTFS cannot replace an open file or rename a directory that contains one. The disk then calls
   * `closeFiles`, possibly several times, and retries.
   */
  renameAsync(from: string, to: string, closeFiles?: () => void): Promise<void>
  /** Called after startup. Synchronous calls then fail instead of waiting for a busy file. */
  stopBlockingRetries?(): void
  /** For a disk that rejects blocking calls after startup; see `ServingDisk.runBlocking`. */
  runBlocking?<T>(work: () => T): T
  removeFileAsync(path: string): Promise<void>
  writeFileAtomicAsync(path: string, content: Uint8Array, closeFiles?: () => void): Promise<void>
}

export interface AsyncFile extends DiskFile {
  /** Null if the file is closed or has no descriptor. */
  readonly descriptor?: number | null
  /** Works like `append`. The parts must not change before it resolves. */
  appendAsync(parts: readonly Uint8Array[]): Promise<void>
  /**
   * Adds an append to the next submission of the disk's `groupWriter`, which must follow
   * synchronously. Returns false if the caller has to use `appendAsync` instead.
   */
  stageAppend?(parts: readonly Uint8Array[]): boolean
  truncateAsync(sizeBytes: number): Promise<void>
}

/** Appends to many files with one submission and one completion. */
export interface GroupWriter {
  /** Returns whether grouping currently pays for an append of this size. */
  accepts(sizeBytes: number): boolean
  /** True if no further append can be staged. */
  readonly isFull: boolean
  /** Calls `stage` when the current event loop iteration has made its appends. */
  schedule(stage: () => void): void
  /** Writes the staged appends, in any order. Never rejects. */
  submit(): Promise<GroupWriteResult>
}

export interface GroupWriteResult {
  readonly writtenBytes: number
  /**
   * The errors of the appends that were not written, by their index in the group. Null means that
   * the append must be repeated with `appendAsync`, for example after a short write.
   */
  readonly unwritten: ReadonlyMap<number, Error | null>
}

export interface VolumeSize {
  readonly totalBytes: number
  /** The bytes available to this process. */
  readonly usableBytes: number
}

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal'
/** The parts of a node whose log levels can be set separately. */
export type LoggerName =
  | 'root'
  | 'authorizer'
  | 'controller'
  | 'groups'
  | 'links'
  | 'log'
  | 'network'
  | 'partitions'
  | 'quorum'
  | 'registry'
  | 'replication'
  | 'requests'
  | 'shares'
  | 'tiering'
  | 'transactions'
/**
 * `phrase` is a lowercase constant. Variable data goes in `fields`, which are flat and camelCase.
 * `logger` is `root` by default. Components get it from `withLogger`, and wrappers must pass it on.
 */
export type LogEvent = (
  level: LogLevel,
  phrase: string,
  fields?: Readonly<Record<string, unknown>>,
  logger?: LoggerName,
) => void
