import { ClusterError, emptyBytes } from '@trimaran/common'
import type {
  ServingDisk,
  ServingFile,
  AsyncDisk,
  AsyncFile,
  Clock,
  OpenOptions,
  Semaphore,
  VolumeSize,
  UseDescriptor,
} from '@trimaran/common'
import { deletedSuffix, isHeaderJournalPath, isMarkerPath, systemCodeOf } from '@trimaran/log'
import type { HungDiskDetector } from '../hung-disk-detector.ts'
import { AppendScheduler } from './append-scheduler.ts'
import { Descriptors } from './descriptors.ts'
import type { SlowDiskDetector } from './slow-disk-detector.ts'
import { KeyedQueue } from './keyed-queue.ts'
import { OperationMonitor } from './operation-monitor.ts'
import { WriteBehindFile } from './write-behind-file.ts'
import { WriteBehindHandle } from './write-behind-handle.ts'
import { DirectoryEntryCache } from './directory-entry-cache.ts'
import { isBelow, parentOf, PathMap } from './path-map.ts'
import { PendingEntryChanges } from './pending-entry-changes.ts'
import type { PrefixCopier } from './prefix-copier.ts'
import { computeReadRange, concat } from './read-range.ts'
import { SyncRounds } from './sync-rounds.ts'

/**
 * A disk that never blocks the event loop. A change is immediately visible to every caller, and is
 * written asynchronously. Code that acknowledges data must first wait for the file's `written`
 * or `lastWrite`.
 *
 * Changes within a directory are applied in call order, so a killed process leaves each directory
 * in an earlier consistent state. Files directly below the root are checkpoints, and each is
 * ordered separately. `inOrder` makes a directory or a checkpoint wait for all others.
 */
export class WriteBehindDisk implements ServingDisk {
  readonly #disk: AsyncDisk
  readonly #root: string
  readonly #queue: KeyedQueue
  readonly #monitor: OperationMonitor
  readonly #appends: AppendScheduler
  readonly #alreadyDeleted: ((error: ClusterError) => void) | undefined
  readonly #copier: PrefixCopier | undefined
  readonly #pendingEntryChanges = new PendingEntryChanges()
  readonly #knownNames: DirectoryEntryCache
  /** Files that are open or have pending changes, by path. */
  readonly #files = new PathMap<WriteBehindFile>()
  readonly #descriptors: Descriptors
  readonly #syncRounds: SyncRounds | undefined
  #isWriteBehind = false

  /** `failed` is called with the first failure. No further change is made after it. */
  constructor(options: {
    readonly disk: AsyncDisk
    readonly root: string
    readonly failed: (error: unknown) => void
    readonly watch?: SlowDiskDetector
    readonly hungDisk?: HungDiskDetector
    readonly alreadyDeleted?: (error: ClusterError) => void
    /** Without it, `truncateByCopy` truncates in place. */
    readonly copier?: PrefixCopier
    /** The maximum number of open descriptors, including those of calls in flight. */
    readonly openFileCountMax?: number | undefined
    /** The node has other disks, which need threads while this one hangs. */
    readonly sharesPool?: boolean
    /** Without it, no fsync waits for a round. */
    readonly clock?: Clock
  }) {
    this.#syncRounds = options.clock && new SyncRounds(options.clock)
    this.#descriptors = new Descriptors(
      options.openFileCountMax ?? Infinity,
      file => this.#isLinked(file),
      options.sharesPool,
    )
    this.#monitor = new OperationMonitor(this.#descriptors, options.watch, options.hungDisk)
    this.#alreadyDeleted = options.alreadyDeleted
    this.#copier = options.copier
    this.#disk = options.disk
    this.#root = options.root
    this.#knownNames = new DirectoryEntryCache(options.root, directory =>
      this.#listOnDisk(directory),
    )
    this.#queue = new KeyedQueue(error => {
      // The only remaining write records the failure on disk, and it must be synchronous.
      this.#isWriteBehind = false
      options.failed(error)
    })
    this.#appends = new AppendScheduler({
      queue: this.#queue,
      descriptors: this.#descriptors,
      monitor: this.#monitor,
      groupWriter: options.disk.groupWriter,
      open: (file, path) => this.#openAsync(file, path),
      release: file => this.release(file),
    })
  }

  /**
   * Switches to asynchronous writes. Until then every change is synchronous: a starting node serves
   * no clients, and its next step depends on what it finds on disk.
   */
  startWriteBehind(): void {
    this.#isWriteBehind = true
    this.#disk.stopBlockingRetries?.()
  }

  /** For a disk that was declared failed: a write that returns later must not be acknowledged. */
  abandonWrites(error: Error): void {
    const files = Array.from(this.#files.entries(), ([, file]) => file)
    this.#appends.abandon(files, error)
  }

  get waitMs(): number {
    return this.#monitor.waitMs
  }

  settled(directory?: string): Promise<void> {
    return this.#queue.settled(directory)
  }

  inOrder(path: string, after?: string): void {
    if (after === undefined) this.#queue.waitForAll(path)
    else this.#queue.waitFor(path, after)
  }

  open(path: string, options: OpenOptions = {}): ServingFile {
    const file = this.#files.get(path) ?? this.#find(path, options)
    return new WriteBehindHandle(this, file)
  }

  #find(path: string, options: OpenOptions): WriteBehindFile {
    const exists = this.exists(path)
    if (options.create !== true && !exists) throw notFoundError('open', path)
    const isNew = this.#isWriteBehind && !exists
    const file = new WriteBehindFile(
      path,
      options.sizeBytes ?? (isNew ? 0 : () => this.#openSync(file).sizeBytes),
    )
    if (isNew) {
      this.#knownNames.created(path)
      const created = this.#pendingEntryChanges.created(path)
      file.created = this.#change('create', file, async () => {
        await this.#openAsync(file, path, { create: true })
        created()
        file.created = null
      })
    } else if (!this.#isWriteBehind && options.sizeBytes === undefined) {
      this.#descriptors.attach(file, this.#disk.open(path, options))
      if (!exists) this.#knownNames.created(path)
    }
    this.#files.set(path, file)
    return file
  }

  exists(path: string): boolean {
    return this.#isRootOrAncestor(path) ? this.#disk.exists(path) : this.#knownNames.has(path)
  }

  list(directory: string): readonly string[] {
    return this.#knownNames.list(directory)
  }

  /** Returns true for the root and its ancestors, which always exist. */
  #isRootOrAncestor(path: string): boolean {
    return path === this.#root || isBelow(this.#root, path)
  }

  #listOnDisk(directory: string): readonly string[] {
    return this.#pendingEntryChanges
      .possiblePaths(directory)
      .flatMap(diskPath => this.#disk.list(diskPath))
  }

  makeDirectory(directory: string): void {
    if (!this.#isWriteBehind) this.#disk.makeDirectory(directory)
    if (this.#isRootOrAncestor(directory) || this.exists(directory)) return undefined
    this.#knownNames.directoryCreated(directory)
    if (!this.#isWriteBehind) return undefined
    const created = this.#pendingEntryChanges.created(directory)
    void this.#run('make directory', [directory], async () => {
      await this.#disk.makeDirectoryAsync(directory)
      created()
    })
    return undefined
  }

  rename(from: string, to: string): void {
    let files: [string, WriteBehindFile][] = []
    const closeFiles = (): void => this.#descriptors.closeForRename([from, to], files)
    if (this.#isWriteBehind) {
      if (!this.exists(from)) throw notFoundError('rename', from)
      this.#knownNames.moved(from, to)
      const moved = this.#pendingEntryChanges.moved(from, to)
      void this.#run('rename', [from, to], async () => {
        const renamed = this.#disk.renameAsync(from, to, closeFiles)
        try {
          await (to.endsWith(deletedSuffix) ? renamed.catch(this.#tolerateMissing) : renamed)
        } catch (error) {
          // The log's marker files are empty. Recreate one that an operator has deleted, for
          // example while deleting old files by age.
          if (!isMarkerPath(to)) throw error
          this.#tolerateMissing(error)
          await this.#disk.writeFileAtomicAsync(to, emptyBytes)
        }
        moved()
      })
    } else {
      this.#disk.rename(from, to, closeFiles)
      this.#knownNames.moved(from, to)
    }
    this.#files.delete(to)
    files = this.#files.take(from)
    for (const [path, file] of files) {
      this.#releaseLane(file)
      file.path = to + path.slice(from.length)
      this.#files.set(file.path, file)
    }
  }

  /** An operator may already have removed a file that is due for deletion. */
  readonly #tolerateMissing = (error: unknown): void => {
    if (!(error instanceof ClusterError) || systemCodeOf(error) !== 'ENOENT') throw error
    this.#alreadyDeleted?.(error)
  }

  removeFile(path: string): void {
    if (this.#isWriteBehind) {
      if (!this.exists(path)) throw notFoundError('remove', path)
      this.#knownNames.removed(path)
      const removed = this.#pendingEntryChanges.removed(path)
      void this.#run('remove', [path], async () => {
        await this.#disk.removeFileAsync(path).catch(this.#tolerateMissing)
        removed()
      })
    } else {
      this.#disk.removeFile(path)
      this.#knownNames.removed(path)
    }
    this.#files.delete(path)
  }

  /**
   * Rejects if the directory cannot be removed. That does not count as a disk failure; the caller
   * decides what to do.
   */
  async removeDirectory(directory: string): Promise<void> {
    this.#knownNames.removed(directory)
    const removed = this.#pendingEntryChanges.removed(directory)
    this.#files.take(directory)
    let failure: unknown = null
    const remove = async (): Promise<void> => {
      await this.#disk.removeDirectory(directory).catch((error: unknown) => {
        failure = error
      })
      removed()
    }
    await this.#run('remove directory', [directory], remove, this.#descriptors.removals)
    if (failure === null) return
    this.#knownNames.created(directory)
    throw failure
  }

  readFile(path: string): Uint8Array {
    const file = this.#files.get(path)
    if (file === undefined) {
      if (!this.exists(path)) throw notFoundError('read', path)
      return this.#atCurrentPath(path, real => this.#disk.readFile(real))
    }
    return this.read(file, 0, file.sizeBytes)
  }

  runBlocking<T>(work: () => T): T {
    return this.#disk.runBlocking ? this.#disk.runBlocking(work) : work()
  }

  readFileAsync(path: string): Promise<Uint8Array> {
    return this.readRangeAsync(path, 0, Infinity)
  }

  async readRangeAsync(path: string, position: number, lengthBytes: number): Promise<Uint8Array> {
    if (!this.exists(path)) throw notFoundError('read', path)
    return this.#readInOrder('read', path, async () => {
      const file = await this.#disk.openAsync(path)
      try {
        return await file.readAsync(position, Math.min(lengthBytes, file.sizeBytes))
      } finally {
        file.close()
      }
    })
  }

  modifiedAtMsAsync(path: string): Promise<number | null> {
    return this.#readInOrder('look at', path, () => this.#disk.modifiedAtMsAsync(path))
  }

  /**
   * Reads a file in order with the changes to its directory. An error does not count as a disk
   * failure.
   */
  #readInOrder<T>(action: string, path: string, access: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      void this.#queue.run([this.#toQueueKey(path)], () =>
        this.#monitor.runChange(action, path, () =>
          this.#monitor.watch('read', path, access()).then(resolve, reject),
        ),
      )
    })
  }

  replaceFile(path: string, content: Uint8Array): void {
    if (!this.#isWriteBehind) this.#disk.writeFileAtomic(path, content)
    this.#knownNames.created(path)
    if (!this.#isWriteBehind) return undefined
    const file = new WriteBehindFile(path, 0)
    const created = this.#pendingEntryChanges.created(path)
    const range = { position: 0, parts: [], sizeBytes: 0, next: null }
    file.append(content, range)
    this.#files.set(path, file)
    void this.#change('replace', file, async () => {
      const closeFiles = (): void => this.#descriptors.closeForRename([path])
      await this.#disk.writeFileAtomicAsync(path, content, closeFiles)
      file.markWritten(range)
      created()
    })
    return undefined
  }

  queueDirectorySync(directory: string): void {
    if (this.#isWriteBehind) void this.syncDirectoryAsync(directory)
    else this.#disk.syncDirectory(directory)
  }

  syncDirectoryAsync(directory: string): Promise<void> {
    // The root's entries include all directories, whose changes are queued under other keys.
    if (directory === this.#root) this.#queue.waitForAll(directory)
    return this.#run(
      'sync directory',
      [directory],
      () => this.#disk.syncDirectoryAsync(directory),
      this.#descriptors.changes,
    )
  }

  pageCacheId(path: string): string | null {
    return this.#atCurrentPath(path, real => this.#disk.pageCacheId(real))
  }

  modifiedAtMs(path: string): number | null {
    return this.#atCurrentPath(path, real => this.#disk.modifiedAtMs(real))
  }

  async volume(): Promise<VolumeSize | null> {
    return this.#disk.volume()
  }

  append(file: WriteBehindFile, parts: readonly Uint8Array[]): void {
    if (!this.#isWriteBehind) {
      const real = this.#openSync(file)
      try {
        real.append(parts)
      } finally {
        file.sizeBytes = real.sizeBytes
      }
      return
    }
    file.lane ??= this.#queue.retain(this.#toQueueKey(file.path))
    this.#appends.append(file, file.lane, parts)
  }

  truncate(file: WriteBehindFile, sizeBytes: number): void {
    file.truncate(sizeBytes)
    if (this.#isWriteBehind) {
      // An index that is rebuilt because its file has vanished needs a new file.
      void this.#change('truncate', file, async path =>
        (await this.#openAsync(file, path, { create: sizeBytes === 0 })).truncateAsync(sizeBytes),
      )
    } else this.#openSync(file).truncate(sizeBytes)
  }

  /** Implements `preservePages` of `ServingFile.truncate`. */
  truncateByCopy(file: WriteBehindFile, sizeBytes: number): void {
    file.truncate(sizeBytes)
    const replace = async (path: string): Promise<void> => {
      const source = await this.#openAsync(file, path)
      const closeSource = (): void => this.#descriptors.close(file)
      if (await this.#copier?.replace(path, source, sizeBytes, closeSource)) closeSource()
      else await source.truncateAsync(sizeBytes)
    }
    void this.#change('truncate', file, replace, this.#descriptors.copies)
  }

  read(file: WriteBehindFile, position: number, lengthBytes: number): Uint8Array {
    const { end, writtenEnd } = computeReadRange(file, position, lengthBytes)
    if (position >= writtenEnd) return file.read(position, end - position)
    const fromFile = this.#openSync(file).read(position, writtenEnd - position)
    return writtenEnd === end ? fromFile : concat(fromFile, file.read(writtenEnd, end - writtenEnd))
  }

  async readAsync(
    file: WriteBehindFile,
    position: number,
    lengthBytes: number,
  ): Promise<Uint8Array> {
    const { end, writtenEnd } = computeReadRange(file, position, lengthBytes)
    if (position >= writtenEnd) return file.read(position, end - position)
    // Copy now, because these bytes may be written and then truncated before the read completes.
    const fromMemory = writtenEnd === end ? null : file.read(writtenEnd, end - writtenEnd)
    const fromFile = await this.#readFrom(file, real =>
      real.readAsync(position, writtenEnd - position),
    )
    return fromMemory === null ? fromFile : concat(fromFile, fromMemory)
  }

  async withDescriptor<T>(
    file: WriteBehindFile,
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T | null> {
    if (position + lengthBytes > file.writtenBytes) return null
    return this.#readFrom(
      file,
      async real => real.withDescriptor?.(position, lengthBytes, use) ?? null,
    )
  }

  async #readFrom<T>(file: WriteBehindFile, access: (real: AsyncFile) => Promise<T>): Promise<T> {
    file.useCount++
    try {
      const read = async (): Promise<T> => {
        // Open in queue order, because the name may refer to another file before or after a rename.
        const { path } = file
        if (this.#isDeleted(file)) throw notFoundError('read', path)
        const real =
          file.underlying ??
          (await this.#readInOrder('open', path, () => this.#openAsync(file, path)))
        return this.#monitor.watch('read', path, access(real))
      }
      return await this.#descriptors.reads.run(() => this.#descriptors.using(file, read))
    } finally {
      this.release(file)
    }
  }

  /** Waits for earlier changes, but does not delay later ones. */
  async sync(file: WriteBehindFile, onStart?: () => void): Promise<void> {
    const descriptors = this.#descriptors
    file.useCount++
    const round = this.#isWriteBehind ? this.#syncRounds?.join(file.unsyncedBytes) : null
    if (round) await round.start.promise
    const slot = descriptors.syncs.acquire()
    if (slot !== null) await slot
    descriptors.callStarted(file)
    try {
      // A task in the queue would keep later appends from joining the pending write.
      const earlier = this.#queue.lastDone(this.#toQueueKey(file.path))
      if (this.#isWriteBehind && earlier !== undefined) await earlier
      if (this.#isDeleted(file)) return
      // After a failure, the queue never completes the task, and so nothing is reported as durable.
      if (this.#isWriteBehind && (file.underlying === null || this.#monitor.hasFailed))
        await this.#change('open', file, async path => void (await this.#openAsync(file, path)))
      if (this.#isDeleted(file)) return
      const opened = this.#openSync(file)
      file.markSyncStarted()
      onStart?.()
      await this.#monitor.watch('sync', file.path, opened.sync())
    } finally {
      descriptors.callEnded(file)
      descriptors.syncs.release()
      if (round) this.#syncRounds?.leave(round)
      this.release(file)
    }
  }

  /** Later changes in the directory wait until the file is durable. */
  queueSync(file: WriteBehindFile): void {
    if (this.#isWriteBehind)
      void this.#change('sync', file, async path => (await this.#openAsync(file, path)).sync())
    else this.#openSync(file).syncNow()
  }

  release(file: WriteBehindFile): void {
    file.useCount--
    if (file.useCount > 0) return
    this.#descriptors.close(file)
    this.#releaseLane(file)
    if (this.#isLinked(file)) this.#files.delete(file.path)
  }

  #releaseLane(file: WriteBehindFile): void {
    if (file.lane !== null) this.#queue.release(file.lane)
    file.lane = null
  }

  /** Returns false if the file was removed, or another one has taken its name. */
  #isLinked(file: WriteBehindFile): boolean {
    return this.#files.get(file.path) === file
  }

  #isDeleted(file: WriteBehindFile): boolean {
    return file.underlying === null && !this.#isLinked(file)
  }

  /** Queues work on a file in the order of its directory. */
  #change(
    action: string,
    file: WriteBehindFile,
    work: (path: string) => Promise<void>,
    slots = this.#descriptors.changes,
  ): Promise<void> {
    file.useCount++
    const { path } = file
    // When the work starts, the file is still at this path on disk, even if a later rename is
    // pending.
    return this.#queue.run([this.#toQueueKey(path)], async () => {
      await this.#monitor.runChange(action, path, work, slots, file)
      this.release(file)
    })
  }

  #run(
    action: string,
    paths: readonly string[],
    work: () => Promise<void>,
    slots: Semaphore = this.#descriptors.entryChanges,
  ): Promise<void> {
    const keys = new Set(paths.flatMap(path => [path, this.#toQueueKey(path)]))
    return this.#queue.run([...keys], () =>
      this.#monitor.runChange(action, paths[0] ?? '', work, slots),
    )
  }

  #toQueueKey(path: string): string {
    const parent = parentOf(path)
    return parent === this.#root ? path : parent
  }

  #atCurrentPath<T>(path: string, access: (diskPath: string) => T): T {
    const diskPaths = this.#pendingEntryChanges.possiblePaths(path)
    for (const diskPath of diskPaths.slice(0, -1)) {
      try {
        return access(diskPath)
      } catch {
        // The rename has completed, so try the next path.
      }
    }
    return access(diskPaths.at(-1) ?? path)
  }

  #openSync(file: WriteBehindFile): AsyncFile {
    if (file.underlying !== null) return file.underlying
    const opened = this.#atCurrentPath(file.path, real => this.#disk.open(real))
    return this.#descriptors.attach(file, opened)
  }

  /** `path` is the file's current path on disk. */
  async #openAsync(file: WriteBehindFile, path: string, options?: OpenOptions): Promise<AsyncFile> {
    if (file.underlying !== null) return file.underlying
    // A header journal is optional, so its deletion by an operator must not fail the disk.
    const create = options?.create === true || isHeaderJournalPath(path)
    const opened = await this.#disk.openAsync(path, { ...options, create })
    // A read may have opened it meanwhile.
    if (file.underlying === null) return this.#descriptors.attach(file, opened)
    opened.close()
    return file.underlying
  }
}

const notFoundError = (action: string, path: string): ClusterError =>
  new ClusterError('DISK_FAILED', `${action} ${path}: no such file or directory`)
