import { access } from 'node:fs/promises'
import { dirname, isAbsolute, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type AsyncDisk,
  type AsyncFile,
  type GroupWriter,
  type ClusterError,
  type OpenOptions,
  type Random,
  totalLength,
  type VolumeSize,
  type UseDescriptor,
} from '@trimaran/common'
import { diskError } from '../disk-errors.ts'
import { type FileState, UnsyncedWrites } from './unsynced-writes.ts'

/** The injected faults of the device that holds a node's partition logs and metadata log. */
export class DiskFaults {
  /** Maximum delay of an fsync, a read or a stalled write; 0 for no delay. */
  slowMaxMs = 0
  isFull = false
  /** Write throughput limit. */
  bytesPerSecond = Infinity
  #busyUntilMs = 0
  readonly #random: Random

  constructor(random: Random) {
    this.#random = random
  }

  get isActive(): boolean {
    return this.isFull || this.slowMaxMs > 0 || this.bytesPerSecond !== Infinity
  }

  async delay(): Promise<void> {
    if (this.slowMaxMs > 0) await sleep(this.#randomDelayMs())
  }

  /**
   * Delays a write as a throughput-limited device would, which serializes the writes of all files.
   */
  async delayWrite(sizeBytes: number): Promise<void> {
    const isStalled = this.slowMaxMs > 0 && this.#random.between(1, stallOneIn) === 1
    if (isStalled) await this.delay()
    if (this.bytesPerSecond === Infinity) return
    const nowMs = performance.now()
    this.#busyUntilMs =
      Math.max(this.#busyUntilMs, nowMs) + (sizeBytes / this.bytesPerSecond) * 1000
    await sleep(this.#busyUntilMs - nowMs)
  }

  /** Blocks the event loop, like a system call that waits for the device. */
  stall(): void {
    const waitMs = this.#randomDelayMs()
    if (waitMs > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs)
  }

  /**
   * Blocks only a few calls, because a page cache write waits only when the kernel has too many
   * dirty pages.
   */
  maybeStall(): void {
    if (this.slowMaxMs > 0 && this.#random.between(1, stallOneIn) === 1) this.stall()
  }

  requireSpace(operation: string, path: string): void {
    if (this.isFull) throw diskFull(operation, path)
  }

  #randomDelayMs(): number {
    return this.slowMaxMs === 0 ? 0 : this.#random.between(this.slowMaxMs >> 2, this.slowMaxMs)
  }
}

const stallOneIn = 100

const diskFull = (operation: string, path: string): ClusterError =>
  diskError(operation, path, {
    code: 'ENOSPC',
    message: 'no space left on device (injected fault)',
  })

/**
 * A disk with fault injection. It can be made slow or full, and tracks what a power loss would
 * discard.
 */
export class FaultyDisk implements AsyncDisk {
  readonly unsynced = new UnsyncedWrites()
  readonly #disk: AsyncDisk
  readonly #root: string
  readonly #entryChanges = new Set<Promise<void>>()
  readonly #faults: DiskFaults

  constructor(disk: AsyncDisk, root: string, faults: DiskFaults) {
    this.#disk = disk
    this.#root = root
    this.#faults = faults
  }

  get groupWriter(): GroupWriter | undefined {
    return this.#disk.groupWriter
  }

  open(path: string, options?: OpenOptions): AsyncFile {
    const isNew = options?.create === true && !this.#disk.exists(path)
    if (isNew) this.#faults.requireSpace('open', path)
    return this.#opened(path, isNew, this.#disk.open(path, options))
  }

  async openAsync(path: string, options?: OpenOptions): Promise<AsyncFile> {
    const isNew = options?.create === true && !(await this.#existsAsync(path))
    if (isNew) this.#faults.requireSpace('open', path)
    return this.#opened(path, isNew, await this.#disk.openAsync(path, options))
  }

  #existsAsync(path: string): Promise<boolean> {
    return access(this.#absolutePath(path)).then(
      () => true,
      () => false,
    )
  }

  #opened(path: string, isNew: boolean, file: AsyncFile): AsyncFile {
    const state = this.unsynced.opened(this.#absolutePath(path), isNew, file.sizeBytes)
    return new FaultyFile(file, this.#faults, state)
  }

  async makeDirectoryAsync(directory: string): Promise<void> {
    await this.#faults.delay()
    const created: string[] = []
    for (
      let ancestor = this.#absolutePath(directory);
      !(await this.#existsAsync(ancestor));
      ancestor = dirname(ancestor)
    )
      created.unshift(ancestor)
    if (created.length === 0) return
    this.#faults.requireSpace('make directory', directory)
    await this.#trackEntryChange(this.#disk.makeDirectoryAsync(directory), () => {
      for (const path of created) this.unsynced.directoryCreated(path)
    })
  }

  async renameAsync(from: string, to: string, closeFiles?: () => void): Promise<void> {
    await this.#faults.delay()
    const replaces = await this.#existsAsync(to)
    await this.#trackEntryChange(this.#disk.renameAsync(from, to, closeFiles), () =>
      this.unsynced.renamed(this.#absolutePath(from), this.#absolutePath(to), replaces),
    )
  }

  async removeFileAsync(path: string): Promise<void> {
    await this.#faults.delay()
    await this.#trackEntryChange(this.#disk.removeFileAsync(path), () =>
      this.unsynced.removed(this.#absolutePath(path)),
    )
  }

  async #trackEntryChange(change: Promise<void>, record: () => void): Promise<void> {
    const recorded: Promise<void> = change
      .then(record)
      .finally(() => this.#entryChanges.delete(recorded))
    this.#entryChanges.add(recorded)
    await recorded
  }

  /**
   * Calls `use` when no create, rename or delete is in flight on any of the disks, so that
   * `unsynced` knows every file's path.
   */
  static whenNoEntryChangeInFlight(disks: readonly FaultyDisk[], use: () => void): void {
    const changes = disks.flatMap(disk => [...disk.#entryChanges])
    if (changes.length === 0) use()
    else
      void Promise.allSettled(changes).then(() => FaultyDisk.whenNoEntryChangeInFlight(disks, use))
  }

  async writeFileAtomicAsync(
    path: string,
    content: Uint8Array,
    closeFiles?: () => void,
  ): Promise<void> {
    this.#faults.requireSpace('write', path)
    const entryChanges = this.unsynced.unsyncedChangesIn(dirname(this.#absolutePath(path)))
    await this.#faults.delay()
    await this.#disk.writeFileAtomicAsync(path, content, closeFiles)
    this.unsynced.directorySynced(entryChanges)
  }

  stopBlockingRetries(): void {
    this.#disk.stopBlockingRetries?.()
  }

  exists(path: string): boolean {
    return this.#disk.exists(path)
  }

  list(directory: string): readonly string[] {
    return this.#disk.list(directory)
  }

  makeDirectory(directory: string): void {
    if (this.#disk.exists(directory)) return
    this.#faults.requireSpace('make directory', directory)
    const created: string[] = []
    for (
      let ancestor = this.#absolutePath(directory);
      !this.#disk.exists(ancestor);
      ancestor = dirname(ancestor)
    )
      created.push(ancestor)
    this.#disk.makeDirectory(directory)
    for (const path of created.toReversed()) this.unsynced.directoryCreated(path)
  }

  rename(from: string, to: string, closeFiles?: () => void): void {
    const replaces = this.#disk.exists(to)
    this.#disk.rename(from, to, closeFiles)
    this.unsynced.renamed(this.#absolutePath(from), this.#absolutePath(to), replaces)
  }

  removeFile(path: string): void {
    this.#disk.removeFile(path)
    this.unsynced.removed(this.#absolutePath(path))
  }

  async removeDirectory(directory: string): Promise<void> {
    await this.#disk.removeDirectory(directory)
    this.unsynced.removed(this.#absolutePath(directory))
  }

  readFile(path: string): Uint8Array {
    return this.#disk.readFile(path)
  }

  readFileAsync(path: string): Promise<Uint8Array> {
    return this.#disk.readFileAsync(path)
  }

  writeFileAtomic(path: string, content: Uint8Array): void {
    this.#faults.requireSpace('write', path)
    this.#faults.stall()
    const entryChanges = this.unsynced.unsyncedChangesIn(dirname(this.#absolutePath(path)))
    this.#disk.writeFileAtomic(path, content)
    this.unsynced.directorySynced(entryChanges)
  }

  syncDirectory(directory: string): void {
    this.#faults.stall()
    const entryChanges = this.unsynced.unsyncedChangesIn(this.#absolutePath(directory))
    this.#disk.syncDirectory(directory)
    this.unsynced.directorySynced(entryChanges)
  }

  async syncDirectoryAsync(directory: string): Promise<void> {
    const entryChanges = this.unsynced.unsyncedChangesIn(this.#absolutePath(directory))
    await this.#disk.syncDirectoryAsync(directory)
    await this.#faults.delay()
    this.unsynced.directorySynced(entryChanges)
  }

  /**
   * The ID need not change after a simulated power loss. The simulation removes at least the last
   * byte of every unsynced file, and so corrupts the marker file in which the node stored this ID
   * (`incarnation-marker.ts`).
   */
  pageCacheId(path: string): string | null {
    return this.#disk.pageCacheId(path)
  }

  async volume(): Promise<VolumeSize | null> {
    const size = await this.#disk.volume()
    return size !== null && this.#faults.isFull ? { ...size, usableBytes: 0 } : size
  }

  modifiedAtMs(path: string): number | null {
    return this.#disk.modifiedAtMs(path)
  }

  async modifiedAtMsAsync(path: string): Promise<number | null> {
    return this.#disk.modifiedAtMsAsync(path)
  }

  #absolutePath(path: string): string {
    return isAbsolute(path) ? join(path) : join(this.#root, path)
  }
}

class FaultyFile implements AsyncFile {
  readonly path: string
  readonly #file: AsyncFile
  readonly #faults: DiskFaults
  readonly #state: FileState

  constructor(file: AsyncFile, faults: DiskFaults, state: FileState) {
    this.path = file.path
    this.#file = file
    this.#faults = faults
    this.#state = state
  }

  get sizeBytes(): number {
    return this.#file.sizeBytes
  }

  /** A full disk still accepts part of the data, as if into its last free block. */
  append(parts: readonly Uint8Array[]): void {
    if (this.#faults.isFull) {
      const [first] = parts
      if (first !== undefined) this.#file.append([first.subarray(0, first.length >> 1)])
      throw diskFull('append to', this.path)
    }
    this.#faults.maybeStall()
    this.#file.append(parts)
  }

  async appendAsync(parts: readonly Uint8Array[]): Promise<void> {
    if (this.#faults.isFull) this.append(parts)
    await this.#faults.delayWrite(totalLength(parts))
    await this.#file.appendAsync(parts)
  }

  /** Faults are injected in `appendAsync`. */
  stageAppend(parts: readonly Uint8Array[]): boolean {
    return !this.#faults.isActive && (this.#file.stageAppend?.(parts) ?? false)
  }

  async truncateAsync(sizeBytes: number): Promise<void> {
    await this.#file.truncateAsync(sizeBytes)
    this.#state.truncated(sizeBytes)
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#file.read(position, lengthBytes)
  }

  async readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    const bytes = await this.#file.readAsync(position, lengthBytes)
    await this.#faults.delay()
    return bytes
  }

  get descriptor(): number | null {
    return this.#file.descriptor ?? null
  }

  async withDescriptor<T>(
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T | null> {
    const result = await this.#file.withDescriptor?.(position, lengthBytes, use)
    await this.#faults.delay()
    return result ?? null
  }

  truncate(sizeBytes: number): void {
    this.#file.truncate(sizeBytes)
    this.#state.truncated(sizeBytes)
  }

  async sync(): Promise<void> {
    const synced = this.#state.syncing(this.#file.sizeBytes)
    await this.#file.sync()
    await this.#faults.delay()
    synced()
  }

  syncNow(): void {
    this.#faults.stall()
    this.#file.syncNow()
    this.#state.syncing(this.#file.sizeBytes)()
  }

  close(): void {
    this.#file.close()
  }
}
