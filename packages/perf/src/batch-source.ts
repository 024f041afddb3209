/** Supplies the load generator's producers with batches, at an unlimited or a fixed rate. */
import { encodeBatch, type Compression } from '@trimaran/protocol'
import { recordOverheadBytes } from './payload.ts'
import type { PreparedBatch, ProducerIdAndEpoch } from './prepared-batch.ts'

export interface LoadBatch {
  readonly recordCount: number
  readonly payloadBytes: number
  readonly sizeBytes: number
  /** If null, `body` is the complete batch, already encoded with its sequence number. */
  readonly prepared: PreparedBatch | null
  readonly body: Buffer
  /** The scheduled send time of each record, or null if the rate is unlimited. */
  readonly scheduledMs: readonly number[] | null
}

export interface BatchSource {
  /**
   * Returns the next batch, or null if there is nothing to send now. `partitionIndex` is the
   * position in the producer's list of partitions.
   */
  take(partitionIndex: number, sequence: number, nowMs: number): LoadBatch | null
  readonly isDone: boolean
  stop(): void
}

/** Cycles through prepared batches at an unlimited rate until `records` records have been taken. */
export class PreparedSource implements BatchSource {
  readonly #batches: readonly LoadBatch[]
  readonly #finalBatch: (recordCount: number) => PreparedBatch
  #recordsLeft: number
  #nextBatchIndex = 0

  constructor(
    batches: readonly PreparedBatch[],
    records: number,
    finalBatch: (recordCount: number) => PreparedBatch,
  ) {
    this.#batches = batches.map(loadBatch)
    this.#recordsLeft = records
    this.#finalBatch = finalBatch
  }

  get isDone(): boolean {
    return this.#recordsLeft <= 0
  }

  take(): LoadBatch | null {
    if (this.#recordsLeft <= 0) return null
    let batch = this.#batches[this.#nextBatchIndex] as LoadBatch
    if (batch.recordCount > this.#recordsLeft)
      batch = loadBatch(this.#finalBatch(this.#recordsLeft))
    this.#nextBatchIndex =
      this.#nextBatchIndex + 1 === this.#batches.length ? 0 : this.#nextBatchIndex + 1
    this.#recordsLeft -= batch.recordCount
    return batch
  }

  stop(): void {
    this.#recordsLeft = 0
  }
}

const loadBatch = (prepared: PreparedBatch): LoadBatch => ({
  recordCount: prepared.recordCount,
  payloadBytes: prepared.payloadBytes,
  sizeBytes: prepared.sizeBytes,
  prepared,
  body: prepared.body,
  scheduledMs: null,
})

export interface ScheduleOptions {
  /** The delay before the first record. */
  readonly phaseMs: number
  /** The interval between this producer's records. */
  readonly intervalMs: number
  readonly records: number
  readonly values: readonly Buffer[]
  /** Generates each record's value, instead of cycling through `values`. */
  readonly createRecord?: ((scheduledMs: number) => Buffer) | undefined
  readonly identity: ProducerIdAndEpoch
  readonly compression: Compression
  readonly batchBytes: number
  readonly lingerMs: number
  readonly partitions: number
  readonly partitioner: 'sticky' | 'round-robin'
}

/**
 * Like Kafka's buffer.memory: scheduling pauses while this many bytes are queued. The pause counts
 * toward latency.
 */
const waitingBytesMax = 32 * 1024 * 1024

/** How long to wait before rechecking a full buffer. */
const bufferFullBackoffMs = 5

interface Queue {
  readonly scheduledMs: number[]
  readonly values: Buffer[]
  bytes: number
}

/**
 * Generates records at a fixed rate and queues them per partition. Batches are encoded when sent.
 */
export class ScheduledSource implements BatchSource {
  readonly #options: ScheduleOptions
  readonly #queues: readonly Queue[]
  #scheduledCount = 0
  #startMs = 0
  #recordsMax: number
  #waitingBytes = 0
  #partition = 0
  #partitionBytes = 0

  constructor(options: ScheduleOptions) {
    this.#options = options
    this.#recordsMax = options.records
    this.#queues = Array.from({ length: options.partitions }, () => ({
      scheduledMs: [],
      values: [],
      bytes: 0,
    }))
  }

  get isDone(): boolean {
    return this.#scheduledCount >= this.#recordsMax && this.#waitingBytes === 0
  }

  stop(): void {
    this.#recordsMax = Math.min(this.#recordsMax, this.#scheduledCount)
  }

  begin(nowMs: number): void {
    this.#startMs = nowMs + this.#options.phaseMs
  }

  /**
   * Queues the records that are due. Returns the next wake-up time: the next record or linger
   * expiry.
   */
  advance(nowMs: number): number {
    const { intervalMs, values, createRecord } = this.#options
    let scheduledMs = this.#startMs + this.#scheduledCount * intervalMs
    while (
      scheduledMs <= nowMs &&
      this.#scheduledCount < this.#recordsMax &&
      this.#waitingBytes < waitingBytesMax
    ) {
      const value =
        createRecord?.(scheduledMs) ?? (values[this.#scheduledCount % values.length] as Buffer)
      const queue = this.#queues[this.#choosePartition(value.length)] as Queue
      queue.scheduledMs.push(scheduledMs)
      queue.values.push(value)
      queue.bytes += value.length + recordOverheadBytes
      this.#waitingBytes += value.length + recordOverheadBytes
      this.#scheduledCount++
      scheduledMs = this.#startMs + this.#scheduledCount * intervalMs
    }
    let nextMs = this.#scheduledCount < this.#recordsMax ? scheduledMs : Infinity
    if (this.#waitingBytes >= waitingBytesMax) nextMs = nowMs + bufferFullBackoffMs
    if (this.#options.lingerMs > 0 && this.#waitingBytes > 0) {
      for (const queue of this.#queues) {
        const lingerEndMs = (queue.scheduledMs[0] ?? Infinity) + this.#options.lingerMs
        if (lingerEndMs > nowMs && lingerEndMs < nextMs) nextMs = lingerEndMs
      }
    }
    return nextMs
  }

  /** Returns the index of the partition for the next record. */
  #choosePartition(valueBytes: number): number {
    const { partitioner, partitions, batchBytes } = this.#options
    if (partitioner === 'round-robin') return this.#scheduledCount % partitions
    if (this.#partitionBytes >= batchBytes) {
      this.#partition = (this.#partition + 1) % partitions
      this.#partitionBytes = 0
    }
    this.#partitionBytes += valueBytes + recordOverheadBytes
    return this.#partition
  }

  take(partitionIndex: number, sequence: number, nowMs: number): LoadBatch | null {
    const queue = this.#queues[partitionIndex] as Queue
    const { lingerMs, batchBytes, compression, identity } = this.#options
    const firstMs = queue.scheduledMs[0]
    if (firstMs === undefined) return null
    if (queue.bytes < batchBytes && nowMs - firstMs < lingerMs) return null
    let count = 0
    let bytes = 0
    let payloadBytes = 0
    for (const value of queue.values) {
      const size = value.length + recordOverheadBytes
      if (count > 0 && bytes + size > batchBytes) break
      bytes += size
      payloadBytes += value.length
      count++
    }
    const timestampMs = Date.now()
    const records = queue.values.splice(0, count).map(value => ({ value, timestampMs }))
    const encoded = encodeBatch({
      records,
      compression,
      ...identity,
      baseSequence: identity.producerId < 0 ? -1 : sequence,
    })
    queue.bytes -= bytes
    this.#waitingBytes -= bytes
    return {
      recordCount: count,
      payloadBytes,
      sizeBytes: encoded.length,
      prepared: null,
      body: Buffer.from(encoded.buffer, encoded.byteOffset, encoded.length),
      scheduledMs: queue.scheduledMs.splice(0, count),
    }
  }
}
