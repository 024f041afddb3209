import { ClusterError, Prng, zeroUuid, type BrokerId, type Offset } from '@trimaran/common'
import {
  Delta,
  emptyImage,
  newestFormatVersion,
  type ControllerRequests,
  type Image,
  type MetadataPublisher,
  type MetadataRecord,
  type TierCall,
  type TopicImage,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { ClusterIndex } from '../../../packages/controller/src/cluster-index.ts'
import { decideTier } from '../../../packages/controller/src/tier/tier.ts'
import type { ControllerChannel } from '../../../packages/replication/src/channels.ts'

type Requests = ControllerRequests
type Kind = keyof Requests
type Handlers = { [K in Kind]: (request: Requests[K]['request']) => Requests[K]['response'] }

export function deletionRecords(topic: TopicImage): MetadataRecord[] {
  const partitionsOf = new Map<BrokerId, number[]>()
  for (const { partition, replicas } of topic.partitions) {
    for (const id of replicas) partitionsOf.set(id, [...(partitionsOf.get(id) ?? []), partition])
  }
  return [...partitionsOf].map(([brokerId, partitions]) => ({
    kind: 'replicaDeletion',
    topicId: topic.id,
    topicName: topic.name,
    brokerId,
    partitions,
    state: 'started',
  }))
}

const fine = { errorCode: errorCodes.NONE, errorMessage: null }
/** This controller stores no ACLs, users, quotas or tokens, and rejects all related calls. */
const noSecurity = {
  errorCode: errorCodes.UNSUPPORTED_VERSION,
  errorMessage: null,
  results: [],
  times: null,
}

/**
 * A minimal controller that commits every request immediately, without a quorum. Partition p of a
 * topic is led by the p-th broker.
 */
export class StandInController implements ControllerChannel {
  image: Image = { ...emptyImage, formatVersion: newestFormatVersion }
  readonly publishers: MetadataPublisher[] = []
  readonly log: { readonly kind: Kind; readonly request: unknown }[] = []
  /** If set, every request fails with this error. */
  failure: ClusterError | null = null
  /** Handlers that a test sets to override the defaults. */
  readonly overrides: Partial<Handlers> = {}
  #topicIds = 0
  #nextProducerId = 1000

  commit(records: readonly MetadataRecord[]): Offset {
    const delta = new Delta(this.image)
    for (const record of records) delta.replay(record)
    this.image = delta.apply(this.image.endOffset + 1)
    for (const publisher of this.publishers) publisher.onMetadata(delta, this.image)
    return this.image.endOffset
  }

  count(kind: Kind): number {
    return this.log.filter(entry => entry.kind === kind).length
  }

  async request<K extends Kind>(
    kind: K,
    request: Requests[K]['request'],
    _timeoutMs?: number,
  ): Promise<Requests[K]['response']> {
    this.log.push({ kind, request })
    await Promise.resolve()
    if (this.failure !== null) throw this.failure
    const respond = (this.overrides[kind] ?? this.#handlers[kind]) as Handlers[K] | undefined
    return respond === undefined ? (noSecurity as Requests[K]['response']) : respond(request)
  }

  /** Returns the records that create a topic. `replicas` has a list for each partition. */
  topicRecords(
    name: string,
    replicas: readonly (readonly BrokerId[])[],
    topicId = this.#newTopicId(),
  ): MetadataRecord[] {
    return [
      { kind: 'topic', topicId, name },
      ...replicas.map((ids, partition): MetadataRecord =>
        this.#partitionRecord(topicId, partition, ids),
      ),
    ]
  }

  #newTopicId(): string {
    this.#topicIds++
    return `topic${String(this.#topicIds).padStart(16, '0')}A`
  }

  #partitionRecord(
    topicId: string,
    partition: number,
    replicas: readonly BrokerId[],
  ): MetadataRecord {
    return {
      kind: 'partition',
      topicId,
      partition,
      replicas,
      isr: replicas,
      addingReplicas: [],
      removingReplicas: [],
      leader: replicas[0] ?? -1,
      leaderEpoch: 0,
      partitionEpoch: 0,
      recovering: false,
    }
  }

  #place(first: number, count: number, replicationFactor: number): BrokerId[][] {
    const alive = [...this.image.brokers.values()]
      .filter(broker => !broker.fenced)
      .map(broker => broker.id)
    alive.sort((a, b) => a - b)
    return Array.from({ length: count }, (_, partition) =>
      Array.from(
        { length: replicationFactor },
        (_unused, at) => alive[(first + partition + at) % alive.length] ?? -1,
      ),
    )
  }

  #createTopic(
    topic: Requests['createTopics']['request']['topics'][number],
    validateOnly: boolean,
  ): Requests['createTopics']['response']['topics'][number] {
    const partitionCount = topic.partitionCount === -1 ? 1 : topic.partitionCount
    const replicationFactor = topic.replicationFactor === -1 ? 1 : topic.replicationFactor
    const rejected = (errorCode: number, errorMessage: string) => ({
      name: topic.name,
      errorCode,
      errorMessage,
      topicId: zeroUuid,
      partitionCount: -1,
      replicationFactor: -1,
    })
    if (this.image.topicsByName.has(topic.name)) {
      return rejected(errorCodes.TOPIC_ALREADY_EXISTS, `Topic '${topic.name}' already exists.`)
    }
    if (replicationFactor < 1 || replicationFactor > this.image.brokers.size) {
      return rejected(errorCodes.INVALID_REPLICATION_FACTOR, 'Replication factor does not fit.')
    }
    const configs = topic.configs.map(({ name, value }): MetadataRecord => ({
      kind: 'config',
      resourceType: 'topic',
      resourceName: topic.name,
      key: name,
      value,
    }))
    const placed = this.#place(0, partitionCount, replicationFactor)
    if (!validateOnly) this.commit([...this.topicRecords(topic.name, placed), ...configs])
    const topicId = this.image.topicsByName.get(topic.name)?.id ?? zeroUuid
    return { name: topic.name, ...fine, topicId, partitionCount, replicationFactor }
  }

  /** Uses the real controller's fencing, which needs only the image and its index. */
  #decideTier(kind: TierCall, request: Requests[TierCall]['request']) {
    const { image } = this
    const index = new ClusterIndex()
    index.updateTo(image)
    const config = { formatVersions: () => new Map() }
    const cluster = { image, index, random: new Prng(1), config }
    const { records, response } = decideTier(cluster as never, { kind, request } as never)
    if (records.length > 0) this.commit(records)
    return response
  }

  readonly #handlers: Handlers = {
    createTier: request => this.#decideTier('createTier', request),
    commitRemoteLog: request => this.#decideTier('commitRemoteLog', request),
    advanceRemoteStart: request => this.#decideTier('advanceRemoteStart', request),
    updateTier: request => this.#decideTier('updateTier', request),
    adoptRemoteLogs: request => this.#decideTier('adoptRemoteLogs', request),
    restoreMetadata: request => this.#decideTier('restoreMetadata', request),
    forgetTieredTopic: request => this.#decideTier('forgetTieredTopic', request),
    registerBroker: request => {
      const brokerEpoch = this.image.endOffset as number
      const {
        previousBrokerEpoch: _previous,
        clusterId: _cluster,
        losses: _losses,
        ...broker
      } = request
      this.commit([{ kind: 'registerBroker', brokerEpoch, ...broker }])
      return { ...fine, brokerEpoch }
    },
    heartbeat: ({ brokerId, brokerEpoch, metadataOffset, wantShutDown }) => {
      const isCaughtUp = metadataOffset > brokerEpoch
      const fenced = this.image.brokers.get(brokerId)?.fenced ?? true
      if (isCaughtUp && fenced) {
        this.commit([
          {
            kind: 'brokerChange',
            brokerId,
            brokerEpoch,
            fenced: false,
            inControlledShutdown: null,
          },
        ])
      }
      return { ...fine, isCaughtUp, isFenced: !isCaughtUp && fenced, shouldShutDown: wantShutDown }
    },
    alterPartition: ({ partitions }) => ({
      ...fine,
      partitions: partitions.map(requested => {
        const isr = requested.newIsr.map(member => member.brokerId)
        this.commit([
          {
            kind: 'partitionChange',
            topicId: requested.topicId,
            partition: requested.partition,
            isr,
            ...(requested.incomplete && { incompleteReplicas: requested.incomplete.replicas }),
          },
        ])
        const now = this.image.topicsById.get(requested.topicId)?.partitions[requested.partition]
        return {
          topicId: requested.topicId,
          partition: requested.partition,
          errorCode: errorCodes.NONE,
          leader: now?.leader ?? -1,
          leaderEpoch: now?.leaderEpoch ?? -1,
          isr,
          partitionEpoch: now?.partitionEpoch ?? -1,
        }
      }),
    }),
    replicasDeleted: () => fine,
    reportReplicas: () => ({ ...fine, blockers: [] }),
    allocateProducerIds: () => {
      const firstProducerId = this.#nextProducerId
      this.#nextProducerId += 1000
      return { ...fine, firstProducerId, count: 1000 }
    },
    createTopics: ({ topics, validateOnly }) => ({
      topics: topics.map(topic => this.#createTopic(topic, validateOnly)),
    }),
    deleteTopics: ({ topics }) => ({
      topics: topics.map(({ name, topicId }) => {
        const topic =
          name === null
            ? this.image.topicsById.get(topicId ?? '')
            : this.image.topicsByName.get(name)
        if (topic === undefined) {
          const errorCode =
            name === null ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION
          return {
            name,
            topicId: topicId ?? zeroUuid,
            errorCode,
            errorMessage: 'This topic does not exist.',
          }
        }
        this.commit([{ kind: 'removeTopic', topicId: topic.id }, ...deletionRecords(topic)])
        return { name: topic.name, topicId: topic.id, ...fine }
      }),
    }),
    createPartitions: ({ topics, validateOnly }) => ({
      topics: topics.map(({ name, count }) => {
        const topic = this.image.topicsByName.get(name)
        if (topic === undefined) {
          return {
            name,
            errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
            errorMessage: 'This topic does not exist.',
          }
        }
        const from = topic.partitions.length
        const added = this.#place(from, count - from, 1).map((replicas, at) =>
          this.#partitionRecord(topic.id, from + at, replicas),
        )
        if (!validateOnly) this.commit(added)
        return { name, ...fine }
      }),
    }),
    alterConfigs: ({ resources, validateOnly }) => ({
      resources: resources.map(({ resourceType, resourceName, changes }) => {
        const records = changes.map(({ name, value }): MetadataRecord => ({
          kind: 'config',
          resourceType,
          resourceName,
          key: name,
          value,
        }))
        if (!validateOnly) this.commit(records)
        return { resourceType, resourceName, ...fine }
      }),
    }),
    electLeaders: ({ partitions }) => ({
      ...fine,
      partitions: (partitions ?? []).map(requested => ({
        ...requested,
        errorCode: errorCodes.ELECTION_NOT_NEEDED,
        errorMessage: 'Leader election not needed for topic partition.',
      })),
    }),
    alterPartitionReassignments: ({ partitions }) => ({
      ...fine,
      partitions: partitions.map(({ topic, partition, replicas }) => {
        const image = this.image.topicsByName.get(topic)
        const before = image?.partitions[partition]
        if (!image || !before) {
          const errorCode = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
          return { topic, partition, errorCode, errorMessage: `No ${topic}-${partition}.` }
        }
        const original = before.replicas.filter(id => !before.addingReplicas.includes(id))
        const target = replicas ?? original
        const adding = target.filter(id => !before.replicas.includes(id))
        const change = { kind: 'partitionChange' as const, topicId: image.id, partition }
        this.commit([
          {
            ...change,
            replicas: replicas === null ? original : [...before.replicas, ...adding],
            addingReplicas: adding,
            removingReplicas: original.filter(id => !target.includes(id)),
          },
        ])
        return { topic, partition, ...fine }
      }),
    }),
    updateFeatures: ({ updates, formatVersion }) => {
      if (formatVersion > 0) this.commit([{ kind: 'formatVersion', version: formatVersion }])
      else this.commit(updates.map(({ name, level }) => ({ kind: 'featureLevel', name, level })))
      return fine
    },
    unregisterBroker: ({ brokerId }) => {
      const broker = this.image.brokers.get(brokerId)
      if (broker === undefined) {
        return {
          errorCode: errorCodes.BROKER_ID_NOT_REGISTERED,
          errorMessage: `Broker ${brokerId} is not registered.`,
        }
      }
      this.commit([{ kind: 'unregisterBroker', brokerId, brokerEpoch: broker.epoch }])
      return fine
    },
    addRaftVoter: ({ nodeId, host, port }) => ({
      errorCode: nodeId === 1 ? errorCodes.DUPLICATE_VOTER : errorCodes.NONE,
      errorMessage: `${host}:${port}`,
    }),
    removeRaftVoter: ({ nodeId, directoryId }) => ({
      errorCode: nodeId === 1 ? errorCodes.NONE : errorCodes.VOTER_NOT_FOUND,
      errorMessage: directoryId,
    }),
    unregisterController: () => ({
      errorCode: errorCodes.CONTROLLER_ID_NOT_REGISTERED,
      errorMessage: null,
    }),
    describeQuorum: () => ({
      ...fine,
      leaderId: 1,
      leaderEpoch: 7,
      highWatermark: this.image.endOffset,
      voters: [
        {
          nodeId: 1,
          directoryId: zeroUuid,
          host: 'node1',
          port: 9093,
          logEndOffset: this.image.endOffset,
          lastFetchTimestampMs: 5,
          lastCaughtUpTimestampMs: 5,
        },
      ],
      observers: [
        {
          nodeId: 4,
          directoryId: zeroUuid,
          host: 'node4',
          port: 9093,
          logEndOffset: 1,
          lastFetchTimestampMs: 5,
          lastCaughtUpTimestampMs: 5,
        },
      ],
    }),
  }
}
