import type { ObjectStore } from '@trimaran/common/object-store'
import type { BackupChunk } from '../backup/format.ts'
import { readChunk } from '../format/chunk.ts'
import { orDamage } from './partition-source.ts'

/** Downloads backup chunks for a plan, because a corrupt one would block the whole restore. */
export class ChunkVerifier {
  /** True if the time limit has left a chunk unverified. */
  hasSkipped = false
  readonly #store: ObjectStore
  readonly #hasTime: () => boolean
  /** Incremental backups share chunks. */
  readonly #verified = new Set<string>()

  constructor(store: ObjectStore, hasTime: () => boolean) {
    this.#store = store
    this.#hasTime = hasTime
  }

  /** Returns the error of the first missing or corrupt chunk. */
  async verify(chunks: readonly BackupChunk[]): Promise<Error | null> {
    for (const chunk of chunks) {
      if (this.#verified.has(chunk.key)) continue
      this.hasSkipped ||= !this.#hasTime()
      if (this.hasSkipped) break
      const result = await orDamage(readChunk(this.#store, chunk.key, chunk))
      if (result instanceof Error) return result
      this.#verified.add(chunk.key)
    }
    return null
  }
}
