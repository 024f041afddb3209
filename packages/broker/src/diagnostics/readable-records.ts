import { type Offset, scanInSteps, sortInSteps, type Steps } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { PartitionName, ReplicaManager } from '@trimaran/replication'
import { parseBatches, type ReadBatch } from '../fetch/read-batches.ts'

/** The search of one partition for the first record that a read_committed consumer would get. */
export interface RecordSearch extends PartitionName {
  /** No readable record lies between the start of the search and this offset. */
  offset: Offset
  /** The result of the last read. */
  hasRecord: boolean
  /** False if `offset` has changed since the last read. */
  isCurrent: boolean
}

const readBytesMax = 64 * 1024
/** With the default check interval of 30 s, this averages about 2 MiB/s. */
const roundBytesMax = 64 * 1024 * 1024
/** A small read costs a seek, so it counts as this size. */
const readCostBytesMin = 16 * 1024
/** The wait for a download from tiered storage. A slower one is used in the next round. */
const readWaitMaxMs = 1000

/**
 * True if the batch certainly has a readable record at or after `offset`. Compaction keeps a
 * batch's last offset when it removes the last records, so only the record count proves that.
 */
const hasRecordFrom = ({ first, isDeliverable, recordCount }: ReadBatch, offset: Offset): boolean =>
  isDeliverable && first + recordCount > offset

/**
 * Finds out whether a consumer has anything to read. Its lag does not show that, because markers,
 * aborted transactions and the gaps that compaction leaves have offsets too.
 */
export class ReadableRecordFinder {
  readonly #reads: Pick<ReplicaManager['reads'], 'fetch'>
  /** The number of each search's last read, so that a long search does not starve the others. */
  readonly #lastReads = new WeakMap<RecordSearch, number>()
  readonly #inFlight = new Set<RecordSearch>()
  #readCount = 0
  #round = 0

  constructor(reads: Pick<ReplicaManager['reads'], 'fetch'>) {
    this.#reads = reads
  }

  /** Returns as many searches as one round can read, the least recently read first. */
  *planRound(searches: readonly RecordSearch[]): Steps<RecordSearch[]> {
    const idle: { readonly search: RecordSearch; readonly lastRead: number }[] = []
    yield* scanInSteps(searches, search => {
      if (!this.#inFlight.has(search))
        idle.push({ search, lastRead: this.#lastReads.get(search) ?? 0 })
    })
    const sorted = yield* sortInSteps(idle, (a, b) => a.lastRead - b.lastRead)
    return sorted.slice(0, roundBytesMax / readCostBytesMin).map(({ search }) => search)
  }

  /**
   * Advances the searches in turn, one read at a time, until the byte budget is spent. It replaces
   * the previous round, which may be waiting for a hung disk.
   */
  async runRound(searches: readonly RecordSearch[]): Promise<void> {
    const round = ++this.#round
    const queue = searches.filter(search => !this.#inFlight.has(search))
    let spentBytes = 0
    for (const search of queue) {
      if (round !== this.#round || spentBytes >= roundBytesMax) return
      const { sizeBytes, hasMore } = await this.#read(search)
      spentBytes += Math.max(sizeBytes, readCostBytesMin)
      if (hasMore) queue.push(search)
    }
  }

  stop(): void {
    this.#round++
  }

  async #read(search: RecordSearch): Promise<{ sizeBytes: number; hasMore: boolean }> {
    const { topicId, partition, offset: fetchOffset } = search
    const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
    const partitions = [{ topicId, partition, fetchOffset, maxBytes: readBytesMax, ...epochs }]
    const limits = { maxWaitMs: readWaitMaxMs, minBytes: 1, maxBytes: readBytesMax }
    this.#lastReads.set(search, ++this.#readCount)
    this.#inFlight.add(search)
    const access = { allowFollower: true, allowOutdated: true, isInternal: true }
    const [result] = await this.#reads.fetch(
      { ...limits, ...access, isolation: 'readCommitted', partitions },
      { closed: false, onClose: () => () => {} },
    )
    this.#inFlight.delete(search)
    const sizeBytes = result?.records.length ?? 0
    // The next round retries a failed read. The rules for storage faults report its cause.
    if (result?.errorCode !== errorCodes.NONE || search.offset !== fetchOffset)
      return { sizeBytes, hasMore: false }
    const batches = parseBatches(result)
    const last = batches.at(-1)
    if (last === undefined) return { sizeBytes, hasMore: false }
    const found = batches.find(batch => hasRecordFrom(batch, fetchOffset))
    search.offset = found === undefined ? last.last + 1 : Math.max(found.first, fetchOffset)
    search.hasRecord = search.isCurrent = found !== undefined
    return { sizeBytes, hasMore: !search.hasRecord && search.offset < result.lastStableOffset }
  }
}
