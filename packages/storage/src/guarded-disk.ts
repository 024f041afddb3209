import { ClusterError } from '@trimaran/common'
import type {
  ServingDisk,
  ServingFile,
  OpenOptions,
  PendingWrite,
  VolumeSize,
  UseDescriptor,
} from '@trimaran/common'
import type { PendingCalls } from './pending-calls.ts'

/**
 * Enforces fail-stop on a node's disk. When the node halts, its open files are closed and later
 * calls fail. When a write fails, the stored state is unknown, so the node or log directory must
 * stop and let other replicas lead (docs/internals/decisions.md, 14). A failed read stops nothing,
 * because the file may simply not exist.
 */
export class GuardedDisk implements ServingDisk {
  readonly #disk: ServingDisk
  readonly #onFailure: (error: ClusterError) => void
  readonly #onAppend: (sizeBytes: number) => void
  readonly #openFiles = new Set<ServingFile>()
  readonly #calls: PendingCalls | null
  #failure: ClusterError | null = null
  #halted = false

  /**
   * Pass `calls` if the node keeps running after this disk fails, so that `fail` can reject the
   * calls in flight.
   */
  constructor(
    disk: ServingDisk,
    onFailure: (error: ClusterError) => void,
    onAppend: (sizeBytes: number) => void = () => {},
    calls: PendingCalls | null = null,
  ) {
    this.#calls = calls
    this.#onAppend = onAppend
    this.#disk = disk
    this.#onFailure = onFailure
  }

  /** Fails the calls in flight and all later ones. */
  fail(error: ClusterError): void {
    this.#failure = error
    this.#calls?.rejectAll(error)
  }

  readonly #track = <T>(call: Promise<T>): Promise<T> => this.#calls?.track(call) ?? call

  halt(): void {
    this.#halted = true
    for (const file of this.#openFiles) {
      try {
        file.close()
      } catch {
        // The file is already closed, or the disk has failed.
      }
    }
    this.#openFiles.clear()
  }

  open(path: string, options?: OpenOptions): ServingFile {
    const file = this.#checkedDisk.open(path, options)
    this.#openFiles.add(file)
    return new GuardedFile(file, this.#fileGuards)
  }

  readonly #fileGuards: FileGuards = {
    check: () => this.#throwIfHalted(),
    write: action => this.#write(action),
    failed: error => this.#reportWriteFailure(error),
    appended: sizeBytes => this.#onAppend(sizeBytes),
    track: this.#track,
    closed: file => this.#openFiles.delete(file),
  }

  exists(path: string): boolean {
    return this.#checkedDisk.exists(path)
  }

  list(directory: string): readonly string[] {
    return this.#checkedDisk.list(directory)
  }

  makeDirectory(directory: string): void {
    this.#write(() => this.#disk.makeDirectory(directory))
  }

  rename(from: string, to: string): void {
    this.#write(() => this.#disk.rename(from, to))
  }

  removeFile(path: string): void {
    this.#checkedDisk.removeFile(path)
  }

  async removeDirectory(directory: string): Promise<void> {
    await this.#track(this.#checkedDisk.removeDirectory(directory))
  }

  readFile(path: string): Uint8Array {
    return this.#checkedDisk.readFile(path)
  }

  async readFileAsync(path: string): Promise<Uint8Array> {
    const bytes = await this.#track(this.#checkedDisk.readFileAsync(path))
    this.#throwIfHalted()
    return bytes
  }

  async readRangeAsync(path: string, position: number, lengthBytes: number): Promise<Uint8Array> {
    const bytes = await this.#track(this.#checkedDisk.readRangeAsync(path, position, lengthBytes))
    this.#throwIfHalted()
    return bytes
  }

  runBlocking<T>(work: () => T): T {
    return this.#checkedDisk.runBlocking(work)
  }

  replaceFile(path: string, content: Uint8Array): void {
    this.#write(() => this.#disk.replaceFile(path, content))
  }

  queueDirectorySync(directory: string): void {
    this.#write(() => this.#disk.queueDirectorySync(directory))
  }

  async syncDirectoryAsync(directory: string): Promise<void> {
    try {
      await this.#track(this.#checkedDisk.syncDirectoryAsync(directory))
    } catch (error) {
      this.#reportWriteFailure(error)
      throw error
    }
  }

  inOrder(directory: string, after?: string): void {
    this.#checkedDisk.inOrder(directory, after)
  }

  async settled(directory?: string): Promise<void> {
    // Like the wrapped disk, resolve instead of rejecting after a failure.
    await this.#track(this.#disk.settled(directory)).catch(() => undefined)
  }

  pageCacheId(path: string): string | null {
    return this.#checkedDisk.pageCacheId(path)
  }

  async volume(): Promise<VolumeSize | null> {
    return this.#checkedDisk.volume()
  }

  modifiedAtMs(path: string): number | null {
    return this.#checkedDisk.modifiedAtMs(path)
  }

  async modifiedAtMsAsync(path: string): Promise<number | null> {
    return this.#track(this.#checkedDisk.modifiedAtMsAsync(path))
  }

  get #checkedDisk(): ServingDisk {
    this.#throwIfHalted()
    return this.#disk
  }

  #write<T>(action: () => T): T {
    this.#throwIfHalted()
    try {
      return action()
    } catch (error) {
      this.#reportWriteFailure(error)
      throw error
    }
  }

  #reportWriteFailure(error: unknown): void {
    const isFailure = error instanceof ClusterError && writeFailures.has(error.code)
    if (isFailure && !this.#halted) this.#onFailure(error)
  }

  #throwIfHalted(): void {
    if (this.#halted) throw new ClusterError('STOPPING', 'the node was killed')
    if (this.#failure !== null) throw this.#failure
  }
}

const writeFailures: ReadonlySet<string> = new Set(['DISK_FULL', 'DISK_FAILED'])

class GuardedFile implements ServingFile {
  readonly #file: ServingFile
  readonly #guards: FileGuards

  constructor(file: ServingFile, guards: FileGuards) {
    this.#file = file
    this.#guards = guards
  }

  get path(): string {
    return this.#file.path
  }

  get sizeBytes(): number {
    return this.#file.sizeBytes
  }

  get written(): Promise<void> | null {
    const { written } = this.#file
    return written && this.#guards.track(written)
  }

  get lastWrite(): PendingWrite | null {
    return this.#file.lastWrite ?? null
  }

  append(parts: readonly Uint8Array[]): void {
    this.#guards.check()
    try {
      this.#file.append(parts)
    } catch (error) {
      this.#guards.failed(error)
      throw error
    }
    let sizeBytes = 0
    for (const part of parts) sizeBytes += part.length
    this.#guards.appended(sizeBytes)
  }

  read(position: number, lengthBytes: number): Uint8Array {
    this.#guards.check()
    return this.#file.read(position, lengthBytes)
  }

  async readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    this.#guards.check()
    const bytes = await this.#guards.track(this.#file.readAsync(position, lengthBytes))
    this.#guards.check()
    return bytes
  }

  descriptorIfOpen(end: number): number | null {
    this.#guards.check()
    return this.#file.descriptorIfOpen?.(end) ?? null
  }

  async withDescriptor<T>(
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T | null> {
    this.#guards.check()
    const call = this.#file.withDescriptor?.(position, lengthBytes, use)
    const result = await (call && this.#guards.track(call))
    this.#guards.check()
    return result ?? null
  }

  truncate(sizeBytes: number, preservePages?: boolean): void {
    this.#guards.write(() => this.#file.truncate(sizeBytes, preservePages))
  }

  async sync(onStart?: () => void): Promise<void> {
    this.#guards.check()
    try {
      await this.#guards.track(this.#file.sync(onStart))
    } catch (error) {
      this.#guards.failed(error)
      throw error
    }
    // The data is durable, but the node may have halted meanwhile.
    this.#guards.check()
  }

  queueSync(): void {
    this.#guards.write(() => this.#file.queueSync())
  }

  close(): void {
    this.#guards.closed(this.#file)
    this.#file.close()
  }
}

interface FileGuards {
  readonly check: () => void
  readonly write: (action: () => void) => void
  readonly failed: (error: unknown) => void
  readonly appended: (sizeBytes: number) => void
  readonly track: <T>(call: Promise<T>) => Promise<T>
  readonly closed: (file: ServingFile) => void
}
