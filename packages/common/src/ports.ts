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

/**
 * Files. Changes are synchronous, so that nothing can interleave; a node that serves has a disk that shows them at once
 * and makes them off the event loop. It reads only with the calls that end in `Async`. Paths use `/`; relative ones are
 * under the disk's root. Failures are ClusterError DISK_FULL or DISK_FAILED.
 */
export interface Disk {
  open(path: string, options?: OpenOptions): DiskFile
  exists(path: string): boolean
  /** Returns the names in a directory, sorted; empty if there is none, or a file. */
  list(directory: string): readonly string[]
  /** Creates the directory and its parents, unless it exists. */
  makeDirectory(directory: string): void
  rename(from: string, to: string): void
  removeFile(path: string): void
  removeDirectory(directory: string): Promise<void>
  readFile(path: string): Uint8Array
  /** Reads the file as it is at the call, off the event loop. Absent if `readFile` never waits. */
  readFileAsync?(path: string): Promise<Uint8Array>
  /**
   * Writes the file as a whole or not at all. It is durable when this returns: temporary file, fsync, rename, fsync of
   * the directory.
   */
  writeFileAtomic(path: string, content: Uint8Array): void
  /** Makes creations, renames and removals in the directory durable. */
  syncDirectory(directory: string): void
  /** Works like `syncDirectory`, off the event loop. It covers every change that was made before the call. */
  syncDirectoryAsync(directory: string): Promise<void>
  /**
   * Identifies a file together with the page cache that holds what was written to it. While the id is the same, nothing
   * that was written is lost, synced or not; a copy of the file has another id. Null or absent if it cannot be told.
   */
  pageCacheId?(path: string): string | null
  /** When the file was last written to, by the wall clock. Null or absent if it cannot be told. */
  modifiedAtMs?(path: string): number | null
  modifiedAtMsAsync?(path: string): Promise<number | null>
  /** How large the volume of this disk is, and how full. Null or absent if it cannot be told. */
  volume?(): Promise<VolumeSize | null>
  /**
   * For a disk that works off the event loop: calls for this directory or checkpoint from now on take effect after all
   * earlier calls, whichever directory those were for. Absent if all calls take effect in their order.
   */
  inOrder?(path: string): void
  /** Resolves when such a disk has done everything that was asked for, in one directory or in all. */
  settled?(directory?: string): Promise<void>
}

export interface OpenOptions {
  readonly create?: boolean
  /** Size of the file, if the caller knows it; then the disk need not look. */
  readonly sizeBytes?: number
}

/** A disk that can work off the event loop. Its caller makes calls that touch the same names one after the other. */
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

export interface DiskFile {
  readonly path: string
  readonly sizeBytes: number
  /**
   * Appends all parts to the file, or throws and may leave a torn tail. The parts must not change from then on, because
   * a disk that works off the event loop writes them later.
   */
  append(parts: readonly Uint8Array[]): void
  /**
   * Resolves when the file exists with everything that was appended; a killed process loses it until then. Null or
   * absent if there is nothing to wait for.
   */
  readonly written?: Promise<void> | null
  /** Returns up to `lengthBytes` from `position`, fewer at the end of the file; the caller owns the result. */
  read(position: number, lengthBytes: number): Uint8Array
  /** Works like `read`, off the event loop. */
  readAsync(position: number, lengthBytes: number): Promise<Uint8Array>
  truncate(sizeBytes: number): void
  /** Everything appended before the call is durable when it resolves. */
  sync(): Promise<void>
  /** Works like `sync`, but waits on the event loop. It is meant for shutdown and small checkpoints. */
  syncNow(): void
  close(): void
}

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal'
/** `phrase` is constant and in lower case; what varies is in `fields`, which are flat and in camelCase. */
export type LogEvent = (
  level: LogLevel,
  phrase: string,
  fields?: Readonly<Record<string, unknown>>,
) => void
