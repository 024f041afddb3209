import { type Offset, Semaphore } from '@trimaran/common'
import { type CheckOptions, checkRemoteLog, intactRange } from '@trimaran/tiering/audit/check'
import {
  addLoss,
  type Loss,
  lossMarkerKey,
  lossRetriesMax,
  readLossMarker,
  waitBeforeLossRetry,
  writeLossMarker,
} from '@trimaran/tiering/audit/losses'
import { LocalRewriter } from '@trimaran/tiering/audit/rewriter'
import type { TierContext } from '@trimaran/tiering/context'
import type { Confirmation, OffsetRange } from '@trimaran/tiering/deletion/rule'
import { partitionPrefix } from '@trimaran/tiering/format/keys'
import { spanOf } from '@trimaran/tiering/ownership/compare-records'
import { activeTier } from '@trimaran/tiering/ownership/tier-updates'
import type { Partition } from '../partition.ts'
import { uniqueRecordsIn } from './unique-records.ts'

export interface RemoteCopy extends Confirmation, OffsetRange {
  /** Why the copy ends before the requested range does. */
  readonly loss: Loss | undefined
  /** Spans the local records that fall into gaps of the copy. They must be quarantined. */
  readonly unique: OffsetRange | null
}

export const lossMarkerOf = (context: TierContext, { topicId, partition }: Partition): string =>
  lossMarkerKey(partitionPrefix(activeTier(context).id, topicId, partition))

/** Asks the object store whether it has the records that a replica is about to delete. */
export class Confirmations {
  readonly verifyOwnership: () => Promise<void>
  readonly #context: TierContext
  readonly #slots: Semaphore

  constructor(context: TierContext, verifyOwnership: () => Promise<void>) {
    this.#context = context
    this.verifyOwnership = verifyOwnership
    // A confirmation holds as many chunks as an upload, whose limit follows the memory limit.
    this.#slots = new Semaphore(() => Math.ceil(context.config().uploadsMax / 2))
  }

  /**
   * Returns the leading part of `range` that is intact in the store, after uploading lost chunks
   * again. Rejects if the store is unavailable, or if another cluster may delete the objects.
   */
  confirm(
    partition: Partition,
    range: OffsetRange,
    isEnough?: (endOffset: Offset, elapsedMs: number) => boolean,
  ): Promise<RemoteCopy> {
    const context = this.#context
    const { clock, store } = context
    return this.#slots.run(async () => {
      await this.verifyOwnership()
      const startedMs = clock.monotonicMs()
      let unique: OffsetRange | null = null
      const options: CheckOptions = {
        rewriter: new LocalRewriter(context, partition.log, this.verifyOwnership),
        onChunkWithGaps: async (key, chunk) => {
          unique = spanOf(unique, await uniqueRecordsIn(context, partition, range, [key, chunk]))
        },
        shouldStop: ({ losses, endOffset }) =>
          losses.length > 0 || isEnough?.(endOffset, clock.monotonicMs() - startedMs) === true,
      }
      for (;;) {
        const remote = partition.remoteOrEmpty
        unique = null
        const result = await checkRemoteLog(store, remote, range, options)
        const copy = {
          ...intactRange(result),
          atMs: clock.monotonicMs(),
          loss: result.losses[0],
          unique,
        }
        if (copy.loss === undefined) return copy
        // The sweeper may have deleted a manifest or page that was replaced during the check.
        if (copy.loss.kind === 'list' && partition.remote?.sequence !== remote.sequence) continue
        await this.#notifyLeader(partition, copy.loss)
        return copy
      }
    })
  }

  /**
   * Like `confirm`, for a caller that quarantines records and reports them as lost. One corrupt
   * download or transient 404 response must not cause that.
   */
  async confirmWithRetries(partition: Partition, range: OffsetRange): Promise<RemoteCopy> {
    let copy = await this.confirm(partition, range)
    for (let retries = 0; copy.loss !== undefined && retries < lossRetriesMax;) {
      await waitBeforeLossRetry(this.#context, retries)
      const rest = await this.confirm(partition, { ...range, baseOffset: copy.endOffset })
      retries = rest.endOffset > copy.endOffset ? 0 : retries + 1
      copy = { ...rest, baseOffset: copy.baseOffset, unique: spanOf(copy.unique, rest.unique) }
    }
    return copy
  }

  async #notifyLeader(partition: Partition, loss: Loss): Promise<void> {
    const { store } = this.#context
    const key = lossMarkerOf(this.#context, partition)
    const known = await readLossMarker(store, key)
    if (known.some(it => it.baseOffset <= loss.baseOffset && loss.endOffset <= it.endOffset)) return
    await writeLossMarker(store, key, addLoss(known, loss))
  }
}
