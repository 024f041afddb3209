/** The Kafka requests for the schemas topic. Each method makes one attempt. */
import { earliest, latest } from '@trimaran/client'
import { formatKafkaError } from '@trimaran/client/outcome'
import { must, type NodeId, waitAtMost } from '@trimaran/common'
import {
  apis,
  conditionalAppendFields,
  encodeBatch,
  errorCodes,
  errorInfo,
  privateApis,
  type RecordHeader,
  type RequestOf,
} from '@trimaran/protocol'
import { RegistryError } from '../core/errors.ts'
import type { StoredRecord } from '../core/records.ts'
import { brokerTimeoutMs, type StorePorts, TransientError } from './ports.ts'

/** The ID of the schemas topic, and the leader and followers of its only partition. */
export interface Location {
  readonly topicId: string
  readonly leaderId: NodeId
  readonly leaderEpoch: number
  readonly followerIds: readonly NodeId[]
}

/**
 * Kafka's default batch size limit. It is set on the topic, so that it applies even if the brokers
 * have a lower `message.max.bytes`.
 */
const batchBytesMax = 1_048_588
const topicResourceType = 2
const readCommitted = 1
/** The default group and topic of Confluent's registry and of Karapace. */
const otherRegistry = { groupId: 'schema-registry', topic: '_schemas' }
const groupCheckIntervalMs = 5000
/** An unreachable broker must not block writes, so the group check proceeds without it. */
const groupCheckTimeoutMs = 500

export class SchemaTopic {
  readonly name: string
  readonly #ports: StorePorts
  #nextGroupCheckMs = -Infinity

  constructor(name: string, ports: StorePorts) {
    this.name = name
    this.#ports = ports
  }

  #check({ errorCode, errorMessage }: { errorCode: number; errorMessage?: string | null }): void {
    if (errorCode === errorCodes.NONE) return
    const text = formatKafkaError(errorCode, errorMessage, { topic: this.name })
    if (errorInfo(errorCode).retriable) throw new TransientError(text)
    const kind = errorCode === errorCodes.MESSAGE_TOO_LARGE ? 'tooLarge' : 'storeFailed'
    throw new RegistryError(kind, `A request for topic ${this.name} failed: ${text}`)
  }

  async #metadata(broker: NodeId | 'any' = 'any') {
    const { brokers, topics } = await this.#ports.request(broker, apis.metadata, {
      topics: [{ name: this.name }],
      allowAutoTopicCreation: false,
    })
    // A broker that has just started knows no topics yet.
    if (brokers.length === 0) throw new TransientError('no broker is ready')
    return { brokers, topic: must(topics[0], 'a Metadata response must list the requested topic') }
  }

  /** Returns null if the topic does not exist. */
  async locate(): Promise<Location | null> {
    const { topic } = await this.#metadata()
    if (topic.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) {
      // This broker's metadata may be stale, so ask the controller with a validate-only
      // CreateTopics.
      const result = await this.#requestCreation({ validateOnly: true })
      if (result.errorCode === errorCodes.TOPIC_ALREADY_EXISTS)
        throw new TransientError('this broker does not know the topic yet')
      if (result.errorCode !== errorCodes.INVALID_REPLICATION_FACTOR) this.#check(result)
      return null
    }
    this.#check(topic)
    const partition = topic.partitions.find(each => each.partitionIndex === 0)
    if (partition === undefined || partition.leaderId < 0)
      throw new TransientError('the partition has no leader')
    const location = {
      topicId: topic.topicId,
      leaderId: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      followerIds: partition.replicaNodes.filter(id => id !== partition.leaderId),
    }
    // A new leader's high watermark can be stale, so a read could miss committed records. The
    // leader fails ListOffsets until its high watermark has caught up (KIP-207).
    await this.#listOffset(location, latest)
    return location
  }

  /**
   * Rejects if a newer leader may have committed records, because a deposed leader keeps serving
   * fetches. With three replicas, a newer leader needs two replicas in its epoch to commit, which
   * would be both of this leader's followers. So it is enough that one follower knows no newer
   * epoch.
   */
  async confirmLeader({ leaderId, leaderEpoch, followerIds }: Location): Promise<void> {
    if (followerIds.length < 2) return
    const confirmations = followerIds.map(async id => {
      const { topic } = await this.#metadata(id)
      if (
        topic.partitions.some(each => each.partitionIndex === 0 && each.leaderEpoch > leaderEpoch)
      )
        throw new TransientError('the leader has changed')
    })
    await Promise.any(confirmations).catch(({ errors }: AggregateError) => {
      throw (
        errors.find(each => !(each instanceof TransientError)) ??
        new TransientError(`no follower confirms that broker ${leaderId} is still the leader`)
      )
    })
  }

  startOffset(location: Location): Promise<number> {
    return this.#listOffset(location, earliest)
  }

  async #listOffset({ leaderId, leaderEpoch }: Location, timestamp: number): Promise<number> {
    const { topics } = await this.#ports.request(leaderId, apis.listOffsets, {
      replicaId: -1,
      isolationLevel: 0,
      topics: [
        {
          name: this.name,
          partitions: [{ partitionIndex: 0, currentLeaderEpoch: leaderEpoch, timestamp }],
        },
      ],
      timeoutMs: brokerTimeoutMs,
    })
    const result = must(topics[0]?.partitions[0], 'a ListOffsets response must list the partition')
    this.#check(result)
    return result.offset
  }

  /** Returns null if the log was truncated, and so does not continue from this position. */
  async fetch(
    { topicId, leaderId, leaderEpoch }: Location,
    fetchOffset: number,
    lastFetchedEpoch: number,
  ) {
    const partition = {
      partition: 0,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset,
      lastFetchedEpoch,
      partitionMaxBytes: batchBytesMax,
    }
    const response = await this.#ports.request(leaderId, apis.fetch, {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: batchBytesMax,
      isolationLevel: readCommitted,
      topics: [{ topic: this.name, topicId, partitions: [partition] }],
      rackId: '',
    })
    this.#check(response)
    const result = response.responses[0]?.partitions[0]
    if (result === undefined) throw new TransientError('a fetch quota is exceeded')
    if (result.errorCode === errorCodes.OFFSET_OUT_OF_RANGE) return null
    this.#check(result)
    return result.divergingEpoch.endOffset >= 0 ? null : result
  }

  /**
   * Appends the records only if the log ends at `offset`. Another writer's batch at that offset is
   * acknowledged as a duplicate, so the caller must read the log to learn whose it is.
   */
  async appendAt(
    { topicId, leaderId }: Location,
    offset: number,
    records: readonly StoredRecord[],
    header: RecordHeader,
  ): Promise<void> {
    const timestampMs = this.#ports.clock.wallMs()
    const batch = encodeBatch({
      records: records.map(({ key, value }) => ({
        key: Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
        headers: [header],
        timestampMs,
      })),
      ...conditionalAppendFields(offset),
    })
    const { responses } = await this.#ports.request(leaderId, apis.produce, {
      transactionalId: null,
      acks: -1,
      timeoutMs: brokerTimeoutMs,
      topicData: [{ name: this.name, topicId, partitionData: [{ index: 0, records: batch }] }],
    })
    const result = must(
      responses[0]?.partitionResponses[0],
      'a Produce response must list the partition',
    )
    if (result.errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER) return
    this.#check(result)
    if (result.baseOffset !== offset)
      throw new MisplacedBatchError(
        'storeFailed',
        `Broker ${leaderId} appended a change to ${this.name} at offset ${result.baseOffset} instead of ${offset}, so it may conflict with another writer's. Stop other writers, upgrade that broker, and restart this node.`,
      )
  }

  async updateIds(
    highestId: number,
    changes: Partial<RequestOf<typeof privateApis.updateSchemaIds>> = {},
  ) {
    const request = { highestId, importedId: 0, allocates: false, checkpoints: [], ...changes }
    const response = await this.#ports.request('any', privateApis.updateSchemaIds, request)
    this.#check(response)
    return response
  }

  /** Reads a backup from tiered storage, or with a null key, lists those that have to be loaded. */
  async fetchBackup(key: string | null, offset = 0) {
    const response = await this.#ports.request('any', privateApis.fetchSchemaBackup, {
      key,
      offset,
    })
    this.#check(response)
    return response
  }

  async #requestCreation({ validateOnly = false } = {}) {
    const configs = Object.entries({
      'cleanup.policy': 'compact',
      'delete.retention.ms': '86400000',
      'flush.messages': '1',
      'max.message.bytes': String(batchBytesMax),
      'message.timestamp.type': 'LogAppendTime',
      'unclean.leader.election.enable': 'false',
    }).map(([name, value]) => ({ name, value }))
    const { topics } = await this.#ports.request('any', apis.createTopics, {
      topics: [
        { name: this.name, numPartitions: 1, replicationFactor: -1, assignments: [], configs },
      ],
      timeoutMs: brokerTimeoutMs,
      validateOnly,
    })
    return must(topics[0], 'a CreateTopics response must list the topic')
  }

  /**
   * The controller chooses the replication factor and `min.insync.replicas`, and maintains them.
   */
  async create(): Promise<void> {
    const result = await this.#requestCreation()
    if (result.errorCode === errorCodes.TOPIC_ALREADY_EXISTS) return
    this.#check(result)
    const { replicationFactor } = result
    this.#ports.logEvent('info', 'schemas topic created', { topic: this.name, replicationFactor })
  }

  /** Rejects if a schema that is written now could later be lost or overwritten. */
  async requireSafeToWrite(): Promise<void> {
    const { brokers, topic } = await this.#metadata()
    this.#check(topic)
    if (topic.partitions.length > 1)
      throw new RegistryError(
        'storeFailed',
        `Topic ${this.name} has ${topic.partitions.length} partitions, and the registry needs exactly one. Set schema.registry.topic to a new topic, and copy any existing records to it.`,
      )
    const { results } = await this.#ports.request('any', apis.describeConfigs, {
      resources: [
        {
          resourceType: topicResourceType,
          resourceName: this.name,
          configurationKeys: ['cleanup.policy'],
        },
      ],
      includeSynonyms: false,
      includeDocumentation: false,
    })
    const result = must(results[0], 'a DescribeConfigs response must list the topic')
    this.#check(result)
    const policy = result.configs[0]?.value ?? 'delete'
    if (policy.includes('delete'))
      throw new RegistryError(
        'storeFailed',
        `Topic ${this.name} has cleanup.policy=${policy}, so retention deletes schemas. Set its cleanup.policy to compact, and run "trimaran why" to see if any are lost.`,
      )
    await this.#requireNoOtherRegistry(brokers.map(each => each.nodeId))
  }

  /**
   * Rejects if Confluent's registry or Karapace appears to be using this topic, which is detected
   * by their consumer group. Uses ListGroups, because FindCoordinator would create the offsets
   * topic.
   */
  async #requireNoOtherRegistry(brokerIds: readonly NodeId[]): Promise<void> {
    const { clock } = this.#ports
    if (this.name !== otherRegistry.topic || clock.monotonicMs() < this.#nextGroupCheckMs) return
    const statesFilter = ['PreparingRebalance', 'CompletingRebalance', 'Stable']
    const responses = await Promise.allSettled(
      brokerIds.map(id =>
        waitAtMost(
          clock,
          groupCheckTimeoutMs,
          this.#ports.request(id, apis.listGroups, { statesFilter, typesFilter: [] }),
        ),
      ),
    )
    const groups = responses.flatMap(
      each => (each.status === 'fulfilled' && each.value?.groups) || [],
    )
    if (groups.some(each => each.groupId === otherRegistry.groupId))
      throw new RegistryError(
        'storeFailed',
        `Another schema registry is using ${this.name}: group ${otherRegistry.groupId} has members. Stop that registry, or set schema.registry.topic to another topic.`,
      )
    this.#nextGroupCheckMs = clock.monotonicMs() + groupCheckIntervalMs
  }
}

/**
 * A broker appended a batch at a different offset than requested. Only a broker version without
 * conditional appends can cause this.
 */
export class MisplacedBatchError extends RegistryError {}
