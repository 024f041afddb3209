import type { AsyncFile } from '@trimaran/common'
import type { DiskOperation, SimDisk } from './sim-disk.ts'
import type { SimInode } from './sim-inode.ts'

/** An open file of a `SimDisk`. */
export class SimFile implements AsyncFile {
  readonly path: string
  readonly #disk: SimDisk
  readonly #inode: SimInode
  readonly #incarnation: number
  #isOpen = true

  constructor(disk: SimDisk, path: string, inode: SimInode) {
    this.#disk = disk
    this.path = path
    this.#inode = inode
    this.#incarnation = disk.incarnation
  }

  get sizeBytes(): number {
    return this.#inode.sizeBytes
  }

  append(parts: readonly Uint8Array[]): void {
    this.#use('append')
    for (const part of parts) this.#disk.append(this.#inode, this.path, part)
  }

  appendAsync(parts: readonly Uint8Array[]): Promise<void> {
    return this.#disk.runAsync(() => this.append(parts))
  }

  stageAppend(parts: readonly Uint8Array[]): boolean {
    return this.#disk.groupWriter?.stage(this, parts) ?? false
  }

  truncateAsync(sizeBytes: number): Promise<void> {
    return this.#disk.runAsync(() => this.truncate(sizeBytes))
  }

  read(position: number, lengthBytes: number): Uint8Array {
    this.#use('read')
    return this.#inode.read(position, lengthBytes)
  }

  async readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    this.#assertUsable()
    const bytes = this.#inode.read(position, lengthBytes)
    await new Promise<void>(resolve => this.#disk.afterRead(resolve))
    if (this.#disk.incarnation !== this.#incarnation) return new Promise(() => undefined)
    this.#disk.offEventLoop(() => this.#disk.check('read', this.path))
    this.#disk.checkReadable(this.path, this.#inode)
    return bytes
  }

  truncate(sizeBytes: number): void {
    this.#use('truncate')
    this.#inode.truncate(sizeBytes)
  }

  async sync(): Promise<void> {
    this.#assertUsable()
    const pendingCount = this.#inode.startSync()
    await new Promise<void>(resolve => this.#disk.afterSync(resolve))
    // A process that died meanwhile never gets the result.
    if (this.#disk.incarnation !== this.#incarnation) return new Promise(() => undefined)
    this.#disk.failSync(this.#inode, this.path)
    this.#inode.finishSync(pendingCount)
    return undefined
  }

  syncNow(): void {
    this.#assertUsable()
    this.#disk.assertMayBlock('sync', this.path)
    this.#disk.failSync(this.#inode, this.path)
    this.#inode.finishSync(this.#inode.startSync())
  }

  close(): void {
    this.#isOpen = false
  }

  #use(operation: DiskOperation): void {
    this.#assertUsable()
    this.#disk.check(operation, this.path)
  }

  #assertUsable(): void {
    if (this.#disk.incarnation !== this.#incarnation)
      throw new Error(`${this.path}: the process is gone`)
    if (!this.#isOpen) throw new Error(`${this.path}: used after close`)
  }
}
