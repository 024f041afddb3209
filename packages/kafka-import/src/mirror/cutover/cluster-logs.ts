/** Reads the selected topics on either cluster, with requests that any Kafka broker supports. */
import { adminTimeoutMs, type ResponseStatus } from '@trimaran/admin/client'
import { comparePartitions, groupByTopic } from '@trimaran/admin/partitions'
import {
  type AssignedPartition,
  ClientError,
  type ClusterClient,
  earliest,
  formatKafkaError,
  type KafkaConnection,
  latest,
  type Metadata,
  RetriableError,
} from '@trimaran/client'
import { decodeFetchedRecords } from '@trimaran/client/fetched-records'
import { toPartitionName } from '@trimaran/client/partition-name'
import { zeroUuid } from '@trimaran/common'
import { apis, errorCodes, errorInfo, forEachBatch } from '@trimaran/protocol'
import { CutoverRefusal } from './refusal.ts'

export interface LogBounds extends AssignedPartition {
  readonly start: number
  /** The last stable offset. It is below `end` while a transaction is open. */
  readonly stable: number
  readonly end: number
}
export type BoundsByName = ReadonlyMap<string, LogBounds>

interface Leader extends AssignedPartition {
  readonly leaderId: number
  readonly leaderEpoch: number
}

/** The last version of Fetch that identifies topics by name. */
const fetchByNameVersion = 12
const fetchBytesMax = 256 * 1024

export const offsetsTopic = '__consumer_offsets'

const leadershipOf = ({ brokers, topics }: Metadata): string =>
  topics
    .flatMap(({ name, partitions }) =>
      partitions.map(each => `${name} ${each.partitionIndex} ${each.leaderId} ${each.leaderEpoch}`),
    )
    .concat(brokers.map(each => String(each.nodeId)))
    .sort()
    .join()

export class ClusterLogs {
  readonly client: ClusterClient
  readonly side: 'source' | 'target'
  /** The expected ID of each topic, by name. It is zero if the source had no topic IDs. */
  readonly topicIds: ReadonlyMap<string, string>
  #leaders: Promise<Map<string, Leader>> | null = null

  constructor(
    client: ClusterClient,
    side: 'source' | 'target',
    topicIds: ReadonlyMap<string, string>,
  ) {
    this.client = client
    this.side = side
    this.topicIds = topicIds
  }

  /** Throws an error that `client.retry` repeats if the error code is retriable. */
  check(subject: string, { errorCode, errorMessage }: ResponseStatus): void {
    if (errorCode === errorCodes.NONE) return
    const message = `${subject} on the ${this.side}: ${formatKafkaError(errorCode, errorMessage)}`
    throw errorInfo(errorCode).retriable
      ? new RetriableError(message, true)
      : new ClientError(message)
  }

  /**
   * A broker that is cut off from its cluster still acts as a leader and coordinator, with stale
   * offsets. The other brokers that it lists expose this.
   */
  async #agreedMetadata(names: readonly string[]): Promise<Metadata> {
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
    const { topics } = await this.#agreedMetadata([...this.topicIds.keys(), offsetsTopic])
    const leaders = topics.flatMap(({ name, topicId, errorCode, partitions }) => {
      const topic = name ?? ''
      if (topic === offsetsTopic) return []
      if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
        throw new RetriableError(
          `The topic "${topic}" does not exist on the ${this.side}. Select the other topics with --topic.`,
          true,
        )
      this.check(`The topic "${topic}"`, { errorCode })
      if (![topicId, zeroUuid].includes(this.topicIds.get(topic)!))
        throw new CutoverRefusal('mismatch', [
          `The topic "${topic}" was recreated on the ${this.side}.`,
        ])
      return partitions.map(({ partitionIndex: partition, leaderId, leaderEpoch }) => ({
        topic,
        partition,
        leaderId,
        leaderEpoch,
      }))
    })
    return new Map(leaders.sort(comparePartitions).map(each => [toPartitionName(each), each]))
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
    const pending = () =>
      partitions.filter(each => results.get(toPartitionName(each))?.errorCode !== errorCodes.NONE)
    await this.client.retry(async () => {
      try {
        const leaders = await (this.#leaders ??= this.#findLeaders())
        const located = pending().map(each => ({
          ...each,
          leaderId: -1,
          leaderEpoch: -1,
          ...leaders.get(toPartitionName(each)),
        }))
        for (const [leaderId, led] of Map.groupBy(located, each => each.leaderId)) {
          if (leaderId < 0) continue
          for (const result of await send(await this.client.broker(leaderId), led))
            results.set(toPartitionName(result), result)
        }
        for (const name of pending().map(toPartitionName))
          this.check(name, results.get(name) ?? { errorCode: errorCodes.LEADER_NOT_AVAILABLE })
      } catch (error) {
        this.#leaders = null
        throw error
      }
    })
    return partitions.map(each => results.get(toPartitionName(each)) as R)
  }

  #listOffsets(partitions: readonly AssignedPartition[], timestamp: number, isolationLevel = 0) {
    return this.requestLeaders(partitions, async (leader, led) => {
      const topics = groupByTopic(led, each => ({
        partitionIndex: each.partition,
        currentLeaderEpoch: each.leaderEpoch,
        timestamp,
      }))
      const request = { replicaId: -1, isolationLevel, topics, timeoutMs: adminTimeoutMs }
      return (await leader.request(apis.listOffsets, request)).topics.flatMap(topic =>
        topic.partitions.map(each => ({
          ...each,
          topic: topic.name,
          partition: each.partitionIndex,
        })),
      )
    })
  }

  /** The current leader epoch ends at the log end offset, which ListOffsets hides from clients. */
  #logEnds(partitions: readonly AssignedPartition[]) {
    return this.requestLeaders(partitions, async (leader, led) => {
      if (leader.versionOf(apis.offsetForLeaderEpoch) === null)
        return led.map(({ topic, partition }) => ({
          topic,
          partition,
          errorCode: errorCodes.NONE as number,
          endOffset: -1,
        }))
      const topics = groupByTopic(led, each => ({
        ...each,
        currentLeaderEpoch: each.leaderEpoch,
      })).map(each => ({ ...each, topic: each.name }))
      const response = await leader.request(apis.offsetForLeaderEpoch, { replicaId: -1, topics })
      return response.topics.flatMap(each =>
        each.partitions.map(end => ({ ...end, topic: each.topic })),
      )
    })
  }

  /**
   * The ends include every record that was appended before this call. Those acknowledged with
   * acks=1 can be above the high watermark, so it waits for their replication.
   */
  async bounds(): Promise<BoundsByName> {
    const partitions = await this.partitions()
    const starts = await this.#listOffsets(partitions, earliest)
    const ends = await this.client.retry(async () => {
      const logEnds = await this.#logEnds(partitions)
      const found = await this.#listOffsets(partitions, latest)
      const behind = found.find(({ offset }, index) => offset < logEnds[index]!.endOffset)
      if (behind === undefined) return found
      throw new RetriableError(
        `${toPartitionName(behind)} has unreplicated records on the ${this.side}. Stop its producers, and check its replicas.`,
        true,
      )
    })
    const stable = await this.#listOffsets(partitions, latest, 1)
    return new Map(
      ends.map(({ topic, partition, offset: end }, index) => [
        toPartitionName({ topic, partition }),
        { topic, partition, start: starts[index]!.offset, stable: stable[index]!.offset, end },
      ]),
    )
  }

  async #fetch({ topic, partition }: AssignedPartition, fetchOffset: number) {
    const [fetched] = await this.requestLeaders([{ topic, partition }], async (leader, led) => {
      const partitions = led.map(each => ({
        partition,
        currentLeaderEpoch: each.leaderEpoch,
        fetchOffset,
        partitionMaxBytes: fetchBytesMax,
      }))
      const { responses } = await leader.requestUpTo(apis.fetch, fetchByNameVersion, {
        maxWaitMs: 2000,
        minBytes: 1,
        maxBytes: fetchBytesMax,
        isolationLevel: 1,
        topics: [{ topic, partitions }],
      })
      return (responses[0]?.partitions ?? []).map(each => {
        // A new leader's high watermark can be too low at first, which must not look like a gap.
        const isBehind = each.errorCode === errorCodes.NONE && each.lastStableOffset <= fetchOffset
        return {
          ...each,
          topic,
          partition,
          errorCode: isBehind ? errorCodes.OFFSET_NOT_AVAILABLE : each.errorCode,
        }
      })
    })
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
