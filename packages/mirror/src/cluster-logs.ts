/** Reads the selected topics on either cluster, with requests that any Kafka broker supports. */
import type { ResponseStatus } from '@trimaran/admin/client'
import { comparePartitions } from '@trimaran/admin/partitions'
import {
  type AssignedPartition,
  type ClusterClient,
  type KafkaConnection,
  type Metadata,
  RetriableError,
} from '@trimaran/client'
import { decodeFetchedRecords } from '@trimaran/client/fetched-records'
import { toPartitionName } from '@trimaran/client/partition-name'
import { zeroUuid } from '@trimaran/common'
import { apis, errorCodes, forEachBatch } from '@trimaran/protocol'
import { Rejection } from './rejection.ts'
import {
  byPartition,
  checkResponse,
  type LogBounds,
  type PartitionAtEpoch,
  requestBounds,
  requestEpochEnds,
  requestRecords,
  type Side,
} from './requests.ts'

export type BoundsByName = ReadonlyMap<string, LogBounds>
export type TopicIds = Readonly<{ name: string; topicId: string; sourceTopicId?: string }>

interface Leader extends PartitionAtEpoch {
  readonly topicId: string
  readonly leaderId: number
}

const fetchBytesMax = 256 * 1024
const fetchLimits = { maxWaitMs: 2000, maxBytes: fetchBytesMax, partitionMaxBytes: fetchBytesMax }

export const offsetsTopic = '__consumer_offsets'

export const leadershipOf = ({ brokers, topics }: Metadata): string =>
  topics
    .flatMap(({ name, partitions }) =>
      partitions.map(each => `${name} ${each.partitionIndex} ${each.leaderId} ${each.leaderEpoch}`),
    )
    .concat(brokers.map(each => String(each.nodeId)))
    .sort()
    .join()

class ThrottledError extends RetriableError {
  constructor(side: Side) {
    super(
      `The ${side} is delaying fetches, because this user exceeds its consumer_byte_rate quota. If that takes too long, raise the quota and repeat the command.`,
      true,
    )
  }
}

export class ClusterLogs {
  readonly client: ClusterClient
  readonly side: Side
  /** The expected ID of each topic, by name. It is zero if the source had no topic IDs. */
  readonly topicIds: ReadonlyMap<string, string>
  #leaders: Promise<Map<string, Leader>> | null = null
  #fetchCount = 0
  readonly #onThrottled: ((message: string) => void) | undefined

  constructor(
    client: ClusterClient,
    side: Side,
    mirrors: readonly TopicIds[],
    onThrottled?: (message: string) => void,
  ) {
    this.#onThrottled = onThrottled
    this.client = client
    this.side = side
    const key = side === 'source' ? 'sourceTopicId' : 'topicId'
    this.topicIds = new Map(mirrors.map(each => [each.name, each[key] ?? zeroUuid]))
  }

  /**
   * A broker that is cut off from its cluster still acts as a leader and coordinator, with stale
   * offsets. The other brokers that it lists expose this.
   */
  async agreedMetadata(names: readonly string[]): Promise<Metadata> {
    const { client } = this
    const metadata = await client.metadata(names)
    const responder = await client.anyBroker()
    const request = { topics: names.map(name => ({ name })), allowAutoTopicCreation: false }
    try {
      for (const { nodeId } of metadata.brokers) {
        const other = await (await client.broker(nodeId)).request(apis.metadata, request)
        if (leadershipOf(other) !== leadershipOf(metadata))
          throw new RetriableError(
            `Broker ${nodeId} of the ${this.side} disagrees with another about the leaders. Check that cluster's health.`,
            true,
          )
      }
      return metadata
    } catch (error) {
      client.doubt(responder)
      throw error
    }
  }

  async #findLeaders(): Promise<Map<string, Leader>> {
    const { topics } = await this.agreedMetadata([...this.topicIds.keys(), offsetsTopic])
    const leaders = topics.flatMap(({ name, topicId, errorCode, partitions }) => {
      const topic = name ?? ''
      if (topic === offsetsTopic) return []
      if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
        throw new RetriableError(
          `The topic "${topic}" does not exist on the ${this.side}. Select the other topics with --topic.`,
          true,
        )
      checkResponse(`The topic "${topic}" on the ${this.side}`, { errorCode })
      if (![topicId, zeroUuid].includes(this.topicIds.get(topic)!))
        throw new Rejection(`The topic "${topic}" was recreated on the ${this.side}.`)
      return partitions.map(({ partitionIndex: partition, leaderId, leaderEpoch }) => ({
        topic,
        partition,
        leaderId,
        topicId,
        currentLeaderEpoch: leaderEpoch,
      }))
    })
    return byPartition(leaders.sort(comparePartitions))
  }

  /** Returns the current partitions. Fails if a topic was deleted or recreated. */
  async partitions(): Promise<AssignedPartition[]> {
    const leaders = await this.client.retry(() => (this.#leaders = this.#findLeaders()))
    return Array.from(leaders.values(), ({ topic, partition }) => ({ topic, partition }))
  }

  /** Sends one request per leader, and retries failed partitions. Results are in the same order. */
  async requestLeaders<P extends AssignedPartition, R extends AssignedPartition & ResponseStatus>(
    partitions: readonly P[],
    send: (leader: KafkaConnection, partitions: (P & Leader)[]) => Promise<readonly R[]>,
  ): Promise<R[]> {
    const results = new Map<string, R>()
    const unavailable = { errorCode: errorCodes.LEADER_NOT_AVAILABLE }
    const pending = () =>
      partitions.filter(each => results.get(toPartitionName(each))?.errorCode !== errorCodes.NONE)
    await this.client.retry(async () => {
      try {
        const leaders = await (this.#leaders ??= this.#findLeaders())
        const located = pending().flatMap(each => {
          const leader = leaders.get(toPartitionName(each))
          return leader === undefined || leader.leaderId < 0 ? [] : [{ ...each, ...leader }]
        })
        for (const [leaderId, led] of Map.groupBy(located, each => each.leaderId))
          for (const result of await send(await this.client.broker(leaderId), led))
            results.set(toPartitionName(result), result)
        for (const name of pending().map(toPartitionName))
          checkResponse(`${name} on the ${this.side}`, results.get(name) ?? unavailable)
      } catch (error) {
        this.#leaders = null
        throw error
      }
    })
    return partitions.map(each => results.get(toPartitionName(each)) as R)
  }

  /**
   * The ends include every record that was appended before this call. Those acknowledged with
   * acks=1 can be above the high watermark, so it waits for their replication.
   */
  async bounds(): Promise<BoundsByName> {
    const found = await this.requestLeaders(await this.partitions(), async (leader, led) => {
      // The current leader epoch ends at the log end offset, which ListOffsets hides from clients.
      const epochs = led.map(each => ({ ...each, leaderEpoch: each.currentLeaderEpoch }))
      const logEnds = await requestEpochEnds(leader, epochs)
      const bounds = byPartition(await requestBounds(leader, led))
      for (const [name, logEnd] of byPartition(logEnds)) {
        checkResponse(`${name} on the ${this.side}`, logEnd)
        const { errorCode, end } = bounds.get(name)!
        if (errorCode !== errorCodes.NONE || end >= logEnd.endOffset) continue
        const message = `${name} has unreplicated records on the ${this.side}. Stop its producers, and check its replicas.`
        throw new RetriableError(message, true)
      }
      return [...bounds.values()]
    })
    return byPartition(found)
  }

  /** Concurrent fetches compete for a quota, so one gives up only if none of them is served. */
  async #fetch(partition: AssignedPartition, fetchOffset: number) {
    for (;;) {
      const countBefore = this.#fetchCount
      try {
        return await this.#fetchUntilTimeout(partition, fetchOffset)
      } catch (error) {
        if (!(error instanceof ThrottledError) || this.#fetchCount === countBefore) throw error
      }
    }
  }

  async #fetchUntilTimeout({ topic, partition }: AssignedPartition, fetchOffset: number) {
    const fetches = [{ topic, partition, fetchOffset }]
    const [fetched] = await this.requestLeaders(fetches, async (leader, led) => {
      const results = await requestRecords(leader, led, fetchLimits)
      if (results.length === 0) {
        const error = new ThrottledError(this.side)
        this.#onThrottled?.(error.message)
        throw error
      }
      return results.map(each => {
        // A new leader's high watermark can be too low at first, which must not look like a gap.
        const isBehind = each.errorCode === errorCodes.NONE && each.lastStableOffset <= fetchOffset
        return isBehind ? { ...each, errorCode: errorCodes.OFFSET_NOT_AVAILABLE } : each
      })
    })
    this.#fetchCount++
    return { bytes: fetched!.records ?? new Uint8Array(), aborted: fetched!.abortedTransactions }
  }

  /** Yields the batches that overlap these offsets, including markers and aborted batches. */
  async *batches(
    partition: AssignedPartition,
    from: number,
    to: number,
  ): AsyncGenerator<Uint8Array, void> {
    for (let next = from; next < to;) {
      const { bytes } = await this.#fetch(partition, next)
      const batches: Uint8Array[] = []
      forEachBatch(bytes, ({ baseOffset, lastOffset, sizeBytes }, position) => {
        if (lastOffset < next || baseOffset >= to) return
        batches.push(bytes.subarray(position, position + sizeBytes))
        next = lastOffset + 1
      })
      if (batches.length === 0) return
      yield* batches
    }
  }

  /** Yields the committed records between these offsets. */
  async *records(partition: AssignedPartition, from: number, to: number) {
    for (let next = from; next < to;) {
      const { bytes, aborted } = await this.#fetch(partition, next)
      const decoded = decodeFetchedRecords(bytes, next, aborted, toPartitionName(partition))
      if (decoded.nextOffset === next) return
      next = decoded.nextOffset
      yield* decoded.records.filter(({ offset }) => offset < to)
    }
  }
}
