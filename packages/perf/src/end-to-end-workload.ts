import { randomBytes } from 'node:crypto'
import { apis } from '@trimaran/protocol'
import { latest, listOffsets } from '@trimaran/client'
import { fetchVersionMin } from './fetch-format.ts'
import { LoadConsumer } from './load-consumer.ts'
import { valuePrefixBytes, type ValidatedEndToEndOptions } from './options.ts'
import { ProducerWorkload } from './producer-workload.ts'
import { RecordReader } from './record-reader.ts'
import { LoadStats, type ProgressSample } from './load-stats.ts'
import type { WorkShare, Workload, WorkloadResult } from './workload.ts'

/** An acknowledged record that is not read within this time counts as lost. */
const readTimeoutMs = 10_000
/** The position of the scheduled send time in a value, which is also the length of the run id. */
const sendTimePosition = 8

/**
 * Measures end-to-end latency. It produces and consumes records in the same thread, so that both
 * timestamps come from one clock.
 */
export class EndToEndWorkload implements Workload {
  readonly done: Promise<void>
  readonly #options: ValidatedEndToEndOptions
  readonly #produce: ProducerWorkload
  readonly #tally = new LoadStats()
  readonly #completion: PromiseWithResolvers<void>
  /** Each value starts with this random run id, followed by its scheduled send time. */
  readonly #runId = randomBytes(sendTimePosition)
  #consumer: LoadConsumer | null = null
  #isProduced = false
  #readTimer: NodeJS.Timeout | null = null

  constructor(options: ValidatedEndToEndOptions, share: WorkShare) {
    this.#options = options
    this.#produce = new ProducerWorkload(options, share, {
      createRecord: scheduledMs => this.#createValue(scheduledMs),
      isIdle: () => this.#tally.totalRecords >= this.#produce.stats.totalRecords,
    })
    this.#completion = Promise.withResolvers<void>()
    this.done = this.#completion.promise
    this.done.catch(() => {})
    void this.#produce.done.then(
      () => this.#onProduceDone(),
      error => this.#completion.reject(error),
    )
  }

  #createValue(scheduledMs: number): Buffer {
    const value = Buffer.alloc(this.#options.recordSizeBytes ?? valuePrefixBytes, 65)
    this.#runId.copy(value)
    value.writeDoubleBE(scheduledMs, sendTimePosition)
    return value
  }

  async open(): Promise<void> {
    await this.#produce.open()
    const { cluster } = this.#produce
    const { topic, clientId, security } = this.#options
    const version = await cluster.negotiateVersion(apis.fetch, fetchVersionMin)
    const partitions = this.#options.partitions ?? cluster.partitions(topic)
    const ends = await listOffsets(cluster.client, topic, partitions, latest)
    this.#consumer = new LoadConsumer(
      {
        version,
        clientId,
        security,
        maxWaitMs: this.#options.fetchMaxWaitMs,
        minBytes: 1,
        maxBytes: 50 * 1024 * 1024,
        partitionMaxBytes: 1024 * 1024,
      },
      {
        topicLeaders: name => cluster.topicLeaders(name),
        refresh: () => cluster.refresh(),
        onFatal: error => this.#completion.reject(error),
        onRead: () => this.#tally.requests++,
        onThrottled: ms => (this.#tally.throttledMs += ms),
        onError: name => this.#tally.countError(name),
        reader: events =>
          new RecordReader(version, events, (bytes, position, length) =>
            this.#onValue(bytes, position, length),
          ),
      },
      partitions.map(partition => ({
        topic: cluster.topic(topic),
        partition,
        highWatermark: -1,
        nextOffset: ends.get(partition) ?? 0,
      })),
    )
    await this.#consumer.open()
  }

  /** Counts a record if it belongs to this run. */
  #onValue(bytes: Uint8Array, position: number, length: number): void {
    if (length < valuePrefixBytes) return
    for (let index = 0; index < sendTimePosition; index++)
      if (bytes[position + index] !== this.#runId[index]) return
    const scheduledMs = new DataView(bytes.buffer, bytes.byteOffset + position).getFloat64(
      sendTimePosition,
    )
    const nowMs = performance.now()
    this.#tally.addRecords(1, length, scheduledMs)
    this.#tally.lastMs = nowMs
    this.#tally.recordLatency(nowMs - scheduledMs, 1, scheduledMs)
    this.#finishIfAllRead()
  }

  #onProduceDone(): void {
    this.#isProduced = true
    this.#readTimer = setTimeout(() => {
      const missing = this.#produce.stats.totalRecords - this.#tally.totalRecords
      this.#completion.reject(
        new Error(`${missing} acknowledged records were not read within ${readTimeoutMs} ms.`),
      )
    }, readTimeoutMs)
    this.#finishIfAllRead()
  }

  #finishIfAllRead(): void {
    if (this.#isProduced && this.#tally.totalRecords >= this.#produce.stats.totalRecords)
      this.#completion.resolve()
  }

  start(): void {
    this.#consumer?.start()
    this.#produce.start()
    this.#tally.windowStartMs = this.#produce.stats.windowStartMs
    this.#tally.windowEndMs = this.#produce.stats.windowEndMs
  }

  stop(): void {
    this.#produce.stop()
  }

  onGroupFormed(): void {}

  tick(nowMs: number): void {
    this.#produce.tick(nowMs)
    this.#consumer?.checkTimeouts(nowMs)
  }

  sample(): ProgressSample {
    return this.#tally.sample()
  }

  async close(): Promise<void> {
    if (this.#readTimer !== null) clearTimeout(this.#readTimer)
    this.#consumer?.close()
    await this.#produce.close()
  }

  outcome(): WorkloadResult {
    return { stats: this.#produce.outcome().stats, consumerStats: this.#tally.snapshot() }
  }
}
