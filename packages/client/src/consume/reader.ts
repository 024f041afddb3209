import { setTimeout as sleep } from 'node:timers/promises'
import { apis, errorCodes, errorInfo, type IncomingResponseOf } from '@trimaran/protocol'
import {
  forEachVisibleRecord,
  splitFetchedBatches,
  type FetchedBatch,
  type FetchedRecord,
} from './fetched-records.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { ClientError, ConnectionError } from '../errors.ts'
import { earliest, latest, listOffsets } from './offsets.ts'
import { formatKafkaError } from '../outcome.ts'
import { toPartitionName } from '../partition-name.ts'

/** Several times as long as a failover takes. */
const corruptionRetryMs = 5_000

/** A record with the topic and partition that it was read from. */
export interface ConsumedRecord extends FetchedRecord {
  readonly topic: string
  readonly partition: number
}

/** The fetch position and last known high watermark of an assigned partition. */
export interface Position {
  readonly topic: string
  readonly partition: number
  nextOffset: number
  /** The high watermark is −1 until a fetch has reported it. */
  highWatermark: number
}

interface BufferedBatch {
  readonly position: Position
  readonly batch: FetchedBatch
}

type TopicResponses = IncomingResponseOf<typeof apis.fetch>['responses']

const maxWaitMs = 500
const maxBytes = 8 * 1024 * 1024
const partitionMaxBytes = 1024 * 1024
const retryBackoffMs = 50

const isBehind = ({ nextOffset, highWatermark }: Position): boolean => nextOffset < highWatermark

/** Lists the fields, because spreading a record takes longer than decoding it. */
const toConsumedRecord = (
  record: FetchedRecord,
  { topic, partition }: Position,
): ConsumedRecord => ({
  offset: record.offset,
  timestampMs: record.timestampMs,
  key: record.key,
  value: record.value,
  headers: record.headers,
  timestampType: record.timestampType,
  leaderEpoch: record.leaderEpoch,
  topic,
  partition,
})

/** The isolation level, fetch wait and offset reset policy of a `PartitionReader`. */
export interface ReaderOptions {
  readonly readCommitted: boolean
  readonly maxWaitMs?: number
  /**
   * If set, a poll ends with the batch that reaches this many records, and later polls return the
   * rest of the fetch. Records that are decoded shortly before their use cost less to collect.
   */
  readonly pollRecordsTarget?: number | undefined
  /**
   * The offset reset policy, like Kafka's `auto.offset.reset`. It applies when a fetch returns
   * OFFSET_OUT_OF_RANGE, for example after retention or topic recreation. Without it, `poll`
   * throws, as with `auto.offset.reset=none`.
   */
  readonly whenGone?: {
    /**
     * Where to continue if the offset is beyond the end of the log. Unlike in Kafka, an offset
     * below the log start offset always resets to the log start offset.
     */
    readonly to: typeof earliest | typeof latest
    /** Called before each reset, with the out-of-range position and the new offset. */
    readonly tell: (position: Readonly<Position>, nextOffset: number) => void
  }
}

/** Reads assigned partitions from their leaders in offset order, following leader changes. */
export class PartitionReader {
  readonly #client: ClusterClient
  readonly #readCommitted: boolean
  readonly #maxWaitMs: number
  readonly #pollRecordsTarget: number
  readonly #resetPolicy: ReaderOptions['whenGone']
  /** Positions whose last fetch returned OFFSET_OUT_OF_RANGE. */
  readonly #outOfRange = new Set<Position>()
  readonly #corruptSince = new WeakMap<Position, { offset: number; atMs: number }>()
  #positions: readonly Position[] = []
  /** The batches that were fetched but not returned yet, with the next one last. */
  #buffered: BufferedBatch[] = []
  readonly #topics = new Map<string, { topicId: string; leaders: Map<number, number> }>()
  /**
   * Topics whose metadata is refreshed on next use. In-flight fetches still need the old metadata.
   */
  readonly #stale = new Set<string>()

  constructor(client: ClusterClient, options: ReaderOptions) {
    this.#client = client
    this.#readCommitted = options.readCommitted
    this.#maxWaitMs = options.maxWaitMs ?? maxWaitMs
    this.#pollRecordsTarget = options.pollRecordsTarget ?? Infinity
    this.#resetPolicy = options.whenGone
  }

  assign(positions: readonly Position[]): void {
    this.#outOfRange.clear()
    this.#buffered = []
    this.#positions = positions
  }

  get positions(): readonly Position[] {
    return this.#positions
  }

  /** True if every assigned partition has been read up to its last known high watermark. */
  get isAtEnd(): boolean {
    return this.#positions.every(
      position => position.highWatermark >= 0 && position.nextOffset >= position.highWatermark,
    )
  }

  /**
   * Fetches once from every leader, unless batches of the previous fetch remain. By default it
   * waits half a second at most for data.
   */
  async poll(waitMs: number = this.#maxWaitMs): Promise<ConsumedRecord[]> {
    if (this.#buffered.length > 0) return this.#decodeBuffered()
    for (const position of this.#outOfRange) await this.#resetOffset(position)
    const groups = new Map<number, Position[]>()
    for (const position of this.#positions) {
      const leaderId = await this.#leaderOf(position)
      if (leaderId === null) continue
      const group = groups.get(leaderId)
      if (group === undefined) groups.set(leaderId, [position])
      else group.push(position)
    }
    if (groups.size === 0) {
      await sleep(retryBackoffMs)
      return []
    }
    const positions = [...groups.values()].flat()
    // A poll waits for all leaders, so an idle leader must not delay it while another has records.
    const idleWaitMs = positions.some(isBehind) ? 0 : waitMs
    // A leader returns no records while it downloads them from tiered storage. Wait briefly even if
    // the reader is behind, to avoid a busy loop.
    const behindWaitMs = Math.min(waitMs, retryBackoffMs)
    const responses = await Promise.all(
      [...groups].map(([leaderId, group]) =>
        this.#fetch(leaderId, group, group.some(isBehind) ? behindWaitMs : idleWaitMs),
      ),
    )
    const topics = responses.flat()
    this.#buffered = this.#handleResponses(positions, topics).reverse()
    const records = this.#decodeBuffered()
    // A broker responds to an error at once, so the caller would retry in a busy loop.
    const hasError = topics.some(({ partitions }) =>
      partitions.some(({ errorCode }) => errorInfo(errorCode).retriable),
    )
    if (hasError && records.length === 0) await sleep(retryBackoffMs)
    return records
  }

  async #leaderOf(position: Position): Promise<number | null> {
    let topic = this.#topics.get(position.topic)
    if (topic === undefined || this.#stale.has(position.topic)) {
      const { topicId, partitions } = await this.#client.topic(position.topic)
      const leaders = new Map(partitions.map(each => [each.partitionIndex, each.leaderId]))
      topic = { topicId, leaders }
      this.#topics.set(position.topic, topic)
      this.#stale.delete(position.topic)
    }
    const leaderId = topic.leaders.get(position.partition) ?? -1
    if (leaderId >= 0) return leaderId
    this.#stale.add(position.topic)
    return null
  }

  async #fetch(
    leaderId: number,
    positions: readonly Position[],
    waitMs: number,
  ): Promise<TopicResponses> {
    try {
      const connection = await this.#client.broker(leaderId, 'fetch')
      const topics = [...Map.groupBy(positions, position => position.topic)].map(
        ([topic, group]) => ({
          topic,
          topicId: this.#topics.get(topic)?.topicId ?? '',
          partitions: group.map(({ partition, nextOffset }) => ({
            partition,
            fetchOffset: nextOffset,
            partitionMaxBytes,
          })),
        }),
      )
      const response = await connection.request(apis.fetch, {
        maxWaitMs: waitMs,
        minBytes: 1,
        maxBytes,
        isolationLevel: this.#readCommitted ? 1 : 0,
        topics,
        rackId: '',
      })
      if (response.errorCode !== errorCodes.NONE)
        throw new ConnectionError(formatKafkaError(response.errorCode))
      return response.responses
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      for (const topic of this.#topics.keys()) this.#stale.add(topic)
      await sleep(retryBackoffMs)
      return []
    }
  }

  /** Handles the errors of a fetch, and returns its batches. */
  #handleResponses(positions: readonly Position[], responses: TopicResponses): BufferedBatch[] {
    const fetched: BufferedBatch[] = []
    const byTopic = Map.groupBy(positions, position => position.topic)
    const names = new Map([...this.#topics].map(([name, { topicId }]) => [topicId, name]))
    for (const response of responses) {
      const ofTopic = byTopic.get(response.topic) ?? byTopic.get(names.get(response.topicId) ?? '')
      const byPartition = new Map(ofTopic?.map(position => [position.partition, position]))
      for (const data of response.partitions) {
        const position = byPartition.get(data.partitionIndex)
        if (position === undefined) continue
        if (data.errorCode !== errorCodes.NONE) {
          this.#onError(position, data.errorCode)
          continue
        }
        position.highWatermark = this.#readCommitted ? data.lastStableOffset : data.highWatermark
        if (data.records === null) continue
        const aborted = this.#readCommitted ? data.abortedTransactions : null
        const name = toPartitionName(position)
        for (const batch of splitFetchedBatches(data.records, position.nextOffset, aborted, name))
          fetched.push({ position, batch })
      }
    }
    return fetched
  }

  /**
   * Decodes records and advances the positions. If it throws, no position advances, because the
   * caller would never receive the records decoded so far.
   */
  #decodeBuffered(): ConsumedRecord[] {
    const consumed: ConsumedRecord[] = []
    const nextOffsets = new Map<Position, number>()
    // If decoding throws, the remaining batches are dropped and fetched again.
    const buffered = this.#buffered
    this.#buffered = []
    while (consumed.length < this.#pollRecordsTarget) {
      const next = buffered.pop()
      if (next === undefined) break
      const { position, batch } = next
      // A batch that does not continue at the position was fetched before a seek.
      if (batch.fromOffset !== (nextOffsets.get(position) ?? position.nextOffset)) continue
      forEachVisibleRecord(batch, record => consumed.push(toConsumedRecord(record, position)))
      nextOffsets.set(position, batch.nextOffset)
    }
    for (const [position, nextOffset] of nextOffsets) position.nextOffset = nextOffset
    this.#buffered = buffered
    return consumed
  }

  async #resetOffset(position: Position): Promise<void> {
    const { topic, partition, nextOffset } = position
    const listOffset = async (timestamp: number): Promise<number> => {
      const found = await listOffsets(
        this.#client,
        topic,
        [partition],
        timestamp,
        this.#readCommitted,
      )
      return found.get(partition) ?? 0
    }
    const start = await listOffset(earliest)
    // An offset below the log start always resets to the log start, regardless of the policy.
    const isDeleted = nextOffset < start
    const to = isDeleted ? start : await listOffset(this.#resetPolicy?.to ?? latest)
    // Notify the caller of the reset.
    this.#resetPolicy?.tell(position, to)
    position.nextOffset = to
    this.#outOfRange.delete(position)
  }

  /** Brokers of earlier releases also return CORRUPT_MESSAGE until they have failed over. */
  #staysCorrupt(position: Position): boolean {
    const first = this.#corruptSince.get(position)
    const nowMs = performance.now()
    if (first?.offset === position.nextOffset) return nowMs - first.atMs >= corruptionRetryMs
    this.#corruptSince.set(position, { offset: position.nextOffset, atMs: nowMs })
    return false
  }

  #onError(position: Position, errorCode: number): void {
    if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE && this.#resetPolicy !== undefined) {
      this.#outOfRange.add(position)
      return
    }
    if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE) {
      throw new ClientError(
        `Offset ${position.nextOffset} of ${position.topic}-${position.partition} is out of range.`,
        { kind: 'offsetOutOfRange' },
      )
    }
    if (errorCode === errorCodes.CORRUPT_MESSAGE && this.#staysCorrupt(position)) {
      throw new ClientError(
        `${position.topic}-${position.partition} has corrupt records at offset ${position.nextOffset} (CORRUPT_MESSAGE). For the recovery options, run: trimaran why`,
      )
    }
    if (!errorInfo(errorCode).retriable) {
      throw new ClientError(
        `${position.topic}-${position.partition}: ${formatKafkaError(errorCode, null, position)}`,
      )
    }
    this.#stale.add(position.topic)
  }
}
