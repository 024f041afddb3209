import { assert, ClusterError, type Disk, type DiskFile } from '@trimaran/common'

/**
 * A file grows in blocks of doubling size: small files stay small, and large ones waste at most one
 * block.
 */
const smallestBlockBytes = 512
const largestBlockBytes = 1024 * 1024

/** An in-memory disk for test clusters. Its files survive a node restart, but not the process. */
export class MemoryDisk implements Disk {
  readonly #files = new Map<string, MemoryContent>()
  readonly #directories = new Map<string, Set<string>>([['', new Set()]])

  open(path: string, options?: { readonly create?: boolean }): DiskFile {
    const name = normalizePath(path)
    let content = this.#files.get(name)
    if (content === undefined) {
      if (options?.create !== true) throw notFoundError('open', path)
      content = new MemoryContent()
      this.#put(name, content)
    }
    return new MemoryDiskFile(path, content)
  }

  exists(path: string): boolean {
    const name = normalizePath(path)
    return this.#files.has(name) || this.#directories.has(name)
  }

  list(directory: string): readonly string[] {
    return [...(this.#directories.get(normalizePath(directory)) ?? [])].sort()
  }

  makeDirectory(directory: string): void {
    const name = normalizePath(directory)
    if (this.#directories.has(name)) return
    const [parent, last] = split(name)
    this.makeDirectory(parent)
    this.#directories.set(name, new Set())
    this.#directories.get(parent)?.add(last)
  }

  rename(from: string, to: string): void {
    const [source, target] = [normalizePath(from), normalizePath(to)]
    const content = this.#files.get(source)
    if (content !== undefined) {
      this.#drop(source)
      this.#put(target, content)
      return
    }
    const children = this.#directories.get(source)
    if (children === undefined) throw notFoundError('rename', from)
    this.makeDirectory(target)
    for (const child of children) this.rename(`${source}/${child}`, `${target}/${child}`)
    this.#drop(source)
  }

  removeFile(path: string): void {
    const name = normalizePath(path)
    if (!this.#files.has(name)) throw notFoundError('remove', path)
    this.#drop(name)
  }

  removeDirectory(directory: string): Promise<void> {
    this.#removeTree(normalizePath(directory))
    return Promise.resolve()
  }

  readFile(path: string): Uint8Array {
    const content = this.#files.get(normalizePath(path))
    if (content === undefined) throw notFoundError('read', path)
    return content.read(0, content.sizeBytes)
  }

  async readFileAsync(path: string): Promise<Uint8Array> {
    return this.readFile(path)
  }

  writeFileAtomic(path: string, bytes: Uint8Array): void {
    const content = new MemoryContent()
    content.append(bytes)
    this.#put(normalizePath(path), content)
  }

  syncDirectory(_directory: string): void {}

  syncDirectoryAsync(_directory: string): Promise<void> {
    return Promise.resolve()
  }

  /** Constant, because unsynced data survives every node restart within the process. */
  pageCacheId(_path: string): string {
    return 'memory'
  }

  modifiedAtMs(_path: string): number | null {
    return null
  }

  async modifiedAtMsAsync(path: string): Promise<number | null> {
    return this.modifiedAtMs(path)
  }

  volume(): Promise<null> {
    return Promise.resolve(null)
  }

  #put(name: string, content: MemoryContent): void {
    const [parent, last] = split(name)
    const siblings = this.#directories.get(parent)
    if (siblings === undefined) throw notFoundError('create in', parent)
    siblings.add(last)
    this.#files.set(name, content)
  }

  #drop(name: string): void {
    const [parent, last] = split(name)
    this.#directories.get(parent)?.delete(last)
    this.#files.delete(name)
    this.#directories.delete(name)
  }

  #removeTree(name: string): void {
    for (const child of this.#directories.get(name) ?? []) this.#removeTree(`${name}/${child}`)
    if (name !== '') this.#drop(name)
  }
}

/** The content of a file. As on a real disk, open handles can still read a deleted file. */
class MemoryContent {
  readonly #blocks: { readonly start: number; readonly bytes: Uint8Array }[] = []
  sizeBytes = 0

  append(part: Uint8Array): void {
    let copiedBytes = 0
    while (copiedBytes < part.length) {
      const { block, at } = this.#writableBlock()
      const count = Math.min(block.length - at, part.length - copiedBytes)
      block.set(part.subarray(copiedBytes, copiedBytes + count), at)
      copiedBytes += count
      this.sizeBytes += count
    }
  }

  read(position: number, lengthBytes: number): Uint8Array {
    const sizeToRead = Math.max(0, Math.min(lengthBytes, this.sizeBytes - position))
    const buffer = new Uint8Array(sizeToRead)
    let readBytes = 0
    let index = this.#blockAt(position)
    while (readBytes < sizeToRead) {
      const { start, bytes } = this.#blocks[index++] as { start: number; bytes: Uint8Array }
      const from = position + readBytes - start
      const count = Math.min(bytes.length - from, sizeToRead - readBytes)
      buffer.set(bytes.subarray(from, from + count), readBytes)
      readBytes += count
    }
    return buffer
  }

  truncate(sizeBytes: number): void {
    if (sizeBytes > this.sizeBytes) {
      this.append(new Uint8Array(sizeBytes - this.sizeBytes))
      return
    }
    while (this.#blocks.length > 0 && (this.#blocks.at(-1)?.start ?? 0) >= sizeBytes)
      this.#blocks.pop()
    this.sizeBytes = sizeBytes
  }

  #writableBlock(): { block: Uint8Array; at: number } {
    const last = this.#blocks.at(-1)
    if (last !== undefined && this.sizeBytes < last.start + last.bytes.length) {
      return { block: last.bytes, at: this.sizeBytes - last.start }
    }
    const size = Math.min(largestBlockBytes, Math.max(smallestBlockBytes, this.sizeBytes))
    const block = new Uint8Array(size)
    this.#blocks.push({ start: this.sizeBytes, bytes: block })
    return { block, at: 0 }
  }

  #blockAt(position: number): number {
    let low = 0
    let high = this.#blocks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if ((this.#blocks[middle]?.start ?? 0) <= position) low = middle
      else high = middle - 1
    }
    return low
  }
}

class MemoryDiskFile implements DiskFile {
  readonly path: string
  readonly #content: MemoryContent
  #closed = false

  constructor(path: string, content: MemoryContent) {
    this.path = path
    this.#content = content
  }

  get sizeBytes(): number {
    return this.#content.sizeBytes
  }

  append(parts: readonly Uint8Array[]): void {
    this.#assertOpen()
    for (const part of parts) this.#content.append(part)
  }

  read(position: number, lengthBytes: number): Uint8Array {
    this.#assertOpen()
    return this.#content.read(position, lengthBytes)
  }

  readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    return Promise.resolve(this.read(position, lengthBytes))
  }

  truncate(sizeBytes: number): void {
    this.#assertOpen()
    this.#content.truncate(sizeBytes)
  }

  sync(): Promise<void> {
    this.#assertOpen()
    return Promise.resolve()
  }

  syncNow(): void {
    this.#assertOpen()
  }

  close(): void {
    this.#closed = true
  }

  #assertOpen(): void {
    assert(!this.#closed, `${this.path} is used after it was closed`)
  }
}

const normalizePath = (path: string): string =>
  path
    .split('/')
    .filter(part => part !== '' && part !== '.')
    .join('/')

function split(name: string): readonly [parent: string, last: string] {
  const at = name.lastIndexOf('/')
  return [name.slice(0, Math.max(0, at)), name.slice(at + 1)]
}

const notFoundError = (operation: string, path: string): ClusterError =>
  new ClusterError('DISK_FAILED', `${operation} ${path}: ENOENT no such file or directory`)
