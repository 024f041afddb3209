import { must } from '@trimaran/common'
import { apis, type Compression, encodeBatch, errorCodes, errorInfo } from '@trimaran/protocol'
import type { LocalCluster } from 'trimaran'
import { ClusterClient, earliest, listOffsets, PartitionReader } from '@trimaran/client'
import { until } from './run.ts'

const topicResource = 2

export interface NewRecord {
  readonly key?: string
  /** Null makes the record a tombstone. */
  readonly value: string | null
}

/** Test helpers for single-partition topics and their committed offsets. */
export class OnePartition implements AsyncDisposable {
  readonly client: ClusterClient
  readonly #cluster: LocalCluster

  constructor(cluster: LocalCluster) {
    this.#cluster = cluster
    // The client may contact a paused node, which does not respond.
    this.client = new ClusterClient({
      bootstrapServers: cluster.bootstrapServers,
      requestTimeoutMs: 2000,
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close()
  }

  /** Resolves with the offset of the first record when all replicas in sync have the records. */
  async put(
    topic: string,
    records: readonly NewRecord[],
    compression: Compression = 'none',
  ): Promise<number> {
    const timestampMs = this.#cluster.clock.nowMs()
    const batch = encodeBatch({
      records: records.map(({ key, value }) => ({
        key: key === undefined ? null : Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
        timestampMs,
      })),
      compression,
    })
    return this.#until(async () => {
      const { topicId, partitions } = await this.client.topic(topic)
      const leader = await this.client.broker(must(partitions[0], 'partition 0').leaderId)
      const partitionData = [{ index: 0, records: batch }]
      const topicData = [{ name: topic, topicId, partitionData }]
      const request = { transactionalId: null, acks: -1, timeoutMs: 5000, topicData }
      const response = await leader.request(apis.produce, request)
      const result = must(response.responses[0]?.partitionResponses[0], 'a response')
      return { errorCode: result.errorCode, value: result.baseOffset }
    })
  }

  /**
   * Returns `offset:key=value` for every record of the log, with the length in place of a long
   * value.
   */
  async read(topic: string): Promise<string[]> {
    const start = must((await listOffsets(this.client, topic, [0], earliest)).get(0), 'a start')
    const reader = new PartitionReader(this.client, { readCommitted: false })
    reader.assign([{ topic, partition: 0, nextOffset: start, highWatermark: -1 }])
    const found: string[] = []
    while (!reader.isAtEnd) {
      for (const { offset, key, value } of await reader.poll()) {
        const text = value === null ? 'null' : Buffer.from(value).toString()
        const short = text.length > 20 ? text.length : text
        found.push(`${offset}:${key && Buffer.from(key).toString()}=${short}`)
      }
    }
    return found
  }

  async configure(topic: string, configs: Readonly<Record<string, string>>): Promise<void> {
    const changes = Object.entries(configs).map(([name, value]) => ({
      name,
      configOperation: 0,
      value,
    }))
    const resource = { resourceType: topicResource, resourceName: topic, configs: changes }
    await this.#until(async () => {
      const request = { resources: [resource], validateOnly: false }
      const response = await this.client.request(apis.incrementalAlterConfigs, request)
      return { errorCode: must(response.responses[0], 'a response').errorCode, value: undefined }
    })
  }

  async delete(topic: string): Promise<void> {
    const { topicId } = await this.client.topic(topic)
    await this.#until(async () => {
      const request = { topics: [{ name: null, topicId }], topicNames: [topic], timeoutMs: 5000 }
      const response = await this.client.request(apis.deleteTopics, request)
      const { errorCode } = must(response.responses[0], 'a response')
      const isGone = errorCode === errorCodes.UNKNOWN_TOPIC_ID
      return { errorCode: isGone ? errorCodes.NONE : errorCode, value: undefined }
    })
  }

  async move(topic: string, replicas: readonly number[]): Promise<void> {
    const partitions = [{ partitionIndex: 0, replicas }]
    await this.#until(async () => {
      const response = await this.client.request(apis.alterPartitionReassignments, {
        timeoutMs: 5000,
        topics: [{ name: topic, partitions }],
      })
      const errorCode = response.errorCode || response.responses[0]?.partitions[0]?.errorCode
      return { errorCode: errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR, value: undefined }
    })
  }

  /** Waits until exactly these nodes have the partition and are fully caught up. */
  async isOn(topic: string, nodeIds: readonly number[]): Promise<void> {
    const expected = nodeIds.toSorted((a, b) => a - b).join()
    await until(`${topic} is on ${expected}`, () => {
      const partition = this.#cluster.explain().partitions.find(each => each.topic === topic)
      if (partition === undefined) return false
      const { replicas, isr, logEndOffsets, highWatermark } = partition
      return (
        replicas.toSorted((a, b) => a - b).join() === expected &&
        isr.length === replicas.length &&
        logEndOffsets.length === replicas.length &&
        logEndOffsets.every(({ logEndOffset }) => logEndOffset === highWatermark)
      )
    })
  }

  /** Commits as a consumer that uses no group management. */
  async commit(groupId: string, topic: string, committedOffset: number): Promise<void> {
    const { topicId } = await this.client.topic(topic)
    const partition = { partitionIndex: 0, committedOffset, committedMetadata: null }
    await this.#until(async () => {
      const coordinator = await this.client.coordinator(groupId)
      const response = await coordinator.request(apis.offsetCommit, {
        groupId,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [{ name: topic, topicId, partitions: [partition] }],
      })
      const { errorCode } = must(response.topics[0]?.partitions[0], 'a response')
      return { errorCode, value: undefined }
    })
  }

  /** Returns −1 if there is no committed offset. */
  async committed(groupId: string, topic: string): Promise<number> {
    const { topicId } = await this.client.topic(topic)
    const topics = [{ name: topic, topicId, partitionIndexes: [0] }]
    return this.#until(async () => {
      const coordinator = await this.client.coordinator(groupId)
      const request = { groupId, topics, groups: [{ groupId, topics }] }
      const response = await coordinator.request(apis.offsetFetch, request)
      const group = must(response.groups[0], 'a group')
      const partition = group.topics[0]?.partitions[0]
      const errorCode = group.errorCode || (partition?.errorCode ?? errorCodes.NONE)
      return { errorCode, value: partition?.committedOffset ?? -1 }
    })
  }

  /** Retries while leaders and coordinators move. Throws on a non-retriable error. */
  async #until<T>(
    attempt: () => Promise<{ readonly errorCode: number; readonly value: T }>,
  ): Promise<T> {
    const done = await until('the request is carried out', async () => {
      const { errorCode, value } = await this.client.retry(attempt)
      if (errorCode === errorCodes.NONE) return { value }
      if (errorInfo(errorCode).retriable) return null
      throw new Error(errorInfo(errorCode).name)
    })
    return done.value
  }
}
