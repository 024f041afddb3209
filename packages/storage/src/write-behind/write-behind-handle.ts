import { AssertionError } from '@trimaran/common'
import type { PendingWrite, ServingFile, UseDescriptor } from '@trimaran/common'
import type { WriteBehindDisk } from './write-behind-disk.ts'
import type { WriteBehindFile } from './write-behind-file.ts'

/** One open handle to a file. All handles to the same path share a `WriteBehindFile`. */
export class WriteBehindHandle implements ServingFile {
  readonly #disk: WriteBehindDisk
  readonly #file: WriteBehindFile
  #isOpen = true

  constructor(disk: WriteBehindDisk, file: WriteBehindFile) {
    this.#disk = disk
    this.#file = file
    file.useCount++
  }

  get path(): string {
    return this.#file.path
  }

  get sizeBytes(): number {
    return this.#file.sizeBytes
  }

  get written(): Promise<void> | null {
    return this.#file.lastWrite?.done ?? this.#file.created
  }

  get lastWrite(): PendingWrite | null {
    return this.#file.lastWrite
  }

  append(parts: readonly Uint8Array[]): void {
    this.#disk.append(this.#openFile, parts)
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#disk.read(this.#openFile, position, lengthBytes)
  }

  readAsync(position: number, lengthBytes: number): Promise<Uint8Array> {
    return this.#disk.readAsync(this.#openFile, position, lengthBytes)
  }

  descriptorIfOpen(end: number): number | null {
    const { underlying, writtenBytes } = this.#openFile
    return end <= writtenBytes ? (underlying?.descriptor ?? null) : null
  }

  withDescriptor<T>(
    position: number,
    lengthBytes: number,
    use: UseDescriptor<T>,
  ): Promise<T | null> {
    return this.#disk.withDescriptor(this.#openFile, position, lengthBytes, use)
  }

  truncate(sizeBytes: number, preservePages?: boolean): void {
    if (preservePages === true) this.#disk.truncateByCopy(this.#openFile, sizeBytes)
    else this.#disk.truncate(this.#openFile, sizeBytes)
  }

  sync(onStart?: () => void): Promise<void> {
    return this.#disk.sync(this.#openFile, onStart)
  }

  queueSync(): void {
    this.#disk.queueSync(this.#openFile)
  }

  close(): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.#disk.release(this.#file)
  }

  get #openFile(): WriteBehindFile {
    if (!this.#isOpen) throw new AssertionError(`${this.#file.path} is used after it was closed`)
    return this.#file
  }
}
