import { apis, errorCodes } from '@trimaran/protocol'
import { type KafkaClient, NoResponse } from './kafka-client.ts'

export interface TopicSpec {
  readonly name: string
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly configs: readonly { readonly name: string; readonly value: string }[]
}

/** The administrator deletes this topic and creates it anew all the time. */
export const churnTopic = 'churn'

const partitionsMax = 8

/** Creates and deletes topics, adds partitions, elects leaders, moves partitions and changes voters. */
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

  /** Repeats the request until the topic exists. */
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
        if (errorCode === errorCodes.NONE) this.counts.created++
        if (errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS) return
      } catch (error) {
        if (!(error instanceof NoResponse)) throw error
      }
      if (this.#client.shared.isDraining) return
      await this.#client.sleep(this.#client.random.between(50, 200))
    }
  }

  /** Marks the topic's records as deleted first, because they may be gone as soon as the request is sent. */
  async delete(name: string): Promise<void> {
    await this.#client.refresh([name])
    const topic = this.#client.topics.get(name)
    if (topic === undefined) return
    const { deleted } = this.#client.shared.history
    for (let partition = 0; partition < partitionsMax; partition++) {
      deleted.add(`${topic.topicId}/${partition}`)
    }
    this.#client.topics.delete(name)
    const response = await this.#ask(
      this.#client.call(this.#client.anyNode(), apis.deleteTopics, {
        topics: [{ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }],
        topicNames: [name],
        timeoutMs: 2_000,
      }),
    )
    if (response?.responses[0]?.errorCode === errorCodes.NONE) this.counts.deleted++
  }

  async addPartition(name: string): Promise<void> {
    await this.#client.refresh([name])
    const topic = this.#client.topics.get(name)
    if (topic === undefined || topic.partitions.length >= partitionsMax) return
    const count = topic.partitions.length + 1
    const response = await this.#ask(
      this.#client.call(this.#client.anyNode(), apis.createPartitions, {
        topics: [{ name, count, assignments: null }],
        timeoutMs: 2_000,
        validateOnly: false,
      }),
    )
    if (response?.results[0]?.errorCode === errorCodes.NONE) this.counts.partitionsAdded++
  }

  async electPreferred(): Promise<void> {
    const response = await this.#ask(
      this.#client.call(this.#client.anyNode(), apis.electLeaders, {
        electionType: 0,
        topicPartitions: null,
        timeoutMs: 2_000,
      }),
    )
    if (response?.errorCode === errorCodes.NONE) this.counts.elections++
  }

  async setRetention(name: string): Promise<void> {
    const value = String(this.#client.random.between(600_000, 6_000_000))
    await this.setConfig(this.#client, name, { name: 'retention.ms', value })
  }

  async setConfig(
    client: KafkaClient,
    topic: string,
    config: { readonly name: string; readonly value: string },
  ): Promise<void> {
    const configs = [{ ...config, configOperation: 0 }]
    const response = await this.#ask(
      client.call(client.anyNode(), apis.incrementalAlterConfigs, {
        resources: [{ resourceType: 2, resourceName: topic, configs }],
        validateOnly: false,
      }),
    )
    if (response?.responses[0]?.errorCode === errorCodes.NONE) this.counts.configs++
  }

  /** Cancels the reassignment that is under way if `replicas` is null. */
  async reassign(
    client: KafkaClient,
    { topic: name, partition }: { readonly topic: string; readonly partition: number },
    replicas: readonly number[] | null,
  ): Promise<void> {
    const partitions = [{ partitionIndex: partition, replicas }]
    const response = await this.#ask(
      client.call(client.anyNode(), apis.alterPartitionReassignments, {
        timeoutMs: 2_000,
        topics: [{ name, partitions }],
      }),
    )
    if (response?.responses[0]?.partitions[0]?.errorCode !== errorCodes.NONE) return
    if (replicas === null) this.counts.reassignmentsCancelled++
    else this.counts.reassigned++
  }

  /** Removes the node from the voters if it is one, else adds it. */
  async changeVoter(
    client: KafkaClient,
    nodeId: number,
    asksToAdd: (nodeId: number) => void,
  ): Promise<void> {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const told = await this.#ask(client.call(client.anyNode(), apis.describeQuorum, { topics }))
    const quorum = told?.topics[0]?.partitions[0]
    if (quorum === undefined) return
    const isMeant = ({ replicaId }: { readonly replicaId: number }): boolean => replicaId === nodeId
    const voter = quorum.currentVoters.find(isMeant)
    if (voter !== undefined) {
      const response = await this.#ask(
        client.call(client.anyNode(), apis.removeRaftVoter, {
          clusterId: null,
          voterId: nodeId,
          voterDirectoryId: voter.replicaDirectoryId ?? '',
        }),
      )
      if (response?.errorCode === errorCodes.NONE) this.counts.votersRemoved++
      return
    }
    const observer = quorum.observers.find(isMeant)
    if (observer === undefined) return
    asksToAdd(nodeId)
    const response = await this.#ask(
      client.call(client.anyNode(), apis.addRaftVoter, {
        clusterId: null,
        timeoutMs: 2_000,
        voterId: nodeId,
        voterDirectoryId: observer.replicaDirectoryId ?? '',
        listeners: [{ name: 'CONTROLLER', host: `node-${nodeId}`, port: 9093 }],
        ackWhenCommitted: client.random.chance(3, 4),
      }),
    )
    if (response?.errorCode === errorCodes.NONE) this.counts.votersAdded++
  }

  async #ask<T>(response: Promise<T>): Promise<T | null> {
    try {
      return await response
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      return null
    }
  }
}
