import { ClusterError } from '@trimaran/common'
import type {
  AsyncDisk,
  AsyncFile,
  GroupWriter,
  OpenOptions,
  VolumeSize,
  UseDescriptor,
} from '@trimaran/common'
import type { DiskSpace } from './disk-space.ts'

type Space = Pick<DiskSpace, 'written' | 'releaseBallast' | 'retryUntilWritten'>

const isDiskFull = (error: unknown): boolean =>
  error instanceof ClusterError && error.code === 'DISK_FULL'

/**
 * A disk whose writes wait for free space instead of failing. To the layers above, it only appears
 * slow, so no write is acknowledged before it has succeeded. A synchronous write cannot wait, and
 * is retried only while space can be freed by shrinking the ballast (a file that reserves disk
 * space).
 *
 * A failed fsync is never retried, because the retry may report success for pages that the first
 * one lost.
 */
export class RetryingDisk implements AsyncDisk {
  readonly groupWriter: GroupWriter | undefined
  readonly #disk: AsyncDisk
  readonly #space: Space

  constructor(disk: AsyncDisk, space: Space) {
    this.groupWriter = disk.groupWriter && retryingGroupWriter(disk.groupWriter, space)
    this.#disk = disk
    this.#space = space
  }

  open(path: string, options?: OpenOptions): AsyncFile {
    const file = retrySync(this.#space, () => this.#disk.open(path, options))
    return new RetryingFile(file, this.#space)
  }

  async openAsync(path: string, options?: OpenOptions): Promise<AsyncFile> {
    const file = await retryAsync(this.#space, () => this.#disk.openAsync(path, options))
    return new RetryingFile(file, this.#space)
  }

  makeDirectory(directory: string): void {
    retrySync(this.#space, () => this.#disk.makeDirectory(directory))
  }

  makeDirectoryAsync(directory: string): Promise<void> {
    return retryAsync(this.#space, () => this.#disk.makeDirectoryAsync(directory))
  }

  rename(from: string, to: string, closeFiles?: () => void): void {
    retrySync(this.#space, () => this.#disk.rename(from, to, closeFiles))
  }

  renameAsync(from: string, to: string, closeFiles?: () => void): Promise<void> {
    return retryAsync(this.#space, () => this.#disk.renameAsync(from, to, closeFiles))
  }

  removeFile(path: string): void {
    retrySync(this.#space, () => this.#disk.removeFile(path))
  }

  removeFileAsync(path: string): Promise<void> {
    return retryAsync(this.#space, () => this.#disk.removeFileAsync(path))
  }

  writeFileAtomic(path: string, content: Uint8Array): void {
    retrySync(this.#space, () => this.#disk.writeFileAtomic(path, content))
  }

  /** Each attempt rewrites and syncs the entire file. */
  writeFileAtomicAsync(path: string, content: Uint8Array, closeFiles?: () => void): Promise<void> {
    return retryAsync(this.#space, () => this.#disk.writeFileAtomicAsync(path, content, closeFiles))
  }

  removeDirectory(directory: string): Promise<void> {
    return this.#disk.removeDirectory(directory)
  }

  runBlocking<T>(work: () => T): T {
    return this.#disk.runBlocking ? this.#disk.runBlocking(work) : work()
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

  readFile(path: string): Uint8Array {
    return this.#disk.readFile(path)
  }

  readFileAsync(path: string): Promise<Uint8Array> {
    return this.#disk.readFileAsync(path)
  }

  syncDirectory(directory: string): void {
    this.#disk.syncDirectory(directory)
  }

  syncDirectoryAsync(directory: string): Promise<void> {
    return this.#disk.syncDirectoryAsync(directory)
  }

  pageCacheId(path: string): string | null {
    return this.#disk.pageCacheId(path)
  }

  modifiedAtMs(path: string): number | null {
    return this.#disk.modifiedAtMs(path)
  }

  modifiedAtMsAsync(path: string): Promise<number | null> {
    return this.#disk.modifiedAtMsAsync(path)
  }

  volume(): Promise<VolumeSize | null> {
    return this.#disk.volume()
  }
}

/** An append that finds the disk full leaves its group, and waits in `appendAsync`. */
const retryingGroupWriter = (writer: GroupWriter, space: Space): GroupWriter => ({
  accepts: sizeBytes => writer.accepts(sizeBytes),
  get isFull() {
    return writer.isFull
  },
  schedule: stage => writer.schedule(stage),
  async submit() {
    const result = await writer.submit()
    space.written(result.writtenBytes)
    if (result.unwritten.size === 0) return result
    const unwritten = new Map(result.unwritten)
    for (const [index, error] of unwritten) if (isDiskFull(error)) unwritten.set(index, null)
    return { ...result, unwritten }
  },
})

/**
 * A partial append is truncated before it is retried, which also frees its space for smaller
 * writes.
 */
class RetryingFile implements AsyncFile {
  readonly #file: AsyncFile
  readonly #space: Space

  constructor(file: AsyncFile, space: Space) {
    this.#file = file
    this.#space = space
  }

  get path(): string {
    return this.#file.path
  }

  get sizeBytes(): number {
    return this.#file.sizeBytes
  }

  append(parts: readonly Uint8Array[]): void {
    const file = this.#file
    const { sizeBytes } = file
    retrySync(this.#space, () => {
      if (file.sizeBytes > sizeBytes) file.truncate(sizeBytes)
      file.append(parts)
    })
    this.#space.written(file.sizeBytes - sizeBytes)
  }

  async appendAsync(parts: readonly Uint8Array[]): Promise<void> {
    const file = this.#file
    const { sizeBytes } = file
    try {
      await file.appendAsync(parts)
    } catch (error) {
      if (!isDiskFull(error)) throw error
      await this.truncateAsync(sizeBytes)
      await retryWhenSpaceAvailable(this.#space, error, () =>
        file.appendAsync(parts).catch(async (retryError: unknown) => {
          if (isDiskFull(retryError)) await this.truncateAsync(sizeBytes)
          throw retryError
        }),
      )
    }
    this.#space.written(file.sizeBytes - sizeBytes)
  }

  stageAppend(parts: readonly Uint8Array[]): boolean {
    return this.#file.stageAppend?.(parts) ?? false
  }

  truncate(sizeBytes: number): void {
    retrySync(this.#space, () => this.#file.truncate(sizeBytes))
  }

  truncateAsync(sizeBytes: number): Promise<void> {
    return retryAsync(this.#space, () => this.#file.truncateAsync(sizeBytes))
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#file.read(position, lengthBytes)
  }

  readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    return this.#file.readAsync(position, lengthBytes)
  }

  get descriptor(): number | null {
    return this.#file.descriptor ?? null
  }

  async withDescriptor<T>(
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T | null> {
    return this.#file.withDescriptor?.(position, lengthBytes, use) ?? null
  }

  sync(): Promise<void> {
    return this.#file.sync()
  }

  syncNow(): void {
    this.#file.syncNow()
  }

  close(): void {
    this.#file.close()
  }
}

function retrySync<T>(space: Space, change: () => T): T {
  for (;;) {
    try {
      return change()
    } catch (error) {
      if (!isDiskFull(error) || !space.releaseBallast()) throw error
    }
  }
}

/** Runs `change`, and repeats it for as long as it fails because the disk is full. */
export function retryAsync<T>(space: Space, change: () => Promise<T>): Promise<T> {
  return change().catch((error: unknown) => {
    if (!isDiskFull(error)) throw error
    return retryWhenSpaceAvailable(space, error, change)
  })
}

async function retryWhenSpaceAvailable<T>(
  space: Space,
  failure: unknown,
  change: () => Promise<T>,
): Promise<T> {
  let result: T | undefined
  const isWritten = await space.retryUntilWritten(async () => {
    try {
      result = await change()
      return true
    } catch (error) {
      if (!isDiskFull(error)) throw error
      return false
    }
  })
  if (!isWritten) throw failure
  return result as T
}
