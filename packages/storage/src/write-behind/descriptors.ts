import { type AsyncFile, Slots } from '@trimaran/common'
import type { WriteBehindFile } from './write-behind-file.ts'

/** Four times the file system threads of a node, so that none of them waits for the event loop. */
const callsAtOnceMax = 64
/** The removal of a directory holds threads for long, and nothing waits for it. */
const removalsAtOnce = 4

/**
 * Bounds the descriptors of a disk. Only so many calls are under way at a time, and a file that no call uses is closed
 * when there are too many, the least recently used one first. Its next call opens it again.
 *
 * Each kind of call has slots of its own, so that appends do not wait behind syncs. A sync or a read may wait for
 * changes while it has its slot, but a change waits for nothing but the disk.
 */
export class Descriptors {
  readonly changes: Slots
  readonly syncs: Slots
  readonly reads: Slots
  /** A change of a name needs no descriptor. It may make the room that the other changes wait for on a full disk. */
  readonly names = new Slots(callsAtOnceMax)
  readonly removals = new Slots(removalsAtOnce)
  readonly #keptCountMax: number
  readonly #canReopen: (file: WriteBehindFile) => boolean
  /** The open files that no call uses, the least recently used one first. */
  readonly #idle = new Set<WriteBehindFile>()
  #keptCount = 0

  constructor(countMax: number, canReopen: (file: WriteBehindFile) => boolean) {
    const callsAtOnce = Math.max(1, Math.min(Math.floor(countMax / 8), callsAtOnceMax))
    this.changes = new Slots(callsAtOnce)
    this.syncs = new Slots(callsAtOnce)
    this.reads = new Slots(callsAtOnce)
    // Each change may have a descriptor that is not counted here: of a directory, or of a file that is being opened.
    this.#keptCountMax = Math.max(1, countMax - callsAtOnce)
    this.#canReopen = canReopen
  }

  /** Gives a file its descriptor, and returns it. */
  keep(file: WriteBehindFile, real: AsyncFile): AsyncFile {
    file.real = real
    this.#keptCount++
    for (const oldest of this.#idle) {
      if (this.#keptCount <= this.#keptCountMax) break
      if (this.#canReopen(oldest)) this.close(oldest)
      else this.#idle.delete(oldest)
    }
    if (file.callsUnderWay === 0) this.#idle.add(file)
    return real
  }

  /** The file keeps the descriptor that it has or gets, until `call` has ended. */
  async using<T>(file: WriteBehindFile, call: () => Promise<T>): Promise<T> {
    this.callBegins(file)
    try {
      return await call()
    } finally {
      this.callEnded(file)
    }
  }

  callBegins(file: WriteBehindFile): void {
    file.callsUnderWay++
    this.#idle.delete(file)
  }

  callEnded(file: WriteBehindFile): void {
    if (--file.callsUnderWay === 0 && file.real !== null) this.#idle.add(file)
  }

  close(file: WriteBehindFile): void {
    if (file.real === null) return
    file.real.close()
    file.real = null
    this.#keptCount--
    this.#idle.delete(file)
  }
}
