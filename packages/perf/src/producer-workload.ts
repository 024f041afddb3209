import { apis } from '@trimaran/protocol'
import { PreparedSource, ScheduledSource, type BatchSource } from './batch-source.ts'
import { ClusterMetadataCache } from './cluster-metadata-cache.ts'
import { LoadProducer } from './load-producer.ts'
import type { ValidatedProduceOptions } from './options.ts'
import { payloads, prepareBatches, prepareFinalBatch } from './payload.ts'
import type { PreparedBatch, ProducerIdAndEpoch } from './prepared-batch.ts'
import { ProduceFormat, produceVersionMin } from './produce-format.ts'
import { LoadStats, type ProgressSample } from './load-stats.ts'
import { assignedIndexes, type WorkShare, type Workload, type WorkloadResult } from './workload.ts'

/** The Produce request's `timeout_ms`: how long the broker waits for replication. */
const replicationTimeoutMs = 30_000

export interface ProducerHooks {
  readonly createRecord?: (scheduledMs: number) => Buffer
  /** Returns true if this thread expects no other I/O, so that it may block. */
  readonly isIdle?: () => boolean
}

/** The producers of one load generator thread, at a fixed or unlimited rate. */
export class ProducerWorkload implements Workload {
  readonly stats = new LoadStats()
  readonly cluster: ClusterMetadataCache
  readonly done: Promise<void>
  readonly #options: ValidatedProduceOptions
  readonly #share: WorkShare
  readonly #hooks: ProducerHooks
  readonly #completion: PromiseWithResolvers<void>
  readonly #producers: LoadProducer[] = []
  readonly #scheduled: ScheduledSource[] = []
  readonly #sources: BatchSource[] = []
  #activeProducers = 0
  #isClosed = false
  #scheduleTimer: NodeJS.Timeout | null = null
  #stopTimer: NodeJS.Timeout | null = null
  /** No other thread shares this memory, so `Atomics.wait` on it is a precise sleep. */
  readonly #sleeper = new Int32Array(new SharedArrayBuffer(4))

  constructor(options: ValidatedProduceOptions, share: WorkShare, hooks: ProducerHooks = {}) {
    this.#options = options
    this.#share = share
    this.#hooks = hooks
    this.cluster = new ClusterMetadataCache(options)
    this.#completion = Promise.withResolvers<void>()
    this.done = this.#completion.promise
    this.done.catch(() => {})
  }

  async open(): Promise<void> {
    const { topic } = this.#options
    await this.cluster.open([topic])
    const partitions = this.cluster.resolvePartitions(topic, this.#options.partitions)
    const { clientId, acks } = this.#options
    const format = new ProduceFormat({
      version: await this.cluster.negotiateVersion(apis.produce, produceVersionMin),
      clientId,
      acks,
      topic,
      topicId: this.cluster.topic(topic).topicId,
      timeoutMs: replicationTimeoutMs,
    })
    const values = payloads(this.#options)
    const isThrottled = this.#options.throughput > 0
    const batches = isThrottled
      ? []
      : prepareBatches(values, this.#options.batchBytes, this.#options.compression)
    for (const producer of assignedIndexes(this.#options.producers, this.#share)) {
      const identity = await this.cluster.createProducerIdentity(this.#options.idempotence, topic)
      const source = isThrottled
        ? this.#scheduledSource(producer, identity, values, partitions.length)
        : this.#preparedSource(producer, identity, values, batches)
      this.#sources.push(source)
      this.#producers.push(this.#createProducer(format, source, partitions))
    }
    await Promise.all(this.#producers.map(producer => producer.open()))
  }

  #recordCountFor(producer: number): number {
    const { numRecords, producers } = this.#options
    if (numRecords === undefined) return Infinity
    return Math.floor(numRecords / producers) + (producer < numRecords % producers ? 1 : 0)
  }

  #preparedSource(
    producer: number,
    identity: ProducerIdAndEpoch,
    values: readonly Buffer[],
    batches: readonly PreparedBatch[],
  ): BatchSource {
    return new PreparedSource(
      batches.map(batch => batch.withIdentity(identity)),
      this.#recordCountFor(producer),
      count => prepareFinalBatch(values, count, this.#options.compression).withIdentity(identity),
    )
  }

  #scheduledSource(
    producer: number,
    identity: ProducerIdAndEpoch,
    values: readonly Buffer[],
    partitions: number,
  ): BatchSource {
    const { throughput, producers, compression, batchBytes, lingerMs, partitioner } = this.#options
    const source = new ScheduledSource({
      values,
      identity,
      compression,
      batchBytes,
      lingerMs,
      partitioner,
      partitions,
      phaseMs: (producer * 1000) / throughput,
      intervalMs: (producers * 1000) / throughput,
      records: this.#recordCountFor(producer),
      createRecord: this.#hooks.createRecord,
    })
    this.#scheduled.push(source)
    return source
  }

  #createProducer(
    format: ProduceFormat,
    source: BatchSource,
    partitions: readonly number[],
  ): LoadProducer {
    const { topic, idempotence, ...options } = this.#options
    this.#activeProducers++
    return new LoadProducer(
      { ...options, topic, format, isIdempotent: idempotence },
      {
        stats: this.stats,
        topicLeaders: () => this.cluster.topicLeaders(topic),
        refresh: () => this.cluster.refresh(),
        onDone: () => {
          if (--this.#activeProducers === 0) this.#completion.resolve()
        },
        onFatal: error => this.#completion.reject(error),
      },
      source,
      partitions,
    )
  }

  start(): void {
    const nowMs = performance.now()
    const { warmUpMs, durationMs } = this.#options
    this.stats.windowStartMs = nowMs + warmUpMs
    if (durationMs !== undefined) {
      this.stats.windowEndMs = this.stats.windowStartMs + durationMs
      this.#stopTimer = setTimeout(() => this.stop(), warmUpMs + durationMs)
    }
    for (const source of this.#scheduled) source.begin(nowMs)
    if (this.#scheduled.length > 0) this.#advance()
    else for (const producer of this.#producers) producer.sendAvailable()
  }

  #advance(): void {
    this.#scheduleTimer = null
    if (this.#isClosed) return
    const nowMs = performance.now()
    let nextMs = Infinity
    for (const source of this.#scheduled) nextMs = Math.min(nextMs, source.advance(nowMs))
    for (const producer of this.#producers) producer.sendAvailable()
    if (nextMs < Infinity) this.#sleepUntil(nextMs)
  }

  /**
   * Timers fire up to two milliseconds late, which would dominate short latencies. So the thread
   * blocks for the last part of the wait, unless it expects a response.
   */
  #sleepUntil(nextMs: number): void {
    const leftMs = nextMs - performance.now()
    const isIdle =
      this.#producers.every(producer => !producer.hasInFlight) && this.#hooks.isIdle?.() !== false
    if (leftMs > 0 && leftMs < blockingWaitMs && isIdle) Atomics.wait(this.#sleeper, 0, 0, leftMs)
    const timerMs = nextMs - performance.now()
    if (timerMs <= 0) setImmediate(() => this.#advance())
    else
      this.#scheduleTimer = setTimeout(
        () => this.#advance(),
        Math.max(1, timerMs - (blockingWaitMs - 0.5)),
      )
  }

  stop(): void {
    // The last timer may have fired late, so queue the records that were due before stopping.
    for (const source of this.#scheduled) source.advance(performance.now())
    for (const source of this.#sources) source.stop()
    if (this.#scheduleTimer !== null) clearTimeout(this.#scheduleTimer)
    // Send the records that are still waiting for a request slot or for their linger time.
    if (this.#scheduled.length > 0) this.#advance()
    else for (const producer of this.#producers) producer.sendAvailable()
  }

  onGroupFormed(): void {}

  tick(nowMs: number): void {
    for (const producer of this.#producers) producer.checkTimeouts(nowMs)
  }

  sample(): ProgressSample {
    return this.stats.sample()
  }

  async close(): Promise<void> {
    if (this.#scheduleTimer !== null) clearTimeout(this.#scheduleTimer)
    if (this.#stopTimer !== null) clearTimeout(this.#stopTimer)
    this.#isClosed = true
    for (const producer of this.#producers) producer.close()
    await this.cluster.client.close()
  }

  outcome(): WorkloadResult {
    return { stats: this.stats.snapshot(), consumerStats: null }
  }
}

/**
 * The thread blocks for at most this last part of a wait. It equals the worst lateness of a timer.
 */
const blockingWaitMs = 2
