/**
 * Sends the same standard Kafka requests, in fixed versions, to both products. It never retries by
 * itself, so no result depends on the retry policy or metadata cache of a client library.
 */
import { must } from '@trimaran/common'
import {
  apis,
  decodeBatch,
  encodeBatch,
  errorInfo,
  forEachBatch,
  verifyBatchCrc,
} from '@trimaran/protocol'
import { KafkaConnection } from 'trimaran/client'
import type { Settings } from './cluster.ts'
import { brokerPort } from './network.ts'

/** Longer than the 3 s faults, so that a paused leader's late responses are received. */
const timeoutMs = 8000
const resourceTypes = { topic: 2, broker: 4 }
const electionTypes = { preferred: 0, unclean: 1 }

function checked<T extends { readonly errorCode: number }>(
  response: T | undefined,
  toleratedError = 'NONE',
): T {
  const result = must(response, 'a response')
  const { name } = errorInfo(result.errorCode)
  if (name !== 'NONE' && name !== toleratedError) throw new Error(name)
  return result
}

/** Returns the offsets and values in a fetch response or a segment file. */
export function recordsIn(bytes: Uint8Array): { offset: number; value: string }[] {
  const records: { offset: number; value: string }[] = []
  forEachBatch(bytes, (header, position) => {
    if (!verifyBatchCrc(bytes, position, header.sizeBytes)) throw new Error('corrupt record batch')
    for (const { offset, value } of decodeBatch(bytes, position).records)
      records.push({ offset, value: Buffer.from(value ?? []).toString() })
  })
  return records
}

/** A client that bootstraps from one node. Record operations use partition 0. */
export class Client implements Disposable {
  readonly #bootstrapHost: string
  readonly #connections = new Map<string, KafkaConnection>()
  readonly #leaders = new Map<string, KafkaConnection>()

  constructor(bootstrapHost: string) {
    this.#bootstrapHost = bootstrapHost
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections.values()) connection.close()
  }

  /** Returns the connection to the bootstrap node. */
  connection(): Promise<KafkaConnection> {
    return this.#connect()
  }

  async metadata() {
    return (await this.#connect()).requestVersion(apis.metadata, 9, { topics: null })
  }

  async partitions(topic: string) {
    const { topics } = await this.metadata()
    return checked(topics.find(({ name }) => name === topic)).partitions
  }

  async activeController(): Promise<number> {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const node = await this.#connect()
    const response = await node.requestVersion(apis.describeQuorum, 1, { topics })
    return checked(checked(response).topics[0]?.partitions[0]).leaderId
  }

  async createTopic(name: string, assignment: readonly number[][], settings: Settings) {
    const assignments = assignment.map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    }))
    const configs = Object.entries(settings).map(([key, value]) => ({
      name: key,
      value: `${value}`,
    }))
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }]
    const node = await this.#connect()
    const request = { topics, timeoutMs, validateOnly: false }
    const response = await node.requestVersion(apis.createTopics, 5, request)
    checked(response.topics[0], 'TOPIC_ALREADY_EXISTS')
  }

  async configure(type: 'topic' | 'broker', resourceName: string, name: string, value: string) {
    const configs = [{ name, value, configOperation: 0 }]
    const resources = [{ resourceType: resourceTypes[type], resourceName, configs }]
    const node = await this.#connect()
    const request = { resources, validateOnly: false }
    checked((await node.requestVersion(apis.incrementalAlterConfigs, 1, request)).responses[0])
  }

  async elect(topic: string, type: 'preferred' | 'unclean'): Promise<void> {
    const node = await this.#connect()
    const response = await node.requestVersion(apis.electLeaders, 2, {
      electionType: electionTypes[type],
      topicPartitions: [{ topic, partitions: [0] }],
      timeoutMs,
    })
    checked(checked(response).replicaElectionResults[0]?.partitionResult[0], 'ELECTION_NOT_NEEDED')
  }

  async reassign(name: string, partitionIndex: number, replicas: readonly number[]): Promise<void> {
    const node = await this.#connect()
    const request = { timeoutMs, topics: [{ name, partitions: [{ partitionIndex, replicas }] }] }
    const response = await node.requestVersion(apis.alterPartitionReassignments, 0, request)
    checked(checked(response).responses[0]?.partitions[0])
  }

  async commitOffset(groupId: string, name: string): Promise<void> {
    const node = await this.#connect()
    const found = await node.requestVersion(apis.findCoordinator, 3, { key: groupId, keyType: 0 })
    const coordinator = await this.#connect(checked(found).host)
    const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }]
    const response = await coordinator.requestVersion(apis.offsetCommit, 8, {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ name, partitions }],
    })
    checked(response.topics[0]?.partitions[0])
  }

  async produce(name: string, values: readonly string[], acks: 1 | 'all'): Promise<void> {
    const timestampMs = Date.now()
    const records = encodeBatch({
      records: values.map(value => ({ key: null, value: Buffer.from(value), timestampMs })),
    })
    const leader = await this.#leader(name)
    const response = await leader.requestVersion(apis.produce, 9, {
      transactionalId: null,
      acks: acks === 'all' ? -1 : acks,
      timeoutMs,
      topicData: [{ name, partitionData: [{ index: 0, records }] }],
    })
    checked(response.responses[0]?.partitionResponses[0])
  }

  async startOffset(name: string): Promise<number> {
    const leader = await this.#leader(name)
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -2 }] }]
    const response = await leader.requestVersion(apis.listOffsets, 6, { replicaId: -1, topics })
    return checked(response.topics[0]?.partitions[0]).offset
  }

  /** Returns every value from the log start offset to the high watermark. */
  async readAll(topic: string): Promise<string[]> {
    const leader = await this.#leader(topic)
    const maxBytes = 1024 * 1024
    const values: string[] = []
    for (let fetchOffset = await this.startOffset(topic); ;) {
      const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: maxBytes }]
      const response = await leader.requestVersion(apis.fetch, 12, {
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes,
        isolationLevel: 0,
        topics: [{ topic, partitions }],
      })
      const fetched = checked(checked(response).responses[0]?.partitions[0])
      const records = recordsIn(fetched.records ?? new Uint8Array())
      values.push(...records.map(({ value }) => value))
      const nextOffset = Math.max(fetchOffset, (records.at(-1)?.offset ?? -1) + 1)
      if (nextOffset >= fetched.highWatermark) return values
      if (nextOffset === fetchOffset) throw new Error(`no progress at offset ${fetchOffset}`)
      fetchOffset = nextOffset
    }
  }

  async #leader(topic: string): Promise<KafkaConnection> {
    const known = this.#leaders.get(topic)
    if (known !== undefined) return known
    const { brokers, topics } = await this.metadata()
    const leaderId = topics.find(({ name }) => name === topic)?.partitions[0]?.leaderId
    const broker = brokers.find(({ nodeId }) => nodeId === leaderId)
    if (broker === undefined) throw new Error('no leader')
    const leader = await this.#connect(broker.host)
    this.#leaders.set(topic, leader)
    return leader
  }

  async #connect(host = this.#bootstrapHost): Promise<KafkaConnection> {
    const connection =
      this.#connections.get(host) ??
      (await KafkaConnection.connect({
        host,
        port: brokerPort,
        clientId: 'differential',
        connectTimeoutMs: timeoutMs,
        requestTimeoutMs: timeoutMs,
      }))
    this.#connections.set(host, connection)
    return connection
  }
}
