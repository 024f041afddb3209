import {
  assert,
  ClusterError,
  type ClusterErrorCode,
  type AsyncDisk,
  type AsyncFile,
  type Random,
  type VolumeSize,
} from '@trimaran/common'
import { incarnationFileName } from '../directory/file-names.ts'
import { SimFile } from './sim-file.ts'
import { SimGroupWriter } from './sim-group-writer.ts'
import { type CrashMode, SimDirectory, SimInode } from './sim-inode.ts'

export type DiskOperation =
  | 'open'
  | 'append'
  | 'read'
  | 'truncate'
  | 'sync'
  | 'rename'
  | 'remove'
  | 'makeDirectory'
  | 'writeFileAtomic'
  | 'syncDirectory'

export interface SimDiskOptions {
  readonly random: Random
  /** Schedules the completion of a sync. The default is a microtask. */
  readonly afterSync?: (complete: () => void) => void
  /** Schedules the completion of a read. The default is `afterSync`. */
  readonly afterRead?: (complete: () => void) => void
  /** Schedules the completion of any other asynchronous operation. */
  readonly afterWork?: (complete: () => void) => void
  /** Schedules the submission of a group write. Without it, appends are not grouped. */
  readonly afterIteration?: ((submit: () => void) => void) | undefined
}

/** Operations that can block in the kernel indefinitely. */
const blockingOperations: ReadonlySet<DiskOperation> = new Set<DiskOperation>([
  'open',
  'read',
  'append',
  'truncate',
  'rename',
  'remove',
  'makeDirectory',
  'writeFileAtomic',
  'syncDirectory',
])

interface NameOperation {
  readonly directories: readonly SimDirectory[]
  readonly apply: () => void
}

/** A deterministic in-memory disk that loses unsynced data in a crash, like a real one. */
export class SimDisk implements AsyncDisk {
  readonly groupWriter: SimGroupWriter | undefined
  readonly #random: Random
  readonly #afterSync: (complete: () => void) => void
  readonly #afterWork: (complete: () => void) => void
  /** @internal */
  readonly afterRead: (complete: () => void) => void
  #root = new SimDirectory()
  /** Directory operations that are not durable yet, in order. */
  #nameOperations: NameOperation[] = []
  /** Total capacity. A write that does not fit is partially applied and fails with DISK_FULL. */
  capacityBytes: number = Infinity
  /** Space on the volume used by other programs. */
  externallyUsedBytes = 0
  /** Simulates a case-insensitive file system, the default on macOS and Windows. */
  ignoresCase = false
  /**
   * Fault injection hook, called before every operation. Returning a code fails the operation, and
   * throwing simulates a process crash.
   */
  fault: (operation: DiskOperation, path: string) => ClusterErrorCode | null = () => null
  /** Counts the processes that have used the disk. Handles of earlier ones are invalid. */
  #incarnation = 0
  /**
   * Set by the first asynchronous call. From then on the process is serving clients and must not
   * block on the disk.
   */
  #isServing = false
  #isOffEventLoop = false
  #hasFailed = false
  #wasFull = false
  /** Incremented whenever written data may have been lost. */
  #dataLossCount = 0
  readonly #readErrors = new Map<SimInode, string>()

  constructor(options: SimDiskOptions) {
    this.#random = options.random
    const soon = (complete: () => void): void => void Promise.resolve().then(complete)
    this.#afterSync = options.afterSync ?? soon
    this.afterRead = options.afterRead ?? this.#afterSync
    this.#afterWork = options.afterWork ?? soon
    this.groupWriter =
      options.afterIteration && new SimGroupWriter(this, options.random, options.afterIteration)
  }

  get incarnation(): number {
    return this.#incarnation
  }

  open(path: string, options: { readonly create?: boolean } = {}): AsyncFile {
    this.check('open', path)
    const found = this.#find(path)
    if (found instanceof SimInode) return new SimFile(this, path, found)
    if (found !== undefined) throw diskFailure('open', path, 'is a directory')
    if (options.create !== true) throw diskFailure('open', path, 'not there', 'ENOENT')
    const inode = new SimInode()
    this.#put(path, inode)
    return new SimFile(this, path, inode)
  }

  openAsync(path: string, options?: { readonly create?: boolean }): Promise<AsyncFile> {
    return this.runAsync(() => this.open(path, options))
  }

  makeDirectoryAsync(directory: string): Promise<void> {
    return this.runAsync(() => this.makeDirectory(directory))
  }

  renameAsync(from: string, to: string): Promise<void> {
    return this.runAsync(() => this.rename(from, to))
  }

  removeFileAsync(path: string): Promise<void> {
    return this.runAsync(() => this.removeFile(path))
  }

  writeFileAtomicAsync(path: string, content: Uint8Array): Promise<void> {
    return this.runAsync(() => this.writeFileAtomic(path, content))
  }

  /**
   * @internal Randomly applies the work before or after the delay, because an operation in flight
   * when a process dies may or may not have reached the disk.
   */
  async runAsync<T>(work: () => T): Promise<T> {
    const incarnation = this.#incarnation
    this.#isServing = true
    const isDoneFirst = this.#random.between(0, 1) === 1
    const early = isDoneFirst ? { result: this.offEventLoop(work) } : null
    await new Promise<void>(resolve => this.#afterWork(resolve))
    // A process that died meanwhile never gets the result.
    if (this.#incarnation !== incarnation) return new Promise(() => undefined)
    return early === null ? this.offEventLoop(work) : early.result
  }

  /**
   * Runs work that is allowed to block on the disk, such as that of another thread or an invariant
   * checker.
   */
  offEventLoop<T>(work: () => T): T {
    const before = this.#isOffEventLoop
    this.#isOffEventLoop = true
    try {
      return work()
    } finally {
      this.#isOffEventLoop = before
    }
  }

  readonly runBlocking = <T>(work: () => T): T => this.offEventLoop(work)

  exists(path: string): boolean {
    return this.#find(path) !== undefined
  }

  list(directory: string): readonly string[] {
    const found = this.#find(directory)
    return found instanceof SimDirectory ? [...found.entries.keys()].sort() : []
  }

  makeDirectory(directory: string): void {
    this.check('makeDirectory', directory)
    let current = this.#root
    for (const name of splitPath(directory)) {
      let next = current.entries.get(this.#storedName(current, name))
      if (next === undefined) {
        next = new SimDirectory()
        this.#link(current, name, next)
      }
      if (next instanceof SimInode) throw diskFailure('makeDirectory', directory, 'not a directory')
      current = next
    }
  }

  rename(from: string, to: string): void {
    this.check('rename', from)
    const source = this.#parent(from)
    const target = this.#parent(to)
    const fromName = this.#storedName(source, baseName(from))
    const toName = this.#storedName(target, baseName(to))
    const node = source.entries.get(fromName)
    if (node === undefined) throw diskFailure('rename', from, 'not there', 'ENOENT')
    const change = (side: 'entries' | 'durable'): void => {
      source[side].delete(fromName)
      target[side].set(toName, node)
    }
    change('entries')
    this.#nameOperations.push({ directories: [source, target], apply: () => change('durable') })
  }

  removeFile(path: string): void {
    this.check('remove', path)
    const parent = this.#parent(path)
    if (!(this.#find(path) instanceof SimInode)) {
      throw diskFailure('remove', path, 'no file', 'ENOENT')
    }
    this.#unlink(parent, baseName(path))
  }

  async removeDirectory(directory: string): Promise<void> {
    this.offEventLoop(() => this.check('remove', directory))
    if (!(this.#find(directory) instanceof SimDirectory)) return
    this.#unlink(this.#parent(directory), baseName(directory))
  }

  readFile(path: string): Uint8Array {
    this.check('read', path)
    return this.#file(path).cache.slice()
  }

  async readFileAsync(path: string): Promise<Uint8Array> {
    return this.offEventLoop(() => this.readFile(path))
  }

  writeFileAtomic(path: string, content: Uint8Array): void {
    this.check('writeFileAtomic', path)
    if (content.length > this.#freeBytes()) throw this.#full(path)
    const inode = new SimInode()
    inode.replace(content)
    const parent = this.#parent(path)
    this.#link(parent, baseName(path), inode)
    this.#persistNameOperations(parent)
  }

  syncDirectory(directory: string): void {
    this.check('syncDirectory', directory)
    const found = this.#find(directory)
    if (!(found instanceof SimDirectory))
      throw diskFailure('syncDirectory', directory, 'no directory')
    this.#persistNameOperations(found)
  }

  async syncDirectoryAsync(directory: string): Promise<void> {
    const found = this.#find(directory)
    if (!(found instanceof SimDirectory))
      throw diskFailure('syncDirectory', directory, 'no directory')
    const incarnation = this.#incarnation
    const covered = new Set(this.#nameOperations.filter(each => each.directories.includes(found)))
    await new Promise<void>(resolve => this.#afterSync(resolve))
    if (this.#incarnation !== incarnation) return new Promise(() => undefined)
    this.offEventLoop(() => this.check('syncDirectory', directory))
    this.#persistNameOperations(found, covered)
    return undefined
  }

  pageCacheId(_path: string): string {
    return String(this.#dataLossCount)
  }

  modifiedAtMs(_path: string): number | null {
    return null
  }

  async modifiedAtMsAsync(path: string): Promise<number | null> {
    if (!this.exists(path)) throw diskFailure('stat', path, 'no file', 'ENOENT')
    return this.modifiedAtMs(path)
  }

  get usedBytes(): number {
    return this.#root.sizeBytes
  }

  async volume(): Promise<VolumeSize | null> {
    const totalBytes = this.capacityBytes
    return totalBytes === Infinity ? null : { totalBytes, usableBytes: this.#freeBytes() }
  }

  #startIncarnation(): void {
    this.#incarnation++
    this.#isServing = false
    this.#hasFailed = this.#wasFull = false
  }

  /** Simulates a crash. `mode` determines which unsynced data survives. */
  crash(mode: CrashMode): void {
    this.#startIncarnation()
    if (mode === 'process') return
    this.#dataLossCount++
    const { length } = this.#nameOperations
    const survivingCount = mode === 'lose-all' ? 0 : this.#random.between(0, length)
    for (const operation of this.#nameOperations.slice(0, survivingCount)) operation.apply()
    this.#nameOperations = []
    this.#root.crash(mode, this.#random, new Set())
  }

  wipe(): void {
    this.#startIncarnation()
    this.#dataLossCount++
    this.#root = new SimDirectory()
    this.#nameOperations = []
  }

  restore(copy: SimDisk): void {
    this.#startIncarnation()
    this.#dataLossCount++
    this.#root = copy.#root.clone()
    this.#nameOperations = []
  }

  /**
   * Makes everything durable, even what a failed fsync left in the page cache only. No process may
   * use the disk.
   */
  writeBack(): void {
    this.#root = this.#root.clone()
    this.#nameOperations = []
  }

  /** Modifies a file externally, both in the page cache and on the device. */
  corruptFile(path: string, change: (content: Uint8Array) => Uint8Array): void {
    const inode = this.#file(path)
    inode.replace(change(inode.cache.slice()))
  }

  flipBit(path: string, bit: number): void {
    this.corruptFile(path, content => {
      content[bit >>> 3] = (content[bit >>> 3] ?? 0) ^ (1 << (bit & 7))
      return content
    })
  }

  /** Makes asynchronous reads of a file fail with a system error code. */
  failReads(path: string, code: string): void {
    this.#readErrors.set(this.#file(path), code)
  }

  endReadErrors(onlyCode?: string): void {
    for (const [inode, code] of this.#readErrors)
      if (code === (onlyCode ?? code)) this.#readErrors.delete(inode)
  }

  /** Throws the error that `failReads` has set for the file, if any. */
  checkReadable(path: string, inode: SimInode = this.#file(path)): void {
    const code = this.#readErrors.get(inode)
    if (code !== undefined) throw diskFailure('read', path, code, code)
  }

  content(path: string, side: 'cache' | 'durable' = 'cache'): Uint8Array {
    return this.#file(path)[side].slice()
  }

  /**
   * Returns an independent copy of everything that is visible now, as if it had always been
   * durable.
   */
  clone(random: Random = this.#random): SimDisk {
    const copy = new SimDisk({
      random,
      afterSync: this.#afterSync,
      afterWork: this.#afterWork,
    })
    copy.#root = this.#root.clone()
    return copy
  }

  /** @internal */
  check(operation: DiskOperation, path: string): void {
    if (blockingOperations.has(operation)) this.assertMayBlock(operation, path)
    const code = this.fault(operation, path)
    this.#hasFailed ||= code !== null
    if (code !== null) throw new ClusterError(code, `${operation} ${path}: simulated`)
  }

  #full(path: string): ClusterError {
    this.#wasFull = true
    return full(path)
  }

  /**
   * @internal Asserts that a process serving clients does not make this blocking call on the event
   * loop.
   */
  assertMayBlock(operation: DiskOperation, path: string): void {
    // A stopping node abandons writes that are waiting for disk space, and removes the incarnation
    // marker as after any failed write.
    const isMarkerRemoval =
      this.#wasFull && operation === 'remove' && path.endsWith(incarnationFileName)
    const isHarmless =
      this.#isOffEventLoop || !this.#isServing || this.#hasFailed || isMarkerRemoval
    assert(isHarmless, `${operation} ${path} blocks the event loop`)
  }

  /** @internal */
  append(inode: SimInode, path: string, data: Uint8Array): void {
    const freeBytes = this.#freeBytes()
    inode.write(data.length > freeBytes ? data.slice(0, freeBytes) : data)
    if (data.length > freeBytes) throw this.#full(path)
  }

  /**
   * @internal Injects a sync failure. As in Linux, the failed pages are marked clean, so the next
   * sync succeeds without writing them.
   */
  failSync(inode: SimInode, path: string): void {
    try {
      this.check('sync', path)
    } catch (error) {
      // Any other error simulates a process crash, which leaves the pages dirty.
      if (error instanceof ClusterError) inode.forgetPending()
      throw error
    }
  }

  /** @internal */
  afterSync(complete: () => void): void {
    this.#afterSync(complete)
  }

  #freeBytes(): number {
    return this.capacityBytes === Infinity
      ? Infinity
      : Math.max(0, this.capacityBytes - this.externallyUsedBytes - this.#root.sizeBytes)
  }

  #persistNameOperations(directory: SimDirectory, covered?: ReadonlySet<NameOperation>): void {
    const left: NameOperation[] = []
    for (const operation of this.#nameOperations) {
      const isInDirectory = operation.directories.includes(directory)
      if (isInDirectory && (covered?.has(operation) ?? true)) operation.apply()
      else left.push(operation)
    }
    this.#nameOperations = left
  }

  #put(path: string, node: SimInode): void {
    this.#link(this.#parent(path), baseName(path), node)
  }

  /** Returns the name in the letter case that the directory stores. */
  #storedName(directory: SimDirectory, name: string): string {
    if (!this.ignoresCase || directory.entries.has(name)) return name
    return (
      [...directory.entries.keys()].find(each => each.toLowerCase() === name.toLowerCase()) ?? name
    )
  }

  #link(parent: SimDirectory, requested: string, node: SimDirectory | SimInode): void {
    const name = this.#storedName(parent, requested)
    parent.entries.set(name, node)
    this.#nameOperations.push({
      directories: [parent],
      apply: () => parent.durable.set(name, node),
    })
  }

  #unlink(parent: SimDirectory, requested: string): void {
    const name = this.#storedName(parent, requested)
    parent.entries.delete(name)
    this.#nameOperations.push({ directories: [parent], apply: () => parent.durable.delete(name) })
  }

  #find(path: string): SimDirectory | SimInode | undefined {
    const parts = splitPath(path)
    return this.#walk(parts, parts.length)
  }

  #walk(parts: readonly string[], depth: number): SimDirectory | SimInode | undefined {
    let current: SimDirectory | SimInode | undefined = this.#root
    for (let step = 0; step < depth; step++) {
      if (!(current instanceof SimDirectory)) return undefined
      current = current.entries.get(this.#storedName(current, parts[step] as string))
    }
    return current
  }

  #file(path: string): SimInode {
    const found = this.#find(path)
    if (!(found instanceof SimInode)) throw diskFailure('read', path, 'no file')
    return found
  }

  #parent(path: string): SimDirectory {
    const found = this.#walk(splitPath(path), splitPath(path).length - 1)
    if (!(found instanceof SimDirectory)) throw diskFailure('open', path, 'no such directory')
    return found
  }
}

/** Caches split paths, because simulated nodes use the same few repeatedly. */
const pathCache = new Map<string, readonly string[]>()
const pathCacheMax = 10_000

function splitPath(path: string): readonly string[] {
  let parts = pathCache.get(path)
  if (parts === undefined) {
    if (pathCache.size >= pathCacheMax) pathCache.clear()
    parts = path.split('/').filter(part => part !== '' && part !== '.')
    pathCache.set(path, parts)
  }
  return parts
}

function baseName(path: string): string {
  return splitPath(path).at(-1) ?? ''
}

function diskFailure(operation: string, path: string, reason: string, code?: string): ClusterError {
  return new ClusterError('DISK_FAILED', `${operation} ${path}: ${reason}`, { cause: { code } })
}

function full(path: string): ClusterError {
  return new ClusterError('DISK_FULL', `${path}: no space left`)
}
