import { emptyBytes, inSlices, markOwned, type Offset, must, type Steps } from '@trimaran/common'
import { batchesWithin, type FetchLimits, emptyFetchResult } from '@trimaran/log'
import type { RemoteLog } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { TierContext } from '@trimaran/tiering/context'
import type {
  PrefetchPartition,
  RemotePosition,
  RemoteReader,
  RemoteSource,
} from '@trimaran/tiering/read/remote-reader'
import type { ConsumerReads } from '../consumer/consumer-reads.ts'
import { copyIfSparse } from '../consumer/fetch-results.ts'
import { localReadStart, type RemoteRecords, type SourceResult } from '../consumer/fetch-source.ts'
import { somePartition } from '../consumer/fetch-steps.ts'
import type { PartitionTable } from '../partition-table.ts'
import type { Partition } from '../partition.ts'
import type { FetchPartition, FetchRequest, FetchResult } from '../types.ts'

/**
 * Serves consumer fetches from tiered storage, for offsets below the local log start offset.
 *
 * A delayed fetch is attempted repeatedly until it completes. Each attempt returns only what is
 * already in the download cache (`read`), and then starts the missing downloads (`prefetch`). A
 * completed download wakes the fetch for its next attempt.
 */
export class RemoteFetches implements RemoteRecords {
  readonly #context: TierContext
  readonly #table: PartitionTable
  readonly #reader: RemoteReader
  readonly #wakeReaders: (partition: Partition) => void
  readonly #readStates = new WeakMap<Partition, Pick<RemoteSource, 'wake' | 'generation'>>()

  constructor(
    { context, reader }: { readonly context: TierContext; readonly reader: RemoteReader },
    table: PartitionTable,
    wakeReaders: (partition: Partition) => void,
  ) {
    this.#context = context
    this.#table = table
    this.#reader = reader
    this.#wakeReaders = wakeReaders
  }

  /**
   * Called before new remote log metadata is applied. If the remote log was cleared (it has no
   * manifest), cached segments refer to deleted objects, so this invalidates them. It does the same
   * if metadata updates were skipped, because one of those may have cleared the remote log.
   */
  beforeRemoteLogChange(partition: Partition, next: RemoteLog): void {
    const hasSkippedCommits = next.sequence > (partition.remote?.sequence ?? 0) + 1
    // A repair replaces segments without appending one.
    const mayBeRepair =
      next.sequence !== partition.remote?.sequence && next.endOffset === partition.remote?.endOffset
    if (next.manifestKey === null || mayBeRepair || hasSkippedCommits)
      this.#readStates.delete(partition)
  }

  /**
   * If all partitions of the fetch are read from tiered storage, raises its wait to
   * `remote.fetch.max.wait.ms`. Any other fetch is unchanged, so that local reads are not delayed.
   */
  *extendWait<Request extends FetchRequest>(request: Request): Steps<Request> {
    if (yield* somePartition(request, part => this.#requestedRemotePosition(part) === null))
      return request
    const maxWaitMs = Math.max(request.maxWaitMs, this.#context.config().fetchWaitMaxMs)
    return { ...request, maxWaitMs, minBytes: 1 }
  }

  get lastProgressMs(): number {
    return this.#reader.lastProgressMs
  }

  isRemote(partition: Partition, fetchOffset: Offset, endOffset: Offset): boolean {
    const position = this.#remotePosition(partition, fetchOffset)
    if (position === null) return false
    return position.localStartOffset >= endOffset || !this.#reader.isGap(position)
  }

  read(partition: Partition, fetchOffset: Offset, limits: FetchLimits): SourceResult {
    const position = must(this.#remotePosition(partition, fetchOffset), 'the offset is not remote')
    const read = this.#reader.read(position, limits)
    if (read.kind === 'records') {
      const { fetched } = read
      const records = copyIfSparse(fetched.records)
      return records === fetched.records ? fetched : { ...fetched, records: markOwned(records) }
    }
    if (read.kind === 'pending')
      return { ...emptyFetchResult(limits), waitsFor: read.isRetry ? 'objectStore' : 'download' }
    // If the uploaded records end below the local log start offset, the offsets in between are
    // unavailable. They are skipped only once an uploaded segment shows that they have no records.
    if (read.kind === 'failed' || read.offset < position.localStartOffset)
      return unavailable(partition)
    // No local records are visible either. Return an empty batch, which advances the consumer to
    // the end of the log.
    return { ...emptyFetchResult(limits), records: batchesWithin(read.emptyBatch, limits) }
  }

  *prefetch(request: FetchRequest, results: readonly FetchResult[]): Steps<boolean> {
    const partitions: PrefetchPartition[] = []
    let hasRemoteRecords = false
    for (const [index, requested] of request.partitions.entries()) {
      const { errorCode, diverging, records } = results[index] as FetchResult
      const position = this.#requestedRemotePosition(requested)
      if (
        position !== null &&
        errorCode === errorCodes.NONE &&
        diverging === null &&
        this.#reader.gapEndOffset(position) < position.localStartOffset
      ) {
        const hasRecords = records.length > 0
        partitions.push({ hasRecords, position: () => this.#requestedRemotePosition(requested) })
        hasRemoteRecords ||= hasRecords
      }
      if (request.job?.pace.endsStep() === true) yield
    }
    if (partitions.length > 0)
      yield* inSlices(this.#reader.prefetch(partitions), request.job?.pace.stepSize ?? Infinity)
    return hasRemoteRecords
  }

  /** Fetches as a consumer would, for the broker's own use. Returns null if that fails. */
  async readThrough(
    reads: ConsumerReads,
    { topicId, partition }: Partition,
    fetchOffset: Offset,
  ): Promise<Uint8Array | null> {
    const { chunkBytes: maxBytes, fetchWaitMaxMs: maxWaitMs } = this.#context.config()
    const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
    const partitions = [{ topicId, partition, fetchOffset, maxBytes, ...epochs }]
    const limits = { maxWaitMs, minBytes: 1, maxBytes }
    const [result] = await reads.fetch(
      { ...limits, isolation: 'readUncommitted', allowFollower: false, partitions },
      { closed: false, onClose: () => () => {} },
    )
    return result?.errorCode === errorCodes.NONE && !result.waitsFor ? result.records : null
  }

  #requestedRemotePosition({
    topicId,
    partition,
    fetchOffset,
  }: FetchPartition): RemotePosition | null {
    const hosted = this.#table.get(topicId, partition)
    return hosted === undefined ? null : this.#remotePosition(hosted, fetchOffset)
  }

  /**
   * Returns null unless the fetch offset is in the part of the log that is only in tiered storage.
   */
  #remotePosition(partition: Partition, fetchOffset: Offset): RemotePosition | null {
    const { remote: log, topicName, leaderEpoch } = partition
    const localStartOffset = localReadStart(partition)
    if (log === null || fetchOffset >= localStartOffset || fetchOffset < partition.logStartOffset)
      return null
    let state = this.#readStates.get(partition)
    if (state === undefined) {
      state = { wake: () => this.#wakeReaders(partition), generation: log.sequence }
      this.#readStates.set(partition, state)
    }
    return { source: { topicName, leaderEpoch, log, ...state }, fetchOffset, localStartOffset }
  }
}

/**
 * The result if tiered storage cannot serve an offset. Clients retry both of these error codes,
 * whereas CORRUPT_MESSAGE would make the Java consumer throw.
 */
const unavailable = ({ leading }: Partition): SourceResult => ({
  errorCode: leading ? errorCodes.KAFKA_STORAGE_ERROR : errorCodes.OFFSET_NOT_AVAILABLE,
  records: emptyBytes,
  abortedTransactions: null,
  waitsFor: 'objectStore',
})
