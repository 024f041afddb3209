import type { LeaderEpoch, Offset, TopicId } from '@trimaran/common'
import {
  encodeMarkerBatch,
  errorCodes,
  type MarkerResult,
  readBatchHeader,
  type TransactionMarker,
} from '@trimaran/protocol'
import type { Services } from '../services.ts'
import type { AppendResult } from '../types.ts'
import type { Produces } from './produce.ts'

type Context = Services<'clock' | 'lease' | 'logEvent' | 'table'>

/** The coordinator sends the marker again after this timeout. */
const confirmationTimeoutMs = 1000

export interface AppendedMarker extends MarkerResult {
  /**
   * −1 if the marker was not appended. With both an offset and an error, it may still commit.
   */
  readonly offset: Offset
}

/** Appends the markers that end transactions to the logs that this broker leads. */
export class Markers {
  readonly #context: Context
  readonly #produces: Produces

  constructor(context: Context, produces: Produces) {
    this.#context = context
    this.#produces = produces
  }

  /** An empty `preparing` log must stay empty, because it may already have been verified. */
  #actionFor(topicId: TopicId, partition: number): 'append' | 'skip' | 'retry' {
    const { table } = this.#context
    const state = table.image.topicsById.get(topicId)?.mirror?.state
    // The marker is needed if the topic was promoted, and harmful if it was not.
    if (state === 'unconfirmed') return 'retry'
    if (state !== 'preparing') return state === 'mirroring' ? 'skip' : 'append'
    const hosted = table.get(topicId, partition)
    if (!hosted?.leading || hosted.logEndOffset > 0) return 'append'
    // A follower that has not fetched yet may have records of the transaction.
    return hosted.followers.every(each => each.logEndOffset === 0) ? 'skip' : 'retry'
  }

  /**
   * A transaction may have added a partition before it became a mirror, but has no records there.
   * Its marker would take an offset of the source, and an error would block the transaction
   * forever. The state must be confirmed, because a promoted topic does need the marker.
   */
  async #skip(topicId: TopicId, partition: number): Promise<AppendedMarker> {
    const { lease, clock } = this.#context
    const isConfirmed = await lease.whenValid(confirmationTimeoutMs, clock.monotonicMs())
    const isSkipped = isConfirmed && this.#actionFor(topicId, partition) === 'skip'
    return {
      errorCode: isSkipped ? errorCodes.NONE : errorCodes.NOT_LEADER_OR_FOLLOWER,
      offset: -1,
    }
  }

  /**
   * Appends the marker synchronously. The promise never rejects, and resolves when the marker is
   * below the high watermark, leadership is lost, or too few replicas are in sync. There is no
   * timeout, because a retry would only append a second marker. If `leaderEpoch` is given, the
   * marker is rejected in any other epoch.
   */
  async append(
    topicId: TopicId,
    partition: number,
    marker: TransactionMarker,
    leaderEpoch?: LeaderEpoch,
  ): Promise<AppendedMarker> {
    const { clock, table, logEvent } = this.#context
    if (this.#actionFor(topicId, partition) !== 'append') return this.#skip(topicId, partition)
    const hosted = table.get(topicId, partition)
    const entry = hosted?.producer(marker.producerId)
    const producer = {
      producerEpoch: entry?.producerEpoch ?? -1,
      coordinatorEpoch: entry?.coordinatorEpoch ?? -1,
      hasOpenTransaction: entry !== undefined && entry.currentTransactionFirstOffset >= 0,
    }
    const batch = encodeMarkerBatch(marker, clock.wallMs())
    const part = {
      topicId,
      partition,
      batch,
      header: readBatchHeader(batch, 0),
      markerVersion: marker.transactionVersion,
      ...(leaderEpoch !== undefined && { leaderEpoch }),
    }
    const results = await this.#produces.append({ acks: -1, timeoutMs: null, partitions: [part] })
    const { errorCode, baseOffset: offset } = results[0] as AppendResult
    const logDebug = (message: string): void =>
      logEvent('debug', message, { topic: hosted?.topicName, partition, ...marker })
    switch (errorCode) {
      case errorCodes.INVALID_PRODUCER_EPOCH:
        logDebug('marker rejected: old producer epoch')
        return { errorCode, offset, producer }
      case errorCodes.TRANSACTION_COORDINATOR_FENCED:
        logDebug('marker rejected: old coordinator')
        return { errorCode, offset, producer }
      case errorCodes.NOT_ENOUGH_REPLICAS:
        logDebug('marker rejected: too few replicas')
        break
      case errorCodes.NONE:
        if (!producer.hasOpenTransaction) logDebug('marker found no open transaction')
    }
    return { errorCode, offset }
  }
}
