import {
  type Clock,
  ClusterError,
  LinkedList,
  type ListNode,
  must,
  type Offset,
  type WriteListener,
} from '@trimaran/common'
import type { PooledFile } from './segment/file-pool.ts'

/** Appends that reach the file with the same write. */
class TrackedWrite implements WriteListener {
  readonly #tracker: WrittenOffsetTracker
  readonly node: ListNode<TrackedWrite>
  /** A promise for the write, or the file whose last write it is. */
  readonly source: Promise<void> | PooledFile
  end: Offset
  listener: WriteListener | null = null

  constructor(
    tracker: WrittenOffsetTracker,
    list: LinkedList<TrackedWrite>,
    source: TrackedWrite['source'],
    end: Offset,
  ) {
    this.#tracker = tracker
    this.node = list.push(this)
    this.source = source
    this.end = end
  }

  onWritten(): void {
    this.#tracker.complete(this)
    this.listener?.onWritten()
  }

  onFailed(error: unknown): void {
    this.listener?.onFailed(error)
  }
}

/**
 * Tracks the offset up to which a log has been written to its files. Later records are in memory
 * only: they can be read, but must not be acknowledged.
 */
export class WrittenOffsetTracker {
  readonly #clock: Pick<Clock, 'wallMs'>
  #end: Offset
  readonly #inFlight = new LinkedList<TrackedWrite>()
  #last: TrackedWrite | null = null
  #writeBarrier: Promise<void> | null = null

  constructor(end: Offset, clock: Pick<Clock, 'wallMs'>) {
    this.#clock = clock
    this.#end = end
  }

  get end(): Offset {
    return this.#end
  }

  get hasPendingWrite(): boolean {
    return this.#last !== null
  }

  get pendingWrite(): Promise<void> | null {
    const source = this.#last?.source ?? null
    if (source === null || 'then' in source) return source
    // The file has no pending write if that returned after its log directory had failed.
    return source.pendingWrite ?? abandonedWrite(source)
  }

  /** Like waiting for `pendingWrite`, which must not be null, but usually without a promise. */
  whenWritten(listener: WriteListener): void {
    const last = this.#last
    if (last?.listener === null && !('then' in last.source)) last.listener = listener
    else notifyWhen(must(this.pendingWrite, 'a pending write'), listener)
  }

  /** Records the append that was just made to `file`. */
  onFileAppend(end: Offset, file: PooledFile): void {
    file.writeEndedAtWallMs = Infinity
    const write = this.#writeBarrier === null ? file.lastWrite : null
    if (write?.listener === null) write.listener = this.#track(end, file)
    else if (this.#last !== null && write?.listener === this.#last) this.#last.end = end
    else this.#awaitFile(end, file)
  }

  #awaitFile(end: Offset, file: PooledFile): void {
    const written = file.pendingWrite
    const recordTime = (): void => this.#recordWriteTime(file)
    if (written === null) recordTime()
    else written.then(recordTime, recordTime)
    this.onAppend(end, written)
  }

  #recordWriteTime(file: PooledFile): void {
    if (file.lastWrite === null) file.writeEndedAtWallMs = this.#clock.wallMs()
  }

  /**
   * Records an append. `written` resolves when the new records are in the file. Writes complete in
   * the order they started.
   */
  onAppend(end: Offset, written: Promise<void> | null): void {
    const last = this.#last
    if (this.#writeBarrier !== null)
      this.#trackPromise(
        end,
        Promise.all([this.#writeBarrier, written]).then(() => undefined),
      )
    else if (written === null && last === null) this.#end = end
    else if (last !== null && (written === null || written === last.source)) last.end = end
    else if (written !== null) this.#trackPromise(end, written)
  }

  /**
   * Later appends count as written only after `done` resolves. Use this while a restart would not
   * yet look for the log in its current directory.
   */
  delayWrittenOffsetUntil(done: Promise<void>): void {
    this.#writeBarrier = done
    void done.then(() => {
      if (this.#writeBarrier === done) this.#writeBarrier = null
    })
  }

  #track(end: Offset, source: TrackedWrite['source']): TrackedWrite {
    return (this.#last = new TrackedWrite(this, this.#inFlight, source, end))
  }

  #trackPromise(end: Offset, written: Promise<void>): void {
    const write = this.#track(end, written)
    written.then(
      () => write.onWritten(),
      // The failure is reported where the write was made.
      () => {},
    )
  }

  /** Only `TrackedWrite` calls this. */
  complete(write: TrackedWrite): void {
    this.#inFlight.remove(write.node)
    if (!('then' in write.source)) this.#recordWriteTime(write.source)
    if (this.#last === write) this.#last = null
    this.#end = Math.max(this.#end, write.end)
  }

  /** The truncation is applied after the in-flight writes, so they count only up to `end`. */
  truncatedTo(end: Offset): void {
    this.#end = Math.min(this.#end, end)
    for (const write of this.#inFlight.toArray()) write.end = Math.min(write.end, end)
  }

  /**
   * The log was emptied and now starts at `offset`. No offset counts as written until `written`
   * resolves, because a restart before then may find any part of the old log, or nothing.
   */
  restartedAt(offset: Offset, written: Promise<void>): void {
    this.truncatedTo(0)
    this.onAppend(offset, written)
  }
}

function notifyWhen(written: Promise<void>, listener: WriteListener): void {
  void written.then(
    () => listener.onWritten(),
    (error: unknown) => listener.onFailed(error),
  )
}

const abandonedWrite = ({ path }: PooledFile): Promise<void> =>
  Promise.reject(new ClusterError('DISK_FAILED', `append to ${path}: the log directory has failed`))
