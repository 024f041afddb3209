import type { Disk, DiskFile, ServingDisk, ServingFile } from './ports.ts'

/**
 * Implements `ServingDisk`, the write-behind disk interface of a running node, by applying each
 * change synchronously instead of queuing it. Used for in-memory disks, which never block, and for
 * tools, which may block.
 */
export function writeThrough(disk: Disk): ServingDisk {
  return {
    open: (path, options) => new WriteThroughFile(disk.open(path, options)),
    exists: path => disk.exists(path),
    list: directory => disk.list(directory),
    makeDirectory: directory => disk.makeDirectory(directory),
    rename: (from, to) => disk.rename(from, to),
    removeFile: path => disk.removeFile(path),
    removeDirectory: directory => disk.removeDirectory(directory),
    readFile: path => disk.readFile(path),
    readFileAsync: path => disk.readFileAsync(path),
    syncDirectoryAsync: directory => disk.syncDirectoryAsync(directory),
    pageCacheId: path => disk.pageCacheId(path),
    modifiedAtMs: path => disk.modifiedAtMs(path),
    modifiedAtMsAsync: path => disk.modifiedAtMsAsync(path),
    volume: () => disk.volume(),
    replaceFile: (path, content) => disk.writeFileAtomic(path, content),
    queueDirectorySync: directory => disk.syncDirectory(directory),
    inOrder: () => {},
    settled: () => Promise.resolve(),
    readRangeAsync: async (path, position, lengthBytes) => {
      const file = disk.open(path)
      return file.readAsync(position, lengthBytes).finally(() => file.close())
    },
    runBlocking: work => work(),
  }
}

class WriteThroughFile implements ServingFile {
  readonly #file: DiskFile

  constructor(file: DiskFile) {
    this.#file = file
  }

  get path(): string {
    return this.#file.path
  }

  get sizeBytes(): number {
    return this.#file.sizeBytes
  }

  get written(): Promise<void> | null {
    return null
  }

  append(parts: readonly Uint8Array[]): void {
    this.#file.append(parts)
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#file.read(position, lengthBytes)
  }

  readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    return this.#file.readAsync(position, lengthBytes)
  }

  truncate(sizeBytes: number): void {
    this.#file.truncate(sizeBytes)
  }

  sync(onStart?: () => void): Promise<void> {
    onStart?.()
    return this.#file.sync()
  }

  queueSync(): void {
    this.#file.syncNow()
  }

  close(): void {
    this.#file.close()
  }
}
