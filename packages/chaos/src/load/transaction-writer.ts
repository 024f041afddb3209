/**
 * The transactional producer of the chaos workload. The history (`file`) records every client
 * operation, and is checked after the run. As in Jepsen, the outcome `info` means unknown.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { TransactionalProducer, type ClusterClient } from '@trimaran/client'
import type { Prng } from '@trimaran/common'
import type { Compression } from '@trimaran/protocol'
import type { HistoryFile } from '../history-file.ts'
import type { LoadCounters } from './counters.ts'
import {
  errorBackoffMs,
  sleepMsMax,
  recordsPerSendMax,
  producerTimeouts,
  sendAndRecordBatch,
} from './partition-writer.ts'
import type { LoadTopic } from './topics.ts'

export interface TransactionWriterOptions {
  readonly client: ClusterClient
  readonly process: string
  readonly topics: readonly LoadTopic[]
  /** The highest transaction protocol version to use (KIP-890). */
  readonly versionMax: 1 | 2
  readonly compression?: Compression | undefined
  readonly recordsPerSecond: number
  readonly random: Prng
  readonly file: HistoryFile
  readonly counters: LoadCounters
  readonly isStopped: () => boolean
}

/** Shorter than the broker session timeout, so that long faults also cause transaction timeouts. */
const transactionTimeoutMs = 5000

/** Makes a temporary cluster abort abandoned transactions promptly. */
export const transactionSettings = {
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
}

/** The relative frequency of each way to end a transaction, out of 500. */
const endingWeights = {
  commit: 379,
  abort: 90,
  /** A new producer takes over the transactional ID, and the old one then tries to commit. */
  fence: 15,
  /**
   * A new producer takes over the transactional ID during the commit, whose response is ignored.
   */
  crash: 15,
  /**
   * The transactional ID is abandoned. This is rare, because consumers stall until the transaction
   * times out.
   */
  abandon: 1,
}
type Ending = keyof typeof endingWeights
const endings = Object.entries(endingWeights).flatMap(([ending, times]) =>
  Array.from({ length: times }, () => ending as Ending),
)

const partitionsPerTransactionMax = 4
/**
 * Batch size grows with the rate, so that a writer sends at most about this many batches per
 * second.
 */
const batchesPerSecond = 40

/**
 * Writes multi-partition transactions sequentially, and ends each in a way chosen at random from
 * `endingWeights`.
 */
export class TransactionWriter {
  readonly #options: TransactionWriterOptions
  #producer: TransactionalProducer | null = null
  #idNumber = 1
  #nextTransactionMs = 0
  #hasCommitted = false
  #lastError = 'no error was reported'

  constructor(options: TransactionWriterOptions) {
    this.#options = options
  }

  /** The run is inconclusive if this writer never committed a transaction. */
  get inconclusiveReasons(): readonly string[] {
    if (this.#hasCommitted) return []
    return [`${this.#options.process} committed no transaction (${this.#lastError})`]
  }

  async run(): Promise<void> {
    const { counters, isStopped } = this.#options
    while (!isStopped()) {
      const waitMs = this.#nextTransactionMs - performance.now()
      if (waitMs > 0) {
        await sleep(Math.min(waitMs, sleepMsMax))
        continue
      }
      try {
        await this.#transact(this.#producer ?? (await this.#openProducer()))
      } catch (error) {
        this.#producer = null
        this.#lastError = (error as Error).message
        counters.recordError(this.#lastError)
        await sleep(errorBackoffMs)
      }
    }
  }

  async #openProducer(): Promise<TransactionalProducer> {
    const { client, topics, process, versionMax, compression = 'none' } = this.#options
    const transactionalId = `${topics[0]?.name}-${process}-${this.#idNumber}`
    const options = {
      ...producerTimeouts,
      transactionalId,
      transactionTimeoutMs,
      versionMax,
      compression,
    }
    this.#producer = await TransactionalProducer.open(client, options)
    return this.#producer
  }

  async #transact(producer: TransactionalProducer): Promise<void> {
    const { file, process, random, counters } = this.#options
    const ending = random.pick(endings)
    const transaction = file.beginTransaction(process, producer.version)
    // Until the commit is requested, no record of the transaction may become visible.
    let outcome: 'ok' | 'fail' | 'info' = 'fail'
    try {
      const isWritten = await this.#write(producer, transaction)
      switch (isWritten ? ending : 'abort') {
        case 'commit':
          outcome = 'info'
          await producer.commit()
          outcome = 'ok'
          counters.committedTransactionCount++
          this.#hasCommitted = true
          break
        case 'abort':
          await producer.abort()
          break
        case 'fence':
          await this.#openProducer()
          // If the cluster accepts the fenced producer's commit, the checker reports its records as
          // lost.
          outcome = await producer.commit().then(
            () => 'ok',
            () => 'fail',
          )
          break
        case 'crash':
          outcome = 'info'
          await this.#crash(producer)
          break
        case 'abandon':
          this.#producer = null
          this.#idNumber++
      }
    } finally {
      file.endOperation('txn', transaction, outcome)
    }
  }

  async #crash(producer: TransactionalProducer): Promise<void> {
    // The delay lets either request arrive first.
    const committing = sleep(this.#options.random.between(0, 5)).then(() => producer.commit())
    this.#producer = null
    await Promise.allSettled([committing, this.#openProducer()])
  }

  /**
   * Sends one or two batches to each of a few partitions. Returns true if all were acknowledged.
   */
  async #write(producer: TransactionalProducer, transaction: number): Promise<boolean> {
    const { topics, random, recordsPerSecond } = this.#options
    const topicPartitions = topics.flatMap(topic =>
      Array.from({ length: topic.partitions }, (_, partition) => ({ topic, partition })),
    )
    const chosen = Array.from({ length: random.between(2, partitionsPerTransactionMax) }).flatMap(
      () =>
        topicPartitions.length === 0
          ? []
          : topicPartitions.splice(random.between(0, topicPartitions.length - 1), 1),
    )
    const countMax = Math.min(
      Math.ceil((2 * recordsPerSecond) / batchesPerSecond),
      recordsPerSendMax,
    )
    this.#nextTransactionMs = performance.now()
    const sends = [...chosen, ...chosen.filter(() => random.chance(1, 2))].map(
      ({ topic, partition }) => {
        const count = random.between(1, countMax)
        this.#nextTransactionMs += (count * 1000) / recordsPerSecond
        return sendAndRecordBatch(
          { ...this.#options, topic, partition, acks: -1, transaction },
          count,
          records => producer.send(topic.name, partition, records),
        )
      },
    )
    return (await Promise.all(sends)).every(Boolean)
  }
}
