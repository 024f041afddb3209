import { emptyBytes, markOwned, type Offset } from '@trimaran/common'
import { batchesWithin, type Fetched, type FetchLimits, nothingFetched } from '@trimaran/log'
import type { RemoteLog } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { TierContext } from '@trimaran/tiering/context'
import type {
  RemotePosition,
  RemoteReader,
  RemoteSource,
} from '@trimaran/tiering/read/remote-reader'
import { type ConsumerReads, copyIfSparse } from '../consumer/consumer-reads.ts'
import type { PartitionTable } from '../partition-table.ts'
import type { Partition } from '../partition.ts'
import type { FetchPartition, FetchRequest, FetchResult } from '../types.ts'

type RemoteResult = Fetched & Partial<Pick<FetchResult, 'errorCode' | 'isStalled'>>

/** Serves the partitions of a consumer's fetch whose offsets are below the local start offset. */
export class RemoteFetches {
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
   * After a reset, the cached segments refer to deleted objects. A broker that applies several
   * commits at once may not see the reset itself.
   */
  beforeRemoteLogChange(partition: Partition, next: RemoteLog): void {
    const hasSkippedCommits = next.sequence > (partition.remote?.sequence ?? 0) + 1
    if (next.manifestKey === null || hasSkippedCommits) this.#readStates.delete(partition)
  }

  /** Applies `remote.fetch.max.wait.ms`, unless that could delay a local partition. */
  extendWait(request: FetchRequest): FetchRequest {
    if (request.partitions.some(part => this.#positionOfPart(part) === null)) return request
    const maxWaitMs = Math.max(request.maxWaitMs, this.#context.config().fetchWaitMaxMs)
    return { ...request, maxWaitMs, minBytes: 1 }
  }

  /** Returns the local start offset instead of a fetch offset that no remote record follows. */
  skipGap(partition: Partition, fetchOffset: Offset): Offset {
    const position = this.#positionOf(partition, fetchOffset)
    if (position === null) return fetchOffset
    const { localStartOffset } = position
    return this.#reader.gapEndOffset(position) >= localStartOffset ? localStartOffset : fetchOffset
  }

  /** Returns null if the next records are local. */
  read(partition: Partition, fetchOffset: Offset, limits: FetchLimits): RemoteResult | null {
    const position = this.#positionOf(partition, fetchOffset)
    if (position === null) return null
    const wasGapKnown = this.#reader.gapEndOffset(position) >= position.localStartOffset
    const read = this.#reader.read(position, limits)
    if (read.kind === 'records') {
      const { fetched } = read
      const records = copyIfSparse(fetched.records)
      return records === fetched.records ? fetched : { ...fetched, records: markOwned(records) }
    }
    if (read.kind === 'pending') return { ...nothingFetched(limits), isStalled: true }
    // Offsets between the tiered end and the local start are skipped only once a committed segment
    // shows that they have no records.
    if (read.kind === 'failed' || read.offset < position.localStartOffset)
      return unavailable(partition)
    // Trailing batches without records let the consumer reach the end of the log.
    if (position.localStartOffset >= limits.endOffset)
      return { ...nothingFetched(limits), records: batchesWithin(read.emptyBatch, limits) }
    if (wasGapKnown) return null
    // This attempt planned its disk reads before the gap was known, so another one is needed.
    const { clock } = this.#context
    clock.wakeAt(clock.monotonicMs(), () => this.#wakeReaders(partition))
    return { ...nothingFetched(limits), isStalled: true }
  }

  /** Starts the downloads that an attempt needs. Returns true if it has remote records. */
  afterAttempt({ partitions }: FetchRequest, results: readonly FetchResult[]): boolean {
    const positions = []
    for (const [at, part] of partitions.entries()) {
      const { errorCode, diverging, records } = results[at] as FetchResult
      if (errorCode !== errorCodes.NONE || diverging !== null) continue
      const position = this.#positionOfPart(part)
      if (position === null || this.#reader.gapEndOffset(position) >= position.localStartOffset)
        continue
      positions.push({ ...position, hasRecords: records.length > 0 })
    }
    if (positions.length > 0) this.#reader.prefetch(positions)
    return positions.some(({ hasRecords }) => hasRecords)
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
    return result?.errorCode === errorCodes.NONE && !result.isStalled ? result.records : null
  }

  #positionOfPart({ topicId, partition, fetchOffset }: FetchPartition): RemotePosition | null {
    const hosted = this.#table.get(topicId, partition)
    return hosted === undefined ? null : this.#positionOf(hosted, fetchOffset)
  }

  #positionOf(partition: Partition, fetchOffset: Offset): RemotePosition | null {
    const { remote: log, topicName, leaderEpoch } = partition
    const localStartOffset = partition.log.logStartOffset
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

/** Clients retry both codes. CORRUPT_MESSAGE would instead make the Java consumer throw. */
const unavailable = ({ leading }: Partition): RemoteResult => ({
  errorCode: leading ? errorCodes.KAFKA_STORAGE_ERROR : errorCodes.OFFSET_NOT_AVAILABLE,
  records: emptyBytes,
  abortedTransactions: null,
  isStalled: true,
})
