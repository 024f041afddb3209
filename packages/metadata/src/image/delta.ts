import { assert, must, partitionKey } from '@trimaran/common'
import type { BrokerId, Offset, Steps, TopicId } from '@trimaran/common'
import { brokerMayCompact, isCompactingPolicy, mayCompactByDefault } from '../compaction-history.ts'
import { computeLocalChanges } from './local-changes.ts'
import { configKey, createEditor, isTieredTopic, noConfigs, partitionOf } from './image.ts'
import type {
  BrokerImage,
  ImageChanges,
  Image,
  LocalChanges,
  PartitionImage,
  ReplicaDeletionImage,
  TopicImage,
} from './image-types.ts'
import { changedPartition, checkPartition, newPartition } from '../partitions/partition-rules.ts'
import type { MapEditor } from './persistent-map.ts'
import type {
  MetadataRecord,
  PartitionChangeRecord,
  ReplicaDeletionRecord,
} from '../records/records.ts'
import { deletionKey, replicaStateOfDeletion } from '../partitions/replica-states.ts'
import { MutableSecurityImage } from '../security/security-image.ts'
import type { ScramMechanism } from '../security/security-records.ts'
import { internOverrides } from './intern.ts'
import { StateChangeLog, type TransitionListener } from '../partitions/state-change-log.ts'
import { discardedRemoteLog, emptyRemoteLog, type RemoteLog, type Tier } from '../tier-types.ts'

/**
 * The image under construction: the base plus everything replayed so far. Reads are as cheap as on
 * an image.
 */
class MutableImage extends MutableSecurityImage implements Image {
  endOffset: Offset
  formatVersion: number
  readonly featureLevels: MapEditor<string, number>
  readonly brokers: MapEditor<BrokerId, BrokerImage>
  readonly topicsById: MapEditor<TopicId, TopicImage>
  readonly topicsByName: MapEditor<string, TopicImage>
  readonly configs: MapEditor<string, ReadonlyMap<string, string>>
  nextProducerId: number
  readonly deletions: MapEditor<string, ReplicaDeletionImage>
  /** The cluster's tiered storage state. */
  tier: Tier | null
  readonly remoteLogs: MapEditor<string, RemoteLog>
  readonly deletedTieredTopics: MapEditor<TopicId, string>

  constructor(base: Image) {
    super(base)
    this.endOffset = base.endOffset
    this.formatVersion = base.formatVersion
    this.featureLevels = createEditor(base.featureLevels)
    this.brokers = createEditor(base.brokers)
    this.topicsById = createEditor(base.topicsById)
    this.topicsByName = createEditor(base.topicsByName)
    this.configs = createEditor(base.configs)
    this.nextProducerId = base.nextProducerId
    this.deletions = createEditor(base.deletions)
    this.tier = base.tier
    this.remoteLogs = createEditor(base.remoteLogs)
    this.deletedTieredTopics = createEditor(base.deletedTieredTopics)
  }

  freeze(endOffset: Offset): Image {
    return Object.freeze({
      endOffset,
      formatVersion: this.formatVersion,
      featureLevels: this.featureLevels.freeze(),
      brokers: this.brokers.freeze(),
      topicsById: this.topicsById.freeze(),
      topicsByName: this.topicsByName.freeze(),
      configs: this.configs.freeze(),
      nextProducerId: this.nextProducerId,
      deletions: this.deletions.freeze(),
      tier: this.tier,
      remoteLogs: this.remoteLogs.freeze(),
      deletedTieredTopics: this.deletedTieredTopics.freeze(),
      ...this.freezeSecurity(),
    })
  }
}

interface TopicBuilder extends TopicImage {
  readonly partitions: PartitionImage[]
}

/**
 * The changes from one image to the next. `replay` throws AssertionError for a record that is
 * inconsistent with the image, because that is a bug in the controller that wrote it, and affects
 * every node.
 */
export class Delta {
  readonly base: Image
  readonly #mutableImage: MutableImage
  readonly #stateChangeLog: StateChangeLog
  #changes: ImageChanges = {
    topics: new Set(),
    partitions: new Map(),
    removedTopics: new Map(),
    brokers: new Set(),
    configs: new Set(),
    deletions: new Set(),
    remoteLogs: new Set(),
  }
  /** Topics that this delta has created or copied, and may change in place. */
  readonly #builders = new Map<TopicId, TopicBuilder>()
  /**
   * Broker overrides that this delta has copied, and changes in place. A broker accepts any number
   * of unknown keys, so a copy per record would take quadratic time.
   */
  readonly #brokerOverrides = new Map<string, Map<string, string>>()
  /** Replicas of removed topics whose deletion record must follow in the same entry. */
  readonly #awaitingDeletionRecord = new Map<string, number[]>()
  /** The SCRAM credentials that records have deleted. Null for a comparison of two images. */
  #deletedCredentials: Set<string> | null = new Set()
  #image: Image | null = null

  constructor(base: Image, listener?: TransitionListener) {
    this.base = base
    this.#mutableImage = new MutableImage(base)
    this.#stateChangeLog = new StateChangeLog(listener)
  }

  /** Topics that were created or changed, and still exist. */
  get changedTopics(): ReadonlySet<TopicId> {
    return this.#changes.topics
  }
  /** The partitions of these topics that were created or changed. */
  get changedPartitions(): ReadonlyMap<TopicId, ReadonlySet<number>> {
    return this.#changes.partitions
  }
  /** Removed topics, as they were in the base image. */
  get removedTopics(): ReadonlyMap<TopicId, TopicImage> {
    return this.#changes.removedTopics
  }
  get changedBrokers(): ReadonlySet<BrokerId> {
    return this.#changes.brokers
  }
  /** Keys of `Image.configs`. A new mirror state counts, because it overrides some configs. */
  get changedConfigs(): ReadonlySet<string> {
    return this.#changes.configs
  }
  /** Keys of `Image.deletions`. */
  get changedDeletions(): ReadonlySet<string> {
    return this.#changes.deletions
  }
  /** Keys of `Image.remoteLogs`, including removed ones. */
  get changedRemoteLogs(): ReadonlySet<string> {
    return this.#changes.remoteLogs
  }
  /** A live view of the base plus everything replayed so far. */
  get view(): Image {
    return this.#image ?? this.#mutableImage
  }

  /**
   * Returns whether a record has deleted the credential, even if a later one created it again.
   * Returns null for the comparison with a snapshot, which has no history.
   */
  hasDeletedCredential(user: string, mechanism: ScramMechanism): boolean | null {
    return this.#deletedCredentials?.has(`${mechanism} ${user}`) ?? null
  }

  replay(record: MetadataRecord): void {
    assert(this.#image === null, 'cannot replay a record after the delta was applied')
    switch (record.kind) {
      case 'registerBroker':
        return this.#registerBroker(record)
      case 'unregisterBroker':
        return this.#unregisterBroker(record.brokerId, record.brokerEpoch)
      case 'brokerChange':
        return this.#changeBroker(record)
      case 'topic':
        return this.#createTopic(record)
      case 'removeTopic':
        return this.#removeTopic(record.topicId)
      case 'partition':
        return this.#createPartition(record.topicId, newPartition(record))
      case 'partitionChange':
        return this.#changePartition(record)
      case 'config':
        return this.#changeConfig(record)
      case 'producerIds':
        assert(
          record.nextProducerId > this.#mutableImage.nextProducerId,
          'producer ids must not be allocated twice',
        )
        this.#mutableImage.nextProducerId = record.nextProducerId
        return
      case 'replicaDeletion':
        return this.#changeDeletion(record)
      case 'formatVersion':
        assert(
          record.version > this.#mutableImage.formatVersion,
          'the format version must increase',
        )
        this.#mutableImage.formatVersion = record.version
        return
      case 'featureLevel':
        this.#mutableImage.featureLevels.set(record.name, record.level)
        return
      case 'tier':
        this.#mutableImage.tier = record.tier
        return
      case 'remoteLog':
        return this.#setRemoteLog(record.log)
      case 'resetRemoteLogs':
        return this.#resetRemoteLogs(record.topicId)
      case 'deletedTieredTopic':
        if (record.name === null) this.#mutableImage.deletedTieredTopics.delete(record.topicId)
        else this.#mutableImage.deletedTieredTopics.set(record.topicId, record.name)
        return
      case 'mirror':
        return this.#setMirror(record)
      case 'noOp':
        return
      case 'removeScramCredential':
        this.#deletedCredentials?.add(`${record.mechanism} ${record.user}`)
        return this.#mutableImage.replaySecurity(record)
      default:
        return this.#mutableImage.replaySecurity(record)
    }
  }

  apply(endOffset: Offset): Image {
    assert(endOffset >= this.base.endOffset, 'the metadata end offset must not decrease')
    if (this.#image === null) {
      assert(
        this.#awaitingDeletionRecord.size === 0,
        'a replica of a removed topic has no deletion state',
      )
      this.#builders.clear()
      for (const [key, overrides] of this.#brokerOverrides)
        if (overrides.size > 0) this.#mutableImage.configs.set(key, internOverrides(overrides))
      this.#brokerOverrides.clear()
      this.#image = this.#mutableImage.freeze(endOffset)
    }
    assert(
      this.#image.endOffset === endOffset,
      'the delta was already applied at another end offset',
    )
    return this.#image
  }

  /** Lists the changes of one broker's replicas, with one step per changed partition. */
  localChangesInSteps(brokerId: BrokerId): Steps<LocalChanges> {
    return computeLocalChanges(brokerId, this.base, this.view, this.#changes)
  }

  /** Creates an already applied delta from the comparison of two images. */
  static fromComparison(base: Image, image: Image, changes: ImageChanges): Delta {
    const delta = new Delta(base)
    delta.#changes = changes
    delta.#deletedCredentials = null
    delta.#image = image
    return delta
  }

  #registerBroker(record: Extract<MetadataRecord, { kind: 'registerBroker' }>): void {
    const { kind: _kind, brokerId, brokerEpoch, ...rest } = record
    const before = this.#mutableImage.brokers.get(brokerId)
    assert(
      before === undefined || before.epoch < brokerEpoch,
      'a broker epoch must increase with each registration',
    )
    this.#setBroker({
      id: brokerId,
      epoch: brokerEpoch,
      ...rest,
      fenced: true,
      inControlledShutdown: false,
    })
    if (brokerMayCompact(this.view, brokerId))
      this.#clearNeverCompacted(this.view.topicsById.values())
  }

  #unregisterBroker(brokerId: BrokerId, brokerEpoch: number): void {
    const before = must(
      this.#mutableImage.brokers.get(brokerId),
      `broker ${brokerId} is not registered`,
    )
    assert(before.epoch === brokerEpoch, 'cannot unregister a broker: broker epoch mismatch')
    this.#mutableImage.brokers.delete(brokerId)
    this.#changes.brokers.add(brokerId)
    this.#stateChangeLog.broker(brokerId, before, undefined)
  }

  #changeBroker(record: Extract<MetadataRecord, { kind: 'brokerChange' }>): void {
    const before = must(
      this.#mutableImage.brokers.get(record.brokerId),
      `broker ${record.brokerId} is not registered`,
    )
    assert(before.epoch === record.brokerEpoch, 'cannot change a broker: broker epoch mismatch')
    this.#setBroker({
      ...before,
      fenced: record.fenced ?? before.fenced,
      inControlledShutdown: record.inControlledShutdown ?? before.inControlledShutdown,
      ...(record.logDirState && { logDirState: record.logDirState }),
      ...(record.settings && { settings: record.settings }),
    })
  }

  #setBroker(broker: BrokerImage): void {
    const before = this.#mutableImage.brokers.get(broker.id)
    this.#mutableImage.brokers.set(broker.id, broker)
    this.#changes.brokers.add(broker.id)
    this.#stateChangeLog.broker(broker.id, before, broker)
  }

  #createTopic({
    topicId,
    name,
    isNeverCompacted,
    hasDefaultFactor,
  }: Extract<MetadataRecord, { kind: 'topic' }>): void {
    assert(!this.#mutableImage.topicsById.has(topicId), `topic id ${topicId} is already in use`)
    assert(!this.#mutableImage.topicsByName.has(name), `topic ${name} already exists`)
    this.#setTopic({
      id: topicId,
      name,
      partitions: [],
      ...(isNeverCompacted && { isNeverCompacted }),
      ...(hasDefaultFactor && { hasDefaultFactor }),
    })
    // A restore reuses topic IDs, and the objects of a live topic must not be deleted.
    this.#mutableImage.deletedTieredTopics.delete(topicId)
  }

  #setTopic(topic: TopicBuilder): void {
    this.#builders.set(topic.id, topic)
    this.#mutableImage.topicsById.set(topic.id, topic)
    this.#mutableImage.topicsByName.set(topic.name, topic)
    this.#changes.topics.add(topic.id)
  }

  #setMirror({ topicId, mirror }: Extract<MetadataRecord, { kind: 'mirror' }>): void {
    const topic = this.#builder(topicId)
    assert(mirror.revision > (topic.mirror?.revision ?? 0), 'a mirror revision must increase')
    this.#setTopic({ ...topic, mirror })
    if (mirror.state !== topic.mirror?.state)
      this.#changes.configs.add(configKey('topic', topic.name))
  }

  /** No partition changes, so the topics are not listed as changed. */
  #clearNeverCompacted(topics: Iterable<TopicImage>): void {
    for (const before of [...topics].filter(each => each.isNeverCompacted)) {
      const { isNeverCompacted: _cleared, ...topic } = before
      const { id, name } = topic
      this.#builders.delete(id)
      this.#mutableImage.topicsById.set(id, topic)
      this.#mutableImage.topicsByName.set(name, topic)
    }
  }

  /** Copies a topic's list of partitions once per delta, however many of them change. */
  #builder(topicId: TopicId): TopicBuilder {
    const existing = this.#builders.get(topicId)
    if (existing !== undefined) return existing
    const topic = must(
      this.#mutableImage.topicsById.get(topicId),
      `topic ${topicId} does not exist`,
    )
    const copy = { ...topic, partitions: topic.partitions.slice() }
    this.#setTopic(copy)
    return copy
  }

  #removeTopic(topicId: TopicId): void {
    const topic = must(
      this.#mutableImage.topicsById.get(topicId),
      `topic ${topicId} does not exist`,
    )
    this.#stateChangeLog.topicRemoved(topic, this.#mutableImage)
    if (this.#mutableImage.tier !== null) this.#removeRemoteLogs(topic)
    for (const { partition, replicas } of topic.partitions) {
      for (const brokerId of replicas) {
        const key = deletionKey(topicId, brokerId)
        const partitions = this.#awaitingDeletionRecord.get(key)
        if (partitions === undefined) this.#awaitingDeletionRecord.set(key, [partition])
        else partitions.push(partition)
      }
    }
    const baseTopic = this.base.topicsById.get(topicId)
    if (baseTopic !== undefined) this.#changes.removedTopics.set(topicId, baseTopic)
    this.#builders.delete(topicId)
    this.#changes.topics.delete(topicId)
    this.#changes.partitions.delete(topicId)
    this.#mutableImage.topicsById.delete(topicId)
    this.#mutableImage.topicsByName.delete(topic.name)
    const overrides = configKey('topic', topic.name)
    if (this.#mutableImage.configs.delete(overrides)) this.#changes.configs.add(overrides)
  }

  #setRemoteLog(log: RemoteLog): void {
    const key = partitionKey(log.topicId, log.partition)
    must(
      partitionOf(this.#mutableImage, log.topicId, log.partition),
      `partition ${key} does not exist`,
    )
    this.#mutableImage.remoteLogs.set(key, log)
    this.#changes.remoteLogs.add(key)
  }

  /**
   * Empties the remote log of every partition and increments its sequence number, which makes the
   * controller reject uploads in progress. That includes partitions without a remote log, whose
   * first upload may be in progress.
   */
  #resetRemoteLogs(topicId: TopicId): void {
    const topic = must(
      this.#mutableImage.topicsById.get(topicId),
      `topic ${topicId} does not exist`,
    )
    for (const { partition } of topic.partitions) {
      const log = this.#mutableImage.remoteLogs.get(partitionKey(topicId, partition))
      this.#setRemoteLog(discardedRemoteLog(log ?? emptyRemoteLog(topicId, partition)))
    }
  }

  #removeRemoteLogs({ id, name, partitions }: TopicImage): void {
    let mayHaveObjects = isTieredTopic(this.#mutableImage, name)
    for (const { partition } of partitions) {
      const key = partitionKey(id, partition)
      if (!this.#mutableImage.remoteLogs.delete(key)) continue
      this.#changes.remoteLogs.add(key)
      mayHaveObjects = true
    }
    if (mayHaveObjects) this.#mutableImage.deletedTieredTopics.set(id, name)
  }

  #createPartition(topicId: TopicId, partition: PartitionImage): void {
    const topic = this.#builder(topicId)
    assert(
      partition.partition === topic.partitions.length,
      'partitions must be numbered without gaps',
    )
    checkPartition(topic.name, partition, this.#mutableImage)
    topic.partitions.push(partition)
    addTo(this.#changes.partitions, topicId, partition.partition)
    this.#stateChangeLog.partition(topic, undefined, partition, this.#mutableImage)
  }

  #changePartition(record: PartitionChangeRecord): void {
    const topic = this.#builder(record.topicId)
    const before = must(
      topic.partitions[record.partition],
      `partition ${topic.name}-${record.partition} does not exist`,
    )
    const after = changedPartition(before, record)
    checkPartition(topic.name, after, this.#mutableImage)
    topic.partitions[record.partition] = after
    addTo(this.#changes.partitions, topic.id, record.partition)
    this.#stateChangeLog.partition(topic, before, after, this.#mutableImage)
  }

  #changeConfig(record: Extract<MetadataRecord, { kind: 'config' }>): void {
    if (record.resourceType === 'topic') {
      const topic = must(
        this.#mutableImage.topicsByName.get(record.resourceName),
        `topic ${record.resourceName} does not exist`,
      )
      if (record.key === 'cleanup.policy' && isCompactingPolicy(record.value))
        this.#clearNeverCompacted([topic])
    }
    const key = configKey(record.resourceType, record.resourceName)
    const overrides =
      this.#brokerOverrides.get(key) ?? new Map(this.#mutableImage.configs.get(key) ?? noConfigs)
    const isBroker = record.resourceType === 'broker'
    if (isBroker) this.#brokerOverrides.set(key, overrides)
    if (record.value === null) overrides.delete(record.key)
    else overrides.set(record.key, record.value)
    if (overrides.size === 0) this.#mutableImage.configs.delete(key)
    else this.#mutableImage.configs.set(key, isBroker ? overrides : internOverrides(overrides))
    this.#changes.configs.add(key)
    if (record.key === 'log.cleanup.policy' && mayCompactByDefault(this.view))
      this.#clearNeverCompacted(this.view.topicsById.values())
  }

  #changeDeletion(record: ReplicaDeletionRecord): void {
    const key = deletionKey(record.topicId, record.brokerId)
    const before = this.#mutableImage.deletions.get(key)
    const partitions = before?.partitions ?? this.#awaitingDeletionRecord.get(key)
    assert(partitions !== undefined, `${key} does not belong to a removed topic`)
    const isSame =
      partitions.length === record.partitions.length &&
      partitions.every((partition, index) => partition === record.partitions[index])
    assert(isSame, 'the partitions of a replica deletion must not change')
    // A removed topic's replicas are offline until their first deletion record.
    const from = before === undefined ? 'offline' : replicaStateOfDeletion(before)
    const { kind: _kind, state, ...rest } = record
    if (state === 'nonExistent') {
      this.#stateChangeLog.deletion(rest, from, state)
      this.#mutableImage.deletions.delete(key)
    } else {
      const deletion: ReplicaDeletionImage = { ...rest, state }
      this.#stateChangeLog.deletion(rest, from, replicaStateOfDeletion(deletion))
      this.#mutableImage.deletions.set(key, deletion)
    }
    this.#awaitingDeletionRecord.delete(key)
    this.#changes.deletions.add(key)
  }
}

function addTo<K, V>(sets: Map<K, Set<V>>, key: K, value: V): void {
  const set = sets.get(key)
  if (set === undefined) sets.set(key, new Set([value]))
  else set.add(value)
}
