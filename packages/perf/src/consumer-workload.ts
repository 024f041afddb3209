import { apis } from '@trimaran/protocol'
import { earliest, latest, listOffsets } from '@trimaran/client'
import {
  FetchParser,
  fetchVersionMin,
  type FetchEvents,
  type FetchPosition,
  type FetchSettings,
} from './fetch-format.ts'
import { GroupReader } from './group-reader.ts'
import { ClusterMetadataCache } from './cluster-metadata-cache.ts'
import { LoadConsumer, type ConsumerContext } from './load-consumer.ts'
import type { ValidatedConsumeOptions } from './options.ts'
import { LoadStats, type ProgressSample } from './load-stats.ts'
import {
  assignedIndexes,
  type Membership,
  type WorkShare,
  type Workload,
  type WorkloadResult,
} from './workload.ts'

/**
 * The consumer load of one thread: one consumer with a direct assignment, or this thread's share of
 * the group members.
 */
export class ConsumerWorkload implements Workload {
  readonly done: Promise<void>
  readonly #options: ValidatedConsumeOptions
  readonly #share: WorkShare
  readonly #onJoined: (membership: Membership) => void
  readonly #tally = new LoadStats()
  readonly #cluster: ClusterMetadataCache
  readonly #completion: PromiseWithResolvers<void>
  readonly #members: GroupReader[] = []
  #consumer: LoadConsumer | null = null
  #settings: FetchSettings | null = null
  #stopTimer: NodeJS.Timeout | null = null
  /** The end offsets at the start of the run, by topic and partition. */
  #ends: Map<string, number> | null = null

  constructor(
    options: ValidatedConsumeOptions,
    share: WorkShare,
    onJoined: (membership: Membership) => void,
  ) {
    this.#options = options
    this.#share = share
    this.#onJoined = onJoined
    this.#cluster = new ClusterMetadataCache(options)
    this.#completion = Promise.withResolvers<void>()
    this.done = this.#completion.promise
    this.done.catch(() => {})
  }

  async open(): Promise<void> {
    const { topics, group, fromBeginning, untilEnd } = this.#options
    await this.#cluster.open(topics)
    this.#settings = {
      version: await this.#cluster.negotiateVersion(apis.fetch, fetchVersionMin),
      clientId: this.#options.clientId,
      security: this.#options.security,
      maxWaitMs: this.#options.fetchMaxWaitMs,
      minBytes: this.#options.fetchMinBytes,
      maxBytes: this.#options.fetchMaxBytes,
      partitionMaxBytes: this.#options.partitionMaxBytes,
    }
    if (untilEnd) this.#ends = await this.#fetchOffsets(latest)
    if (group !== undefined) {
      const starts = await this.#fetchOffsets(fromBeginning ? earliest : latest)
      for (const member of assignedIndexes(this.#options.members, this.#share))
        this.#members.push(this.#createMember(group, member, starts))
      return
    }
    const starts = await this.#fetchOffsets(fromBeginning ? earliest : latest)
    const positions = topics.flatMap(topic =>
      this.#cluster
        .partitions(topic)
        .map(partition => this.#position(topic, partition, starts.get(key(topic, partition)) ?? 0)),
    )
    this.#consumer = new LoadConsumer(
      this.#settings,
      this.#createContext(this.#settings),
      positions,
    )
    await this.#consumer.open()
  }

  #position(topic: string, partition: number, nextOffset: number): FetchPosition {
    return { topic: this.#cluster.topic(topic), partition, nextOffset, highWatermark: -1 }
  }

  async #fetchOffsets(timestamp: number): Promise<Map<string, number>> {
    const found = new Map<string, number>()
    for (const topic of this.#options.topics) {
      const partitions = this.#cluster.partitions(topic)
      const offsets = await listOffsets(this.#cluster.client, topic, partitions, timestamp)
      for (const [partition, offset] of offsets) found.set(key(topic, partition), offset)
    }
    return found
  }

  /**
   * Returns the offset to resume from after retention or DeleteRecords has removed the next
   * records.
   */
  async #resetOffset({ topic: { topic }, partition }: FetchPosition): Promise<number> {
    const timestamp = this.#options.fromBeginning ? earliest : latest
    const offsets = await listOffsets(this.#cluster.client, topic, [partition], timestamp)
    return offsets.get(partition) ?? 0
  }

  #createContext(settings: FetchSettings): ConsumerContext {
    return {
      topicLeaders: topic => this.#cluster.topicLeaders(topic),
      refresh: () => this.#cluster.refresh(),
      resetOffset: position => this.#resetOffset(position),
      onFatal: error => this.#completion.reject(error),
      onRead: (records, bytes) => this.#onRead(records, bytes),
      onThrottled: ms => (this.#tally.throttledMs += ms),
      onError: name => this.#tally.countError(name),
      reader: (events: FetchEvents) => new FetchParser(settings.version, events),
    }
  }

  #createMember(group: string, index: number, starts: ReadonlyMap<string, number>): GroupReader {
    const settings = this.#settings as FetchSettings
    const { bootstrapServers, clientId, security, topics } = this.#options
    return new GroupReader({
      bootstrapServers,
      clientId: `${clientId}-${index}`,
      security,
      group,
      topics,
      onJoined: (generationId, partitions) =>
        this.#onJoined({
          member: index,
          generationId,
          partitions,
          atMs: performance.timeOrigin + performance.now(),
        }),
      onFatal: error => this.#completion.reject(error),
      resolvePosition: (topic, partition, committed) =>
        this.#position(topic, partition, committed ?? starts.get(key(topic, partition)) ?? 0),
      createConsumer: positions =>
        new LoadConsumer(settings, this.#createContext(settings), positions),
    })
  }

  #onRead(records: number, bytes: number): void {
    this.#tally.addRecords(records, bytes, performance.now())
    this.#tally.requests++
    const { numRecords } = this.#options
    if (numRecords !== undefined) {
      const { sharedReadCount } = this.#share
      const total =
        sharedReadCount === null
          ? this.#tally.totalRecords
          : Number(Atomics.add(sharedReadCount, 0, BigInt(records))) + records
      if (total >= numRecords) this.#completion.resolve()
    }
    if (this.#isAtEnd()) this.#completion.resolve()
  }

  #isAtEnd(): boolean {
    const ends = this.#ends
    if (ends === null) return false
    const consumers = this.#consumer === null ? this.#members : [this.#consumer]
    return consumers.every(consumer => {
      const { positions } = consumer
      return (
        positions !== null &&
        positions.every(
          ({ topic, partition, nextOffset }) =>
            nextOffset >= (ends.get(key(topic.topic, partition)) ?? 0),
        )
      )
    })
  }

  start(): void {
    if (this.#options.group === undefined) this.#startMeasurement()
    for (const member of this.#members) member.start()
    this.#consumer?.start()
  }

  onGroupFormed(): void {
    this.#startMeasurement()
    for (const member of this.#members) member.onGroupFormed()
  }

  /** Starts the measurement window. */
  #startMeasurement(): void {
    if (this.#stopTimer !== null) return
    this.#tally.windowStartMs = performance.now()
    const { durationMs } = this.#options
    if (durationMs !== undefined) {
      this.#tally.windowEndMs = this.#tally.windowStartMs + durationMs
      this.#stopTimer = setTimeout(() => this.#completion.resolve(), durationMs)
    }
    if (this.#consumer !== null && this.#isAtEnd()) this.#completion.resolve()
  }

  stop(): void {
    this.#completion.resolve()
  }

  tick(nowMs: number): void {
    this.#consumer?.checkTimeouts(nowMs)
    for (const member of this.#members) member.checkTimeouts(nowMs)
    // Idle members and empty partitions never trigger the end check in `#onRead`.
    if (this.#members.length > 0 && this.#isAtEnd()) this.#completion.resolve()
  }

  sample(): ProgressSample {
    return this.#tally.sample()
  }

  async close(): Promise<void> {
    if (this.#stopTimer !== null) clearTimeout(this.#stopTimer)
    this.#consumer?.close()
    await Promise.all(this.#members.map(member => member.close()))
    await this.#cluster.client.close()
  }

  outcome(): WorkloadResult {
    return { stats: this.#tally.snapshot(), consumerStats: null }
  }
}

const key = (topic: string, partition: number): string => `${topic} ${partition}`
