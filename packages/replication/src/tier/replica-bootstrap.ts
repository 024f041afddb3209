import { assert, ClusterError, type Offset, Semaphore } from '@trimaran/common'
import { restoreProducers } from '@trimaran/log/tiering'
import { deletableOffset, hasRemoteRecords, type RemoteLog } from '@trimaran/metadata'
import { encodeMarkerBatch } from '@trimaran/protocol'
import { readNewestSnapshot } from '@trimaran/tiering/audit/newest-snapshot'
import type { TierContext } from '@trimaran/tiering/context'
import { isInTier, isRestoredManifest } from '@trimaran/tiering/format/keys'
import type { Services } from '../services.ts'
import { aboutReplica } from '../reporting/replica-events.ts'
import { FollowerState } from '../follower/follower-state.ts'
import {
  LogTruncator,
  type TruncationRequest,
  type LogTruncatorServices,
} from '../follower/log-truncator.ts'
import type { Partition } from '../partition.ts'
import type { Confirmations } from './confirmations.ts'
import { DiscardedRecords } from './discarded-records.ts'
import { findDivergence } from './remote-epochs.ts'

export type ReplicaBootstrapServices = Services<'takeOffline'> & LogTruncatorServices

/**
 * Maximum concurrent producer snapshot downloads. A new broker needs one for each of its replicas.
 */
const downloadsMax = 8

interface Download {
  readonly remote: RemoteLog
  /** Null while the download is in progress. */
  snapshot: Uint8Array | 'lost' | null
}

/**
 * Handles a replica that is behind tiered storage, or diverges from it. Its log is emptied and
 * restarts at the tiered end (the offset after the last uploaded record), with the producer state
 * that was uploaded for that offset.
 */
export class ReplicaBootstrap {
  readonly discards: DiscardedRecords
  readonly #confirmations: Confirmations
  readonly #replication: ReplicaBootstrapServices
  readonly #context: TierContext
  readonly #resume: (partition: Partition) => void
  readonly #truncator: LogTruncator
  readonly #slots = new Semaphore(downloadsMax)
  readonly #downloads = new Map<Partition, Download>()
  readonly #failed = new Set<Partition>()

  /** `resume` is called when a replica that had to wait should try again. */
  constructor(
    replication: ReplicaBootstrapServices,
    context: TierContext,
    confirmations: Confirmations,
    resume: (partition: Partition) => void,
  ) {
    this.#replication = replication
    this.#context = context
    this.#resume = resume
    this.#confirmations = confirmations
    this.discards = new DiscardedRecords(context, confirmations, resume, (partition, error) =>
      this.#fail(partition, error),
    )
    this.#truncator = new LogTruncator(replication, resume)
  }

  /**
   * Returns the truncation that restarts the log at a tiered end of at least `offsetMin`. Returns
   * null while the metadata or the producer snapshot is outstanding.
   */
  planRestart(partition: Partition, offsetMin: Offset): TruncationRequest | null {
    const { remote, log } = partition
    if (remote === null || !hasRemoteRecords(remote) || remote.endOffset < offsetMin) return null
    const download = this.#downloads.get(partition)
    if (download?.snapshot === null) return null
    if (
      download === undefined ||
      download.remote.endOffset < offsetMin ||
      download.remote.endOffset > remote.endOffset
    ) {
      void this.#download(partition, { remote, snapshot: null }, offsetMin)
      return null
    }
    const offset = download.remote.endOffset
    // Local records are quarantined if they differ from the uploaded ones, or the bucket lacks
    // them.
    const matchingEnd = Math.max(remote.startOffset, findDivergence(remote, log) ?? offset)
    const plan = this.discards.plan(partition, matchingEnd)
    if (plan === null) return null
    const { keptFrom: leaderLogStartOffset, uploadedEndOffset } = plan
    const restart = { kind: 'restart', offset, leaderLogStartOffset, uploadedEndOffset } as const
    if (download.snapshot === 'lost') return restart
    return { ...restart, producers: restoreProducers(download.snapshot, offset) }
  }

  #fail(partition: Partition, error: unknown): void {
    this.#failed.add(partition)
    this.#context.monitor.fail('bootstrap', partition, error)
  }

  async #download(partition: Partition, download: Download, leaderStart: Offset): Promise<void> {
    const context = this.#context
    const { remote } = download
    const isSelf = partition.leader === context.brokerId
    const leader = { isSelf, hasLastRecord: leaderStart < remote.endOffset }
    const { verifyOwnership } = this.#confirmations
    const request = { log: remote, leader, verifyOwnership, slots: this.#slots }
    this.#downloads.set(partition, download)
    try {
      download.snapshot = (await readNewestSnapshot(context, request)) ?? 'lost'
    } catch (error) {
      this.#downloads.delete(partition)
      return this.#fail(partition, error)
    }
    if (download.snapshot === 'lost')
      context.logEvent('error', 'replica restarts without the lost producer snapshot', {
        topic: partition.topicName,
        partition: partition.partition,
        hint: `it cannot detect retries of the batches below offset ${remote.endOffset}`,
      })
    if (!this.#context.isStopped()) this.#resume(partition)
  }

  /** Releases what is kept for replicas that have caught up or were removed. */
  forgetFinished(): void {
    for (const partition of [...this.#downloads.keys(), ...this.#failed]) {
      const { log, leading, following } = partition
      if (!log.isClosed && leading === null && following?.matchesLeaderLog !== true) continue
      this.#downloads.delete(partition)
      this.#failed.delete(partition)
      this.#context.monitor.clear('bootstrap', partition)
    }
  }

  /**
   * Uploaded records are committed, so an elected replica whose log ends before them or diverges
   * from them restarts its log at the tiered end. Returns false if it must wait before it can lead.
   */
  prepareLeader(partition: Partition): boolean {
    const { remote, log } = partition
    if (remote === null) return true
    const offset = deletableOffset(remote)
    if (log.logEndOffset < offset || findDivergence(remote, log) !== null) {
      const restart: TruncationRequest | null = hasRemoteRecords(remote)
        ? this.planRestart(partition, offset)
        : { kind: 'restart', offset, leaderLogStartOffset: offset }
      const { logEndOffset } = log
      if (restart === null || !this.#restart(partition, restart)) return false
      // The tier ID is the cluster's key prefix. A restored cluster has a new one.
      const key = remote.manifestKey ?? ''
      const isOwnUpload =
        !isRestoredManifest(key) && isInTier(key, this.#context.image().tier?.id ?? '')
      const isRestored = logEndOffset === 0 && !isOwnUpload
      // An empty log is expected after `trimaran restore`, and after an unclean election the
      // controller reports the loss.
      if (!isRestored && !partition.image.recovering) this.#reportLoss(partition, logEndOffset)
    }
    partition.raiseHighWatermark(Math.max(offset, partition.highWatermark))
    return true
  }

  /**
   * Reports data loss: a log that lacks uploaded records also lacks any that were committed after
   * them.
   */
  #reportLoss(partition: Partition, logEndOffset: Offset): void {
    this.#context.emit({
      kind: 'replica.salvaged',
      about: aboutReplica(this.#context.brokerId, partition),
      facts: { reason: 'missing', isTiered: true },
      details: {
        directory: partition.log.directory,
        logEndOffset,
        tieredEndOffset: partition.logEndOffset,
      },
    })
  }

  /** Cancels the pending log restart of an elected replica. */
  cancel(partition: Partition): void {
    this.#truncator.cancel(partition)
  }

  #restart(partition: Partition, restart: TruncationRequest): boolean {
    // The truncator expects a follower. Here the new leader follows tiered storage in the same way.
    const follower = new FollowerState(partition.leader, partition.leaderEpoch)
    try {
      if (this.#truncator.truncate(partition, follower, restart) !== 'done') return false
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#replication.takeOffline(partition, error)
      return false
    }
    partition.clampHighWatermark()
    return true
  }

  /**
   * A segment is uploaded only after the transactions in it have ended, and the upload records
   * their outcomes. If a new leader's log lacks their markers, this writes them again with the same
   * outcomes. Returns true if it wrote any.
   */
  completeTieredTransactions(partition: Partition): boolean {
    const { remote, log, leaderEpoch } = partition
    if (remote === null || !hasRemoteRecords(remote) || partition.failure) return false
    const open = [...log.openTransactions()].filter(
      entry => entry.currentTransactionFirstOffset < remote.endOffset,
    )
    try {
      for (const { producerId, producerEpoch, coordinatorEpoch } of open) {
        const isCommit = !remote.abortedProducerIds.includes(producerId)
        const marker = { producerId, producerEpoch, coordinatorEpoch, isCommit }
        const { kind } = log.appendAsLeader(
          encodeMarkerBatch(marker, this.#context.clock.wallMs()),
          leaderEpoch,
        )
        assert(kind === 'appended', 'the log must accept the marker of an open transaction')
      }
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#replication.takeOffline(partition, error)
    }
    return open.length > 0
  }
}
