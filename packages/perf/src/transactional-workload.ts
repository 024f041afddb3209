import { setTimeout as sleep } from 'node:timers/promises'
import { TransactionalProducer } from '@trimaran/client'
import { ClusterMetadataCache } from './cluster-metadata-cache.ts'
import type { ValidatedProduceOptions } from './options.ts'
import { valuesForBatch, payloads } from './payload.ts'
import { LoadStats, type ProgressSample } from './load-stats.ts'
import type { Workload, WorkloadResult } from './workload.ts'

type Transactions = NonNullable<ValidatedProduceOptions['transactions']>

/**
 * How long a stopped test may take to abort its transaction. After that, the transaction is left to
 * time out.
 */
const abortMsMax = 2000

/**
 * One transactional producer that writes to all partitions concurrently and commits at a fixed
 * interval.
 */
export class TransactionalWorkload implements Workload {
  readonly #completion = Promise.withResolvers<void>()
  readonly done = this.#completion.promise
  readonly #tally = new LoadStats()
  readonly #options: ValidatedProduceOptions
  readonly #transactions: Transactions
  readonly #cluster: ClusterMetadataCache
  #producer: TransactionalProducer | null = null
  #values: readonly Buffer[] = []
  #partitions: readonly number[] = []
  #startedMs = 0
  #sentCount = 0
  #isStopped = false

  constructor(options: ValidatedProduceOptions, transactions: Transactions) {
    this.#options = options
    this.#transactions = transactions
    this.#cluster = new ClusterMetadataCache(options)
    this.done.catch(() => {})
  }

  async open(): Promise<void> {
    const { topic, partitions } = this.#options
    const { id, timeoutMs } = this.#transactions
    await this.#cluster.open([topic])
    this.#partitions = this.#cluster.resolvePartitions(topic, partitions)
    this.#values = payloads(this.#options)
    this.#producer = await TransactionalProducer.open(this.#cluster.client, {
      ...this.#options,
      transactionalId: id,
      ...(timeoutMs === undefined ? {} : { transactionTimeoutMs: timeoutMs }),
    })
  }

  start(): void {
    if (this.#producer === null) return
    this.#startedMs = performance.now()
    this.#tally.windowStartMs = this.#startedMs + this.#options.warmUpMs
    this.#tally.windowEndMs = this.#tally.windowStartMs + (this.#options.durationMs ?? Infinity)
    this.#completion.resolve(this.#run(this.#producer))
  }

  get #recordsLeft(): number {
    if (this.#isStopped || performance.now() >= this.#tally.windowEndMs) return 0
    return (this.#options.numRecords ?? Infinity) - this.#sentCount
  }

  async #run(producer: TransactionalProducer): Promise<void> {
    while (this.#recordsLeft > 0) {
      const commitAtMs = performance.now() + this.#transactions.durationMs
      await Promise.all(
        this.#partitions.map(partition => this.#write(producer, partition, commitAtMs)),
      )
      await producer.commit()
    }
  }

  async #write(producer: TransactionalProducer, partition: number, untilMs: number): Promise<void> {
    const { topic, throughput, batchBytes } = this.#options
    const intervalMs = throughput > 0 ? 1000 / throughput : 0
    for (;;) {
      const nowMs = performance.now()
      const left = this.#recordsLeft
      if (left === 0 || nowMs >= untilMs) return
      const scheduledMs = throughput > 0 ? this.#startedMs + this.#sentCount * intervalMs : nowMs
      if (scheduledMs > nowMs) {
        await sleep(Math.min(scheduledMs, untilMs) - nowMs)
        continue
      }
      const scheduledCount =
        throughput > 0 ? Math.floor((nowMs - scheduledMs) / intervalMs) + 1 : left
      const values = valuesForBatch(this.#values, this.#sentCount, batchBytes).slice(
        0,
        Math.min(scheduledCount, left),
      )
      this.#sentCount += values.length
      this.#tally.requests++
      await producer.send(
        topic,
        partition,
        values.map(value => ({ key: null, value })),
      )
      const ackedMs = performance.now()
      for (const [index, { length }] of values.entries()) {
        this.#tally.addRecords(1, length, ackedMs)
        this.#tally.recordLatency(ackedMs - scheduledMs - index * intervalMs, 1, ackedMs)
      }
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  onGroupFormed(): void {}

  tick(): void {}

  sample(): ProgressSample {
    return this.#tally.sample()
  }

  /**
   * Aborts the open transaction, which would otherwise block read_committed consumers until it
   * times out.
   */
  async close(): Promise<void> {
    this.stop()
    const aborted = this.#producer?.abort().catch(() => {})
    await Promise.race([aborted, sleep(abortMsMax, null, { ref: false })])
    await this.#cluster.client.close()
  }

  outcome(): WorkloadResult {
    return { stats: this.#tally.snapshot(), consumerStats: null }
  }
}
