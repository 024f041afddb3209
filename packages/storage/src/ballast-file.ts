import { randomFill } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Ballast } from './ballast.ts'

/** LevelDB turns up to 4 MiB of its log into a table when it opens. A small volume gives a 64th of itself. */
const ballastBytesMax = 4 * 1024 * 1024
const volumeShare = 1 / 64
/** A smaller rest is given up whole. */
const restBytesMin = 128 * 1024
const chunkBytes = 256 * 1024
/** Under a quota the volume seems to have room when it has none, so a ballast that was needed is not taken back at once. */
const restorePauseMs = 10_000

/**
 * The file `.ballast` of a directory. Each release frees half of it, so that some is left when the other program fills
 * the volume again, or for the next start. Its bytes mean nothing, and it may be missing.
 */
export class BallastFile implements Ballast {
  readonly #directory: string
  readonly #path: string
  #isWhole = false
  #isGrowing = false
  #restoreAtMs = 0

  constructor(directory: string) {
    this.#directory = directory
    this.#path = join(directory, '.ballast')
  }

  /** It waits for the disk on the event loop, which happens a few times in the life of a volume. */
  release(): boolean {
    this.#isWhole = false
    this.#restoreAtMs = performance.now() + restorePauseMs
    try {
      const { size } = fs.statSync(this.#path)
      if (size > 2 * restBytesMin) fs.truncateSync(this.#path, Math.floor(size / 2))
      else fs.unlinkSync(this.#path)
      return size > 0
    } catch {
      return false
    }
  }

  restore(): void {
    if (this.#isWhole || this.#isGrowing || performance.now() < this.#restoreAtMs) return
    this.#isGrowing = true
    void this.#grow()
      .catch(() => (this.#restoreAtMs = performance.now() + restorePauseMs))
      .finally(() => (this.#isGrowing = false))
  }

  async #grow(): Promise<void> {
    const restoreAtMs = this.#restoreAtMs
    const { bsize, blocks, bavail } = await fs.promises.statfs(this.#directory)
    const wantedBytes = Math.min(ballastBytesMax, Math.floor(bsize * blocks * volumeShare))
    if (bsize * bavail < 4 * wantedBytes) return
    const file = await fs.promises.open(this.#path, 'a')
    try {
      let { size } = await file.stat()
      while (size < wantedBytes && restoreAtMs === this.#restoreAtMs) {
        // A file system that compresses would store zeros in no room.
        const chunk = Buffer.allocUnsafeSlow(Math.min(chunkBytes, wantedBytes - size))
        await promisify(randomFill)(chunk)
        size += (await file.write(chunk)).bytesWritten
      }
      this.#isWhole = restoreAtMs === this.#restoreAtMs
    } finally {
      await file.close()
    }
  }
}
