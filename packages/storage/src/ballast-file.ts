import { randomFill } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Ballast } from './ballast.ts'
import type { BlockingFs } from './blocking-fs.ts'
import { measureVolume } from './volume-size.ts'

/**
 * The ballast must free enough space for LevelDB to open, which converts up to 4 MiB of its log
 * into a table. On a small volume, it is limited to 1/64 of the capacity.
 */
const ballastBytesMax = 4 * 1024 * 1024
const volumeFraction = 1 / 64
/** If halving the file would leave no more than this, the whole file is deleted. */
const remainderBytesMin = 128 * 1024
const chunkBytes = 256 * 1024
/**
 * Under a quota, a full volume still reports free space, so released ballast is not restored
 * immediately.
 */
const restoreBackoffMs = 10_000

/**
 * The `.ballast` file of a directory, which reserves disk space for when the volume is full. Each
 * release frees half of it, so that some remains if the volume fills again, or for the next start.
 * Its content is meaningless, and it may be missing.
 */
export class BallastFile implements Ballast {
  readonly #directory: string
  readonly #path: string
  readonly #fs: BlockingFs
  #isComplete = false
  #isGrowing = false
  #restoreAtMs = 0

  constructor(directory: string, blockingFs: BlockingFs = fs) {
    this.#fs = blockingFs
    this.#directory = directory
    this.#path = join(directory, '.ballast')
  }

  /** Blocks the event loop on disk I/O, which is acceptable because releases are very rare. */
  release(): boolean {
    this.#isComplete = false
    this.#restoreAtMs = performance.now() + restoreBackoffMs
    try {
      const { size } = this.#fs.statSync(this.#path)
      if (size > 2 * remainderBytesMin) this.#fs.truncateSync(this.#path, Math.floor(size / 2))
      else this.#fs.unlinkSync(this.#path)
      return size > 0
    } catch {
      return false
    }
  }

  restore(): void {
    if (this.#isComplete || this.#isGrowing || performance.now() < this.#restoreAtMs) return
    this.#isGrowing = true
    void this.#grow()
      .catch(() => (this.#restoreAtMs = performance.now() + restoreBackoffMs))
      .finally(() => (this.#isGrowing = false))
  }

  async #grow(): Promise<void> {
    const restoreAtMs = this.#restoreAtMs
    const { totalBytes, usableBytes } = await measureVolume(this.#directory)
    const targetBytes = Math.min(ballastBytesMax, Math.floor(totalBytes * volumeFraction))
    if (usableBytes < 4 * targetBytes) return
    const file = await fs.promises.open(this.#path, 'a')
    try {
      let { size } = await file.stat()
      // Reused, because malloc would keep the memory of many short-lived buffers.
      const buffer = Buffer.allocUnsafeSlow(chunkBytes)
      while (size < targetBytes && restoreAtMs === this.#restoreAtMs) {
        // Random bytes, because zeros would take no space on a compressing file system.
        const chunk = buffer.subarray(0, targetBytes - size)
        await promisify(randomFill)(chunk)
        size += (await file.write(chunk)).bytesWritten
      }
      this.#isComplete = restoreAtMs === this.#restoreAtMs
    } finally {
      await file.close()
    }
  }
}
