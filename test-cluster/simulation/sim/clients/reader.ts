import { apis, batchSizeBytes, decodeBatch, errorCodes } from '@trimaran/protocol'
import type { NodeId } from '@trimaran/common'
import type { Original } from '../../checkers/transactions/copies.ts'
import { violated } from '../../checkers/violation.ts'
import { type KafkaClient, NoResponse, type PartitionAddress } from './kafka-client.ts'
import { AbortedFilter } from './transactions/aborted-filter.ts'
import { parseRecordNumber } from './values.ts'

export interface Position {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** The value is -1 until it is known. */
  offset: number
  lastEpoch: number
  /** True if the next record was deleted, so the position must be reset to the log start offset. */
  isReset?: boolean
}

export interface ReaderOptions {
  readonly maxWaitMs: number
  readonly maxBytes: number
  /** True if the reader sometimes fetches from followers (KIP-392). */
  readonly fromFollowers: boolean
  /**
   * Receives each record visible to read_committed. If unset, each fetch uses a random isolation
   * level.
   */
  readonly shown?: ((record: Original) => void) | undefined
}

/**
 * An isolated leader discovers that it was deposed within its session, at most three seconds here.
 */
const staleLeaderMaxUs = 4_000_000

/** Fetches partitions from given positions and records the results. All consumers use it. */
export class Reader {
  readonly positions = new Map<string, Position>()
  /**
   * The time since which each partition reports an offset out of range, for positions without a
   * leader epoch.
   */
  readonly #outOfRangeSince = new Map<string, number>()
  readonly #client: KafkaClient
  readonly #options: ReaderOptions
  #stream: string
  #seeks = 0
  records = 0

  constructor(client: KafkaClient, options: ReaderOptions) {
    this.#client = client
    this.#options = options
    this.#stream = client.name
  }

  /** The name of the stream that was read since the last `seek`. */
  get stream(): string {
    return this.#stream
  }

  /** Replaces all positions and starts a new stream in the history. */
  seek(positions: readonly Position[]): void {
    this.#stream = `${this.#client.name}#${++this.#seeks}`
    this.positions.clear()
    for (const position of positions) {
      this.positions.set(`${position.topicId}/${position.partition}`, position)
    }
  }

  /** Fetches once from all partitions. Returns true if there were any records. */
  async poll(): Promise<boolean> {
    const byNode = new Map<NodeId, Position[]>()
    let isStale = false
    for (const position of this.positions.values()) {
      const address = this.#address(position)
      if (address === 'gone') this.positions.delete(`${position.topicId}/${position.partition}`)
      if (address === 'gone') continue
      if (address === null || address.leader < 0) {
        isStale = true
        continue
      }
      if (position.offset < 0 || position.isReset === true) {
        await this.#beginning(position, address)
        continue
      }
      const { random } = this.#client
      const isElsewhere = this.#options.fromFollowers && random.chance(1, 3)
      const node = isElsewhere ? random.pick(address.replicas) : address.leader
      byNode.set(node, [...(byNode.get(node) ?? []), position])
    }
    const topics = new Set([...this.positions.values()].map(({ topic }) => topic))
    if (isStale) await this.#client.refresh([...topics])
    const got = await Promise.all([...byNode].map(([node, all]) => this.#fetch(node, all)))
    return got.some(Boolean)
  }

  #address(position: Position): PartitionAddress | 'gone' | null {
    const topic = this.#client.topics.get(position.topic)
    if (topic === undefined) return null
    if (topic.topicId !== position.topicId) return 'gone'
    const address = topic.partitions[position.partition]
    // Never fetch from a leader whose epoch is older than the last record read (KIP-320).
    return address === undefined || address.leaderEpoch < position.lastEpoch ? null : address
  }

  async #beginning(position: Position, address: PartitionAddress): Promise<void> {
    const response = await endOffset(this.#client, position.topic, address, -2)
    if (response === null || response.offset < 0) {
      await this.#client.refresh([position.topic])
      return
    }
    // Another leader may have a lower log start offset if it missed or lost the deletion. Do not
    // rewind to it.
    if (response.offset > position.offset) {
      position.offset = response.offset
      position.lastEpoch = -1
    }
    position.isReset = false
  }

  async #fetch(node: NodeId, positions: readonly Position[]): Promise<boolean> {
    const client = this.#client
    const { maxWaitMs, maxBytes } = this.#options
    const invokedAt = client.nowUs
    const requested = new Map(positions.map(position => [position, position.offset]))
    const isolationLevel = this.#options.shown ? 1 : client.random.between(0, 1)
    try {
      const response = await client.call(node, apis.fetch, {
        maxWaitMs,
        minBytes: 1,
        maxBytes,
        isolationLevel,
        topics: positions.map(position => ({
          topic: position.topic,
          topicId: position.topicId,
          partitions: [
            {
              partition: position.partition,
              currentLeaderEpoch: this.#epochOf(position),
              fetchOffset: position.offset,
              lastFetchedEpoch: position.lastEpoch,
              partitionMaxBytes: maxBytes,
            },
          ],
        })),
        rackId: '',
      } as never)
      let isStale = response.errorCode !== errorCodes.NONE
      let hasRecords = false
      for (const { topic, topicId, partitions } of response.responses) {
        for (const result of partitions) {
          const position = positions.find(
            one =>
              one.partition === result.partitionIndex &&
              (one.topicId === topicId || one.topic === topic),
          )
          if (position === undefined || requested.get(position) !== position.offset) continue
          if (result.errorCode !== errorCodes.NONE) {
            client.shared.marks.countResponse('fetch', result.errorCode)
            isStale = true
            this.#failed(position, result.errorCode, node)
          } else if (result.divergingEpoch.endOffset >= 0) {
            violated(
              'P13',
              `${client.name} read ${name(position)} beyond ${result.divergingEpoch.endOffset}, which diverges`,
            )
          } else if (result.logStartOffset > position.offset) {
            violated(
              'P14',
              `${client.name} read ${name(position)} at ${position.offset}, below the log start offset ${result.logStartOffset}`,
            )
          } else if (result.records !== null && result.records.length > 0) {
            client.completed('fetch')
            this.#requestLast(position)
            const filter =
              isolationLevel === 1 ? new AbortedFilter(result.abortedTransactions ?? []) : null
            hasRecords =
              this.#take(position, result.records, { ...result, invokedAt, filter }) || hasRecords
          } else if (position.offset === result.highWatermark) client.completed('fetch')
        }
      }
      if (isStale) await this.#moveOn(positions)
      return hasRecords
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      await this.#moveOn(positions)
      return false
    }
  }

  /**
   * Moves the partition to the end of the next fetch, like a real client. Responses are
   * size-limited, so a partition that is always first would starve the others.
   */
  #requestLast(position: Position): void {
    const key = `${position.topicId}/${position.partition}`
    if (this.positions.delete(key)) this.positions.set(key, position)
  }

  async #moveOn(positions: readonly Position[]): Promise<void> {
    await this.#client.refresh([...new Set(positions.map(({ topic }) => topic))])
    await this.#client.sleep(this.#client.random.between(20, 80))
  }

  #epochOf(position: Position): number {
    const address = this.#address(position)
    return address === null || address === 'gone' ? -1 : address.leaderEpoch
  }

  #failed(position: Position, errorCode: number, node: NodeId): void {
    const address = this.#address(position)
    const isLeader = address !== null && address !== 'gone' && address.leader === node
    if (errorCode !== errorCodes.OFFSET_OUT_OF_RANGE || !isLeader) return
    const { oracle, marks } = this.#client.shared
    // The next record is deleted, so the reader goes to the log start, as with
    // auto.offset.reset=earliest.
    if (position.offset < oracle.mayBeginAt(position.topicId, position.partition)) {
      marks.hit('reader: reset to the log start')
      position.isReset = true
      return
    }
    const knowsEpochs = position.lastEpoch >= 0 && this.#client.version(apis.fetch) >= 9
    const mayBeStale = !knowsEpochs && oracle.leases.mayServeStale(node)
    if (mayBeStale && !this.#isOutOfRangeForLong(position)) return
    violated(
      'P13',
      `${this.#client.name} had read ${name(position)} up to ${position.offset}, which is out of range`,
    )
  }

  /**
   * A broker without a lease may still act as leader in a stale epoch. A reader cannot detect this
   * if it does not know the epoch of its position (OffsetFetch before version 5) or cannot send it
   * (Fetch before version 9). So an offset counts as lost only if it stays out of range.
   */
  #isOutOfRangeForLong(position: Position): boolean {
    const { nowUs } = this.#client
    const sinceUs = this.#outOfRangeSince.get(name(position)) ?? nowUs
    this.#outOfRangeSince.set(name(position), sinceUs)
    return nowUs - sinceUs >= staleLeaderMaxUs
  }

  #take(
    position: Position,
    bytes: Uint8Array,
    fetch: {
      readonly highWatermark: number
      readonly invokedAt: number
      readonly filter: AbortedFilter | null
    },
  ): boolean {
    const { highWatermark, invokedAt, filter } = fetch
    this.#outOfRangeSince.delete(name(position))
    const { shared, nowUs } = this.#client
    const records: { offset: number; value: number }[] = []
    const { topicId, partition } = position
    for (let at = 0; at + 12 <= bytes.length;) {
      const sizeBytes = batchSizeBytes(bytes, at)
      if (at + sizeBytes > bytes.length) break
      const { header, records: decoded } = decodeBatch(bytes.subarray(at, at + sizeBytes), 0)
      at += sizeBytes
      const isShown = filter?.shows(header, decoded)
      if (isShown === false && !header.isControl) shared.marks.hit('fetch: aborted data skipped')
      for (const record of decoded) {
        const { offset } = record
        if (offset < position.offset) continue
        if (offset >= highWatermark) {
          violated(
            'P12',
            `${name(position)}@${offset} shown with a high watermark of ${highWatermark}`,
          )
        }
        const value = parseRecordNumber(record)
        if (!header.isControl) shared.oracle.read({ topicId, partition, offset, value })
        if (isShown !== undefined)
          shared.oracle.readCommitted({ topicId, partition, offset, isShown })
        if (isShown === true) this.#options.shown?.({ topicId, partition, offset })
        // Transactions are checked against the stored logs, which have more detail than the
        // history.
        if (!header.isTransactional) records.push({ offset, value })
        shared.oracle.skipped({ topicId, partition, from: position.offset, to: offset })
        position.offset = offset + 1
      }
      const to = header.lastOffset + 1
      shared.oracle.skipped({ topicId, partition, from: position.offset, to })
      position.offset = Math.max(position.offset, to)
      position.lastEpoch = header.partitionLeaderEpoch
    }
    if (records.length === 0) return false
    this.records += records.length
    shared.history.polls.push({
      process: this.#client.name,
      partition: `${topicId}/${partition}`,
      stream: this.#stream,
      invokedAt,
      endedAt: nowUs,
      records,
    })
    return true
  }
}

const name = ({ topic, partition }: Position): string => `${topic}-${partition}`

/**
 * `timestamp` is -1 for the end and -2 for the beginning. Returns null without a response or after
 * an error.
 */
export async function endOffset(
  client: KafkaClient,
  topic: string,
  address: PartitionAddress,
  timestamp: number,
): Promise<{ readonly offset: number; readonly leaderEpoch: number } | null> {
  const invokedAt = client.nowUs
  try {
    const response = await client.call(
      address.leader,
      apis.listOffsets,
      {
        replicaId: -1,
        topics: [
          {
            name: topic,
            partitions: [
              {
                partitionIndex: address.partition,
                currentLeaderEpoch: address.leaderEpoch,
                timestamp,
              },
            ],
          },
        ],
      } as never,
      { version: 7 },
    )
    const result = response.topics[0]?.partitions[0]
    client.shared.marks.countResponse('listOffsets', result?.errorCode ?? 0)
    if (result === undefined || result.errorCode !== errorCodes.NONE) return null
    if (timestamp === -1) {
      client.shared.history.endOffsets.push({
        process: client.name,
        partition: `${address.topicId}/${address.partition}`,
        leaderEpoch: address.leaderEpoch,
        offset: result.offset,
        invokedAt,
        endedAt: client.nowUs,
      })
    }
    if (timestamp === -2) {
      const { topicId, partition, leaderEpoch } = address
      client.shared.oracle.logStart(topicId, partition, result.offset)
      client.shared.history.logStarts.push({
        process: client.name,
        partition: `${topicId}/${partition}`,
        leaderEpoch,
        offset: result.offset,
        invokedAt,
        endedAt: client.nowUs,
      })
    }
    return { offset: result.offset, leaderEpoch: result.leaderEpoch }
  } catch (error) {
    if (!(error instanceof NoResponse)) throw error
    return null
  }
}
