import { type AsyncFile, LinkedList, Semaphore } from '@trimaran/common'
import { isBelow } from './path-map.ts'
import type { WriteBehindFile } from './write-behind-file.ts'

/**
 * The concurrent calls of each kind on a node with one disk: four times the size of the thread
 * pool, so that no thread waits for the event loop. Directory removals get fewer, because they
 * occupy threads for a long time and nothing waits for them.
 */
const singleDiskLimits = { changes: 64, syncs: 64, reads: 64, names: 64, removals: 4 }
/**
 * The concurrent calls of each kind on a node with several disks. The pool then has 32 threads per
 * disk. These limits plus one file copy add up to 32, so a hung disk cannot block the threads of
 * another.
 */
const multiDiskLimits = { changes: 16, syncs: 5, reads: 6, names: 3, removals: 1 }

/**
 * Limits a disk's open file descriptors. The number of calls in flight is bounded, and idle files
 * are closed in LRU order when there are too many. The next call reopens the file.
 *
 * Each kind of call has its own slots, so that appends do not queue behind fsyncs. An fsync or read
 * may wait for changes while it holds its slot, but a change waits only for the disk.
 */
export class Descriptors {
  readonly changes: Semaphore
  readonly syncs: Semaphore
  readonly reads: Semaphore
  /**
   * Slots for renames and deletions. They are separate because these calls need no descriptor, and
   * on a full disk may free the space that other changes are waiting for.
   */
  readonly entryChanges: Semaphore
  readonly removals: Semaphore
  /** One file is copied at a time, because each copy needs free space. */
  readonly copies = new Semaphore(1)
  /** The files in one group write. Together with the other calls, they must stay in the limit. */
  readonly groupSizeMax: number
  readonly #openCountMax: number
  readonly #canReopen: (file: WriteBehindFile) => boolean
  /** Open files without a call in flight, least recently used first. */
  readonly #idle = new LinkedList<WriteBehindFile>()
  readonly #open = new Set<WriteBehindFile>()

  constructor(countMax: number, canReopen: (file: WriteBehindFile) => boolean, sharesPool = false) {
    const limits = sharesPool ? multiDiskLimits : singleDiskLimits
    const concurrentCalls = Math.max(1, Math.min(Math.floor(countMax / 8), limits.changes))
    this.changes = new Semaphore(concurrentCalls)
    this.syncs = new Semaphore(Math.min(concurrentCalls, limits.syncs))
    this.reads = new Semaphore(Math.min(concurrentCalls, limits.reads))
    this.entryChanges = new Semaphore(limits.names)
    this.removals = new Semaphore(limits.removals)
    // Each change may hold an uncounted descriptor, for a directory or for a file that is being
    // opened.
    this.#openCountMax = Math.max(1, countMax - concurrentCalls)
    this.groupSizeMax = Math.max(1, Math.floor(countMax / 4))
    this.#canReopen = canReopen
  }

  /** Attaches an open descriptor to a file and returns it. */
  attach(file: WriteBehindFile, handle: AsyncFile): AsyncFile {
    file.underlying = handle
    this.#open.add(file)
    file.idleNode ??= this.#idle.push(file)
    this.#setIdle(file, false)
    while (this.#open.size > this.#openCountMax) {
      const oldest = this.#idle.first
      if (oldest === undefined) break
      this.#setIdle(oldest, false)
      if (this.#canReopen(oldest)) this.close(oldest)
    }
    this.#setIdle(file, file.callsInFlight === 0)
    return handle
  }

  /** Keeps the file's descriptor open until `call` completes. */
  async using<T>(file: WriteBehindFile, call: () => Promise<T>): Promise<T> {
    this.callStarted(file)
    try {
      return await call()
    } finally {
      this.callEnded(file)
    }
  }

  callStarted(file: WriteBehindFile): void {
    file.callsInFlight++
    this.#setIdle(file, false)
  }

  callEnded(file: WriteBehindFile): void {
    if (--file.callsInFlight === 0) this.#setIdle(file, true)
  }

  #setIdle(file: WriteBehindFile, isIdle: boolean): void {
    const node = file.idleNode
    if (node === null) return
    if (isIdle) this.#idle.moveToEnd(node)
    else this.#idle.remove(node)
  }

  /**
   * Closes the files that obstruct a rename on NTFS: the `moved` ones, and those at or below
   * `paths`. Calls in flight finish first, and the next call reopens the file, as after eviction.
   */
  closeForRename(paths: readonly string[], moved: readonly [string, WriteBehindFile][] = []): void {
    for (const [, file] of moved) this.close(file)
    for (const file of this.#open)
      if (paths.some(path => file.path === path || isBelow(file.path, path))) this.close(file)
  }

  close(file: WriteBehindFile): void {
    if (file.underlying === null) return
    file.underlying.close()
    file.underlying = null
    this.#setIdle(file, false)
    file.idleNode = null
    this.#open.delete(file)
  }
}
