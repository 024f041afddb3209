/**
 * The workload of a chaos run. The history (`file`) records every client operation, and is checked
 * after the run. The final read consumes all partitions again at the end, to detect lost records.
 */
import { ClusterClient, type ClientOptions, type ClientSecurity } from '@trimaran/client'
import { Prng } from '@trimaran/common'
import type { Compression } from '@trimaran/protocol'
import type { HistoryFile } from '../history-file.ts'
import { remoteConsumerProcess } from '../history/staleness.ts'
import { LoadCounters } from './counters.ts'
import { GroupLoad, type GroupType } from './groups.ts'
import { writePartition } from './partition-writer.ts'
import { awaitLastStableOffsets, consumeContinuously, performFinalRead } from './reading.ts'
import { RemoteConsumer } from './tiered-topics.ts'
import type { LoadTopic } from './topics.ts'
import { TransactionWriter } from './transaction-writer.ts'

export interface LoadOptions {
  readonly bootstrapServers: string
  readonly security?: ClientSecurity | undefined
  readonly topics: readonly LoadTopic[]
  readonly producers: number
  readonly consumers: number
  readonly acks: -1 | 1
  readonly compression?: Compression | undefined
  /** The combined rate of all producers. */
  readonly recordsPerSecond: number
  /** If true, half of the records are written in transactions, interleaved with the others. */
  readonly transactions: boolean
  /** One group of each type consumes the first topic. Call `prepareGroups` first. */
  readonly groups?: readonly GroupType[]
  readonly seed: number
  readonly file: HistoryFile
}

/**
 * How long to wait for open transactions to end before they count as hanging: three times the sum
 * of the workload's transaction timeout (5 s) and Kafka's abort check interval (10 s).
 */
const hangingTransactionTimeoutMs = 45_000

const clientTimeouts = {
  /** Short, because the workload's producers and consumers have their own retry loops. */
  retryTimeoutMs: 10_000,
  queryTimeoutMs: 1000,
  requestTimeoutMs: 2000,
}

/** The workload: producers that write to every partition, and consumers that read concurrently. */
export class Load {
  readonly counters: LoadCounters
  readonly #options: LoadOptions
  readonly #clients: ClusterClient[] = []
  #transactionWriters: readonly TransactionWriter[] = []
  #groups: GroupLoad | null = null
  #remoteConsumer: RemoteConsumer | null = null
  #writing: Promise<unknown> = Promise.resolve()
  #reading: Promise<unknown> = Promise.resolve()
  #stopWriting = false
  #stopReading = false

  constructor(options: LoadOptions) {
    this.#options = options
    this.counters = new LoadCounters(
      options.topics.flatMap(({ name, partitions }) =>
        Array.from({ length: partitions }, (_, partition) => `${name}/${partition}`),
      ),
    )
  }

  get isWriting(): boolean {
    return !this.#stopWriting
  }

  /** False while a transactional producer has yet to commit its first transaction. */
  get haveAllCommitted(): boolean {
    return this.#transactionWriters.every(writer => writer.inconclusiveReasons.length === 0)
  }

  start(): void {
    const { topics, producers, consumers, acks, compression, transactions, file } = this.#options
    const recordsPerSecond = this.#options.recordsPerSecond / (transactions ? 2 : 1)
    const { counters } = this
    for (const { name, partitions, compaction } of topics) {
      if (compaction === null) continue
      for (let partition = 0; partition < partitions; partition++) {
        file.recordCompactedPartition(`${name}/${partition}`, compaction.retentionMs)
      }
    }
    const writers = Array.from({ length: producers }, (_, producer) => {
      const client = this.#client(`chaos-producer-${producer + 1}`)
      return topics.flatMap(topic =>
        Array.from({ length: topic.partitions }, (__, partition) =>
          writePartition({
            client,
            topic,
            partition,
            acks,
            compression,
            file,
            counters,
            process: `producer-${producer + 1}`,
            recordsPerSecond: recordsPerSecond / producers / counters.partitionCount,
            isStopped: () => this.#stopWriting,
          }),
        ),
      )
    })
    const readers = Array.from({ length: consumers }, (_, consumer) => {
      const process = `consumer-${consumer + 1}`
      const client = this.#client(`chaos-${process}`)
      return consumeContinuously(
        { client, process, topics, file, counters },
        () => this.#stopReading,
      )
    })
    if (transactions) this.#transactionWriters = this.#newTransactionWriters(recordsPerSecond)
    this.#startGroups()
    this.#writing = Promise.all([
      ...writers.flat(),
      ...this.#transactionWriters.map(writer => writer.run()),
    ])
    this.#reading = Promise.all([...readers, this.#consumeRemote()])
    // `finish` awaits these promises and rethrows their errors. Avoid unhandled rejections until
    // then.
    this.#writing.catch(() => {})
    this.#reading.catch(() => {})
  }

  async #consumeRemote(): Promise<void> {
    const { seed, file, recordsPerSecond } = this.#options
    const topics = this.#options.topics.filter(({ isTiered }) => isTiered === true)
    if (topics.length === 0) return
    const process = remoteConsumerProcess
    const client = this.#client(`chaos-${process}`)
    const reading = { client, process, topics, file, counters: this.counters }
    this.#remoteConsumer = new RemoteConsumer(reading, new Prng(seed), recordsPerSecond)
    await this.#remoteConsumer.run(() => this.#stopReading)
  }

  #startGroups(): void {
    const {
      groups: types = [],
      topics: [topic],
      seed,
      file,
    } = this.#options
    if (types.length === 0 || topic === undefined) return
    const [clientOptions, counters] = [this.#clientOptions, this.counters]
    this.#groups = new GroupLoad({ clientOptions, types, topic, seed, file, counters })
  }

  /**
   * Creates two transactional writers per plain producer, one for each transaction protocol
   * version.
   */
  #newTransactionWriters(recordsPerSecond: number): TransactionWriter[] {
    const { topics, producers, compression, seed, file } = this.#options
    const length = 2 * producers
    return Array.from({ length }, (_, index) => {
      const process = `transactor-${index + 1}`
      return new TransactionWriter({
        client: this.#client(`chaos-${process}`),
        process,
        topics,
        compression,
        versionMax: index % 2 === 0 ? 1 : 2,
        recordsPerSecond: recordsPerSecond / length,
        random: new Prng(seed, index + 1),
        file,
        counters: this.counters,
        isStopped: () => this.#stopWriting,
      })
    })
  }

  /**
   * Waits for in-flight sends, and up to `transactionWaitMs` for open transactions, then performs
   * the final read. Returns the reasons why the history may be inconclusive. `onWait` is called
   * with a description of each phase after the sends.
   */
  async finish(
    transactionWaitMs = hangingTransactionTimeoutMs,
    onWait?: (awaited: string) => void,
  ): Promise<readonly string[]> {
    const { topics, transactions, file } = this.#options
    this.#stopWriting = true
    await this.#writing
    const client = this.#client('chaos-final')
    const reading = { client, process: 'final', topics, file, counters: this.counters }
    if (transactions) onWait?.('transactions to end')
    const blockedPartitions = transactions
      ? await awaitLastStableOffsets(reading, transactionWaitMs)
      : new Set<string>()
    if (this.#groups !== null) onWait?.('the groups to catch up')
    const laggingGroups = (await this.#groups?.drain(client)) ?? []
    if (this.#remoteConsumer !== null) onWait?.('uploads to catch up')
    const laggingUploads = (await this.#remoteConsumer?.awaitUploads()) ?? []
    onWait?.('the final read')
    const unread = await performFinalRead(reading, blockedPartitions)
    this.#stopReading = true
    await this.#reading
    const { corruption } = this.counters
    return [
      ...(corruption === null ? [] : [corruption]),
      ...unread.map(partition => `${partition} could not be read to its end`),
      ...laggingGroups,
      ...laggingUploads,
      ...(this.#remoteConsumer?.problems ?? []),
      ...this.#transactionWriters.flatMap(writer => writer.inconclusiveReasons),
    ]
  }

  async close(): Promise<void> {
    this.#stopWriting = true
    this.#stopReading = true
    for (const client of this.#clients) await client.close()
    await this.#groups?.close()
  }

  get #clientOptions(): ClientOptions {
    const { bootstrapServers, security } = this.#options
    return { bootstrapServers, security, ...clientTimeouts }
  }

  #client(clientId: string): ClusterClient {
    const client = new ClusterClient({ ...this.#clientOptions, clientId })
    this.#clients.push(client)
    return client
  }
}
