import * as fs from 'node:fs'
import { statfs } from 'node:fs/promises'
import { dirname, isAbsolute, join } from 'node:path'
import { promisify } from 'node:util'
import { assert, markOwned, totalLength } from '@trimaran/common'
import type { AsyncDisk, AsyncFile, OpenOptions, VolumeSize } from '@trimaran/common'
import type { SmallWrites } from './small-writes/small-writes.ts'
import { type Write, writeInPool } from './small-writes/write-thread.ts'
import { diskError } from './disk-errors.ts'
import { syncDirectoryAsyncAt, syncDirectoryAt, syncHandle } from './sync-directory.ts'

/** Linux's limit on the number of buffers in one writev (IOV_MAX). */
const partsPerWriteMax = 1024
/**
 * Smaller reads use Node's buffer pool. Larger ones get their own buffer, so that retaining one
 * retains nothing else.
 */
const pooledReadBytes = 1024

const fileMode = 0o644

const openFlags = (options: OpenOptions | undefined): number =>
  fs.constants.O_RDWR | (options?.create === true ? fs.constants.O_CREAT : 0)

/** These use plain file descriptors, because each call on a FileHandle costs twice as much. */
const later = {
  open: promisify(fs.open),
  fstat: promisify(fs.fstat),
  ftruncate: promisify(fs.ftruncate),
}

/** Returns Linux's boot ID, which a container shares with its host; null on other systems. */
function currentBootId(): string | null {
  try {
    return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    return null
  }
}

export class NodeDisk implements AsyncDisk {
  readonly #root: string
  readonly #write: (write: Write) => void

  /** Without `smallWrites`, every write uses the libuv thread pool. */
  constructor(root: string, smallWrites?: SmallWrites) {
    this.#root = root
    this.#write = smallWrites === undefined ? writeInPool : write => smallWrites.write(write)
  }

  open(path: string, options?: OpenOptions): AsyncFile {
    const full = this.#resolve(path)
    return attempt('open', full, () => {
      const fd = fs.openSync(full, openFlags(options), fileMode)
      return new NodeDiskFile(path, full, fd, fs.fstatSync(fd).size, this.#write)
    })
  }

  openAsync(path: string, options?: OpenOptions): Promise<AsyncFile> {
    const full = this.#resolve(path)
    return attemptAsync('open', full, async () => {
      const fd = await later.open(full, openFlags(options), fileMode)
      return new NodeDiskFile(path, full, fd, (await later.fstat(fd)).size, this.#write)
    })
  }

  makeDirectoryAsync(directory: string): Promise<void> {
    const full = this.#resolve(directory)
    return attemptAsync('make directory', full, async () => {
      await fs.promises.mkdir(full, { recursive: true })
    })
  }

  renameAsync(from: string, to: string): Promise<void> {
    const full = this.#resolve(from)
    return attemptAsync('rename', full, () => fs.promises.rename(full, this.#resolve(to)))
  }

  removeFileAsync(path: string): Promise<void> {
    const full = this.#resolve(path)
    return attemptAsync('remove', full, () => fs.promises.unlink(full))
  }

  writeFileAtomicAsync(path: string, content: Uint8Array): Promise<void> {
    const full = this.#resolve(path)
    return attemptAsync('write', full, async () => {
      const temporary = `${full}.tmp`
      const handle = await fs.promises.open(temporary, 'w', fileMode)
      try {
        await handle.writeFile(content)
        await syncHandle(handle)
      } finally {
        await handle.close()
      }
      await fs.promises.rename(temporary, full)
      await syncDirectoryAsyncAt(dirname(full))
    })
  }

  exists(path: string): boolean {
    return fs.existsSync(this.#resolve(path))
  }

  list(directory: string): readonly string[] {
    const full = this.#resolve(directory)
    try {
      return fs.readdirSync(full).sort()
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ENOENT' || code === 'ENOTDIR') return []
      throw diskError('list', full, error)
    }
  }

  makeDirectory(directory: string): void {
    const full = this.#resolve(directory)
    attempt('make directory', full, () => fs.mkdirSync(full, { recursive: true }))
  }

  rename(from: string, to: string): void {
    const full = this.#resolve(from)
    attempt('rename', full, () => fs.renameSync(full, this.#resolve(to)))
  }

  removeFile(path: string): void {
    const full = this.#resolve(path)
    attempt('remove', full, () => fs.unlinkSync(full))
  }

  async removeDirectory(directory: string): Promise<void> {
    const full = this.#resolve(directory)
    try {
      await fs.promises.rm(full, { recursive: true, force: true })
    } catch (error) {
      throw diskError('remove directory', full, error)
    }
  }

  readFile(path: string): Uint8Array {
    const full = this.#resolve(path)
    return attempt('read', full, () => fs.readFileSync(full))
  }

  readFileAsync(path: string): Promise<Uint8Array> {
    const full = this.#resolve(path)
    return attemptAsync('read', full, () => fs.promises.readFile(full))
  }

  writeFileAtomic(path: string, content: Uint8Array): void {
    const full = this.#resolve(path)
    attempt('write', full, () => {
      const temporary = `${full}.tmp`
      const fd = fs.openSync(temporary, 'w', 0o644)
      try {
        writeAll(fd, [content], 0)
        fs.fsyncSync(fd)
      } finally {
        fs.closeSync(fd)
      }
      fs.renameSync(temporary, full)
      syncDirectoryAt(dirname(full))
    })
  }

  syncDirectory(directory: string): void {
    const full = this.#resolve(directory)
    attempt('sync directory', full, () => syncDirectoryAt(full))
  }

  syncDirectoryAsync(directory: string): Promise<void> {
    const full = this.#resolve(directory)
    return attemptAsync('sync directory', full, () => syncDirectoryAsyncAt(full))
  }

  /**
   * Identifies the kernel boot and the file. A copy may reuse the file's inode number, but not its
   * birth time.
   */
  pageCacheId(path: string): string | null {
    const bootId = currentBootId()
    if (bootId === null) return null
    const full = this.#resolve(path)
    const { dev, ino, birthtimeMs } = attempt('stat', full, () => fs.statSync(full))
    return `${bootId} ${dev} ${ino} ${birthtimeMs}`
  }

  async volume(): Promise<VolumeSize | null> {
    try {
      const { bsize, blocks, bavail } = await statfs(this.#root)
      return { totalBytes: bsize * blocks, usableBytes: bsize * bavail }
    } catch {
      return null
    }
  }

  modifiedAtMs(path: string): number {
    const full = this.#resolve(path)
    return attempt('stat', full, () => fs.statSync(full)).mtimeMs
  }

  async modifiedAtMsAsync(path: string): Promise<number> {
    const full = this.#resolve(path)
    return (await attemptAsync('stat', full, () => fs.promises.stat(full))).mtimeMs
  }

  #resolve(path: string): string {
    return isAbsolute(path) ? path : join(this.#root, path)
  }
}

class NodeDiskFile implements AsyncFile {
  readonly path: string
  readonly #full: string
  readonly #fd: number
  readonly #write: (write: Write) => void
  #sizeBytes: number
  /**
   * Operations in flight. The descriptor must stay open for them, or another file could reuse its
   * number.
   */
  #busy = 0
  #closed = false

  constructor(
    path: string,
    full: string,
    fd: number,
    sizeBytes: number,
    write: (write: Write) => void,
  ) {
    this.#write = write
    this.path = path
    this.#full = full
    this.#fd = fd
    this.#sizeBytes = sizeBytes
  }

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  append(parts: readonly Uint8Array[]): void {
    this.#open()
    try {
      this.#sizeBytes += writeAll(this.#fd, parts, this.#sizeBytes)
    } catch (error) {
      // What was written remains as a torn tail, and the size must include it.
      this.#sizeBytes = sizeOr(this.#fd, this.#sizeBytes)
      throw diskError('append to', this.#full, error)
    }
  }

  read(position: number, lengthBytes: number): Uint8Array {
    this.#open()
    const wanted = Math.max(0, Math.min(lengthBytes, this.#sizeBytes - position))
    const into =
      wanted < pooledReadBytes ? Buffer.allocUnsafe(wanted) : Buffer.allocUnsafeSlow(wanted)
    return attempt('read', this.#full, () => {
      let got = 0
      while (got < wanted) {
        const count = fs.readSync(this.#fd, into, got, wanted - got, position + got)
        if (count === 0) break
        got += count
      }
      return markOwned(got === wanted ? into : into.subarray(0, got))
    })
  }

  readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    this.#open()
    const wanted = Math.max(0, Math.min(lengthBytes, this.#sizeBytes - position))
    const into = Buffer.allocUnsafeSlow(wanted)
    this.#busy++
    return new Promise((resolve, reject) => {
      const readOn = (got: number): void => {
        fs.read(this.#fd, into, got, wanted - got, position + got, (error, count) => {
          if (error === null && count > 0 && got + count < wanted) {
            readOn(got + count)
            return
          }
          this.#idle()
          if (error === null) resolve(markOwned(into.subarray(0, got + count)))
          else reject(diskError('read', this.#full, error))
        })
      }
      readOn(0)
    })
  }

  /** Allocates only one promise, because it is called thousands of times a second. */
  appendAsync(parts: readonly Uint8Array[]): Promise<void> {
    this.#open()
    this.#busy++
    return new Promise((resolve, reject) => {
      const writeOn = (pending: readonly Uint8Array[]): void => {
        const some =
          pending.length > partsPerWriteMax ? pending.slice(0, partsPerWriteMax) : pending
        const done: Write['done'] = (error, written) => {
          if (error === null) {
            this.#sizeBytes += written
            const left = after(pending, written)
            if (left.length > 0) {
              writeOn(left)
              return
            }
          }
          // What was written remains as a torn tail, and the size must include it. The node is
          // about to stop.
          else this.#sizeBytes = sizeOr(this.#fd, this.#sizeBytes)
          this.#idle()
          if (error === null) resolve()
          else reject(diskError('append to', this.#full, error))
        }
        const sizeBytes = totalLength(some)
        const position = this.#sizeBytes
        this.#write({ fd: this.#fd, parts: some, sizeBytes, position, done })
      }
      writeOn(parts)
    })
  }

  truncateAsync(sizeBytes: number): Promise<void> {
    return this.#underWay('truncate', async () => {
      await later.ftruncate(this.#fd, sizeBytes)
      this.#sizeBytes = sizeBytes
    })
  }

  async #underWay(doing: string, work: () => Promise<void>): Promise<void> {
    this.#open()
    this.#busy++
    try {
      await attemptAsync(doing, this.#full, work)
    } finally {
      this.#idle()
    }
  }

  truncate(sizeBytes: number): void {
    this.#open()
    attempt('truncate', this.#full, () => fs.ftruncateSync(this.#fd, sizeBytes))
    this.#sizeBytes = sizeBytes
  }

  sync(): Promise<void> {
    this.#open()
    this.#busy++
    return new Promise((resolve, reject) => {
      fs.fdatasync(this.#fd, error => {
        this.#idle()
        if (error === null) resolve()
        else reject(diskError('sync', this.#full, error))
      })
    })
  }

  syncNow(): void {
    this.#open()
    attempt('sync', this.#full, () => fs.fdatasyncSync(this.#fd))
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    if (this.#busy === 0) this.#release()
  }

  #idle(): void {
    this.#busy--
    if (this.#closed && this.#busy === 0) this.#release()
  }

  /**
   * Closes asynchronously, because closing a deleted file frees its blocks. The result is ignored,
   * because fsync reports failed writes.
   */
  #release(): void {
    fs.close(this.#fd, () => {})
  }

  #open(): void {
    assert(!this.#closed, `${this.path} is used after it was closed`)
  }
}

/** Retries short writes until everything is written. Returns the number of bytes. */
function writeAll(fd: number, parts: readonly Uint8Array[], position: number): number {
  let pending = parts
  let written = 0
  while (pending.length > 0) {
    const count = fs.writevSync(fd, pending.slice(0, partsPerWriteMax), position + written)
    written += count
    pending = after(pending, count)
  }
  return written
}

/** Returns what remains of the parts after the first `written` bytes. */
function after(parts: readonly Uint8Array[], written: number): readonly Uint8Array[] {
  let count = written
  let done = 0
  while (done < parts.length && count >= (parts[done] as Uint8Array).length) {
    count -= (parts[done] as Uint8Array).length
    done++
  }
  if (count === 0) return parts.slice(done)
  return [(parts[done] as Uint8Array).subarray(count), ...parts.slice(done + 1)]
}

function sizeOr(fd: number, otherwise: number): number {
  try {
    return fs.fstatSync(fd).size
  } catch {
    return otherwise
  }
}

async function attemptAsync<T>(doing: string, path: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action()
  } catch (error) {
    throw diskError(doing, path, error)
  }
}

function attempt<T>(doing: string, path: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    throw diskError(doing, path, error)
  }
}
