/**
 * After `quorum recover`, the adopted uploads may come from another history than a local log, as
 * after a rollback to a disk snapshot. Each replica therefore compares its records with them once,
 * before it leads, follows or deletes a segment, and quarantines those that differ.
 */
import { ClusterError, type LeaderEpoch, type Offset, Semaphore, sleepFor } from '@trimaran/common'
import { isMissingOrCorrupt } from '@trimaran/common/object-store'
import {
  failedComparisonMarkerName,
  hasFailedComparison,
  readComparedEpoch,
  writeComparedEpoch,
} from '@trimaran/log/tiering'
import { deletableOffset, partitionOf, recoveryEpochMargin } from '@trimaran/metadata'
import { lossRetriesMax, waitBeforeLossRetry } from '@trimaran/tiering/audit/losses'
import type { TierContext } from '@trimaran/tiering/context'
import { readManifest } from '@trimaran/tiering/format/manifest'
import { findFirstDifference } from '@trimaran/tiering/ownership/compare-records'
import { FollowerState } from '../follower/follower-state.ts'
import { LogTruncator, type LogTruncatorServices } from '../follower/log-truncator.ts'
import type { Partition } from '../partition.ts'

/** Each comparison holds one chunk in memory. */
const comparisonsMax = 4
const retryMs = 1_000
const quarantinePollMs = 50

/** A recovery adds the margin to the epoch in its metadata, which may be behind the log's. */
const isRecoveredSince = (epoch: LeaderEpoch, current: LeaderEpoch): boolean =>
  current - epoch >= recoveryEpochMargin / 2

export class RecoveredLogs {
  readonly #context: TierContext
  readonly #resume: (partition: Partition) => void
  readonly #truncator: LogTruncator
  readonly #slots = new Semaphore(comparisonsMax)
  readonly #comparedEpochs = new WeakMap<Partition, LeaderEpoch>()
  readonly #running = new Set<Partition>()
  readonly #uncompared = new Set<Partition>()

  constructor(
    replication: LogTruncatorServices,
    context: TierContext,
    resume: (partition: Partition) => void,
  ) {
    this.#context = context
    this.#resume = resume
    this.#truncator = new LogTruncator(replication, resume)
  }

  onHosted(partition: Partition): void {
    const { log, remote } = partition
    if (remote === null || !this.#context.image().tier?.inherited.length) return
    if (this.#isUsable(partition) && hasFailedComparison(log)) this.#uncompared.add(partition)
  }

  warnings(): string[] {
    for (const each of this.#uncompared) if (each.log.isClosed) this.#uncompared.delete(each)
    if (this.#uncompared.size === 0) return []
    return [
      `${this.#uncompared.size} replica(s) could not be compared with tiered storage after a ` +
        'quorum recovery, because data was missing, corrupt or compacted. If the disks were ' +
        'rolled back, their partitions may mix records from before and after the rollback. ' +
        `Their directories contain ${failedComparisonMarkerName}. Check the records, delete that ` +
        'file, and restart the node.',
    ]
  }

  /** If it returns false, it starts the comparison, and calls `resume` after it. */
  ensureCompared(partition: Partition): boolean {
    const image = this.#context.image()
    const { log, config } = partition
    if (config.tiering === undefined || !image.tier?.inherited.length) return true
    if (this.#running.has(partition)) return false
    if (log.logStartOffset === log.logEndOffset) return true
    const epoch = partitionOf(image, log.topicId, log.partition)?.leaderEpoch ?? 0
    const knownEpoch = this.#comparedEpochs.get(partition) ?? log.leaderEpochAt(log.logStartOffset)
    if (!isRecoveredSince(knownEpoch, epoch)) return true
    if (image.tier.state === 'active') void this.#run(partition, epoch)
    return false
  }

  #isUsable({ log, failure }: Partition): boolean {
    return !log.isClosed && !failure && !this.#context.isStopped()
  }

  async #run(partition: Partition, epoch: LeaderEpoch): Promise<void> {
    const { monitor, clock } = this.#context
    this.#running.add(partition)
    while (this.#isUsable(partition)) {
      try {
        await this.#compareOnce(partition, epoch)
        break
      } catch (error) {
        monitor.fail('bootstrap', partition, error)
        await sleepFor(clock, retryMs)
      }
    }
    monitor.clear('bootstrap', partition)
    this.#running.delete(partition)
    if (this.#isUsable(partition)) this.#resume(partition)
  }

  async #compareOnce(partition: Partition, epoch: LeaderEpoch): Promise<void> {
    const { log } = partition
    // The marker spares later restarts the comparison, which would need the object store.
    if (isRecoveredSince(readComparedEpoch(log), epoch)) {
      const offset = await this.#findDifference(partition)
      if (offset !== null) await this.#quarantine(partition, offset)
      if (!this.#isUsable(partition)) return
      // A power loss could undo the truncation, so only a log that needed none is marked.
      if (offset === null) writeComparedEpoch(log, epoch)
    }
    this.#comparedEpochs.set(partition, epoch)
  }

  async #findDifference(partition: Partition, retries = 0): Promise<Offset | null> {
    const { store, logEvent } = this.#context
    const { log, remoteOrEmpty: remote } = partition
    const { manifestKey, startOffset, endOffset } = remote
    // A log that ends below the uploads is about to be discarded. If nothing confirms that its
    // records were uploaded, they may be the last copy.
    const ifUnconfirmed = log.logEndOffset < deletableOffset(remote) ? log.logStartOffset : null
    if (log.logEndOffset <= startOffset) return ifUnconfirmed
    const from = Math.max(log.logStartOffset, startOffset)
    const to = Math.min(log.logEndOffset, endOffset)
    if (manifestKey === null || from >= to) return null
    try {
      const result = await this.#slots.run(async () => {
        const manifest = await readManifest(store, manifestKey)
        if (!this.#isUsable(partition)) return null
        return findFirstDifference(store, manifest, log, [from, to])
      })
      if (result === null) return null
      // The histories may have diverged earlier, at offsets that the other one has deleted.
      if (result.kind === 'different')
        return result.offset <= from ? log.logStartOffset : result.offset
      if (ifUnconfirmed !== null) return result.hasUniqueRecords ? ifUnconfirmed : null
      return result.kind === 'unconfirmed' ? this.#markUncompared(partition) : null
    } catch (err) {
      const isCorruptLog = err instanceof ClusterError && err.code === 'CORRUPT'
      if (!isCorruptLog && !isMissingOrCorrupt(err)) throw err
      if (partition.remote?.manifestKey !== manifestKey) throw err
      // The comparison is not repeated, so one corrupt download or 404 response must not end it.
      if (!isCorruptLog && retries < lossRetriesMax) {
        await waitBeforeLossRetry(this.#context, retries)
        return this.#isUsable(partition) ? this.#findDifference(partition, retries + 1) : null
      }
      const fields = { topic: log.topicName, partition: log.partition, err }
      logEvent('warn', 'cannot compare the local log with the adopted uploads', fields)
      if (!isCorruptLog && ifUnconfirmed !== null) return ifUnconfirmed
      // The audit's report of the loss ends once it has uploaded the local records instead.
      return this.#markUncompared(partition)
    }
  }

  #markUncompared(partition: Partition): null {
    if (!this.#isUsable(partition)) return null
    this.#uncompared.add(partition)
    writeComparedEpoch(partition.log, 'failed')
    return null
  }

  async #quarantine(partition: Partition, offset: Offset): Promise<void> {
    const follower = new FollowerState(partition.leader, partition.leaderEpoch)
    const truncation = { kind: 'truncate', offset, leaderLogStartOffset: 0 } as const
    try {
      while (this.#isUsable(partition)) {
        if (partition.leading) {
          const message = `${partition.log.directory} differs from the uploaded records. Restart this node; the differing records are then quarantined.`
          throw new ClusterError('CORRUPT', message)
        }
        // The checkpointed high watermark may be stale, and records above it are kept only briefly.
        partition.raiseHighWatermark(partition.logEndOffset)
        const outcome = this.#truncator.truncate(partition, follower, truncation)
        if (outcome === 'done') return partition.clampHighWatermark()
        await sleepFor(this.#context.clock, outcome === 'idle' ? quarantinePollMs : retryMs)
      }
    } finally {
      this.#truncator.cancel(partition)
    }
  }
}
