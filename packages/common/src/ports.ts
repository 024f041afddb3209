/**
 * All ports to the outside. Production and simulator implement the same interfaces and pass the same conformance
 * suites; nothing else in a pure package can be nondeterministic.
 */

export interface Clock {
  /** Milliseconds since an arbitrary start, fractions allowed; never goes back. Deadlines and leases use it. */
  monotonicMs(): number
  /** Whole Unix milliseconds. Only timestamps and retention use it. */
  wallMs(): number
  /** Calls `wake` once, at or after the monotonic `deadlineMs`; the result cancels it. */
  wakeAt(deadlineMs: number, wake: () => void): () => void
}

export interface Random {
  /** Returns a whole number, both ends included. */
  between(min: number, max: number): number
  bytes(count: number): Uint8Array
}

export type HashAlgorithm = 'sha256' | 'sha512'

/** Each call takes microseconds, so it may run on the event loop. */
export interface Hashing {
  hash(algorithm: HashAlgorithm, data: Uint8Array): Uint8Array
  hmac(algorithm: HashAlgorithm, key: Uint8Array, data: Uint8Array): Uint8Array
  /** The time that it takes depends only on the lengths. Secrets are compared with nothing else. */
  equal(a: Uint8Array, b: Uint8Array): boolean
  /** Returns bytes that are fit for nonces and salts. */
  randomBytes(count: number): Uint8Array
}

/*
 * Files. A change goes through three states:
 *
 *   visible   later calls of this process see it
 *   written   the kernel has it, so it survives kill -9
 *   durable   the device has it, so it survives a power cut
 *
 * On a `Disk` a change is visible and written when its call returns. On a `ServingDisk` it is only visible then. On
 * both it is durable only after a sync: of the file for its bytes, and of its directory for its name.
 *
 * Paths use `/`; relative ones are under the disk's root. Failures are ClusterError DISK_FULL or DISK_FAILED.
 */

/** The calls of both kinds of disk. Each change is visible when its call returns, and none is durable by itself. */
export interface DiskCalls<File extends FileCalls = FileCalls> {
  open(path: string, options?: OpenOptions): File
  exists(path: string): boolean
  /** Returns the names in a directory, sorted; empty if there is none, or a file. */
  list(directory: string): readonly string[]
  /** Creates the directory and its parents, unless it exists. */
  makeDirectory(directory: string): void
  rename(from: string, to: string): void
  removeFile(path: string): void
  /** Removes the directory with all that is in it. The removal is visible and written when it resolves. */
  removeDirectory(directory: string): Promise<void>
  /** Waits for the device on the event loop, so a node that serves uses `readFileAsync`. */
  readFile(path: string): Uint8Array
  readFileAsync(path: string): Promise<Uint8Array>
  /** The creations, renames and removals in the directory from before the call are durable when it resolves. */
  syncDirectoryAsync(directory: string): Promise<void>
  /**
   * Identifies a written file together with the page cache that holds it. While the id is the same, nothing that was
   * written is lost, durable or not; a copy of the file has another id. Null if it cannot be told.
   */
  pageCacheId(path: string): string | null
  /** When the file was last written to, by the wall clock. Null if it cannot be told. It waits like `readFile`. */
  modifiedAtMs(path: string): number | null
  modifiedAtMsAsync(path: string): Promise<number | null>
  /** How large the volume of this disk is, and how full. Null if it cannot be told. */
  volume(): Promise<VolumeSize | null>
}

/** The calls of the files of both kinds of disk. */
export interface FileCalls {
  readonly path: string
  readonly sizeBytes: number
  /**
   * Appends all parts to the file. A failure or a crash may leave a torn tail. The parts must not change from then on,
   * because a `ServingDisk` writes them later.
   */
  append(parts: readonly Uint8Array[]): void
  /**
   * Returns up to `lengthBytes` from `position`, fewer at the end of the file; the caller owns the result. It waits on
   * the event loop for bytes that the page cache does not have.
   */
  read(position: number, lengthBytes: number): Uint8Array
  /** Works like `read`, off the event loop. */
  readAsync(position: number, lengthBytes: number): Promise<Uint8Array>
  truncate(sizeBytes: number): void
  /** The appends and truncations from before the call are durable when it resolves. The file's name may not be. */
  sync(): Promise<void>
  close(): void
}

/** The disk of start-up and tools. A call waits for the kernel: its change is written when it returns, or it throws. */
export interface Disk extends DiskCalls<DiskFile> {
  /** Replaces or creates the file as a whole or not at all. Its bytes and its name are durable when this returns. */
  writeFileAtomic(path: string, content: Uint8Array): void
  /** The creations, renames and removals in the directory are durable when this returns. */
  syncDirectory(directory: string): void
}

export interface DiskFile extends FileCalls {
  /** The appends and truncations are durable when this returns. The file's name may not be. */
  syncNow(): void
}

/**
 * The disk of a node that serves, where no change waits for the kernel. A change is queued, and is written later. Code
 * that tells others what is stored first waits for `written`, `settled`, `sync` or `syncDirectoryAsync`.
 *
 * Each directory has a queue, which is written in the order of the calls. So has each file directly below the log
 * directory. Queues overtake each other, unless `inOrder` forbids it. A rename is in the queues of both its
 * names. A directory is made, renamed or removed in its own queue, and does not wait for the directories within it.
 *
 * A queued change that fails cannot throw to its caller. It halts the node: nothing more is written, `settled`
 * resolves, and the other promises that wait for a queue never settle.
 */
export interface ServingDisk extends DiskCalls<ServingFile> {
  /**
   * Replaces or creates the file. A crash leaves the former content or the new one, never a part. The new one is
   * durable before any later change of its queue is written, and when `settled` resolves.
   */
  replaceFile(path: string, content: Uint8Array): void
  /**
   * Nothing is durable yet when this returns. The earlier creations, renames and removals in the directory become
   * durable before any later change of its queue is written.
   */
  queueDirectorySync(directory: string): void
  /**
   * Later changes in the queue of `path` are written after all earlier changes of every queue, or
   * at least of the queue of `after` if that is given.
   */
  inOrder(path: string, after?: string): void
  /**
   * Resolves when the earlier changes and syncs in the queue of this path, or in all queues, are done, or the disk has
   * failed. It syncs nothing by itself.
   */
  settled(path?: string): Promise<void>
}

export interface ServingFile extends FileCalls {
  /** Resolves when the file's creation and all appends so far are written. Null if they are written already. */
  readonly written: Promise<void> | null
  /**
   * Nothing is durable yet when this returns. The earlier appends and truncations become durable before any later
   * change of the file's queue is written.
   */
  queueSync(): void
}

export interface OpenOptions {
  readonly create?: boolean
  /** Size of the file, if the caller knows it; then the disk need not look. */
  readonly sizeBytes?: number
}

/**
 * A `Disk` that can also make its changes off the event loop, which a `ServingDisk` needs below it. Each of these is
 * what its namesake is, once it resolves. The caller makes calls that touch the same names one after the other.
 */
export interface AsyncDisk extends Disk {
  open(path: string, options?: OpenOptions): AsyncFile
  openAsync(path: string, options?: OpenOptions): Promise<AsyncFile>
  makeDirectoryAsync(directory: string): Promise<void>
  renameAsync(from: string, to: string): Promise<void>
  removeFileAsync(path: string): Promise<void>
  writeFileAtomicAsync(path: string, content: Uint8Array): Promise<void>
}

export interface AsyncFile extends DiskFile {
  /** Works like `append`. The parts must not change before it resolves. */
  appendAsync(parts: readonly Uint8Array[]): Promise<void>
  truncateAsync(sizeBytes: number): Promise<void>
}

export interface VolumeSize {
  readonly totalBytes: number
  /** Bytes that files of this process can still take. */
  readonly usableBytes: number
}

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal'
/** `phrase` is constant and in lower case; what varies is in `fields`, which are flat and in camelCase. */
export type LogEvent = (
  level: LogLevel,
  phrase: string,
  fields?: Readonly<Record<string, unknown>>,
) => void
