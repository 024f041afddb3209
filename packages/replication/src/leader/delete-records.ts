import { ClusterError, type LeaderEpoch, type Offset } from '@trimaran/common'
import { type Image, isInOfflineLogDir } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import { shrinkMissingPrefix } from '../repair/deleted-prefixes.ts'
import type { Partition } from '../partition.ts'
import type { DeleteRecordsRequest, DeleteRecordsResult, PartitionName } from '../types.ts'

interface LeaderSide {
  readonly awaitingDeleteRecords: Set<Partition>
  wakeReaders(partition: Partition): void
}

type Context = Services<
  'missingPrefixes' | 'clock' | 'storageErrors' | 'table' | 'takeOffline' | 'timers'
> & {
  readonly tiering: {
    deleteRecords(partition: Partition, offset: Offset, isStillNeeded: () => boolean): Promise<void>
  } | null
}

/**
 * Serves DeleteRecords: advances the leader's log start offset, and responds once all live
 * followers have advanced theirs.
 */
export class RecordDeletions {
  readonly #context: Context
  readonly #leaderSide: LeaderSide

  constructor(context: Context, leaderSide: LeaderSide) {
    this.#context = context
    this.#leaderSide = leaderSide
  }

  delete(request: DeleteRecordsRequest): Promise<DeleteRecordsResult> {
    const { table, clock, timers } = this.#context
    const partition = table.get(request.topicId, request.partition)
    const failed = (errorCode: number): Promise<DeleteRecordsResult> =>
      Promise.resolve({ errorCode, lowWatermark: -1 })
    if (!partition)
      return failed(
        this.#context.storageErrors.codeForNotHosted(request.topicId, request.partition),
      )
    if (partition.failure) return failed(this.#context.storageErrors.codeForOffline(partition))
    if (!partition.leading) return failed(errorCodes.NOT_LEADER_OR_FOLLOWER)
    const offset = request.offset === -1 ? partition.highWatermark : request.offset
    if (offset < 0 || offset > partition.highWatermark)
      return failed(errorCodes.OFFSET_OUT_OF_RANGE)
    const tiering = partition.config.tiering === undefined ? null : this.#context.tiering
    if (tiering === null) this.#advanceLogStart(partition, offset)
    const waiters = partition.ensureWaiters()
    return new Promise(resolve => {
      const timer = timers.scheduleAt(clock.monotonicMs() + request.timeoutMs, () =>
        deletion.complete({ errorCode: errorCodes.REQUEST_TIMED_OUT, lowWatermark: -1 }),
      )
      const deletion = {
        offset,
        complete: (result: DeleteRecordsResult): void => {
          timers.cancel(timer)
          waiters.removeDeletion(deletion)
          if (waiters.deletions === null) this.#leaderSide.awaitingDeleteRecords.delete(partition)
          resolve(result)
        },
      }
      waiters.addDeletion(deletion)
      this.#leaderSide.awaitingDeleteRecords.add(partition)
      tryCompleteDeleteRecords(partition, table.image)
      // With tiered storage, the controller stores the new start offset. That is needed even if it
      // is below the local log start offset, where it may cover manually deleted segments.
      if (offset > (partition.remote?.startOffset ?? 0))
        void tiering?.deleteRecords(
          partition,
          offset,
          () => waiters.deletions?.has(deletion) === true,
        )
    })
  }

  /**
   * Deletes committed records that later records in the same log supersede. The log is synced
   * first, so that a power loss cannot keep the new start offset but lose the later records.
   * Followers advance with their next fetch.
   */
  async deleteSuperseded(
    name: PartitionName,
    leaderEpoch: LeaderEpoch,
    offset: Offset,
  ): Promise<void> {
    const { table, takeOffline } = this.#context
    const partition = table.get(name.topicId, name.partition)
    const isStillLeader = () =>
      partition?.leading?.leaderEpoch === leaderEpoch &&
      !partition.failure &&
      !partition.log.isClosed
    if (partition === undefined || !isStillLeader()) return
    try {
      await partition.log.flush()
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (isStillLeader()) takeOffline(partition, error)
      return
    }
    if (isStillLeader()) this.#advanceLogStart(partition, offset)
  }

  #advanceLogStart(partition: Partition, offset: Offset): void {
    // The missing prefix is the offset range of manually deleted segments. Offsets that are now
    // deleted on request no longer count as missing.
    const hasShrunk = shrinkMissingPrefix(this.#context, partition, offset)
    if (offset <= partition.logStartOffset && !hasShrunk) return
    partition.log.incrementLogStartOffset(offset)
    partition.assertOffsetOrder()
    this.#leaderSide.wakeReaders(partition)
  }
}

/**
 * Completes the waiting DeleteRecords requests that every online replica has applied, according to
 * its last fetch. A mirror waits only for the ISR: its start advances as part of the copy, which an
 * out-of-sync replica must not stall.
 */
export function tryCompleteDeleteRecords(partition: Partition, image: Image): void {
  const deletions = partition.waiters?.deletions
  if (!deletions || !partition.leading) return
  const isMirror = image.topicsById.get(partition.topicId)?.mirror?.state === 'mirroring'
  let lowWatermark = partition.logStartOffset
  for (const { brokerId, logStartOffset, remoteOffsetCount } of partition.leading
    .followerProgress) {
    if (isMirror && !partition.isr.includes(brokerId)) continue
    const isAlive = image.brokers.get(brokerId)?.fenced === false
    const isOffline = isInOfflineLogDir(image, brokerId, partition.topicId, partition.partition)
    if (isAlive && !isOffline)
      lowWatermark = Math.min(lowWatermark, logStartOffset - remoteOffsetCount)
  }
  for (const { offset, complete } of deletions) {
    if (lowWatermark >= offset) complete({ errorCode: errorCodes.NONE, lowWatermark })
  }
}
