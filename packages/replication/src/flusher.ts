import { ClusterError } from '@trimaran/common'
import type { Partition } from './partition.ts'

/**
 * Waits until records are written or, if the partition requires it, synced. There is one write or
 * fsync per partition at a time, and records that are appended meanwhile share the next.
 * `onWrittenOrSynced` is called after each. `onFailure` gets the error, after which the log must
 * not be trusted.
 */
export class Flusher {
  readonly #onWrittenOrSynced: (partition: Partition, wasAwaited: boolean) => void
  readonly #onFailure: (partition: Partition, error: ClusterError) => void

  constructor(options: {
    readonly onWrittenOrSynced: (partition: Partition, wasAwaited: boolean) => void
    readonly onFailure: (partition: Partition, error: ClusterError) => void
  }) {
    this.#onWrittenOrSynced = options.onWrittenOrSynced
    this.#onFailure = options.onFailure
  }

  request(partition: Partition): void {
    if (partition.isFlushing || partition.failure) return
    const { log } = partition
    const wait = new FlushWait(this, partition)
    partition.isFlushing = true
    if (wait.hadPendingWrite && !partition.fsyncsBeforeAck) log.whenWritten(wait)
    else wait.flush()
  }

  /** Only `FlushWait` calls this. */
  onWritten({ partition, wasAwaited }: FlushWait): void {
    const { log } = partition
    // The log was deleted meanwhile, so its recovery point will never reach its end.
    if (log.isClosed) return
    const isBehind = partition.fsyncsBeforeAck && log.recoveryPoint < log.logEndOffset
    if (isBehind || log.hasPendingWrite) this.request(partition)
    this.#onWrittenOrSynced(partition, wasAwaited)
  }

  /**
   * Called when the log has moved to another log directory. A pending write to the former directory
   * no longer matters, so this starts over.
   */
  restart(partition: Partition): void {
    partition.isFlushing = false
    if (partition.needsFlushBeforeAck || partition.syncEndOffset > 0) this.request(partition)
  }

  /**
   * Syncs a log in the background for `flush.ms` or `flush.messages`, regardless of writes in
   * progress.
   */
  sync(partition: Partition): void {
    partition.log.flush().catch((error: unknown) => this.fail(partition, error))
  }

  fail(partition: Partition, error: unknown): void {
    if (!(error instanceof ClusterError)) throw error
    this.#onFailure(partition, error)
  }
}

/** One wait for a write or an fsync. Every append can start one, so it allocates no closures. */
class FlushWait {
  readonly partition: Partition
  readonly hadPendingWrite: boolean
  /** True if records did not count as stored when the wait began. */
  readonly wasAwaited: boolean
  readonly #flusher: Flusher
  readonly #logDirectory: string

  constructor(flusher: Flusher, partition: Partition) {
    this.partition = partition
    this.hadPendingWrite = partition.log.hasPendingWrite
    this.wasAwaited = partition.needsFlushBeforeAck
    this.#flusher = flusher
    this.#logDirectory = partition.log.logDirectory
  }

  flush(): void {
    const { log } = this.partition
    // Wait for the pending write too, because `flush` does not cover the creation of the first
    // segment file after a log reset.
    void Promise.all([log.pendingWrite, log.flush()]).then(
      () => this.onWritten(),
      (error: unknown) => this.onFailed(error),
    )
  }

  onWritten(): void {
    if (this.#end()) this.#flusher.onWritten(this)
  }

  onFailed(error: unknown): void {
    if (this.#end()) this.#flusher.fail(this.partition, error)
  }

  /** Returns false after a move, when `isFlushing` describes the wait in the new directory. */
  #end(): boolean {
    if (this.partition.log.logDirectory !== this.#logDirectory) return false
    this.partition.isFlushing = false
    return true
  }
}
