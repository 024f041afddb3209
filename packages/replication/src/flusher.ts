import { ClusterError } from '@trimaran/common'
import type { Partition } from './partition.ts'

/**
 * Waits until records are written or, with flush.messages=1, synced. There is one write or fsync
 * per partition at a time, and records that are appended meanwhile share the next.
 * `onWrittenOrSynced` is called after each. `onFailure` gets the error, after which the log must
 * not be trusted.
 */
export class Flusher {
  readonly #onWrittenOrSynced: (partition: Partition, hadPendingWrite: boolean) => void
  readonly #onFailure: (partition: Partition, error: ClusterError) => void

  constructor(options: {
    readonly onWrittenOrSynced: (partition: Partition, hadPendingWrite: boolean) => void
    readonly onFailure: (partition: Partition, error: ClusterError) => void
  }) {
    this.#onWrittenOrSynced = options.onWrittenOrSynced
    this.#onFailure = options.onFailure
  }

  request(partition: Partition): void {
    if (partition.isFlushing || partition.failure) return
    const { log } = partition
    const { pendingWrite, logDirectory } = log
    partition.isFlushing = true
    const isWriteEnough = pendingWrite !== null && !partition.fsyncsBeforeAck
    // Wait for the pending write too, because `flush` does not cover the creation of the first
    // segment file after a log reset.
    void (isWriteEnough ? pendingWrite : Promise.all([pendingWrite, log.flush()])).then(
      () => {
        // After a move, `restart` has taken over, and `isFlushing` describes the new directory.
        if (log.logDirectory !== logDirectory) return
        partition.isFlushing = false
        // The log was deleted meanwhile, so its recovery point will never reach its end.
        if (log.isClosed) return
        const isBehind = partition.fsyncsBeforeAck && log.recoveryPoint < log.logEndOffset
        if (isBehind || log.pendingWrite !== null) this.request(partition)
        this.#onWrittenOrSynced(partition, pendingWrite !== null)
      },
      (error: unknown) => {
        if (log.logDirectory !== logDirectory) return
        partition.isFlushing = false
        this.#fail(partition, error)
      },
    )
  }

  /**
   * Called when the log has moved to another log directory. A pending write to the former directory
   * no longer matters, so this starts over.
   */
  restart(partition: Partition): void {
    partition.isFlushing = false
    if (partition.needsFlushBeforeAck) this.request(partition)
  }

  /**
   * Syncs a log in the background for `flush.ms` or `flush.messages`, regardless of writes in
   * progress.
   */
  sync(partition: Partition): void {
    partition.log.flush().catch((error: unknown) => this.#fail(partition, error))
  }

  #fail(partition: Partition, error: unknown): void {
    if (!(error instanceof ClusterError)) throw error
    this.#onFailure(partition, error)
  }
}
