import type { NodeId, Offset } from '@trimaran/common'
import { apis, decodeBatch, encodeBatch, errorCodes, forEachBatch } from '@trimaran/protocol'
import type { TopicSpec } from './admin.ts'
import { responseOrNull, type KafkaClient, type PartitionAddress } from './kafka-client.ts'
import { parseRecordNumber, Values } from './values.ts'

export const witnessTopic = 'witness'

const retryMs = 100
/** Give up after this many consecutive empty fetches. */
const readTriesMax = 30

/**
 * Writes and reads one partition around a disaster, when the other clients' checks do not apply.
 */
export class Witness {
  readonly topic: string
  readonly #client: KafkaClient
  readonly #values = new Values(null)

  constructor(client: KafkaClient, topic = witnessTopic) {
    this.topic = topic
    this.#client = client
  }

  async create(
    replicas: readonly NodeId[],
    minInsyncReplicas: number,
    configs: TopicSpec['configs'],
  ): Promise<void> {
    const topic = {
      name: this.topic,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: replicas }],
      configs: [
        { name: 'min.insync.replicas', value: String(minInsyncReplicas) },
        { name: 'segment.ms', value: '150' },
        ...configs,
      ],
    }
    const request = { topics: [topic], timeoutMs: 1_000, validateOnly: false }
    while (!(await this.#client.refresh([this.topic]))) {
      await responseOrNull(this.#client.call(this.#client.anyNode(), apis.createTopics, request))
      await this.#client.sleep(retryMs)
    }
  }

  /**
   * Writes until `count` batches are acknowledged with acks=all. Returns the last offset and value.
   */
  async write(count: number, beforeRetry = async () => {}): Promise<readonly [Offset, number]> {
    for (let left = count; ;) {
      const [value = 0] = this.#values.take(1)
      const offset = await this.#produce(value)
      if (offset !== null && --left === 0) return [offset, value]
      if (offset === null) {
        await beforeRetry()
        await this.#client.refresh([this.topic])
      }
      await this.#client.sleep(offset === null ? retryMs : 40)
    }
  }

  /** Returns the values of the readable records, by offset. */
  async read(
    from: Offset,
    to: Offset,
    beforeRetry = async () => {},
  ): Promise<ReadonlyMap<Offset, number>> {
    const values = new Map<Offset, number>()
    for (let offset = from, tries = 0; offset < to && tries < readTriesMax; tries++) {
      const bytes = await this.fetch(offset)
      forEachBatch(bytes, ({ lastOffset }, at) => {
        for (const record of decodeBatch(bytes, at).records) {
          values.set(record.offset, parseRecordNumber(record))
        }
        offset = lastOffset + 1
        tries = 0
      })
      if (bytes.length > 0) continue
      await beforeRetry()
      await this.#client.refresh([this.topic])
      await this.#client.sleep(retryMs)
    }
    return values
  }

  /** Requests an unclean election for every leaderless partition. */
  async electUncleanly(): Promise<void> {
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 1_000 }
    const node = this.#client.anyNode()
    await responseOrNull(this.#client.call(node, apis.electLeaders, request, { version: 2 }))
  }

  /** Requests the topic's metadata from a random node, which must not report it as unknown (M6). */
  async poll(): Promise<void> {
    await this.#client.refresh([this.topic])
  }

  get #address(): PartitionAddress | undefined {
    return this.#client.topics.get(this.topic)?.partitions[0]
  }

  async #produce(value: number): Promise<Offset | null> {
    const client = this.#client
    const { leader = -1, topicId = '' } = this.#address ?? {}
    if (leader < 0) return null
    const records = encodeBatch({ records: [this.#values.record(value, 300, client.wallMs)] })
    const topicData = [{ name: this.topic, topicId, partitionData: [{ index: 0, records }] }]
    const request = { transactionalId: null, acks: -1, timeoutMs: 1_500, topicData }
    const response = await responseOrNull(client.call(leader, apis.produce, request))
    const result = response?.responses[0]?.partitionResponses[0]
    return result?.errorCode === errorCodes.NONE ? result.baseOffset : null
  }

  async fetch(fetchOffset: Offset): Promise<Uint8Array> {
    const { leader = -1, topicId = '' } = this.#address ?? {}
    const maxBytes = 1_000_000
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: maxBytes }]
    const topics = [{ topic: this.topic, topicId, partitions }]
    const request = { maxWaitMs: 0, minBytes: 1, maxBytes, topics, rackId: '' }
    const response = await responseOrNull(this.#client.call(leader, apis.fetch, request as never))
    return response?.responses[0]?.partitions[0]?.records ?? new Uint8Array(0)
  }
}
