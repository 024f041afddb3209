import type {
  AsyncFile,
  GroupWriter,
  GroupWriteResult,
  PendingWrite,
  WriteListener,
} from '@trimaran/common'
import type { Descriptors } from './descriptors.ts'
import { CallbackTask, type KeyedQueue, type Lane } from './keyed-queue.ts'
import type { OperationMonitor } from './operation-monitor.ts'
import type { UnwrittenRange, WriteBehindFile } from './write-behind-file.ts'

interface Ports {
  readonly queue: KeyedQueue
  readonly descriptors: Descriptors
  readonly monitor: OperationMonitor
  readonly groupWriter: GroupWriter | undefined
  readonly open: (file: WriteBehindFile, path: string) => Promise<AsyncFile>
  readonly release: (file: WriteBehindFile) => void
}

const noParts: Uint8Array[] = []

class FileWrite extends CallbackTask implements PendingWrite, UnwrittenRange {
  readonly file: WriteBehindFile
  /** The file is still at this path when the write starts, even if a later rename is pending. */
  readonly path: string
  readonly position: number
  parts = noParts
  sizeBytes = 0
  next: UnwrittenRange | null = null
  listener: WriteListener | null = null
  /** Further appends can join the write until it is submitted. */
  isSubmitted = false
  /** The size of the file on disk when the write joined a group; −1 if it has not. */
  stagedAt = -1
  readonly #onReady: (write: FileWrite) => void

  constructor(file: WriteBehindFile, lane: Lane, onReady: (write: FileWrite) => void) {
    super(lane)
    this.file = file
    this.path = file.path
    this.position = file.sizeBytes
    this.#onReady = onReady
  }

  start(): void {
    this.#onReady(this)
  }
}

/**
 * Writes the appends of a disk in the order of their directories. Under load, the small writes of
 * one event loop iteration form a group with one submission and one completion. Those that arrive
 * meanwhile form the next group.
 *
 * A group never waits for free space or for a file to open. Such writes continue individually, so
 * that they delay only their own directory.
 */
export class AppendScheduler {
  #isAbandoned = false
  readonly #ports: Ports
  /** The writes for the next group, each of which is the first task of its directory. */
  readonly #ready: FileWrite[] = []
  /** True while a group is scheduled or in flight. */
  #isBusy = false

  constructor(ports: Ports) {
    this.#ports = ports
  }

  append(file: WriteBehindFile, lane: Lane, parts: readonly Uint8Array[]): void {
    const { last } = lane
    const canJoin = last instanceof FileWrite && last === file.lastWrite && !last.isSubmitted
    const write = canJoin ? last : new FileWrite(file, lane, this.#onReady)
    for (const bytes of parts) if (bytes.length > 0) file.append(bytes, write)
    if (canJoin || write.sizeBytes === 0) return
    file.useCount++
    file.lastWrite = write
    this.#ports.queue.enqueue(write)
  }

  /** Fails the pending writes of these files, and reports no further write as completed. */
  abandon(files: readonly WriteBehindFile[], error: Error): void {
    this.#isAbandoned = true
    // The listeners run later, because the caller is in the middle of handling the failure.
    for (const write of files.flatMap(file => file.unwrittenRanges))
      if (write instanceof FileWrite)
        void Promise.resolve().then(() => write.listener?.onFailed(error))
  }

  readonly #onReady = (write: FileWrite): void => {
    if (write.file.underlying === null || !this.#ports.groupWriter?.accepts(write.sizeBytes))
      return this.#writeIndividually(write)
    this.#ready.push(write)
    this.#scheduleGroup()
  }

  #scheduleGroup(): void {
    if (this.#isBusy || this.#ready.length === 0) return
    this.#isBusy = true
    this.#ports.groupWriter?.schedule(this.#submitGroup)
  }

  readonly #submitGroup = (): void => {
    const { descriptors, groupWriter, monitor } = this.#ports
    if (groupWriter === undefined || monitor.hasFailed) return
    const group: FileWrite[] = []
    let count = 0
    for (const write of this.#ready) {
      if (groupWriter.isFull || group.length === descriptors.groupSizeMax) break
      count++
      // Meanwhile, the write may have grown or its file may have been closed.
      if (
        groupWriter.accepts(write.sizeBytes) &&
        write.file.underlying?.stageAppend?.(write.parts)
      ) {
        write.isSubmitted = true
        write.stagedAt = write.file.underlying.sizeBytes
        descriptors.callStarted(write.file)
        group.push(write)
      } else this.#writeIndividually(write)
    }
    this.#ready.splice(0, count)
    const [first] = group
    if (first === undefined) return this.#endGroup()
    const end = monitor.beginWrite('append to', first.path)
    void groupWriter.submit().then(result => {
      end()
      this.#onGroupWritten(group, result)
    })
  }

  #onGroupWritten(group: readonly FileWrite[], { unwritten }: GroupWriteResult): void {
    const { descriptors, monitor, queue } = this.#ports
    for (const { file } of group) descriptors.callEnded(file)
    for (const error of unwritten.values()) {
      if (error === null) continue
      monitor.hasFailed = true
      return queue.fail(error)
    }
    for (const [index, write] of group.entries()) {
      if (unwritten.size > 0 && unwritten.has(index)) this.#writeIndividually(write)
      else this.#finish(write)
    }
    this.#endGroup()
  }

  #endGroup(): void {
    this.#isBusy = false
    this.#scheduleGroup()
  }

  #writeIndividually(write: FileWrite): void {
    const { descriptors, monitor, queue } = this.#ports
    const { file, path } = write
    const submit = async (): Promise<void> => {
      write.isSubmitted = true
      const opened = file.underlying ?? (await this.#ports.open(file, path))
      // The size of a file that was reopened after a short write includes the partial bytes.
      if (write.stagedAt >= 0 && opened.sizeBytes > write.stagedAt)
        await opened.truncateAsync(write.stagedAt)
      await opened.appendAsync(write.parts)
    }
    void monitor.runChange('append to', path, submit, descriptors.changes, file).then(
      () => this.#finish(write),
      (error: unknown) => queue.fail(error),
    )
  }

  #finish(write: FileWrite): void {
    const { file } = write
    file.markWritten(write)
    if (file.lastWrite === write) file.lastWrite = null
    this.#ports.release(file)
    this.#ports.queue.finish(write)
    try {
      if (!this.#isAbandoned) write.listener?.onWritten()
    } catch (error) {
      // Report it as an unhandled rejection, and complete the rest of the group.
      void Promise.reject(error as Error)
    }
  }
}
