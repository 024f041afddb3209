import { errorCodes, type Api } from '@trimaran/protocol'
import { ClusterClient, ClientError } from '@trimaran/client'
import { newProducerId } from '@trimaran/client/producer-id'
import type { FetchTopic } from './fetch-format.ts'
import type { TopicLeaders } from './load-producer.ts'
import { notIdempotent, type ProducerIdAndEpoch } from './prepared-batch.ts'
import type { ClientSettings } from './raw-socket.ts'

const noLeaders: TopicLeaders = { leaders: new Map(), addresses: new Map() }

/** A load generator thread's cached cluster metadata: leaders, addresses and API versions. */
export class ClusterMetadataCache {
  readonly client: ClusterClient
  readonly #leadersByTopic = new Map<string, TopicLeaders>()
  readonly #topics = new Map<string, FetchTopic>()
  #refreshing: Promise<void> | null = null

  constructor({
    bootstrapServers,
    clientId,
    security,
  }: ClientSettings & { readonly bootstrapServers: string }) {
    this.client = new ClusterClient({ bootstrapServers, clientId, security })
  }

  /** @throws ClientError if a topic does not exist */
  async open(topics: readonly string[]): Promise<void> {
    for (const name of topics) {
      const { topicId } = await this.client.topic(name)
      this.#topics.set(name, { topic: name, topicId })
    }
    await this.refresh()
  }

  topic(name: string): FetchTopic {
    return this.#topics.get(name) ?? { topic: name, topicId: '' }
  }

  topicLeaders(topic: string): TopicLeaders {
    return this.#leadersByTopic.get(topic) ?? noLeaders
  }

  partitions(topic: string): number[] {
    return [...this.topicLeaders(topic).leaders.keys()].toSorted((a, b) => a - b)
  }

  /**
   * Validates and returns the partitions, by default all of the topic's.
   * @throws ClientError if a partition does not exist
   */
  resolvePartitions(
    topic: string,
    partitions: readonly number[] = this.partitions(topic),
  ): readonly number[] {
    const existing = this.partitions(topic)
    const unknown = partitions.find(partition => !existing.includes(partition))
    if (unknown !== undefined || partitions.length === 0) {
      throw new ClientError(
        `Topic ${topic} has no partition ${unknown ?? 0}; it has ${existing.length}.`,
        { kind: 'badOption' },
      )
    }
    return partitions
  }

  /** Concurrent callers share one Metadata request. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#fetchMetadata().finally(() => (this.#refreshing = null))
    return this.#refreshing
  }

  async #fetchMetadata(): Promise<void> {
    const response = await this.client.metadata([...this.#topics.keys()])
    const addresses = new Map(
      response.brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }] as const),
    )
    for (const topic of response.topics) {
      if (topic.name === null || topic.errorCode !== errorCodes.NONE) continue
      const leaders = new Map(
        topic.partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId] as const),
      )
      this.#leadersByTopic.set(topic.name, { leaders, addresses })
    }
  }

  /** Returns the highest API version that both sides support. */
  async negotiateVersion(definition: Api, min: number): Promise<number> {
    const broker = await this.client.anyBroker()
    const version = broker.versionOf(definition)
    if (version === null || version < min) {
      throw new ClientError(
        `${broker.host}:${broker.port} supports ${definition.name} up to version ${version ?? 'none'}, but version ${min} or later is required.`,
      )
    }
    return version
  }

  async createProducerIdentity(isIdempotent: boolean, topic: string): Promise<ProducerIdAndEpoch> {
    return isIdempotent ? newProducerId(this.client, topic) : notIdempotent
  }
}
