import { performance } from 'node:perf_hooks'
import { Buffer } from 'node:buffer'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError } from '@trimaran/common'
import {
  type ClientOptions,
  ClusterClient,
  Producer,
  earliest,
  latest,
  type ConsumedRecord,
  type Position,
} from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { forTrimaranClient, type Login } from '@trimaran/local-cluster/secure/credentials'
import { mergeByTimestamp, type EncodedRecord, type RawRecord } from '../records/record.ts'

/** The interval for polling for new records. */
const pollIntervalMs = 5

interface ProduceOptions {
  readonly nowMs: number
  readonly timeoutMs: number
  readonly isAborted: boolean
  readonly onStored: () => void
}

interface ReadOptions {
  /** Returns true while a partition may still have wanted records. */
  readonly hasUnread: (position: Position) => boolean
  readonly deadlineMs: number
  readonly readCommitted: boolean
}

/**
 * Produces and reads records over the Kafka protocol, reusing one client for the lifetime of the
 * cluster.
 */
export class TopicClient {
  readonly #client: ClusterClient

  constructor(options: {
    readonly bootstrapServers: string
    readonly clientId: string
    readonly timeoutMs: number
    readonly login: Login
    readonly dial: ClientOptions['dial']
  }) {
    const { timeoutMs, login, ...rest } = options
    this.#client = new ClusterClient({
      ...rest,
      security: forTrimaranClient(login),
      retryTimeoutMs: timeoutMs,
    })
  }

  /**
   * Resolves with the partition and offset of each record. Throws the broker's error if any record
   * fails.
   */
  async produce(
    topic: string,
    newRecords: readonly EncodedRecord[],
    options: ProduceOptions,
  ): Promise<RawRecord[]> {
    const deadlineMs = performance.now() + options.timeoutMs
    const { partitions } = await this.#retry(deadlineMs, () => this.#client.topic(topic))
    const outOfRange = newRecords.find(({ partition }) => (partition ?? 0) >= partitions.length)
    if (outOfRange !== undefined) {
      const text = `topic ${topic} has no partition ${outOfRange.partition}; it has ${partitions.length}, numbered from 0`
      throw new ClusterError('BAD_CONFIG', text)
    }
    const records = newRecords.map(newRecord => ({
      ...newRecord,
      timestampMs: newRecord.timestampMs ?? options.nowMs,
    }))
    const positionsByRecord = options.isAborted
      ? await (
          await import('./aborted-records.ts')
        ).writeAborted(this.#client, { topic, partitionCount: partitions.length }, records)
      : await this.#write(topic, records, options)
    return records.map(record => {
      const { partition, offset } = positionsByRecord.get(record) ?? { partition: -1, offset: -1 }
      const { key, value, headers, timestampMs } = record
      return {
        partition,
        offset,
        timestamp: timestampMs,
        bytes: copyRecordBytes({ key, value, headers }),
      }
    })
  }

  async #write(topic: string, records: readonly EncodedRecord[], options: ProduceOptions) {
    const positionsByRecord = new Map<unknown, Pick<RawRecord, 'partition' | 'offset'>>()
    const failures: string[] = []
    const producer = new Producer(this.#client, {
      topic,
      acks: -1,
      deliveryTimeoutMs: options.timeoutMs,
      // The producer waits 4/3 of this time for a response.
      requestTimeoutMs: Math.ceil((options.timeoutMs * 3) / 4),
      onDelivery: ({ partition, records, baseOffset, error }) => {
        if (error !== null) return void failures.push(error)
        for (const [index, record] of records.entries())
          positionsByRecord.set(record, { partition, offset: baseOffset + index })
        options.onStored()
      },
    })
    await producer.open()
    for (const record of records) await producer.send(record, record.partition ?? undefined)
    await producer.flush()
    const [failure] = failures
    if (failure !== undefined)
      throw new ClusterError('RPC_UNAVAILABLE', `topic ${topic}: ${failure}`)
    return positionsByRecord
  }

  /** Returns all records that a consumer could read now. */
  read(topic: string, deadlineMs: number, readCommitted: boolean): Promise<RawRecord[]> {
    return this.#retry(deadlineMs, () => this.#read(topic, deadlineMs, readCommitted))
  }

  /** Reads from the beginning until it has `count` records or the deadline passes. */
  readAtLeast(topic: string, count: number, deadlineMs: number): Promise<RawRecord[]> {
    return this.#retry(deadlineMs, async () => {
      const positions = await this.#positions(topic)
      const hasUnread = (): boolean => true
      return this.#collect(positions, found => found.length < count, {
        hasUnread,
        deadlineMs,
        readCommitted: true,
      })
    })
  }

  async close(): Promise<void> {
    await this.#client.close()
  }

  async #read(topic: string, deadlineMs: number, readCommitted: boolean): Promise<RawRecord[]> {
    const positions = await this.#positions(topic)
    const ends = await this.#offsets(topic, positions, latest, readCommitted)
    const hasUnread = ({ partition, nextOffset }: Position): boolean =>
      nextOffset < (ends.get(partition) ?? 0)
    const found = await this.#collect(positions, () => positions.some(hasUnread), {
      hasUnread,
      deadlineMs,
      readCommitted,
    })
    const unread = positions.filter(hasUnread).map(({ partition }) => partition)
    if (unread.length === 0) return found
    const partitions = `${unread.length === 1 ? 'partition' : 'partitions'} ${unread.join(', ')}`
    const text = `topic ${topic}: timed out before reading all records of ${partitions}`
    throw new ClusterError('RPC_TIMEOUT', text)
  }

  async #positions(topic: string): Promise<Position[]> {
    const { partitions } = await this.#client.topic(topic)
    const positions = partitions
      .map(({ partitionIndex: partition }) => ({
        topic,
        partition,
        nextOffset: 0,
        highWatermark: -1,
      }))
      .toSorted((a, b) => a.partition - b.partition)
    const starts = await this.#offsets(topic, positions, earliest)
    for (const position of positions) position.nextOffset = starts.get(position.partition) ?? 0
    return positions
  }

  async #offsets(
    topic: string,
    positions: readonly Position[],
    timestamp: number,
    readCommitted = true,
  ): Promise<Map<number, number>> {
    // Startup does not load this module, because the bundler inlines `earliest` and `latest`.
    const { listOffsets } = await import('@trimaran/client/offsets')
    const partitions = positions.map(({ partition }) => partition)
    return listOffsets(this.#client, topic, partitions, timestamp, readCommitted)
  }

  async #collect(
    positions: readonly Position[],
    needsMore: (found: readonly RawRecord[]) => boolean,
    { hasUnread, deadlineMs, readCommitted }: ReadOptions,
  ): Promise<RawRecord[]> {
    const { PartitionReader } = await import('@trimaran/client/reader')
    const reader = new PartitionReader(this.#client, { readCommitted, maxWaitMs: 0 })
    const found: RawRecord[] = []
    // Poll at least once, even if the deadline has passed.
    for (
      let shouldStop = false;
      needsMore(found) && !shouldStop;
      shouldStop = this.#client.isClosed || performance.now() > deadlineMs
    ) {
      // Skip partitions that have been read to the end.
      reader.assign(positions.filter(hasUnread))
      const records = await reader.poll()
      found.push(...records.map(toRaw))
      if (records.length === 0) await sleep(pollIntervalMs)
    }
    return mergeByTimestamp(found)
  }

  /**
   * Retries errors that the client treats as final: an unknown topic, or an offset out of range.
   * The topic is known to exist, so either this broker's metadata is lagging or the log start
   * offset has moved.
   */
  async #retry<T>(deadlineMs: number, attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await attempt()
      } catch (error) {
        const shouldStop = this.#client.isClosed || performance.now() > deadlineMs
        if (!(error instanceof CliError) || shouldStop) throw error
        await sleep(pollIntervalMs)
      }
    }
  }
}

const toRaw = (record: ConsumedRecord): RawRecord => ({
  partition: record.partition,
  offset: record.offset,
  timestamp: record.timestampMs,
  bytes: copyRecordBytes(record),
})

/**
 * Copies the bytes, because fetched records are views that would keep the whole response in memory.
 */
const copyRecordBytes = ({
  key,
  value,
  headers,
}: Pick<ConsumedRecord, 'key' | 'value' | 'headers'>): RawRecord['bytes'] => ({
  key: copy(key),
  value: copy(value),
  headers: headers.map(header => ({ key: header.key, value: copy(header.value) })),
})

const copy = (bytes: Uint8Array | null): Buffer | null =>
  bytes === null ? null : Buffer.from(bytes)
