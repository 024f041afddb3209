/**
 * The part of the chaos workload that exercises tiered storage. The history (`file`) records every
 * client operation, and is checked after the run.
 */
import { mkdirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { earliest, latest, listOffsets, PartitionReader } from '@trimaran/client'
import type { Prng } from '@trimaran/common'
import { untilRecovered } from '@trimaran/local-cluster/processes/wait-until'
import { type ReadingOptions, recordPolls } from './reading.ts'
import type { LoadTopic } from './topics.ts'

/** The ListOffsets timestamps for the local log start offset and the last tiered offset. */
const earliestLocal = -4
const latestTiered = -5
const readIntervalMs = 100
/**
 * A read gives up after this many empty fetches, so that one faulty leader does not block reads
 * from the others.
 */
const fetchesMax = 4
const uploadStallTimeoutMs = 60_000
/** A busy disk can take minutes to store a backlog of small objects. */
const uploadTimeoutMs = 600_000

/** Makes a temporary cluster upload records and delete unreferenced objects within seconds. */
const tieringSettings = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.manager.task.interval.ms': '1000',
  'remote.log.recovery.point.ms': '10000',
  'remote.log.delete.delay.ms': '5000',
  // With the default cache, few reads would reach the store.
  'remote.log.chunk.bytes': String(16 * 1024),
  'remote.log.cache.bytes': String(256 * 1024),
}

/** Creates the directory, and returns the broker configs that use it as the object store. */
export function createBucket(directory: string): Readonly<Record<string, string>> {
  mkdirSync(directory)
  return { ...tieringSettings, 'rsm.config.storage.root': directory }
}

const tieredConfigs = {
  'remote.storage.enable': 'true',
  'segment.ms': '4000',
  'local.retention.ms': '1000',
}

/** Compacted topics cannot be tiered, and are returned unchanged. */
export const withTiering = (topic: LoadTopic): LoadTopic =>
  topic.compaction === null
    ? { ...topic, isTiered: true, configs: { ...tieredConfigs, ...topic.configs } }
    : topic

/**
 * Reads from random offsets below the leaders' local log start offsets. The other consumers follow
 * the end of the log, so they would not use the store during its faults.
 */
export class RemoteConsumer {
  readonly #options: ReadingOptions
  readonly #random: Prng
  readonly #recordsPerRead: number
  #readCount = 0
  #outOfRangeProblem: string | null = null

  /** `recordsPerSecond` limits the number of records that this consumer adds to the history. */
  constructor(options: ReadingOptions, random: Prng, recordsPerSecond: number) {
    this.#options = options
    this.#random = random
    this.#recordsPerRead = Math.ceil((recordsPerSecond * readIntervalMs) / 1000)
  }

  /** The reasons why the run must not pass, if any. */
  get problems(): string[] {
    if (this.#outOfRangeProblem !== null) return [this.#outOfRangeProblem]
    return this.#readCount === 0 ? ['no record was read from the object store'] : []
  }

  async run(isStopped: () => boolean): Promise<void> {
    const { topics, counters } = this.#options
    while (!isStopped()) {
      const { name, partitions } = this.#random.pick(topics)
      await this.#read(name, this.#random.between(0, partitions - 1)).catch((error: Error) =>
        counters.recordError(error),
      )
      await sleep(readIntervalMs)
    }
  }

  /**
   * Waits until every partition is uploaded up to its last stable offset. Returns an error message
   * on timeout, or else an empty array. Call it after the producers have stopped.
   */
  async awaitUploads(): Promise<string[]> {
    const describeLag = async (): Promise<string | null> => {
      const lag = await this.#uploadLag()
      return lag === 0 ? null : `${lag} offsets are not uploaded`
    }
    try {
      await untilRecovered(describeLag, uploadStallTimeoutMs, uploadTimeoutMs)
      return []
    } catch (error) {
      return [(error as Error).message]
    }
  }

  async #uploadLag(): Promise<number> {
    const { client, topics } = this.#options
    let lag = 0
    for (const { name, partitions } of topics) {
      const all = Array.from({ length: partitions }, (_, partition) => partition)
      const tiered = await listOffsets(client, name, all, latestTiered)
      for (const [partition, end] of await listOffsets(client, name, all, latest, true))
        lag += Math.max(0, end - 1 - (tiered.get(partition) ?? -1))
    }
    return lag
  }

  async #read(topic: string, partition: number): Promise<void> {
    const { client, file, process } = this.#options
    const start = await this.#offset(topic, partition, earliest)
    const localStart = await this.#offset(topic, partition, earliestLocal)
    if (localStart <= start) return
    const offset = this.#random.between(start, localStart - 1)
    const onOffsetReset = (_: unknown, newStart: number): void => {
      if (newStart <= offset)
        this.#outOfRangeProblem = `${topic}-${partition} reported tiered offset ${offset} as out of range`
    }
    const reader = new PartitionReader(client, {
      readCommitted: true,
      // The offset reset policy: `to` is the reset target, and `tell` is called on each reset.
      whenGone: { to: earliest, tell: onOffsetReset },
    })
    reader.assign([{ topic, partition, nextOffset: offset, highWatermark: -1 }])
    for (let fetches = 0; fetches < fetchesMax; fetches++) {
      const invokedAt = file.now
      const records = (await reader.poll()).slice(0, this.#recordsPerRead)
      if (records.length === 0) continue
      const stream = `${process}#${++this.#readCount}`
      return recordPolls(this.#options, () => stream, invokedAt, records)
    }
  }

  async #offset(topic: string, partition: number, timestamp: number): Promise<number> {
    const offsets = await listOffsets(this.#options.client, topic, [partition], timestamp)
    return offsets.get(partition) ?? -1
  }
}
