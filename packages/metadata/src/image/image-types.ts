import type {
  BrokerEpoch,
  BrokerId,
  LeaderEpoch,
  Offset,
  PartitionEpoch,
  TopicId,
  Uuid,
} from '@trimaran/common'
import type { LogDirState } from '../log-dir-state.ts'
import type { TopicMirror } from '../mirroring/mirror.ts'
import type { Endpoint, SharedSettings } from '../records/records.ts'
import type {
  Acl,
  ClientQuota,
  DelegationToken,
  InitialSubject,
  ScramCredential,
  ScramMechanism,
} from '../security/security-records.ts'
import type { RemoteLog, Tier } from '../tier-types.ts'

/**
 * The read-only interface of a persistent map. Its iteration order depends only on its contents.
 */
export interface ImageMap<K, V> {
  readonly size: number
  get(key: K): V | undefined
  has(key: K): boolean
  keys(): IterableIterator<K>
  values(): IterableIterator<V>
  entries(): IterableIterator<[K, V]>
  [Symbol.iterator](): IterableIterator<[K, V]>
}

export interface BrokerImage {
  readonly id: BrokerId
  readonly epoch: BrokerEpoch
  readonly incarnationId: Uuid
  readonly endpoints: readonly Endpoint[]
  readonly nodeHost: string
  readonly nodePort: number
  readonly rack: string | null
  readonly logDirs: readonly Uuid[]
  /** Absent in a registration that a release without multiple log directories stored. */
  readonly logDirState?: LogDirState
  /** The topic of the broker's schema registry. Absent without one. */
  readonly schemasTopic?: string
  /** Set if the broker's static `log.cleanup.policy` is known not to include `compact`. */
  readonly hasUncompactedDefault?: true
  /** Absent if the broker or the controller runs a release before 0.8.0. */
  readonly settings?: SharedSettings
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

export interface PartitionImage {
  readonly partition: number
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  readonly addingReplicas: readonly BrokerId[]
  readonly removingReplicas: readonly BrokerId[]
  /** −1 while the partition is offline. */
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  /**
   * If there is a leader, it was elected uncleanly and is alone in the ISR until it has recovered.
   * If there is none, the last replica that had all committed records has lost its disk.
   */
  readonly recovering: boolean
  /**
   * Eligible leader replicas (KIP-966): they have left the ISR, but have everything below the high
   * watermark. Absent if there are none. Invariant: disjoint from the ISR, and empty while the ISR
   * has at least min.insync.replicas members.
   */
  readonly elr?: readonly BrokerId[]
  /**
   * The last known ELR: replicas that had every committed record, but shut down uncleanly while no
   * other replica led and may have lost their tail. A replica in this list may lack committed
   * records even if it is in the ISR. Cleared (absent) once a leader with every committed record is
   * elected, or several replicas are in sync.
   */
  readonly lastKnownElr?: readonly BrokerId[]
  /**
   * The followers without which a leader may have acknowledged acks=1 records. Every other member
   * of the ISR and the ELR has every acknowledged record (P29). Absent if there are none.
   */
  readonly incompleteReplicas?: readonly BrokerId[]
  /** Set if an operator chose fewer replicas than the default, so the controller adds none. */
  readonly hasChosenFactor?: true
}

export interface TopicImage {
  readonly id: TopicId
  readonly name: string
  /** The index is the partition number, without gaps. */
  readonly partitions: readonly PartitionImage[]
  /** Set if compaction has never been enabled. Absent if it has, or if that is unknown. */
  readonly isNeverCompacted?: true
  /** Set if nobody chose the replication factor, which then follows the number of brokers. */
  readonly hasDefaultFactor?: true
  /** Absent if the topic has never had a mirror state. */
  readonly mirror?: TopicMirror
}

export interface ReplicaDeletionImage {
  readonly topicId: TopicId
  readonly topicName: string
  readonly brokerId: BrokerId
  readonly partitions: readonly number[]
  readonly state: 'started' | 'ineligible' | 'successful'
}

/** Each map is the same object from image to image until it changes or a snapshot is loaded. */
export interface SecurityImage {
  readonly acls: ImageMap<Uuid, Acl>
  /** The key is the name of the user, without `User:`. */
  readonly scramCredentials: ImageMap<string, ReadonlyMap<ScramMechanism, ScramCredential>>
  /**
   * The secret from which all nodes derive the same fake salt for an unknown user. Null until the
   * first user is created.
   */
  readonly scramDecoyKey: Uint8Array | null
  /** The key is `quotaEntityKey(entity)`. */
  readonly clientQuotas: ImageMap<string, ClientQuota>
  /** Keyed by token ID. An expired token stays until the next sweep. */
  readonly delegationTokens: ImageMap<string, DelegationToken>
  /**
   * Which of users and ACLs were already bootstrapped from a node's configuration. That happens
   * only once, so later changes are not overwritten.
   */
  readonly initialized: readonly InitialSubject[]
}

/** The metadata of the cluster after all entries below `endOffset`. Immutable. */
export interface Image extends SecurityImage {
  readonly endOffset: Offset
  /** The metadata format that all nodes support. */
  readonly formatVersion: number
  /** Only the levels that an operator has set. `featureLevelOf` returns the effective level. */
  readonly featureLevels: ImageMap<string, number>
  readonly brokers: ImageMap<BrokerId, BrokerImage>
  readonly topicsById: ImageMap<TopicId, TopicImage>
  readonly topicsByName: ImageMap<string, TopicImage>
  /**
   * The map has only overrides. A key is `topic:NAME`, `group:ID`, `broker:ID`, or `broker:` for
   * all brokers.
   */
  readonly configs: ImageMap<string, ReadonlyMap<string, string>>
  readonly nextProducerId: number
  /** The key is `${topicId}/${brokerId}`. */
  readonly deletions: ImageMap<string, ReplicaDeletionImage>
  /** The cluster's tiered storage state. Null until tiered storage is first enabled. */
  readonly tier: Tier | null
  /** The key is `partitionKey(topicId, partition)`. */
  readonly remoteLogs: ImageMap<string, RemoteLog>
  /** The names of deleted topics that may still have objects in the bucket. */
  readonly deletedTieredTopics: ImageMap<TopicId, string>
}

export interface ImageChanges {
  readonly topics: Set<TopicId>
  readonly partitions: Map<TopicId, Set<number>>
  readonly removedTopics: Map<TopicId, TopicImage>
  readonly brokers: Set<BrokerId>
  readonly configs: Set<string>
  readonly deletions: Set<string>
  readonly remoteLogs: Set<string>
}

export interface LocalChanges {
  /** Partitions that the broker leads, for the first time or in a new leader or partition epoch. */
  readonly leaders: readonly LocalPartition[]
  /**
   * Partitions that the broker follows, for the first time or with a new leader or epoch. The
   * leader is −1 if there is none.
   */
  readonly followers: readonly LocalPartition[]
  /** Partitions that were reassigned away from the broker, and partitions of removed topics. */
  readonly deletes: readonly {
    readonly topicId: TopicId
    readonly topicName: string
    readonly partition: number
  }[]
  /**
   * Replicas of removed topics that this broker must delete and acknowledge with `replicasDeleted`,
   * whether or not it currently hosts them. They are listed again if the broker is fenced and
   * returns before acknowledging.
   */
  readonly deletions: readonly ReplicaDeletionImage[]
}
export interface LocalPartition {
  readonly topicId: TopicId
  readonly topicName: string
  readonly image: PartitionImage
}
