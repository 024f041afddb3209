import * as fs from 'node:fs'
import { basename, dirname, isAbsolute, join } from 'node:path'
import { promisify } from 'node:util'
import { AssertionError, markOwned, totalLength } from '@trimaran/common'
import type {
  AsyncDisk,
  AsyncFile,
  GroupWriter,
  OpenOptions,
  VolumeSize,
  UseDescriptor,
} from '@trimaran/common'
import { currentBoot } from '@trimaran/runtime/platform/boot-id'
import { retryWhileBusy, retryWhileBusySync } from '@trimaran/runtime/platform/busy-files'
import type { SmallWrites, StagedFile } from './small-writes/small-writes.ts'
import type { BlockingFs } from './blocking-fs.ts'
import { diskError } from './disk-errors.ts'
import { syncDirectoryAsyncAt, syncDirectoryAt, syncHandle } from './sync-directory.ts'
import { measureVolume } from './volume-size.ts'

/** Linux's limit on the number of buffers in one writev (IOV_MAX). */
const partsPerWriteMax = 1024
/**
 * Smaller reads use Node's buffer pool. Larger ones get their own buffer, so that retaining one
 * retains nothing else.
 */
const pooledReadBytes = 1024

/**
 * Other users get no access even if the log directory itself is open to them. An operator can still
 * admit a group, such as that of a backup agent, by changing only the log directory.
 */
const [fileMode, directoryMode] = [0o640, 0o770]

const openFlags = (options: OpenOptions | undefined): number =>
  fs.constants.O_RDWR | (options?.create === true ? fs.constants.O_CREAT : 0)

/** These use plain file descriptors, because each call on a FileHandle costs twice as much. */
const fsAsync = {
  open: promisify(fs.open),
  fstat: promisify(fs.fstat),
  ftruncate: promisify(fs.ftruncate),
}

/**
 * Identifies the current mount of an ext4 or XFS volume. An unmounted volume loses its page cache,
 * and can return as a snapshot with the same inodes. Its sysfs entry is then created anew. A mount
 * ID would not do, because it also changes when a container restarts.
 */
function mountSuffix(dev: number): string {
  const link = `/sys/dev/block/${(dev >>> 8) & 0xfff}:${(dev & 0xff) | ((dev >>> 12) & 0xfff00)}`
  if (!fs.existsSync(link)) return ''
  const device = basename(fs.readlinkSync(link))
  const entry = ['ext4', 'xfs'].map(type => `/sys/fs/${type}/${device}`).find(fs.existsSync)
  return entry === undefined ? '' : ` ${fs.statSync(entry).ino}`
}

/**
 * The `statfs` types of ZFS, Btrfs, bcachefs, NFS, CIFS and SMB2. They can return to a snapshot
 * without a new mount or new inodes, so nothing shows that the writes of a killed process survive.
 */
const revertibleTypes = [0x2fc12fc1, 0x9123683e, 0xca451a4e, 0x6969, 0xff534d42, 0xfe534d42]

interface Io {
  readonly fs: BlockingFs
  readonly smallWrites: SmallWrites | undefined
  /** One promise for each closed file whose descriptor is still open, for example for an fsync. */
  readonly closing: Set<Promise<void>>
  retrySync: typeof retryWhileBusySync
}

/** The real file system, accessed through `node:fs`. Relative paths are below `root`. */
export class NodeDisk implements AsyncDisk {
  readonly #root: string
  readonly #io: Io

  /** Without `smallWrites`, every write uses the libuv thread pool. */
  constructor(root: string, smallWrites?: SmallWrites, blockingFs: BlockingFs = fs) {
    this.#root = root
    this.#io = {
      fs: blockingFs,
      closing: new Set(),
      retrySync: retryWhileBusySync,
      smallWrites,
    }
  }

  get groupWriter(): GroupWriter | undefined {
    return this.#io.smallWrites
  }

  open(path: string, options?: OpenOptions): AsyncFile {
    const absolutePath = this.#resolve(path)
    return withDiskErrors('open', absolutePath, () => {
      const fd = this.#io.retrySync(() =>
        this.#io.fs.openSync(absolutePath, openFlags(options), fileMode),
      )
      return new NodeDiskFile(path, absolutePath, fd, this.#io.fs.fstatSync(fd).size, this.#io)
    })
  }

  openAsync(path: string, options?: OpenOptions): Promise<AsyncFile> {
    const absolutePath = this.#resolve(path)
    return withDiskErrorsAsync('open', absolutePath, async () => {
      const fd = await retryWhileBusy(() =>
        fsAsync.open(absolutePath, openFlags(options), fileMode),
      )
      return new NodeDiskFile(path, absolutePath, fd, (await fsAsync.fstat(fd)).size, this.#io)
    })
  }

  makeDirectoryAsync(directory: string): Promise<void> {
    const absolutePath = this.#resolve(directory)
    return withDiskErrorsAsync('make directory', absolutePath, async () => {
      await fs.promises.mkdir(absolutePath, { recursive: true, mode: directoryMode })
    })
  }

  renameAsync(from: string, to: string, closeFiles?: () => void): Promise<void> {
    const absolutePath = this.#resolve(from)
    return withDiskErrorsAsync('rename', absolutePath, () =>
      this.#whenClosed(() => fs.promises.rename(absolutePath, this.#resolve(to)), closeFiles),
    )
  }

  removeFileAsync(path: string): Promise<void> {
    const absolutePath = this.#resolve(path)
    return withDiskErrorsAsync('remove', absolutePath, () =>
      this.#whenClosed(() => fs.promises.unlink(absolutePath)),
    )
  }

  writeFileAtomicAsync(path: string, content: Uint8Array, closeFiles?: () => void): Promise<void> {
    const absolutePath = this.#resolve(path)
    return withDiskErrorsAsync('write', absolutePath, async () => {
      const temporary = `${absolutePath}.tmp`
      const handle = await retryWhileBusy(() => fs.promises.open(temporary, 'w', fileMode))
      try {
        await handle.writeFile(content)
        await syncHandle(handle)
      } finally {
        await handle.close()
      }
      await this.#whenClosed(() => fs.promises.rename(temporary, absolutePath), closeFiles)
      await syncDirectoryAsyncAt(dirname(absolutePath))
    })
  }

  stopBlockingRetries(): void {
    this.#io.retrySync = attempt => attempt()
  }

  exists(path: string): boolean {
    const absolutePath = this.#resolve(path)
    return withDiskErrors('stat', absolutePath, () => this.#io.fs.existsSync(absolutePath))
  }

  list(directory: string): readonly string[] {
    const absolutePath = this.#resolve(directory)
    try {
      return this.#io.fs.readdirSync(absolutePath).sort()
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ENOENT' || code === 'ENOTDIR') return []
      throw diskError('list', absolutePath, error)
    }
  }

  makeDirectory(directory: string): void {
    const absolutePath = this.#resolve(directory)
    withDiskErrors('make directory', absolutePath, () =>
      this.#io.fs.mkdirSync(absolutePath, { recursive: true, mode: directoryMode }),
    )
  }

  rename(from: string, to: string, closeFiles?: () => void): void {
    const absolutePath = this.#resolve(from)
    withDiskErrors('rename', absolutePath, () =>
      this.#io.retrySync(() => this.#io.fs.renameSync(absolutePath, this.#resolve(to)), closeFiles),
    )
  }

  removeFile(path: string): void {
    const absolutePath = this.#resolve(path)
    withDiskErrors('remove', absolutePath, () =>
      this.#io.retrySync(() => this.#io.fs.unlinkSync(absolutePath)),
    )
  }

  async removeDirectory(directory: string): Promise<void> {
    const absolutePath = this.#resolve(directory)
    try {
      await this.#whenClosed(() => fs.promises.rm(absolutePath, { recursive: true, force: true }))
    } catch (error) {
      throw diskError('remove directory', absolutePath, error)
    }
  }

  readFile(path: string): Uint8Array {
    const absolutePath = this.#resolve(path)
    return withDiskErrors('read', absolutePath, () =>
      this.#io.retrySync(() => this.#io.fs.readFileSync(absolutePath)),
    )
  }

  readFileAsync(path: string): Promise<Uint8Array> {
    const absolutePath = this.#resolve(path)
    return withDiskErrorsAsync('read', absolutePath, () =>
      retryWhileBusy(() => fs.promises.readFile(absolutePath)),
    )
  }

  writeFileAtomic(path: string, content: Uint8Array): void {
    const absolutePath = this.#resolve(path)
    withDiskErrors('write', absolutePath, () => {
      const temporary = `${absolutePath}.tmp`
      const fd = this.#io.fs.openSync(temporary, 'w', fileMode)
      try {
        writeAll(this.#io.fs, fd, [content], 0)
        this.#io.fs.fsyncSync(fd)
      } finally {
        this.#io.fs.closeSync(fd)
      }
      this.#io.retrySync(() => this.#io.fs.renameSync(temporary, absolutePath))
      syncDirectoryAt(dirname(absolutePath), this.#io.fs)
    })
  }

  syncDirectory(directory: string): void {
    const absolutePath = this.#resolve(directory)
    withDiskErrors('sync directory', absolutePath, () => syncDirectoryAt(absolutePath, this.#io.fs))
  }

  syncDirectoryAsync(directory: string): Promise<void> {
    const absolutePath = this.#resolve(directory)
    return withDiskErrorsAsync('sync directory', absolutePath, () =>
      syncDirectoryAsyncAt(absolutePath),
    )
  }

  /**
   * Identifies the kernel boot and the file. A copy may reuse the file's inode number, but not its
   * birth time.
   */
  pageCacheId(path: string): string | null {
    const boot = currentBoot()
    if (boot === null) return null
    const absolutePath = this.#resolve(path)
    return withDiskErrors('stat', absolutePath, () => {
      if (revertibleTypes.includes(this.#io.fs.statfsSync(absolutePath).type >>> 0)) return null
      const { dev, ino, birthtimeMs } = this.#io.fs.statSync(absolutePath)
      if (boot.device !== undefined && boot.device !== dev) return null
      return `${boot.id} ${dev} ${ino} ${birthtimeMs}${mountSuffix(dev)}`
    })
  }

  volume(): Promise<VolumeSize | null> {
    return measureVolume(this.#root).catch(() => null)
  }

  modifiedAtMs(path: string): number {
    const absolutePath = this.#resolve(path)
    return withDiskErrors('stat', absolutePath, () => this.#io.fs.statSync(absolutePath)).mtimeMs
  }

  async modifiedAtMsAsync(path: string): Promise<number> {
    const absolutePath = this.#resolve(path)
    return (await withDiskErrorsAsync('stat', absolutePath, () => fs.promises.stat(absolutePath)))
      .mtimeMs
  }

  /** Retries a call that open files can obstruct. Waits for this disk's own without a timeout. */
  #whenClosed(call: () => Promise<void>, closeFiles?: () => void): Promise<void> {
    return retryWhileBusy(call, () => {
      closeFiles?.()
      return Promise.all(this.#io.closing)
    })
  }

  #resolve(path: string): string {
    return isAbsolute(path) ? path : join(this.#root, path)
  }
}

class NodeDiskFile implements AsyncFile, StagedFile {
  readonly path: string
  readonly absolutePath: string
  readonly #fd: number
  readonly #io: Io
  #sizeBytes: number
  /**
   * Operations in flight. The descriptor must stay open for them, or another file could reuse its
   * number.
   */
  #operationsInFlight = 0
  #closed = false
  #onReleased: (() => void) | null = null

  constructor(path: string, absolutePath: string, fd: number, sizeBytes: number, io: Io) {
    this.#io = io
    this.path = path
    this.absolutePath = absolutePath
    this.#fd = fd
    this.#sizeBytes = sizeBytes
  }

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  append(parts: readonly Uint8Array[]): void {
    this.#assertOpen()
    try {
      this.#sizeBytes += writeAll(this.#io.fs, this.#fd, parts, this.#sizeBytes)
    } catch (error) {
      // What was written remains as a torn tail, and the size must include it.
      this.#sizeBytes = fileSizeOrDefault(this.#io.fs, this.#fd, this.#sizeBytes)
      throw diskError('append to', this.absolutePath, error)
    }
  }

  read(position: number, lengthBytes: number): Uint8Array {
    this.#assertOpen()
    const sizeToRead = Math.max(0, Math.min(lengthBytes, this.#sizeBytes - position))
    const buffer =
      sizeToRead < pooledReadBytes
        ? Buffer.allocUnsafe(sizeToRead)
        : Buffer.allocUnsafeSlow(sizeToRead)
    return withDiskErrors('read', this.absolutePath, () => {
      let readBytes = 0
      while (readBytes < sizeToRead) {
        const count = this.#io.fs.readSync(
          this.#fd,
          buffer,
          readBytes,
          sizeToRead - readBytes,
          position + readBytes,
        )
        if (count === 0) break
        readBytes += count
      }
      return markOwned(readBytes === sizeToRead ? buffer : buffer.subarray(0, readBytes))
    })
  }

  readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    this.#assertOpen()
    const sizeToRead = Math.max(0, Math.min(lengthBytes, this.#sizeBytes - position))
    const buffer = Buffer.allocUnsafeSlow(sizeToRead)
    this.#operationsInFlight++
    return new Promise((resolve, reject) => {
      const readRemaining = (readBytes: number): void => {
        fs.read(
          this.#fd,
          buffer,
          readBytes,
          sizeToRead - readBytes,
          position + readBytes,
          (error, count) => {
            if (error === null && count > 0 && readBytes + count < sizeToRead) {
              readRemaining(readBytes + count)
              return
            }
            this.#operationEnded()
            if (error === null) resolve(markOwned(buffer.subarray(0, readBytes + count)))
            else reject(diskError('read', this.absolutePath, error))
          },
        )
      }
      readRemaining(0)
    })
  }

  get descriptor(): number | null {
    return this.#closed ? null : this.#fd
  }

  async withDescriptor<T>(
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T> {
    this.#assertOpen()
    this.#operationsInFlight++
    try {
      return await use({ fd: this.#fd, position, lengthBytes })
    } finally {
      this.#operationEnded()
    }
  }

  /** Allocates only one promise, because it is called thousands of times a second. */
  appendAsync(parts: readonly Uint8Array[]): Promise<void> {
    this.#assertOpen()
    this.#operationsInFlight++
    return new Promise((resolve, reject) => {
      const writeRemaining = (pending: readonly Uint8Array[]): void => {
        const batch =
          pending.length > partsPerWriteMax ? pending.slice(0, partsPerWriteMax) : pending
        const sizeBytes = totalLength(batch)
        this.#io.smallWrites?.onPoolWriteStarted(sizeBytes)
        fs.writev(this.#fd, batch, this.#sizeBytes, (error, written) => {
          this.#io.smallWrites?.onPoolWriteEnded(sizeBytes)
          if (error === null) {
            this.#sizeBytes += written
            const left = remainingParts(pending, written)
            if (left.length > 0) {
              writeRemaining(left)
              return
            }
          }
          // What was written remains as a torn tail, and the size must include it. The node is
          // about to stop.
          else this.#sizeBytes = fileSizeOrDefault(this.#io.fs, this.#fd, this.#sizeBytes)
          this.#operationEnded()
          if (error === null) resolve()
          else reject(diskError('append to', this.absolutePath, error))
        })
      }
      writeRemaining(parts)
    })
  }

  stageAppend(parts: readonly Uint8Array[]): boolean {
    this.#assertOpen()
    if (!this.#io.smallWrites?.stage(this, this.#fd, this.#sizeBytes, parts)) return false
    this.#operationsInFlight++
    return true
  }

  onStagedAppendEnded(sizeBytes: number): void {
    this.#sizeBytes += sizeBytes
    this.#operationEnded()
  }

  truncateAsync(sizeBytes: number): Promise<void> {
    return this.#trackOperation('truncate', async () => {
      await retryWhileBusy(() => fsAsync.ftruncate(this.#fd, sizeBytes))
      this.#sizeBytes = sizeBytes
    })
  }

  async #trackOperation(operation: string, work: () => Promise<void>): Promise<void> {
    this.#assertOpen()
    this.#operationsInFlight++
    try {
      await withDiskErrorsAsync(operation, this.absolutePath, work)
    } finally {
      this.#operationEnded()
    }
  }

  truncate(sizeBytes: number): void {
    this.#assertOpen()
    withDiskErrors('truncate', this.absolutePath, () =>
      this.#io.retrySync(() => this.#io.fs.ftruncateSync(this.#fd, sizeBytes)),
    )
    this.#sizeBytes = sizeBytes
  }

  sync(): Promise<void> {
    this.#assertOpen()
    this.#operationsInFlight++
    return new Promise((resolve, reject) => {
      fs.fdatasync(this.#fd, error => {
        this.#operationEnded()
        if (error === null) resolve()
        else reject(diskError('sync', this.absolutePath, error))
      })
    })
  }

  syncNow(): void {
    this.#assertOpen()
    withDiskErrors('sync', this.absolutePath, () => this.#io.fs.fdatasyncSync(this.#fd))
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#io.closing.add(promise)
    this.#onReleased = () => {
      this.#io.closing.delete(promise)
      resolve()
    }
    if (this.#operationsInFlight === 0) this.#release()
  }

  #operationEnded(): void {
    this.#operationsInFlight--
    if (this.#closed && this.#operationsInFlight === 0) this.#release()
  }

  /**
   * Closes asynchronously, because closing a deleted file frees its blocks. The result is ignored,
   * because fsync reports failed writes.
   */
  #release(): void {
    fs.close(this.#fd, () => this.#onReleased?.())
  }

  #assertOpen(): void {
    if (this.#closed) throw new AssertionError(`${this.path} is used after it was closed`)
  }
}

/** Retries short writes until everything is written. Returns the number of bytes. */
function writeAll(
  calls: BlockingFs,
  fd: number,
  parts: readonly Uint8Array[],
  position: number,
): number {
  let pending = parts
  let written = 0
  while (pending.length > 0) {
    const count = calls.writevSync(fd, pending.slice(0, partsPerWriteMax), position + written)
    written += count
    pending = remainingParts(pending, count)
  }
  return written
}

/** Returns what remains of the parts after the first `written` bytes. */
function remainingParts(parts: readonly Uint8Array[], written: number): readonly Uint8Array[] {
  let count = written
  let done = 0
  while (done < parts.length && count >= (parts[done] as Uint8Array).length) {
    count -= (parts[done] as Uint8Array).length
    done++
  }
  if (count === 0) return parts.slice(done)
  return [(parts[done] as Uint8Array).subarray(count), ...parts.slice(done + 1)]
}

function fileSizeOrDefault(calls: BlockingFs, fd: number, defaultSize: number): number {
  try {
    return calls.fstatSync(fd).size
  } catch {
    return defaultSize
  }
}

async function withDiskErrorsAsync<T>(
  operation: string,
  path: string,
  action: () => Promise<T>,
): Promise<T> {
  try {
    return await action()
  } catch (error) {
    throw diskError(operation, path, error)
  }
}

function withDiskErrors<T>(operation: string, path: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    throw diskError(operation, path, error)
  }
}
