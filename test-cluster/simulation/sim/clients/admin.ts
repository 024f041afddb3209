import { apis, errorCodes } from '@trimaran/protocol'
import { responseOrNull, type KafkaClient, NoResponse } from './kafka-client.ts'

export interface TopicSpec {
  readonly name: string
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly configs: readonly { readonly name: string; readonly value: string }[]
}

/** The admin client repeatedly deletes and recreates this topic. */
export const churnTopic = 'churn'

const partitionsMax = 8

/** Creates and deletes topics, adds and reassigns partitions, elects leaders and changes voters. */
export class Admin {
  readonly counts = {
    created: 0,
    deleted: 0,
    partitionsAdded: 0,
    elections: 0,
    configs: 0,
    reassigned: 0,
    reassignmentsCancelled: 0,
    votersAdded: 0,
    votersRemoved: 0,
  }
  readonly #client: KafkaClient

  constructor(client: KafkaClient) {
    this.#client = client
  }

  #count(name: keyof Admin['counts'], client = this.#client): void {
    this.counts[name]++
    client.completed('admin request')
  }

  /** Retries until the topic exists. */
  async create({ name, partitionCount, replicationFactor, configs }: TopicSpec): Promise<void> {
    for (;;) {
      try {
        const response = await this.#client.call(
          this.#client.anyNode(),
          apis.createTopics,
          {
            topics: [
              { name, numPartitions: partitionCount, replicationFactor, assignments: [], configs },
            ],
            timeoutMs: 2_000,
            validateOnly: false,
          },
          { timeoutMs: 3_000 },
        )
        const errorCode = response.topics[0]?.errorCode
        if (errorCode === errorCodes.NONE) this.#count('created')
        if (errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS) return
      } catch (error) {
        if (!(error instanceof NoResponse)) throw error
      }
      if (this.#client.shared.isDraining) return
      await this.#client.sleep(this.#client.random.between(50, 200))
    }
  }

  /**
   * Marks the topic's records as deleted first, because they may be gone as soon as the request is
   * sent.
   */
  async delete(name: string): Promise<void> {
    await this.#client.refresh([name])
    const topic = this.#client.topics.get(name)
    if (topic === undefined) return
    const { deleted } = this.#client.shared.history
    for (let partition = 0; partition < partitionsMax; partition++) {
      deleted.add(`${topic.topicId}/${partition}`)
    }
    this.#client.topics.delete(name)
    const response = await responseOrNull(
      this.#client.call(this.#client.anyNode(), apis.deleteTopics, {
        topics: [{ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }],
        topicNames: [name],
        timeoutMs: 2_000,
      }),
    )
    if (response?.responses[0]?.errorCode === errorCodes.NONE) this.#count('deleted')
  }

  async addPartition(name: string): Promise<void> {
    await this.#client.refresh([name])
    const topic = this.#client.topics.get(name)
    if (topic === undefined || topic.partitions.length >= partitionsMax) return
    const count = topic.partitions.length + 1
    const response = await responseOrNull(
      this.#client.call(this.#client.anyNode(), apis.createPartitions, {
        topics: [{ name, count, assignments: null }],
        timeoutMs: 2_000,
        validateOnly: false,
      }),
    )
    if (response?.results[0]?.errorCode === errorCodes.NONE) this.#count('partitionsAdded')
  }

  async electPreferred(): Promise<void> {
    const response = await responseOrNull(
      this.#client.call(this.#client.anyNode(), apis.electLeaders, {
        electionType: 0,
        topicPartitions: null,
        timeoutMs: 2_000,
      }),
    )
    if (response?.errorCode === errorCodes.NONE) this.#count('elections')
  }

  async setRetention(name: string): Promise<void> {
    const value = String(this.#client.random.between(600_000, 6_000_000))
    await this.setConfig(this.#client, name, { name: 'retention.ms', value })
  }

  async setConfig(
    client: KafkaClient,
    topic: string,
    ...changes: TopicSpec['configs']
  ): Promise<void> {
    const configs = changes.map(config => ({ ...config, configOperation: 0 }))
    const response = await responseOrNull(
      client.call(client.anyNode(), apis.incrementalAlterConfigs, {
        resources: [{ resourceType: 2, resourceName: topic, configs }],
        validateOnly: false,
      }),
    )
    if (response?.responses[0]?.errorCode === errorCodes.NONE) this.#count('configs', client)
  }

  /** Retries until the broker is cordoned or uncordoned. */
  async cordon(nodeId: number, isCordoned: boolean): Promise<void> {
    const client = this.#client
    const configs = [{ name: 'cordoned.log.dirs', value: '*', configOperation: isCordoned ? 0 : 1 }]
    const resources = [{ resourceType: 4, resourceName: `${nodeId}`, configs }]
    for (;;) {
      const response = await responseOrNull(
        client.call(nodeId, apis.incrementalAlterConfigs, { resources, validateOnly: false }),
      )
      if (response?.responses[0]?.errorCode === errorCodes.NONE) return
      await client.sleep(client.random.between(50, 200))
    }
  }

  /** Cancels the ongoing reassignment if `replicas` is null. */
  async reassign(
    client: KafkaClient,
    { topic: name, partition }: { readonly topic: string; readonly partition: number },
    replicas: readonly number[] | null,
  ): Promise<void> {
    const partitions = [{ partitionIndex: partition, replicas }]
    const response = await responseOrNull(
      client.call(client.anyNode(), apis.alterPartitionReassignments, {
        timeoutMs: 2_000,
        topics: [{ name, partitions }],
      }),
    )
    if (response?.responses[0]?.partitions[0]?.errorCode !== errorCodes.NONE) return
    if (replicas === null) this.#count('reassignmentsCancelled', client)
    else this.#count('reassigned', client)
  }

  /** Removes the node from the voters if it is one, else adds it. */
  async changeVoter(client: KafkaClient, nodeId: number): Promise<void> {
    const { voterId, observerId } = await fetchDirectoryIds(client, nodeId)
    if (voterId !== undefined) await this.#removeVoter(client, nodeId, voterId)
    else if (observerId !== undefined) await this.#addVoter(client, nodeId, observerId)
  }

  /** Retries until the node is a voter. */
  async makeVoter(nodeId: number): Promise<void> {
    const client = this.#client
    for (;;) {
      const { voterId, observerId } = await fetchDirectoryIds(client, nodeId)
      if (voterId !== undefined) return
      if (observerId !== undefined) await this.#addVoter(client, nodeId, observerId)
      await client.sleep(50)
    }
  }

  async #removeVoter(
    client: KafkaClient,
    voterId: number,
    voterDirectoryId: string,
  ): Promise<void> {
    const { voterChanges } = client.shared
    if (!voterChanges.begin(voterId, voterDirectoryId)) return
    const request = { clusterId: null, voterId, voterDirectoryId }
    const response = await responseOrNull(
      client.call(client.anyNode(), apis.removeRaftVoter, request),
    )
    voterChanges.ended(isClear(response))
    if (response?.errorCode === errorCodes.NONE) this.#count('votersRemoved', client)
  }

  async #addVoter(client: KafkaClient, voterId: number, voterDirectoryId: string): Promise<void> {
    const { voterChanges } = client.shared
    if (!voterChanges.begin(voterId, voterDirectoryId)) return
    client.shared.voterAdditionRequested(voterId)
    const response = await responseOrNull(
      client.call(client.anyNode(), apis.addRaftVoter, {
        clusterId: null,
        timeoutMs: 2_000,
        voterId,
        voterDirectoryId,
        listeners: [{ name: 'CONTROLLER', host: `node-${voterId}`, port: 9093 }],
        ackWhenCommitted: client.random.chance(3, 4),
      }),
    )
    voterChanges.ended(isClear(response))
    if (response?.errorCode === errorCodes.NONE) this.#count('votersAdded', client)
  }
}

/** False if the request may still be in flight to the controller. */
const isClear = (response: { readonly errorCode: number } | null): boolean =>
  response !== null && response.errorCode !== errorCodes.REQUEST_TIMED_OUT

/** Returns the node's directory ID from DescribeQuorum, as a voter or as an observer. */
async function fetchDirectoryIds(client: KafkaClient, nodeId: number) {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const response = await responseOrNull(
    client.call(client.anyNode(), apis.describeQuorum, { topics }, { version: 2 }),
  )
  const { currentVoters = [], observers = [] } = response?.topics[0]?.partitions[0] ?? {}
  const idIn = (replicas: typeof observers): string | undefined => {
    const replica = replicas.find(({ replicaId }) => replicaId === nodeId)
    return replica && (replica.replicaDirectoryId ?? '')
  }
  return { voterId: idIn(currentVoters), observerId: idIn(observers) }
}
