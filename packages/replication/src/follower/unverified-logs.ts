import { ClusterError } from '@trimaran/common'
import type { LogDirectory, LogDirs, PartitionLog } from '@trimaran/log'
import type { PartitionImage } from '@trimaran/metadata'
import { jbodOf } from '../disks/log-dirs.ts'
import type { Partition } from '../partition.ts'
import type { UnverifiedMarker } from '../types.ts'

/**
 * The logs that may have been written under another metadata log, and have not been compared
 * since (log-comparison.ts). The marker is removed with the last of them.
 */
export class UnverifiedLogs {
  /**
   * False after a mere snapshot. That ends any long outage, and the quorum has checked its lineage
   * if it has one.
   */
  readonly requiresProof: boolean
  readonly #logs: LogDirectory | LogDirs
  readonly #pending: Set<PartitionLog>
  #marker: UnverifiedMarker | null

  constructor(logs: LogDirectory | LogDirs, marker: UnverifiedMarker) {
    this.requiresProof = marker.cause !== 'snapshot'
    this.#logs = logs
    this.#pending = new Set([...logs.logs()].filter(log => log.sizeBytes > 0))
    this.#marker = marker
    this.#removeMarkerIfDone()
  }

  has({ log }: Partition): boolean {
    return this.#pending.has(log)
  }

  /** Adds a log that was unreadable at startup. */
  onOpenedLate(log: PartitionLog): void {
    if (log.sizeBytes > 0) this.#pending.add(log)
  }

  /** A leader has nothing to compare with. Its followers do so, as after an unclean election. */
  onLeading(partition: Partition, { leaderEpoch, isr, replicas }: PartitionImage): void {
    if (!this.has(partition)) return
    partition.unverifiedEpoch = leaderEpoch
    if (isr.length === replicas.length) this.onVerified(partition)
  }

  onVerified({ log }: Partition): void {
    if (!this.#pending.has(log)) return
    // A power loss must not undo a truncation after the marker is gone.
    log
      .flush()
      .then(() => {
        this.#pending.delete(log)
        if (!log.isClosed) this.#removeMarkerIfDone()
      })
      .catch((error: unknown) => {
        // The log directory reports its own failure, and the next startup compares again.
        if (!(error instanceof ClusterError)) throw error
      })
  }

  #removeMarkerIfDone(): void {
    for (const log of this.#pending) {
      if (this.#logs.log(log.topicId, log.partition) === log) return
      this.#pending.delete(log)
    }
    // An unreadable log may still open, now or after a restart.
    for (const { readableState } of this.#logs.corruptLogs()) if (!readableState.gaps) return
    const jbod = jbodOf(this.#logs)
    for (const { topicId, partition } of jbod?.placements() ?? [])
      if (jbod?.isOffline(topicId, partition)) return
    this.#marker?.remove()
    this.#marker = null
  }
}
