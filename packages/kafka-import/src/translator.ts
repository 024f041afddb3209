import { assert, type BrokerId, type HostPort, must, noLeader, unreachable } from '@trimaran/common'
import type { TopicId, Uuid } from '@trimaran/common'
import type { KafkaRecord, KafkaRecordOf } from '@trimaran/dump/messages/metadata-messages'
import { partitionDirectoryName } from '@trimaran/log/directory/file-names'
import {
  aclProblem,
  Delta,
  emptyImage,
  enforcesSubnets,
  enforceSubnetsRecord,
  type Image,
  type MetadataRecord,
  scramMechanismOf,
  securityFormatVersion,
  subnetAclsFormatVersion,
  toQuotaEntity,
} from '@trimaran/metadata'
import { planError, type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'
import { checkConfig, configResourceTypes } from '@trimaran/metadata/migration/unsupported'
import {
  aclPermissions,
  hasSubnet,
  hasValidSubnet,
  subnetAclsMetadataVersion,
} from '@trimaran/protocol'
import { applyChange, offlineState } from './partition-state.ts'
import type { KafkaChange, KafkaPartition } from './partition-state.ts'

/** Returns the fields of a broker registration that Kafka's record does not provide. */
export type DescribeNode = (id: BrokerId) => { directoryId: Uuid; address: HostPort | undefined }

const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
/** Kafka's ZkMigrationState NONE and POST_MIGRATION. */
const statesWithoutZookeeper = [0, 3]

export const unfinishedMigration = planError(
  'The metadata is still being migrated from ZooKeeper. Finalize the migration to KRaft first.',
)

/**
 * Translates Kafka's metadata records to ours, with every broker fenced and every partition
 * offline. The resulting image depends only on Kafka's state, not on the records that led to it,
 * because each node starts from a different snapshot.
 */
export class Translator {
  /** The IDs of each broker's online log directories in Kafka. */
  readonly kafkaDirectoryIds = new Map<BrokerId, readonly Uuid[]>()
  readonly #describeNode: DescribeNode
  readonly #delta = new Delta(emptyImage)
  readonly #partitions = new Map<TopicId, KafkaPartition[]>()
  /** Partitions that wait for a lower-numbered one, by topic ID and partition. */
  readonly #deferredPartitions = new Map<TopicId, Map<number, KafkaPartition>>()
  /** By resource and key, so that a later record can resolve an issue. */
  readonly #issues = new Map<string, Map<string, PlanIssue>>()
  /**
   * Configs without a topic, which a migration from ZooKeeper can leave behind. Kafka applies them
   * to the next topic of that name, and its later snapshots show them as that topic's configs.
   */
  readonly #orphanedConfigs = new Map<string, KafkaRecordOf<'ConfigRecord'>[]>()
  #output: MetadataRecord[] = []
  /** The records of an open metadata transaction (KIP-868). */
  #transaction: KafkaRecord[] | null = null

  constructor(describeNode: DescribeNode) {
    this.#describeNode = describeNode
    this.#emit({ kind: 'formatVersion', version: securityFormatVersion })
    // Kafka has applied `--add-scram` already. Applying it again could restore a deleted user.
    this.#emit({ kind: 'initialized', subject: 'scramCredentials' })
  }

  get image(): Image {
    return this.#delta.view
  }

  get issues(): PlanIssue[] {
    const gaps = Array.from(this.#deferredPartitions.keys(), id =>
      planError(
        `Kafka's metadata has no partition ${this.#partitionsOf(id).length} of topic ${this.image.topicsById.get(id)?.name}, but has later ones. In Kafka, copy the topic and delete it.`,
      ),
    )
    return [...this.#issues.values()]
      .flatMap(byKey => [...byKey.values()])
      .concat(gaps, this.#subnetIssues())
  }

  /**
   * Below 4.4-IV1, the metadata does not show whether a subnet had an effect: Kafka 4.4 enforces a
   * stored one at any metadata.version, and earlier releases never do.
   */
  #subnetIssues(): PlanIssue[] {
    const isEnforced = enforcesSubnets(this.image)
    return [...this.image.acls.values()]
      .filter(acl => hasSubnet(acl) && !(isEnforced && hasValidSubnet(acl)))
      .map(acl => {
        const subject = `The ACL of ${acl.principal} on ${acl.resourceName} names the subnet ${acl.host}`
        const isValid = hasValidSubnet(acl)
        const problem = isValid
          ? `${subject}, which is not enforced, because Kafka's metadata.version is below 4.4-IV1.`
          : `${subject}, which is invalid and matches no client.`
        if (acl.permissionType === aclPermissions.deny)
          return planError(
            `${problem} In Kafka, ${isValid ? 'upgrade metadata.version or ' : ''}delete the ACL first.`,
          )
        return planWarning(
          isValid
            ? `${problem} To enforce it after the import, run: trimaran acls enforce-subnets`
            : problem,
        )
      })
  }

  /**
   * This cannot depend on whether an ACL has a subnet: the format is never lowered, so the image
   * would depend on ACLs that were created and deleted again.
   */
  #changeFeatureLevel(name: string, level: number): void {
    if (name !== 'metadata.version' || level < subnetAclsMetadataVersion) return
    if (this.image.formatVersion < subnetAclsFormatVersion)
      this.#emit({ kind: 'formatVersion', version: subnetAclsFormatVersion })
    if (!enforcesSubnets(this.image)) this.#emit(enforceSubnetsRecord)
  }

  /** Kafka's own partition states, by directory name. Those in `image` have a reduced ISR. */
  *kafkaPartitions(): Generator<[name: string, state: KafkaPartition]> {
    for (const { id, name } of this.image.topicsById.values())
      for (const state of this.#partitionsOf(id))
        yield [partitionDirectoryName(name, state.partitionId), state]
  }

  translate(records: readonly KafkaRecord[]): MetadataRecord[] {
    for (const record of records) {
      const transaction = this.#transaction
      if (record.kind === 'BeginTransactionRecord') this.#transaction = []
      else if (record.kind === 'AbortTransactionRecord') this.#transaction = null
      else if (record.kind === 'EndTransactionRecord') {
        this.#transaction = null
        for (const each of transaction ?? []) this.#replay(each)
      } else if (transaction === null) this.#replay(record)
      else transaction.push(record)
    }
    const output = this.#output
    this.#output = []
    return output
  }

  #emit(record: MetadataRecord): void {
    this.#delta.replay(record)
    this.#output.push(record)
  }

  #report(resource: string, key: string, issue: PlanIssue | null): void {
    const byKey = this.#issues.get(resource) ?? new Map<string, PlanIssue>()
    if (issue === null) byKey.delete(key)
    else this.#issues.set(resource, byKey.set(key, issue))
  }

  #replay(record: KafkaRecord): void {
    switch (record.kind) {
      case 'RegisterBrokerRecord':
        return this.#register(record)
      case 'UnregisterBrokerRecord':
        return this.#unregister(record.brokerId)
      case 'BrokerRegistrationChangeRecord':
        if (record.logDirs.length > 0) this.kafkaDirectoryIds.set(record.brokerId, record.logDirs)
        return
      case 'TopicRecord':
        return this.#createTopic(record)
      case 'RemoveTopicRecord':
        return this.#removeTopic(record.topicId)
      case 'PartitionRecord':
        return this.#createPartitionInOrder(record)
      case 'PartitionChangeRecord':
        return this.#changePartition(record.topicId, record.partitionId, record)
      case 'ClearElrRecord':
        return this.#clearElr(record.topicName)
      case 'ConfigRecord':
        return this.#changeConfig(record)
      case 'ProducerIdsRecord':
        if (record.nextProducerId <= this.image.nextProducerId) return
        return this.#emit({ ...record, kind: 'producerIds' })
      case 'FeatureLevelRecord':
        return this.#changeFeatureLevel(record.name, record.featureLevel)
      case 'ZkMigrationStateRecord': {
        const isFinished = statesWithoutZookeeper.includes(record.zkMigrationState)
        return this.#report('zookeeper', '', isFinished ? null : unfinishedMigration)
      }
      case 'AccessControlEntryRecord':
        return this.#addAcl(record)
      case 'RemoveAccessControlEntryRecord':
        if (this.image.acls.has(record.id)) this.#emit({ kind: 'removeAcl', id: record.id })
        return this.#report('acls', record.id, null)
      case 'UserScramCredentialRecord':
      case 'RemoveUserScramCredentialRecord':
        return this.#changeCredential(record)
      case 'ClientQuotaRecord':
        return this.#changeQuota(record)
      case 'DelegationTokenRecord':
        return this.#emit(tokenRecord(record))
      case 'RemoveDelegationTokenRecord':
        if (!this.image.delegationTokens.has(record.tokenId)) return
        return this.#emit({ kind: 'removeDelegationToken', tokenId: record.tokenId })
      case 'FenceBrokerRecord':
      case 'UnfenceBrokerRecord':
      case 'RegisterControllerRecord':
      case 'UnregisterControllerRecord':
      case 'NoOpRecord':
      case 'BeginTransactionRecord':
      case 'EndTransactionRecord':
      case 'AbortTransactionRecord':
        return
      default:
        unreachable(record)
    }
  }

  /** Keeps the epoch, which the controller compares with that of the clean shutdown marker. */
  #register(record: KafkaRecordOf<'RegisterBrokerRecord'>): void {
    const { brokerId, brokerEpoch, incarnationId, rack, endPoints } = record
    // Kafka may amend a registration without a new epoch.
    if (this.image.brokers.get(brokerId)?.epoch === brokerEpoch) this.#unregister(brokerId)
    this.kafkaDirectoryIds.set(brokerId, record.logDirs)
    const { directoryId, address } = this.#describeNode(brokerId)
    this.#emit({
      kind: 'registerBroker',
      brokerId,
      brokerEpoch,
      incarnationId,
      endpoints: endPoints.map(({ name, host, port, securityProtocol: code }) => ({
        listener: name,
        host,
        port,
        securityProtocol: must(securityProtocols[code], `unknown security protocol ${code}`),
      })),
      // The inter-node port of a broker-only node is unknown until it registers again.
      nodeHost: (address ?? endPoints[0])?.host ?? '',
      nodePort: address?.port ?? 0,
      rack,
      logDirs: [directoryId],
    })
  }

  #unregister(brokerId: BrokerId): void {
    const brokerEpoch = this.image.brokers.get(brokerId)?.epoch
    if (brokerEpoch !== undefined) this.#emit({ kind: 'unregisterBroker', brokerId, brokerEpoch })
    this.kafkaDirectoryIds.delete(brokerId)
  }

  #createTopic({ topicId, name }: KafkaRecordOf<'TopicRecord'>): void {
    this.#partitions.set(topicId, [])
    this.#emit({ kind: 'topic', topicId, name })
    for (const record of this.#orphanedConfigs.get(name) ?? []) this.#changeConfig(record)
    this.#orphanedConfigs.delete(name)
  }

  /** Completes the deletion immediately, because Kafka's snapshots do not track deletions. */
  #removeTopic(topicId: TopicId): void {
    const topic = must(this.image.topicsById.get(topicId), `topic ${topicId} does not exist`)
    this.#emit({ kind: 'removeTopic', topicId })
    for (const brokerId of new Set(topic.partitions.flatMap(({ replicas }) => replicas))) {
      const partitions = topic.partitions
        .filter(({ replicas }) => replicas.includes(brokerId))
        .map(({ partition }) => partition)
      const deletion = { topicId, topicName: topic.name, brokerId, partitions }
      for (const state of ['started', 'successful', 'nonExistent'] as const)
        this.#emit({ kind: 'replicaDeletion', ...deletion, state })
    }
    this.#partitions.delete(topicId)
    this.#deferredPartitions.delete(topicId)
    this.#issues.delete(`topic:${topic.name}`)
  }

  #partitionsOf(topicId: TopicId): KafkaPartition[] {
    return must(this.#partitions.get(topicId), `topic ${topicId} does not exist`)
  }

  /**
   * Snapshots and the migration from ZooKeeper list partitions in hash order, but ours must be
   * created in ascending order.
   */
  #createPartitionInOrder(record: KafkaPartition): void {
    const { topicId, partitionId } = record
    const created = this.#partitionsOf(topicId)
    assert(partitionId >= created.length, `topic ${topicId} has partition ${partitionId} twice`)
    const deferred = this.#deferredPartitions.get(topicId) ?? new Map<number, KafkaPartition>()
    this.#deferredPartitions.set(topicId, deferred.set(partitionId, record))
    for (let next = deferred.get(created.length); next; next = deferred.get(created.length)) {
      deferred.delete(next.partitionId)
      this.#createPartition(next)
    }
    if (deferred.size === 0) this.#deferredPartitions.delete(topicId)
  }

  #createPartition(record: KafkaPartition): void {
    const { leaderEpoch, partitionEpoch } = record
    const state = { ...offlineState(record), leader: noLeader, leaderEpoch, partitionEpoch }
    this.#emit({ kind: 'partition', ...state })
    this.#partitionsOf(record.topicId).push(record)
  }

  #changePartition(topicId: TopicId, partition: number, change: KafkaChange): void {
    const partitions = this.#partitionsOf(topicId)
    const before = must(partitions[partition], `topic ${topicId} has no partition ${partition}`)
    const after = applyChange(before, change)
    partitions[partition] = after
    const epochBump = after.leaderEpoch > before.leaderEpoch && { leader: noLeader }
    this.#emit({ kind: 'partitionChange', ...offlineState(after), ...epochBump })
  }

  /** An empty name stands for all topics. */
  #clearElr(topicName: string): void {
    const topic = this.image.topicsByName.get(topicName)
    const topicIds = topicName === '' ? [...this.#partitions.keys()] : topic ? [topic.id] : []
    for (const partition of topicIds.flatMap(id => this.#partitionsOf(id))) {
      const { topicId, partitionId, eligibleLeaderReplicas, lastKnownElr } = partition
      if ((eligibleLeaderReplicas?.length ?? 0) + (lastKnownElr?.length ?? 0) === 0) continue
      this.#changePartition(topicId, partitionId, { eligibleLeaderReplicas: [], lastKnownElr: [] })
    }
  }

  #changeConfig(record: KafkaRecordOf<'ConfigRecord'>): void {
    const { resourceName, name: key, value } = record
    const resourceType = configResourceTypes.get(record.resourceType)
    if (resourceType === 'topic' && !this.image.topicsByName.has(resourceName)) {
      const others =
        this.#orphanedConfigs.get(resourceName)?.filter(({ name }) => name !== key) ?? []
      this.#orphanedConfigs.set(resourceName, value === null ? others : [...others, record])
      return
    }
    const issue = value === null ? null : checkConfig(resourceType, resourceName, key, value)
    this.#report(`${resourceType ?? record.resourceType}:${resourceName}`, key, issue)
    if (resourceType === undefined) return
    this.#emit({ kind: 'config', resourceType, resourceName, key, value: issue ? null : value })
  }

  #addAcl(record: KafkaRecordOf<'AccessControlEntryRecord'>): void {
    const problem = aclProblem(record)
    if (problem === null) return this.#emit({ ...record, kind: 'acl' })
    const message = `The ACL of ${record.principal} on ${record.resourceName} is not supported (${problem}). Delete it in Kafka first.`
    this.#report('acls', record.id, planError(message))
  }

  #changeCredential(
    record: KafkaRecordOf<'UserScramCredentialRecord' | 'RemoveUserScramCredentialRecord'>,
  ): void {
    const { name: user } = record
    const mechanism = must(scramMechanismOf(record.mechanism), `${user} has an unknown mechanism`)
    if (record.kind === 'UserScramCredentialRecord') {
      const { salt, storedKey, serverKey, iterations } = record
      const credential = { salt, storedKey, serverKey, iterations }
      this.#emit({ kind: 'scramCredential', user, mechanism, ...credential })
    } else if (this.image.scramCredentials.get(user)?.has(mechanism) === true)
      this.#emit({ kind: 'removeScramCredential', user, mechanism })
  }

  #changeQuota({ entity: parts, key, value, remove }: KafkaRecordOf<'ClientQuotaRecord'>): void {
    const entity = must(toQuotaEntity(parts), `unknown quota entity ${JSON.stringify(parts)}`)
    this.#emit({ kind: 'clientQuota', entity, key, value: remove ? null : value })
  }
}

const tokenRecord = (record: KafkaRecordOf<'DelegationTokenRecord'>): MetadataRecord => ({
  kind: 'delegationToken',
  tokenId: record.tokenId,
  owner: record.owner,
  requester: record.requester,
  renewers: record.renewers,
  issueTimestampMs: record.issueTimestamp,
  expiryTimestampMs: record.expirationTimestamp,
  maxTimestampMs: record.maxTimestamp,
})
