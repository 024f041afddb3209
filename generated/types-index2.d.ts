import { C as DiskFile, D as VolumeSize, E as Random, S as Disk, T as LogLevel, _ as ProducerId, a as Timer, b as Uuid, d as BrokerEpoch, f as BrokerId, g as PartitionEpoch, h as Offset, i as VoterRefusal, l as ClusterError, m as NodeId, n as Voter, o as TimerQueue, p as LeaderEpoch, r as VoterChange, s as Slots, t as HostPort, v as QuorumEpoch, w as LogEvent, x as Clock, y as TopicId } from "./types-index.js";
import { d as ErrorName, f as ApiName, i as TransactionMarker, m as Api, n as StoredMarker, p as apis, r as TransactionGuard, s as BatchHeader, t as MarkerResult, u as ErrorCode, v as RequestOf$1, y as ResponseOf$1 } from "./types-index3.js";
/**
 * The language in which messages between nodes are written down: tables of fields, as in protobuf. A number stands for
 * its field on the wire, so it keeps its meaning for ever, and a new field takes a new number. TypeScript infers the
 * type of a message from its table, and `server/src/rpc/wire.ts` compiles its codec.
 */
interface Field<T = unknown> {
  readonly number: number;
  readonly type: FieldType;
  readonly form: 'single' | 'nullable' | 'list';
  /** This property only carries the type of the value for the compiler. */
  readonly __value?: T;
}
type FieldType = 'int' | 'bool' | 'text' | 'bytes' | {
  readonly words: readonly string[];
} | {
  readonly fields: Fields$1;
} |
/** Protobuf has neither lists of lists nor absent lists, so a message with this one field stands for such a list. */
{
  readonly items: Field;
};
interface Fields$1 {
  readonly [name: string]: Field;
}
type MessageOf<F extends Fields$1> = { readonly [K in keyof F]: F[K] extends Field<infer T> ? T : never; };
/**
 * What a broker asks of the active controller, in terms of the domain: no request versions, no sockets. The controller
 * answers after the records are committed. Errors of a single item are in the item.
 */
declare const controllerCalls: {
  registerBroker: {
    number: number;
    request: {
      brokerId: Field<NodeId>;
      clusterId: Field<string>;
      incarnationId: Field<Uuid>;
      endpoints: Field<readonly MessageOf<{
        listener: Field<string>;
        host: Field<string>;
        port: Field<number>;
        securityProtocol: Field<"PLAINTEXT" | "SASL_PLAINTEXT" | "SASL_SSL" | "SSL">;
      }>[]>;
      nodeHost: Field<string>;
      nodePort: Field<number>;
      rack: Field<string | null>;
      logDirs: Field<readonly Uuid[]>;
      /** The epoch of the broker's former incarnation if nothing that it wrote can be lost, else −1. */
      previousBrokerEpoch: Field<BrokerEpoch>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
      brokerEpoch: Field<BrokerEpoch>;
    };
  };
  heartbeat: {
    number: number;
    request: {
      brokerId: Field<NodeId>;
      brokerEpoch: Field<BrokerEpoch>;
      /** End of the metadata that the broker has applied. */
      metadataOffset: Field<Offset>;
      wantFence: Field<boolean>;
      wantShutDown: Field<boolean>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
      isCaughtUp: Field<boolean>;
      isFenced: Field<boolean>;
      shouldShutDown: Field<boolean>;
    };
  };
  alterPartition: {
    number: number;
    request: {
      brokerId: Field<NodeId>;
      brokerEpoch: Field<BrokerEpoch>;
      partitions: Field<readonly MessageOf<{
        topicId: Field<TopicId>;
        partition: Field<number>;
        leaderEpoch: Field<LeaderEpoch>;
        partitionEpoch: Field<PartitionEpoch>;
        /** The members, each with the broker epoch that the leader saw in its fetches; −1 if unknown (KIP-903). */
        newIsr: Field<readonly MessageOf<{
          brokerId: Field<NodeId>;
          brokerEpoch: Field<BrokerEpoch>;
        }>[]>;
        recovering: Field<boolean>;
      }>[]>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
      partitions: Field<readonly MessageOf<{
        topicId: Field<TopicId>;
        partition: Field<number>;
        errorCode: Field<number>;
        leader: Field<NodeId>;
        leaderEpoch: Field<LeaderEpoch>;
        isr: Field<readonly NodeId[]>;
        partitionEpoch: Field<PartitionEpoch>;
      }>[]>;
    };
  };
  /** The broker has removed its replicas of a removed topic from its disk. */
  replicasDeleted: {
    number: number;
    request: {
      brokerId: Field<NodeId>;
      brokerEpoch: Field<BrokerEpoch>;
      topicIds: Field<readonly TopicId[]>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
    };
  };
  allocateProducerIds: {
    number: number;
    request: {
      brokerId: Field<NodeId>;
      brokerEpoch: Field<BrokerEpoch>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
      firstProducerId: Field<number>;
      count: Field<number>;
    };
  };
  createTopics: {
    number: number;
    request: {
      validateOnly: Field<boolean>;
      topics: Field<readonly MessageOf<{
        name: Field<string>;
        /** A count of −1 asks for the cluster's default. */
        partitionCount: Field<number>;
        replicationFactor: Field<number>;
        assignments: Field<readonly MessageOf<{
          partition: Field<number>;
          brokerIds: Field<readonly NodeId[]>;
        }>[]>;
        configs: Field<readonly MessageOf<{
          name: Field<string>;
          value: Field<string | null>;
        }>[]>;
      }>[]>;
    };
    response: {
      topics: Field<readonly MessageOf<{
        errorCode: Field<number>;
        errorMessage: Field<string | null>;
        name: Field<string>;
        topicId: Field<TopicId>;
        partitionCount: Field<number>;
        replicationFactor: Field<number>;
      }>[]>;
    };
  };
  deleteTopics: {
    number: number;
    /** Each topic has its name or its id, never both. */
    request: {
      topics: Field<readonly MessageOf<{
        name: Field<string | null>;
        topicId: Field<TopicId | null>;
      }>[]>;
    };
    response: {
      topics: Field<readonly MessageOf<{
        errorCode: Field<number>;
        errorMessage: Field<string | null>;
        name: Field<string | null>;
        topicId: Field<TopicId>;
      }>[]>;
    };
    doneIf: (3 | 100)[];
  };
  createPartitions: {
    number: number;
    request: {
      validateOnly: Field<boolean>;
      topics: Field<readonly MessageOf<{
        name: Field<string>;
        /** The new total of partitions. */
        count: Field<number>;
        /** Replicas of the new partitions; null if the controller is to place them. */
        assignments: Field<readonly (readonly NodeId[])[] | null>;
      }>[]>;
    };
    response: {
      topics: Field<readonly MessageOf<{
        errorCode: Field<number>;
        errorMessage: Field<string | null>;
        name: Field<string>;
      }>[]>;
    };
  };
  alterConfigs: {
    number: number;
    request: {
      validateOnly: Field<boolean>;
      resources: Field<readonly MessageOf<{
        resourceType: Field<"broker" | "topic">;
        resourceName: Field<string>;
        changes: Field<readonly MessageOf<{
          name: Field<string>;
          operation: Field<"append" | "delete" | "set" | "subtract">;
          value: Field<string | null>;
        }>[]>;
      }>[]>;
    };
    response: {
      resources: Field<readonly MessageOf<{
        errorCode: Field<number>;
        errorMessage: Field<string | null>;
        resourceType: Field<"broker" | "topic">;
        resourceName: Field<string>;
      }>[]>;
    };
  };
  electLeaders: {
    number: number;
    request: {
      kind: Field<"preferred" | "unclean">;
      /** Null stands for every partition that needs an election. */
      partitions: Field<readonly MessageOf<{
        topic: Field<string>;
        partition: Field<number>;
      }>[] | null>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
      partitions: Field<readonly MessageOf<{
        errorCode: Field<number>;
        errorMessage: Field<string | null>;
        topic: Field<string>;
        partition: Field<number>;
      }>[]>;
    };
  };
  unregisterBroker: {
    number: number;
    request: {
      brokerId: Field<NodeId>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
    };
    doneIf: 102[];
  };
  describeQuorum: {
    number: number;
    request: {};
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
      leaderId: Field<NodeId>;
      leaderEpoch: Field<number>;
      highWatermark: Field<Offset>;
      voters: Field<readonly MessageOf<{
        nodeId: Field<NodeId>;
        directoryId: Field<Uuid>;
        host: Field<string>;
        port: Field<number>;
        logEndOffset: Field<Offset>;
        /** The time is in Unix milliseconds, or −1 if the replica has never fetched. */
        lastFetchTimestampMs: Field<number>;
        lastCaughtUpTimestampMs: Field<number>;
      }>[]>;
      observers: Field<readonly MessageOf<{
        nodeId: Field<NodeId>;
        directoryId: Field<Uuid>;
        host: Field<string>;
        port: Field<number>;
        logEndOffset: Field<Offset>;
        /** The time is in Unix milliseconds, or −1 if the replica has never fetched. */
        lastFetchTimestampMs: Field<number>;
        lastCaughtUpTimestampMs: Field<number>;
      }>[]>;
    };
  };
  alterPartitionReassignments: {
    number: number;
    request: {
      /** If false, a target with another number of replicas is refused. */
      allowReplicationFactorChange: Field<boolean>;
      partitions: Field<readonly MessageOf<{
        topic: Field<string>;
        partition: Field<number>;
        /** The target, in order of preference. Null cancels the reassignment under way. */
        replicas: Field<readonly NodeId[] | null>;
      }>[]>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
      partitions: Field<readonly MessageOf<{
        errorCode: Field<number>;
        errorMessage: Field<string | null>;
        topic: Field<string>;
        partition: Field<number>;
      }>[]>;
    };
  };
  /** The response comes when the new set is committed or, without `waitsForCommit`, as soon as it is written. */
  addRaftVoter: {
    number: number;
    request: {
      /** The cluster id is not checked if it is null. */
      clusterId: Field<string | null>;
      nodeId: Field<NodeId>;
      directoryId: Field<Uuid>;
      /** Where the other voters reach the node. */
      host: Field<string>;
      port: Field<number>;
      waitsForCommit: Field<boolean>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
    };
    doneIf: 126[];
  };
  /** A leader that removes itself from the quorum may be gone before it has answered. */
  removeRaftVoter: {
    number: number;
    request: {
      /** The cluster id is not checked if it is null. */
      clusterId: Field<string | null>;
      nodeId: Field<NodeId>;
      directoryId: Field<Uuid>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
    };
    doneIf: 127[];
  };
  /**
   * A broker tells what it has of partitions without a leader. Where no replica is known to have every committed
   * record, the controller finds the best copy this way.
   */
  reportReplicas: {
    number: number;
    request: {
      brokerId: Field<NodeId>;
      brokerEpoch: Field<BrokerEpoch>;
      partitions: Field<readonly MessageOf<{
        topicId: Field<TopicId>;
        partition: Field<number>;
        /** The partition's leader epoch in the metadata that the broker has. */
        leaderEpoch: Field<LeaderEpoch>;
        /** The leader epoch of the last record, or −1 if there is none. */
        latestEpoch: Field<LeaderEpoch>;
        logEndOffset: Field<Offset>;
        /** The copy is damaged, so it is unknown how many records it had. */
        isDamaged: Field<boolean>;
        /** All records below this offset are deleted. */
        logStartOffset: Field<Offset>;
      }>[]>;
    };
    response: {
      errorCode: Field<number>;
      errorMessage: Field<string | null>;
    };
  };
};
type Calls = typeof controllerCalls;
type ControllerRequests = { [K in keyof Calls]: {
  request: MessageOf<Calls[K]['request']>;
  response: MessageOf<Calls[K]['response']>;
}; };
/**
 * The facts that the cluster agrees on; everything else follows from them. One committed entry of the quorum's log is a
 * batch of records, which is applied as a whole.
 */
type MetadataRecord = RegisterBrokerRecord | {
  readonly kind: 'unregisterBroker';
  readonly brokerId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
} | BrokerChangeRecord | {
  readonly kind: 'topic';
  readonly topicId: TopicId;
  readonly name: string;
} | {
  readonly kind: 'removeTopic';
  readonly topicId: TopicId;
} | PartitionRecord | PartitionChangeRecord | ConfigRecord | {
  readonly kind: 'producerIds';
  readonly brokerId: BrokerId;
  readonly nextProducerId: number;
} | ReplicaDeletionRecord | {
  readonly kind: 'noOp';
};
interface Endpoint {
  readonly listener: string;
  readonly host: string;
  readonly port: number;
  readonly securityProtocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL';
}
interface RegisterBrokerRecord {
  readonly kind: 'registerBroker';
  readonly brokerId: BrokerId;
  /** The offset of the entry that holds this record. */
  readonly brokerEpoch: BrokerEpoch;
  /** This is new with every start of the process. */
  readonly incarnationId: Uuid;
  readonly endpoints: readonly Endpoint[];
  /** Where other nodes reach it (gRPC). */
  readonly nodeHost: string;
  readonly nodePort: number;
  readonly rack: string | null;
  readonly logDirs: readonly Uuid[];
}
/** A field that is null does not change. A registered broker starts fenced. */
interface BrokerChangeRecord {
  readonly kind: 'brokerChange';
  readonly brokerId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
  readonly fenced: boolean | null;
  readonly inControlledShutdown: boolean | null;
}
interface PartitionRecord {
  readonly kind: 'partition';
  readonly topicId: TopicId;
  readonly partition: number;
  readonly replicas: readonly BrokerId[];
  readonly isr: readonly BrokerId[];
  readonly addingReplicas: readonly BrokerId[];
  readonly removingReplicas: readonly BrokerId[];
  /** The leader is −1 if there is none. */
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  readonly partitionEpoch: PartitionEpoch;
  /** This is true after an unclean election until the leader has recovered. */
  readonly recovering: boolean;
  /** Eligible leader replicas (KIP-966). The list is absent if there are none. */
  readonly elr?: readonly BrokerId[];
  /** The last known ELR, as in `PartitionImage`. The list is absent if there are none. */
  readonly lastKnownElr?: readonly BrokerId[];
}
/**
 * A field that is absent does not change. A record that names a leader raises `leaderEpoch` by one; every record raises
 * `partitionEpoch` by one.
 */
interface PartitionChangeRecord {
  readonly kind: 'partitionChange';
  readonly topicId: TopicId;
  readonly partition: number;
  readonly leader?: BrokerId;
  readonly isr?: readonly BrokerId[];
  readonly replicas?: readonly BrokerId[];
  readonly addingReplicas?: readonly BrokerId[];
  readonly removingReplicas?: readonly BrokerId[];
  readonly recovering?: boolean;
  readonly elr?: readonly BrokerId[];
  readonly lastKnownElr?: readonly BrokerId[];
}
interface ConfigRecord {
  readonly kind: 'config';
  readonly resourceType: 'topic' | 'broker';
  /** Topic name or broker id; empty for the default of all brokers. */
  readonly resourceName: string;
  readonly key: string;
  /** Null removes the override. */
  readonly value: string | null;
}
/**
 * Stored replica states of a removed topic (docs/decisions.md, 5): one record per topic and broker. The state
 * `nonExistent` ends the deletion.
 */
interface ReplicaDeletionRecord {
  readonly kind: 'replicaDeletion';
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly brokerId: BrokerId;
  readonly partitions: readonly number[];
  readonly state: 'started' | 'ineligible' | 'successful' | 'nonExistent';
}
/** The read side of a map whose versions share structure. Its order of iteration depends only on its content. */
interface ImageMap<K, V> {
  readonly size: number;
  get(key: K): V | undefined;
  has(key: K): boolean;
  keys(): IterableIterator<K>;
  values(): IterableIterator<V>;
  entries(): IterableIterator<[K, V]>;
  [Symbol.iterator](): IterableIterator<[K, V]>;
}
interface BrokerImage {
  readonly id: BrokerId;
  readonly epoch: BrokerEpoch;
  readonly incarnationId: Uuid;
  readonly endpoints: readonly Endpoint[];
  readonly nodeHost: string;
  readonly nodePort: number;
  readonly rack: string | null;
  readonly logDirs: readonly Uuid[];
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
}
interface PartitionImage {
  readonly partition: number;
  readonly replicas: readonly BrokerId[];
  readonly isr: readonly BrokerId[];
  readonly addingReplicas: readonly BrokerId[];
  readonly removingReplicas: readonly BrokerId[];
  /** The leader is −1 while the partition is offline. */
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  readonly partitionEpoch: PartitionEpoch;
  /**
   * With a leader: it was elected uncleanly, and is alone in the ISR until it has recovered. Without a leader: the last
   * replica that had all committed records has lost its disk.
   */
  readonly recovering: boolean;
  /**
   * Eligible leader replicas (KIP-966): they have left the ISR, but the high watermark cannot have passed what they
   * hold. Absent if there are none. Invariant: disjoint from the ISR, and empty while the ISR has min.insync.replicas
   * members.
   */
  readonly elr?: readonly BrokerId[];
  /**
   * The last known ELR: replicas that had every committed record, and may have lost the last ones because their brokers
   * stopped uncleanly while no other replica led. A replica that is listed here may lack committed records even if it
   * is in the ISR. Absent if there are none: a leader had every committed record, or several replicas are in sync.
   */
  readonly lastKnownElr?: readonly BrokerId[];
}
interface TopicImage {
  readonly id: TopicId;
  readonly name: string;
  /** The index is the partition number, without gaps. */
  readonly partitions: readonly PartitionImage[];
}
interface ReplicaDeletionImage {
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly brokerId: BrokerId;
  readonly partitions: readonly number[];
  readonly state: 'started' | 'ineligible' | 'successful';
}
/** The metadata of the cluster after all entries below `endOffset`. Immutable. */
interface Image {
  readonly endOffset: Offset;
  readonly brokers: ImageMap<BrokerId, BrokerImage>;
  readonly topicsById: ImageMap<TopicId, TopicImage>;
  readonly topicsByName: ImageMap<string, TopicImage>;
  /** The map has only overrides. A key is `topic:NAME`, `broker:ID`, or `broker:` for the default of all. */
  readonly configs: ImageMap<string, ReadonlyMap<string, string>>;
  readonly nextProducerId: number;
  /** The key is `${topicId}/${brokerId}`. */
  readonly deletions: ImageMap<string, ReplicaDeletionImage>;
}
interface Changes {
  readonly topics: Set<TopicId>;
  readonly partitions: Map<TopicId, Set<number>>;
  readonly removedTopics: Map<TopicId, TopicImage>;
  readonly brokers: Set<BrokerId>;
  readonly configs: Set<string>;
  readonly deletions: Set<string>;
}
interface LocalChanges {
  /** Partitions that the broker leads, for the first time or in a new leader or partition epoch. */
  readonly leaders: readonly LocalPartition[];
  /** Partitions that the broker follows anew, or with another leader or epoch. The leader is −1 if there is none. */
  readonly followers: readonly LocalPartition[];
  /** Partitions of which the broker is no replica any more, and partitions of removed topics. */
  readonly deletes: readonly {
    readonly topicId: TopicId;
    readonly topicName: string;
    readonly partition: number;
  }[];
  /**
   * Replicas of removed topics that this broker must delete from its disk and acknowledge with `replicasDeleted`,
   * whether or not it hosts them at the moment. They come again if the broker leaves and returns before it has
   * acknowledged.
   */
  readonly deletions: readonly ReplicaDeletionImage[];
}
interface LocalPartition {
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly image: PartitionImage;
}
type PartitionState = 'nonExistent' |
/** The partition is assigned, but has had neither a leader nor an in-sync replica yet. */
'new' | 'online' |
/** The partition had a leader, but none of the replicas that may lead is up. */
'offline';
/**
 * What a replica (one broker's copy of one partition) can be. The first four states follow from the partition and the
 * broker; the deletion states are records of their own, since the topic that they belong to is gone.
 */
type ReplicaState = 'nonExistent' |
/** The replica is assigned, and the partition has no in-sync replica yet. */
'new' |
/** The replica is on a broker that is registered, unfenced and not shutting down. */
'online' | 'offline' | 'deletionStarted' | 'deletionSuccessful' |
/** The replica's broker is away; deletion starts again when it returns. */
'deletionIneligible';
/** One hop of a state machine, as Kafka's state-change.log tells it. */
type Transition = {
  readonly kind: 'partition';
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly partition: number;
  readonly from: PartitionState;
  readonly to: PartitionState;
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  readonly isr: readonly BrokerId[];
} | {
  readonly kind: 'replica';
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly partition: number;
  readonly brokerId: BrokerId;
  readonly from: ReplicaState;
  readonly to: ReplicaState;
} |
/** This covers all replicas on a broker, since its coming or going is one fact, however many it hosts. */
{
  readonly kind: 'replicasOfBroker';
  readonly brokerId: BrokerId;
  readonly from: 'online' | 'offline';
  readonly to: 'online' | 'offline';
};
type TransitionListener = (transition: Transition) => void;
/**
 * The changes from one image to the next. Records are facts: a record that does not fit the image is a bug of the
 * controller that wrote it, and every node finds it alike, so `replay` throws AssertionError.
 */
declare class Delta {
  #private;
  readonly base: Image;
  constructor(base: Image, listener?: TransitionListener);
  /** Topics created or changed, and still there. */
  get changedTopics(): ReadonlySet<TopicId>;
  /** The partitions of these topics that were created or changed. */
  get changedPartitions(): ReadonlyMap<TopicId, ReadonlySet<number>>;
  /** Removed topics as the base had them. */
  get removedTopics(): ReadonlyMap<TopicId, TopicImage>;
  get changedBrokers(): ReadonlySet<BrokerId>;
  /** Keys of `Image.configs`. */
  get changedConfigs(): ReadonlySet<string>;
  /** Keys of `Image.deletions`. */
  get changedDeletions(): ReadonlySet<string>;
  /** The base with everything replayed so far; changes as replay goes on. */
  get view(): Image;
  replay(record: MetadataRecord): void;
  apply(endOffset: Offset): Image;
  localChanges(brokerId: BrokerId): LocalChanges;
  /** Makes a delta that was found by comparing two images, and is complete from the start. */
  static of(base: Image, image: Image, changes: Changes): Delta;
}
/** Follows the metadata. It is called in order, once per delta, and cannot tell log entries from a snapshot. */
interface MetadataPublisher {
  onMetadata(delta: Delta, image: Image): void;
}
/** The broker's configuration for groups. Each value names its key in Kafka, with the default. */
interface GroupConfig {
  /** The id of the topic that has this name at the moment; undefined if there is none. */
  readonly topicIdOf: (topic: string) => TopicId | undefined;
  /** offsets.topic.num.partitions: the count that the topic was created with, which places every group. */
  readonly offsetsPartitionCount: () => number;
  /** group.min.session.timeout.ms (6000) */
  readonly minSessionTimeoutMs: number;
  /** group.max.session.timeout.ms (1800000) */
  readonly maxSessionTimeoutMs: number;
  /** group.max.size (2147483647) */
  readonly maxSize: number;
  /** group.initial.rebalance.delay.ms (3000) */
  readonly initialRebalanceDelayMs: number;
  /** offset.metadata.max.bytes (4096) */
  readonly offsetMetadataMaxBytes: number;
  /** offsets.retention.minutes (10080), in milliseconds */
  readonly offsetsRetentionMs: number;
  /** offsets.retention.check.interval.ms (600000) */
  readonly offsetsRetentionCheckIntervalMs: number;
  /** offsets.commit.timeout.ms (5000): how long an answer may wait for the log. */
  readonly offsetsCommitTimeoutMs: number;
  /** offsets.load.buffer.size (5242880): bytes replayed in one go. */
  readonly offsetsLoadBufferBytes: number;
}
/** The states of a classic group, with the names that tools print. */
type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';
interface CommittedOffset {
  readonly offset: Offset;
  /** The epoch is −1 if the client named no epoch. */
  readonly leaderEpoch: LeaderEpoch;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** The time is −1 if the broker's retention decides. Only commits of v2 to v4 may carry a time of their own. */
  readonly expireTimestampMs: number;
  /**
   * The topic that the offset was committed for. It may be deleted, and another topic may have its name. Old records
   * lack it.
   */
  readonly topicId?: TopicId;
}
interface GroupMetadata {
  readonly protocolType: string;
  readonly generation: number;
  /** The name is null if the group is empty. */
  readonly protocolName: string | null;
  readonly leader: string | null;
  readonly currentStateTimestampMs: number;
  /** If no member has an assignment, the generation has begun and no partition has an owner yet. */
  readonly members: readonly MemberRecord[];
}
interface MemberRecord {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Old records have −1, which stands for the session timeout. */
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /** Metadata of the selected protocol. */
  readonly subscription: Uint8Array;
  readonly assignment: Uint8Array;
}
interface StoredGroup {
  readonly metadata: GroupMetadata | null;
  /** Maps topic → partition → offset. No inner map is empty. */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>>;
}
/**
 * Requests to a group's coordinator, in the terms of their newest versions. A field that older versions lack has a
 * value here, and behaviour that depends on the version is a named flag.
 */
interface GroupProtocol {
  readonly name: string;
  /** The metadata is opaque to the coordinator, except for the topics of the `consumer` type. */
  readonly metadata: Uint8Array;
}
interface JoinGroupRequest {
  readonly groupId: string;
  /** The id is empty if the client has none yet. */
  readonly memberId: string;
  /** Only a static member has an instance id (KIP-345). */
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  /** −1 stands for the session timeout (v0). */
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  /** The protocols are in the order of the member's preference. */
  readonly protocols: readonly GroupProtocol[];
  readonly reason: string | null;
  /** From v4 on (KIP-394), a client without an id gets one with MEMBER_ID_REQUIRED and joins again. */
  readonly requireKnownMemberId: boolean;
  /** From v9 on (KIP-814), a static leader that came back leads on without computing an assignment. */
  readonly supportsSkippingAssignment: boolean;
}
interface JoinGroupResponse {
  readonly errorCode: number;
  /** The generation is −1 if there is an error. */
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leader: string;
  readonly skipAssignment: boolean;
  readonly memberId: string;
  /** The leader gets all members, and every other member an empty list. */
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly metadata: Uint8Array;
  }[];
}
interface SyncGroupRequest {
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** The type is null before v5, and is then not checked. */
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  /** Only the assignments that the leader sends count. */
  readonly assignments: readonly {
    readonly memberId: string;
    readonly assignment: Uint8Array;
  }[];
}
interface SyncGroupResponse {
  readonly errorCode: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignment: Uint8Array;
}
interface HeartbeatRequest {
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}
interface LeaveGroupRequest {
  readonly groupId: string;
  readonly members: readonly {
    /** The id is empty if an administrator removes a static member by its instance id. */
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly reason: string | null;
  }[];
}
interface LeaveGroupResponse {
  readonly errorCode: number;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly errorCode: number;
  }[];
}
interface CommitOffsetsRequest {
  readonly groupId: string;
  /** An administrator, or a consumer that uses no group management, sends −1 and an empty member id. */
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** Only v2 to v4 have this field. −1 stands for the broker's retention. */
  readonly retentionTimeMs: number;
  /** v9 and later get GROUP_ID_NOT_FOUND where older versions get ILLEGAL_GENERATION. */
  readonly knowsGroupIdNotFound: boolean;
  /** The caller has checked that these topics exist. */
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly {
      readonly partition: number;
      readonly offset: Offset;
      readonly leaderEpoch: LeaderEpoch;
      readonly metadata: string | null;
    }[];
  }[];
}
interface TransactionalCommitRequest extends Omit<CommitOffsetsRequest, 'retentionTimeMs' | 'knowsGroupIdNotFound'> {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The guard shows that the group's partition is part of the producer's transaction. */
  readonly guard: TransactionGuard;
  /** A commit that has to wait is dropped if this connection closes. */
  readonly requester?: {
    readonly closed: boolean;
  };
}
interface TopicErrors {
  readonly name: string;
  readonly partitions: readonly {
    readonly partition: number;
    readonly errorCode: number;
  }[];
}
interface CommitOffsetsResponse {
  readonly topics: readonly TopicErrors[];
}
interface FetchOffsetsRequest {
  readonly groupId: string;
  /** Null asks for all offsets that the group has. */
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly number[];
  }[] | null;
  /** The client wants UNSTABLE_OFFSET_COMMIT where a transaction is undecided (KIP-447). */
  readonly requireStable: boolean;
}
interface FetchOffsetsResponse {
  readonly errorCode: number;
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly {
      readonly partition: number;
      /** The offset is −1 if none is committed. */
      readonly offset: Offset;
      readonly leaderEpoch: LeaderEpoch;
      readonly metadata: string;
      readonly errorCode: number;
    }[];
  }[];
}
interface DescribeGroupResponse {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly groupId: string;
  readonly groupState: string;
  readonly protocolType: string;
  /** The protocol that was selected, once the group is stable. */
  readonly protocolData: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly clientId: string;
    readonly clientHost: string;
    readonly memberMetadata: Uint8Array;
    readonly memberAssignment: Uint8Array;
  }[];
}
interface ListGroupsRequest {
  /** An empty filter passes all groups. The comparison ignores case. */
  readonly statesFilter: readonly string[];
  readonly typesFilter: readonly string[];
}
interface ListGroupsResponse {
  readonly errorCode: number;
  readonly groups: readonly {
    readonly groupId: string;
    readonly protocolType: string;
    readonly groupState: string;
    readonly groupType: string;
  }[];
}
interface DeleteOffsetsRequest {
  readonly groupId: string;
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly number[];
  }[];
}
interface DeleteOffsetsResponse {
  readonly errorCode: number;
  readonly topics: readonly TopicErrors[];
}
/**
 * The partitions of an internal topic that this broker leads: the only thing a coordinator knows of logs and
 * replication. Implemented by the broker on top of its replica manager.
 */
interface CoordinatorLog {
  /**
   * Appends one batch with acks=all, synchronously and in call order. Resolves
   * - `committed` when the high watermark passed it;
   * - `refused` when it is certainly not in the log (too few replicas, too large), with Kafka's error code;
   * - `lost` when leadership went away in between: it may or may not survive, and only the next load will tell.
   * A batch that is in the log and waits for replicas is neither: the promise waits with it. Never rejects.
   * A transactional batch comes with the guard of its verification.
   */
  append(partition: number, leaderEpoch: LeaderEpoch, batch: Uint8Array, guard?: TransactionGuard): Promise<AppendOutcome>;
  /**
   * Returns whole committed batches from `fromOffset` on, at least one if there is one, or null if they cannot be read
   * at the moment.
   */
  read(partition: number, fromOffset: Offset, maxBytes: number): Promise<Uint8Array | null>;
  /** Returns null if this broker does not lead the partition in that epoch. */
  bounds(partition: number, leaderEpoch: LeaderEpoch): LogBounds | null;
}
/** The log of groups takes part in transactions. */
interface OffsetsLog extends CoordinatorLog {
  /** Appends a marker as `append` does a batch, and in one order with those. */
  appendMarker(partition: number, leaderEpoch: LeaderEpoch, marker: TransactionMarker): Promise<AppendOutcome & Pick<MarkerResult, 'producer'>>;
}
type AppendOutcome = {
  readonly kind: 'committed';
  readonly baseOffset: Offset;
} | {
  readonly kind: 'refused';
  readonly errorCode: number;
} | {
  readonly kind: 'lost';
};
interface LogBounds {
  readonly logStartOffset: Offset;
  readonly highWatermark: Offset;
  readonly logEndOffset: Offset;
}
interface GroupCoordinatorOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly config: GroupConfig;
  readonly log: OffsetsLog;
  readonly logEvent: LogEvent;
}
interface GroupOffsets {
  readonly groupId: string;
  readonly memberCount: number;
  /** The offsets are keyed by topic and partition. */
  readonly offsets: StoredGroup['offsets'];
}
/**
 * Coordinates all groups whose partition of `__consumer_offsets` this broker leads: finds the shard, checks what needs
 * no group, and passes the request on. Every promise resolves; errors are in the responses. Offset commits reach the
 * log in the order of the calls.
 */
declare class GroupCoordinator {
  #private;
  constructor(options: GroupCoordinatorOptions);
  partitionFor(groupId: string): number;
  /** This broker leads the partition from now on, and loads its groups. */
  elected(partition: number, leaderEpoch: LeaderEpoch): void;
  resigned(partition: number): void;
  stop(): void;
  joinGroup(request: JoinGroupRequest): Promise<JoinGroupResponse>;
  syncGroup(request: SyncGroupRequest): Promise<SyncGroupResponse>;
  heartbeat(request: HeartbeatRequest): Promise<{
    readonly errorCode: number;
  }>;
  leaveGroup(request: LeaveGroupRequest): Promise<LeaveGroupResponse>;
  commitOffsets(request: CommitOffsetsRequest): Promise<CommitOffsetsResponse>;
  /** Returns NONE if a transactional commit can be served here, so that its verification is worth the time. */
  transactionalCommitError(request: Pick<TransactionalCommitRequest, 'groupId' | 'producerId' | 'producerEpoch'>): number;
  /** Stores offsets that stay pending until the marker of their transaction comes. */
  commitTransactionalOffsets(request: TransactionalCommitRequest): Promise<CommitOffsetsResponse>;
  /**
   * Ends a transaction in one partition of `__consumer_offsets`. NONE comes only when OffsetFetch shows the outcome
   * (KAFKA-17507). The codes are those of any partition, so one that still loads says NOT_LEADER_OR_FOLLOWER.
   */
  writeMarker(partition: number, marker: TransactionMarker): Promise<MarkerResult>;
  fetchOffsets(request: FetchOffsetsRequest): FetchOffsetsResponse;
  describeGroup(groupId: string): DescribeGroupResponse;
  /** The topics that a group has offsets for, and those that its members subscribe to. */
  topicsOf(groupId: string): ReadonlySet<string>;
  /** The groups of this broker. A tool asks all brokers. */
  listGroups(request: ListGroupsRequest): ListGroupsResponse;
  deleteGroup(groupId: string): Promise<{
    readonly errorCode: number;
  }>;
  deleteOffsets(request: DeleteOffsetsRequest): Promise<DeleteOffsetsResponse>;
  /** Deletes the offsets that groups have for the topic, since another topic may get its name. */
  topicDeleted(topic: string): void;
  /** The committed offsets of all groups here. The caller must read them at once. */
  committed(): Generator<GroupOffsets>;
  status(): {
    readonly groupsByState: Readonly<Record<GroupState, number>>;
    readonly loadingPartitions: number;
    readonly partitions: number;
  };
}
/** The broker's configuration for transactions. Each value names its key, with the default. */
interface TransactionConfig {
  /** transaction.state.log.num.partitions: the count that the topic was created with, which places every id. */
  readonly statePartitionCount: () => number;
  /** The finalized level of the feature `transaction.version` (2). The coordinator's own aborts follow it. */
  readonly transactionVersion: number;
  /** test.transaction.first.epoch (0): the epoch of a transactional id that is new. */
  readonly firstEpoch: number;
  /** transaction.max.timeout.ms (900000) */
  readonly maxTimeoutMs: number;
  /** transaction.abort.timed.out.transaction.cleanup.interval.ms (10000) */
  readonly timeoutCheckIntervalMs: number;
  /** transactional.id.expiration.ms (604800000) */
  readonly idExpirationMs: number;
  /** transaction.remove.expired.transaction.cleanup.interval.ms (3600000) */
  readonly expirationCheckIntervalMs: number;
  /** transaction.state.log.load.buffer.size (5242880): bytes replayed in one go. */
  readonly loadBufferBytes: number;
}
interface ProducerIdentity {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
}
interface TransactionPartition {
  readonly topic: string;
  readonly partition: number;
}
interface TransactionRequest extends ProducerIdentity {
  readonly transactionalId: string;
  /** A request whose connection closes while it waits for its turn has no effect: its client has given it up. */
  readonly connection?: {
    readonly closed: boolean;
  };
}
/** The identity is the producer's former one (KIP-360), or −1 in both fields. */
interface InitProducerIdRequest extends TransactionRequest {
  readonly transactionTimeoutMs: number;
}
/** The caller has made sure that the partitions exist. */
interface AddPartitionsRequest extends TransactionRequest {
  readonly partitions: readonly TransactionPartition[];
  /** Nothing is added, and a partition that is not in the ongoing transaction gets TRANSACTION_ABORTABLE. */
  readonly verifyOnly: boolean;
  /** This is 2 if the leader of the partitions adds them (KIP-890), and 0 if the client does. */
  readonly transactionVersion: number;
  /** A leader names the highest coordinator epoch in the markers that the partitions have of this producer. */
  readonly seenCoordinatorEpoch?: number;
}
/** The error code of each partition, in the order of the request. */
type AddPartitionsResponse = readonly number[];
interface EndTransactionRequest extends TransactionRequest {
  readonly isCommit: boolean;
  /** This is 2 if the client expects a new identity (EndTxn v5), and 0 if it keeps its own. */
  readonly transactionVersion: number;
}
/** The identity that the producer goes on with, or −1 in both fields with an error. */
interface IdentityResponse extends ProducerIdentity {
  readonly errorCode: number;
}
interface DescribeTransactionResponse extends ProducerIdentity {
  readonly errorCode: number;
  readonly transactionalId: string;
  readonly transactionState: string;
  readonly transactionTimeoutMs: number;
  readonly transactionStartTimeMs: number;
  /** The partitions of the transaction that do not have its marker yet. */
  readonly topics: readonly {
    readonly topic: string;
    readonly partitions: readonly number[];
  }[];
}
/** A filter that is empty, negative or null lets everything pass. */
interface ListTransactionsRequest {
  readonly stateFilters: readonly string[];
  readonly producerIdFilters: readonly ProducerId[];
  /** Only transactions that began more than this many milliseconds ago are listed. */
  readonly durationFilter: number;
  /** A regular expression in the syntax of RE2, which must match the whole id. */
  readonly transactionalIdPattern: string | null;
}
interface ListedTransaction {
  readonly transactionalId: string;
  readonly producerId: ProducerId;
  readonly transactionState: string;
}
interface ListTransactionsResponse {
  readonly errorCode: number;
  readonly unknownStateFilters: readonly string[];
  readonly transactionStates: readonly ListedTransaction[];
}
interface TransactionCounts {
  /** The transactional ids that this broker coordinates, in any state. */
  readonly ids: number;
  readonly ongoing: number;
  /** The transactions that are decided and wait for their markers. */
  readonly completing: number;
  /** How long the oldest of them has waited, or 0. */
  readonly oldestCompletingMs: number;
}
interface TransactionCoordinatorOptions {
  readonly clock: Clock;
  readonly config: TransactionConfig;
  /** The partitions of `__transaction_state`. */
  readonly log: CoordinatorLog;
  readonly producerIds: ProducerIdSource;
  readonly markers: MarkerSender;
  readonly logEvent: LogEvent;
}
type NextProducerId = {
  readonly kind: 'assigned';
  readonly producerId: ProducerId;
} | {
  readonly kind: 'unavailable';
  readonly errorCode: number;
};
/** Hands out producer ids that nobody else in the cluster gets. */
interface ProducerIdSource {
  /** Answers within seconds, and never rejects. */
  next(): Promise<NextProducerId>;
}
/** Carries markers to the leaders of partitions. */
interface MarkerSender {
  /**
   * Sends the marker to each partition, however many attempts that takes, and calls `settled` once per partition, with
   * the object that it was given and never before `send` has returned. The error code of the result is
   * - NONE if the marker is below the high watermark, or the partition has been deleted;
   * - INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED if the partition has refused the marker.
   *
   * Returns a function that ends the attempts and the calls of `settled`.
   */
  send(marker: TransactionMarker, partitions: readonly TransactionPartition[], settled: (partition: TransactionPartition, result: MarkerResult) => void): () => void;
}
/**
 * Coordinates all transactional ids whose partition of `__transaction_state` this broker leads: finds the shard, checks
 * what needs no state, and passes the request on. Every promise resolves; errors are in the responses. The requests of
 * one id take effect in the order of the calls.
 */
declare class TransactionCoordinator {
  #private;
  constructor(options: TransactionCoordinatorOptions);
  partitionFor(transactionalId: string): number;
  /** The leader epoch becomes the coordinator epoch of the markers. */
  elected(partition: number, leaderEpoch: LeaderEpoch): void;
  resigned(partition: number): void;
  stop(): void;
  /** Gives the producer a new identity, which fences all earlier ones. An ongoing transaction is aborted first. */
  initProducerId(request: InitProducerIdRequest): Promise<IdentityResponse>;
  addPartitions(request: AddPartitionsRequest): Promise<AddPartitionsResponse>;
  /** Answers when the outcome is committed. The markers follow. */
  endTransaction(request: EndTransactionRequest): Promise<IdentityResponse>;
  describe(transactionalId: string): DescribeTransactionResponse;
  /** Describes the transactions that are ongoing or wait for their markers. */
  describeOpen(): DescribeTransactionResponse[];
  list(request: ListTransactionsRequest): Promise<ListTransactionsResponse>;
  counts(): TransactionCounts;
}
/** Sends requests to the active controller, and finds it again after it has moved. */
interface ControllerChannel {
  /**
   * Resolves with the controller's answer. Rejects with ClusterError NOT_CONTROLLER, RPC_UNAVAILABLE or RPC_TIMEOUT when
   * there was none within `timeoutMs`; the outcome is then unknown.
   */
  request<K extends keyof ControllerRequests>(kind: K, request: ControllerRequests[K]['request'], timeoutMs?: number): Promise<ControllerRequests[K]['response']>;
}
/** Followers fetch from a leader broker: many partitions in one request, long-polled. */
interface ReplicaFetchChannel {
  /** Rejects with ClusterError RPC_UNAVAILABLE as soon as the link breaks, RPC_TIMEOUT after maxWaitMs and a margin. */
  fetch(leader: BrokerId, request: ReplicaFetchRequest): Promise<ReplicaFetchResponse>;
}
/** Incremental (after KIP-227): a request names only the partitions that changed since the last one of the session. */
interface ReplicaFetchRequest {
  readonly replicaId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
  /** The follower chooses this id. A new one starts an empty session. */
  readonly sessionId: number;
  /** The epoch 0 starts the session, and 1, 2, … follow. The leader answers any other with `sessionUnknown`. */
  readonly sessionEpoch: number;
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly partitions: readonly ReplicaFetchPartition[];
  readonly forgotten: readonly {
    readonly topicId: TopicId;
    readonly partition: number;
  }[];
}
interface ReplicaFetchPartition {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly currentLeaderEpoch: LeaderEpoch;
  /** The partition epoch that the follower knows. A claim from before it left the ISR does not bring it back. */
  readonly partitionEpoch: PartitionEpoch;
  /** The follower's log end offset: everything below is replicated to it. */
  readonly fetchOffset: Offset;
  readonly lastFetchedEpoch: LeaderEpoch;
  readonly logStartOffset: Offset;
  readonly maxBytes: number;
}
interface ReplicaFetchResponse {
  readonly sessionUnknown: boolean;
  /** A partition is listed only with records, an error, a divergence, or a new high watermark or log start. */
  readonly partitions: readonly ReplicaFetchResult[];
}
interface ReplicaFetchResult {
  readonly topicId: TopicId;
  readonly partition: number;
  /** A Kafka error code: 0, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, OFFSET_OUT_OF_RANGE, … */
  readonly errorCode: number;
  readonly leaderEpoch: LeaderEpoch;
  readonly highWatermark: Offset;
  readonly logStartOffset: Offset;
  /** The leader's largest epoch up to the follower's last one, and its end, where the follower truncates. */
  readonly diverging: {
    readonly epoch: LeaderEpoch;
    readonly endOffset: Offset;
  } | null;
  /** The records are whole batches, as they are on disk. */
  readonly records: Uint8Array;
}
/**
 * The calls between transaction coordinators and the leaders of partitions. Both may be repeated. They reject with a
 * ClusterError if the link breaks or no answer comes within seconds; the outcome is then unknown.
 */
interface TransactionChannel {
  addOrVerify(coordinator: BrokerId, request: AddOrVerifyRequest): Promise<AddOrVerifyResponse>;
  writeMarkers(leader: BrokerId, request: WriteMarkersRequest): Promise<WriteMarkersResponse>;
}
/** Everything that one broker asks of another. */
interface BrokerChannel extends ReplicaFetchChannel, TransactionChannel {}
/** A leader asks this before it appends a transaction's first batch to a partition (KIP-890). */
type AddOrVerifyRequest = Required<Omit<AddPartitionsRequest, 'connection'>>;
interface AddOrVerifyResponse {
  /** There is one Kafka error code per partition of the request, in the same order. */
  readonly errorCodes: readonly number[];
}
interface WriteMarkersRequest {
  readonly brokerId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
  /** The number rises with every call of the sending broker. */
  readonly sequence: number;
  readonly writes: readonly MarkerWrite[];
}
interface MarkerWrite {
  /** All attempts of one broker to bring one marker to one partition have the same id. */
  readonly id: number;
  readonly topicId: TopicId;
  readonly partition: number;
  /** The marker is refused in any other leader epoch, because a later leader may have taken it already. */
  readonly leaderEpoch: LeaderEpoch;
  readonly marker: TransactionMarker;
}
interface WriteMarkersResponse {
  /** There is one result per write, in the same order. A marker that is not committed yet has REQUEST_TIMED_OUT. */
  readonly results: readonly MarkerResult[];
}
/**
 * An entry of Kafka's text checkpoints: a version line "0", a count, then one entry a line. They are written whole,
 * through `writeFileAtomic`, and a damaged one is ignored as a whole.
 */
interface CheckpointEntry {
  readonly topicName: string;
  readonly partition: number;
  readonly offset: Offset;
}
/** What a topic's configuration means to its partition logs. −1 is "no limit" where a limit may be absent. */
interface LogConfig {
  /** `segment.bytes`: a segment is rolled before it would grow past this. */
  readonly segmentBytes: number;
  /** `segment.ms`: a segment is rolled this long after its first batch's timestamp. */
  readonly segmentMs: number;
  /** `segment.jitter.ms`: up to this much is taken off `segmentMs`, differently for each segment. */
  readonly segmentJitterMs: number;
  /** `index.interval.bytes`: log bytes between two index entries. */
  readonly indexIntervalBytes: number;
  /** `segment.index.bytes`: a segment is rolled when an index would grow past this. */
  readonly segmentIndexBytes: number;
  /** The value of `retention.ms`. With −1, records of any age are kept. */
  readonly retentionMs: number;
  /** The value of `retention.bytes`. With −1, the log may have any size. */
  readonly retentionBytes: number;
  /** The two halves of `cleanup.policy`. Both may be set, or neither. */
  readonly cleanupDelete: boolean;
  readonly cleanupCompact: boolean;
  /** `flush.messages`: offsets appended before `flushDue` says so; 1 is fsync before acknowledgement. */
  readonly flushMessages: number;
  /** `flush.ms`: age of the oldest unflushed append at which `flushDue` says so. */
  readonly flushMs: number;
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
  /** `file.delete.delay.ms`: renamed files stay this long, so that reads under way can end. */
  readonly fileDeleteDelayMs: number;
  /** `producer.id.expiration.ms`: idle producers are forgotten after this. */
  readonly producerIdExpirationMs: number;
  /** `min.cleanable.dirty.ratio`: share of the log not yet compacted that makes a pass worth its reads. */
  readonly minCleanableDirtyRatio: number;
  /** `delete.retention.ms`: how long a tombstone outlives the compaction that first met it. */
  readonly deleteRetentionMs: number;
  /** `min.compaction.lag.ms`: younger records are not compacted. */
  readonly minCompactionLagMs: number;
  /** `max.compaction.lag.ms`: an older record is compacted however little there is to gain. */
  readonly maxCompactionLagMs: number;
}
/**
 * Spreads the creation of files over turns of the event loop, because thousands of partitions may get their first
 * records at the same moment. A few files are made at once, the others in later turns, in their order.
 */
declare class PendingFiles {
  #private;
  constructor(clock: Clock, perTurn: number);
  /** A new file waits for a later turn if this turn has no room for it, but memory has room for its bytes. */
  mustWait(sizeBytes: number): boolean;
  /** Queues a file for a later turn, or adds `sizeBytes` to one that waits. */
  enqueue(file: PendingFile, sizeBytes: number): void;
  /** The file is made or not wanted any more. `sizeBytes` is everything that waited for it. */
  forget(file: PendingFile, sizeBytes: number): void;
  /** Creates a file at once, and counts it against this turn. */
  runNow(create: () => void): void;
  stop(): void;
}
interface FileCreation {
  readonly queue: PendingFiles;
  open(): DiskFile;
  /** Fails the data directory, and returns the error to throw. */
  fail(error: unknown): ClusterError;
}
/** Writes the held appends into the new file. The promise resolves when they are in it; null if they are already. */
type FirstWrite = (handle: DiskFile, parts: readonly Uint8Array[]) => Promise<void> | null;
/** The first file of a log until it exists. It holds appends in memory while it waits for its turn. */
declare class PendingFile {
  #private;
  constructor(creation: FileCreation, write: FirstWrite);
  /** Resolves when the held appends are in the file, or the file is cancelled. Null if none is held. */
  get written(): Promise<void> | null;
  /** Holds an append if the file is to be created in a later turn. Returns false if it is to be created now. */
  hold(parts: readonly Uint8Array[], sizeBytes: number): boolean;
  create(): void;
  cancel(): void;
}
/**
 * The open files of one data directory. When there are too many, the least recently used one is closed, so that
 * thousands of idle partitions hold no descriptors.
 */
declare class FilePool {
  #private;
  constructor(disk: Disk, openCountMax: number);
  handle(file: PooledFile): DiskFile;
  adopt(file: PooledFile, handle: DiskFile): void;
  close(file: PooledFile): void;
}
/** One file, opened when it is used. Invariant: `sizeBytes` is what the broker wrote; the disk is not asked again. */
declare class PooledFile {
  #private;
  /** The owner sets this after it has renamed the file. */
  path: string;
  /** Syncs and reads off the event loop that have not ended. */
  callsUnderWay: number;
  private constructor();
  static openExisting(pool: FilePool, disk: Disk, path: string): PooledFile;
  static create(pool: FilePool, disk: Disk, path: string): PooledFile;
  static pending(pool: FilePool, path: string, creation: FileCreation): PooledFile;
  /** Resolves when everything appended is in the file, or the file is closed. Null if it is in the file already. */
  get unwritten(): Promise<void> | null;
  /** Creates a pending file, with everything that was appended to it. */
  ensureCreated(): void;
  get isPending(): boolean;
  get sizeBytes(): number;
  append(parts: readonly Uint8Array[], sizeBytes: number): void;
  read(position: number, lengthBytes: number): Uint8Array;
  readLater(position: number, lengthBytes: number): Promise<Uint8Array>;
  /** The cut is durable when this returns, so that no crash can leave later appends next to what was cut off. */
  truncate(sizeBytes: number): void;
  sync(): Promise<void>;
  syncNow(): void;
  close(): void;
  /** Gives the descriptor back. The next use opens the file again. */
  rest(): void;
  get isClosed(): boolean;
}
/**
 * Fixed-size entries of an index, in memory in their disk format; appended to their file when the segment is sealed,
 * closed or unloaded. Between those moments the file is behind: an index is a cache, rebuilt after an unclean stop, and
 * a write per entry would double the system calls of a produce.
 */
declare class IndexEntries {
  #private;
  readonly entryBytes: number;
  readonly path: string;
  private constructor();
  static empty(path: string, entryBytes: number, options: {
    readonly isWrittenEmpty: boolean;
  }): IndexEntries;
  /** Returns null if the bytes are not a whole number of entries. */
  static fromFile(path: string, entryBytes: number, bytes: Uint8Array): IndexEntries | null;
  get count(): number;
  get capacityBytes(): number;
  get bytes(): Uint8Array;
  /** All entries in disk format, as a view that the next `push` may leave behind. */
  get content(): Uint8Array;
  get isDirty(): boolean;
  /** Makes room for one entry and returns where in `bytes` it is to be written. */
  push(): number;
  truncateTo(count: number): void;
  /** Returns the number of leading entries for which `holds` is true. It is false for all entries after them. */
  countWhile(holds: (at: number) => boolean): number;
  /** Brings the file up to date, without a sync. */
  write(disk: Disk): void;
}
/** One call that may wait for the device, in both of its forms. */
interface DiskRead<T = unknown> {
  /** If this file is closed before the result is used, its segment has left the log and the work is outdated. */
  readonly file?: {
    readonly isClosed?: boolean;
  };
  now(): T;
  later(): Promise<T>;
}
/**
 * Work that reads files. It yields each read instead of making it, so that it is written once and runs in two ways: with
 * `readNow` while a node starts and in tools, and with `readLater` while it serves. Other work may run at each `yield*`.
 */
type Reading<T> = Generator<DiskRead, T, unknown>;
interface SegmentIndexes {
  readonly offsets: IndexEntries;
  readonly times: IndexEntries;
  readonly aborted: IndexEntries;
}
/**
 * What a segment and its indexes were when it was sealed or closed. The producer snapshot at the segment's end holds
 * it. An index file that does not match is rebuilt, so that no damage to one changes a response.
 */
interface SegmentSummary {
  readonly baseOffset: Offset;
  readonly sizeBytes: number;
  readonly maxTimestampMs: number;
  readonly offsetOfMaxTimestamp: Offset;
  readonly bytesSinceIndexEntry: number;
  /** A rebuild must space its entries as the first build did, or the checksums would never match again. */
  readonly indexIntervalBytes: number;
  readonly offsetsCrc: number;
  readonly timesCrc: number;
  readonly abortedCrc: number;
}
/** Indexes in memory, within a budget. When they take too much, the least recently used ones have to go. */
declare class LoadedIndexes<Owner extends object> {
  #private;
  constructor(bytesMax: number, unload: (owner: Owner) => void);
  used(owner: Owner, sizeBytes: number): void;
  forget(owner: Owner): void;
}
interface ScannedBatch {
  readonly header: BatchHeader;
  readonly position: number;
  /** The batch's bytes, if it is a marker or the scan asked for them. Throws CORRUPT for a damaged marker. */
  bytes(): Uint8Array;
}
interface ReadLimits {
  readonly maxBytes: number;
  /** Only batches that end before this offset are returned. */
  readonly endOffset: Offset;
  /** The first batch is returned even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
}
/** The log's list of segments, which knows how to load, rebuild and write indexes. */
interface SegmentOwner {
  /** This waits for the disk unless the indexes are in memory, as those of an active segment are. */
  indexesOf(segment: Segment): SegmentIndexes;
  readIndexes(segment: Segment): Reading<SegmentIndexes>;
  settle(segment: Segment): SegmentSummary;
}
/** What a segment is like after a cut at `position`. */
interface SegmentCut {
  readonly position: number;
  readonly endOffset: Offset;
  readonly maxTimestampMs: number;
  readonly offsetOfMaxTimestamp: Offset;
}
/** One `.log` file. Invariant: its batches are whole, and their offsets ascend from `baseOffset` on. */
declare class Segment {
  #private;
  readonly baseOffset: Offset;
  readonly file: PooledFile;
  /** Largest timestamp and the last offset of its batch; −1 if no batch has a timestamp. */
  maxTimestampMs: number;
  offsetOfMaxTimestamp: Offset;
  readonly openedAtWallMs: number;
  /** This is true if an earlier process began the segment. */
  readonly wasThere: boolean;
  /** When records were last appended; null if that is not known yet. */
  writtenAtWallMs: number | null;
  /** This is null while the indexes are not in memory. */
  indexes: SegmentIndexes | null;
  /** Readers that need the indexes while they are being loaded wait for the same load. */
  loading: Promise<void> | null;
  /** What the index files must match; null if that is not known or out of date. */
  summary: SegmentSummary | null;
  /** Every transaction that began below this offset has its marker in an earlier segment; null if not known yet. */
  decidedBelow: Offset | null;
  /** The segment is not in the log yet: compaction writes it, or a scan fills its indexes. They stay in memory. */
  isDetached: boolean;
  constructor(baseOffset: Offset, file: PooledFile, owner: SegmentOwner, openedAtWallMs: number);
  get sizeBytes(): number;
  /** This is false until a scan or `restoreNotes` has told what is in the file. */
  get notesKnown(): boolean;
  get isEmpty(): boolean;
  /** Returns −1 if the first batch has no timestamp or is damaged, because damage there must not stop appends. */
  readFirstTimestampMs(): Reading<number | null>;
  /** An active segment knows it without a read. */
  firstTimestampMs(): number | null;
  /** Returns whether the file, its relative offsets or one of its indexes has no room for a batch. */
  isFullFor(lastOffset: Offset, sizeBytes: number, limits: LogConfig): boolean;
  /** Indexes a batch that has been written. This changes memory only, so it cannot fail once the data is in place. */
  note(header: BatchHeader, indexIntervalBytes: number): void;
  /** Enters the largest timestamp so far into the time index. A sealed or closed segment ends with such an entry. */
  noteTime(): void;
  /** Begins anew with empty indexes. A scan of the whole file then fills them through `note`. */
  forgetNotes(): void;
  /** Takes over what a verified summary says, so that the segment need not be scanned. */
  restoreNotes(summary: SegmentSummary): void;
  /** Takes over the indexes and notes that a scan of the same file has put into `scanned`. */
  adoptNotes(scanned: Segment): void;
  get bytesSinceIndexEntry(): number;
  unload(): void;
  /**
   * Returns whole batches from `offset` on, as a view of the bytes that were read. Empty if the limits allow no batch;
   * null if no batch of this segment reaches `offset`.
   */
  read(offset: Offset, limits: ReadLimits): Reading<Uint8Array | null>;
  /** Returns about where `offset` lies, as far as memory tells; otherwise the segment's start. */
  roughPositionOf(offset: Offset): number;
  /** Returns the position of the first batch that reaches `offset`; the file's end if there is none. */
  positionOf(offset: Offset): Reading<number>;
  /** Returns a position before which every batch is older than `timestampMs`. */
  positionBefore(timestampMs: number): Reading<number>;
  /** Returns the header of the batch at `position`; null at the file's end. */
  headerAt(position: number): Reading<BatchHeader | null>;
  /** Reads headers, without checksums, until `visit` returns false. Returns the position where it stopped. */
  scan(range: {
    readonly from: number;
    readonly wantsBytes?: (header: BatchHeader) => boolean;
  }, visit: (batch: ScannedBatch) => boolean): Reading<number>;
  /** Reads what `cut` must know of the batches before `position`, which is a batch boundary. */
  planCut(position: number): Reading<SegmentCut>;
  /** Cuts first the file, durably, then the indexes. */
  cut({ position, endOffset, maxTimestampMs, offsetOfMaxTimestamp }: SegmentCut): void;
}
interface ProducedBatch {
  readonly lastSequence: number;
  readonly lastOffset: Offset;
  readonly offsetDelta: number;
  readonly timestampMs: number;
}
interface ProducerEntry {
  readonly producerId: ProducerId;
  producerEpoch: number;
  /** Epoch of the coordinator that wrote the last marker; −1 if there was none. */
  coordinatorEpoch: number;
  /** Where the open transaction begins; −1 if none is open. */
  currentTransactionFirstOffset: Offset;
  lastTimestampMs: number;
  /** This is true if no batch has come since `expire` last looked. */
  isSilent: boolean;
  /** The batches all belong to `producerEpoch`, and the oldest comes first. */
  batches: ProducedBatch[];
  /** The markers that this replica has appended as a leader. Only guards need them, so no snapshot has them. */
  markers?: {
    readonly lastOffset: Offset;
    /** Offset of the last one below transaction version 2, which may leave the epoch as it is; −1 if there is none. */
    readonly lastUnfencedOffset: Offset;
  };
}
/** What a leader knows of a batch beyond its bytes. */
interface AppendTerms {
  /** The outcome of the verification of a transactional batch. Without one, the caller vouches for the batch. */
  readonly guard?: TransactionGuard;
  /** The transaction version of a marker. The default is 0. */
  readonly markerVersion?: number;
}
interface OffsetSpan {
  readonly firstOffset: Offset;
  /** Offset of the marker. */
  readonly lastOffset: Offset;
}
/** A transaction whose marker is in the log, but perhaps not yet replicated. */
interface DecidedTransaction extends OffsetSpan {
  readonly producerId: ProducerId;
  readonly committed: boolean;
}
type ProducerVerdict = {
  readonly kind: 'next';
} | {
  readonly kind: 'duplicate';
  readonly batch: ProducedBatch;
} | {
  readonly kind: 'rejected';
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
  /** The phrase for the debug log, if the rejection is a rare one. */
  readonly event?: string;
};
/**
 * What a partition remembers of its producers: the last five batches of each, and where open transactions begin. It is
 * a fold over the batches of the log; nothing here decides what is in the log except through `check`.
 */
declare class ProducerStates {
  #private;
  get count(): number;
  get changedAt(): Offset;
  get(producerId: ProducerId): ProducerEntry | undefined;
  entries(): Iterable<ProducerEntry>;
  /** Returns the producers with an open transaction, the oldest transaction first. */
  openTransactions(): Iterable<ProducerEntry>;
  get undetermined(): readonly OffsetSpan[];
  /**
   * Checks a batch before the leader writes it, and changes nothing. The order of the checks matters: a fenced producer
   * can recover from INVALID_PRODUCER_EPOCH, but not from INVALID_TXN_STATE (KAFKA-19690).
   */
  check(header: BatchHeader, marker: StoredMarker | null, leaderEpoch: LeaderEpoch, terms?: AppendTerms): ProducerVerdict;
  /** Notes a marker that the leader has just appended and applied, for the guards that are under way. */
  noteMarker({ producerId, lastOffset }: BatchHeader, transactionVersion: number): void;
  /** Takes in a batch of the log, after its write or in a replay. Returns the transaction that a marker ended. */
  apply(header: BatchHeader, marker: StoredMarker | null): DecidedTransaction | null;
  /**
   * Returns the first offset of a transaction that is open, or whose marker is not below the high watermark; null if
   * there is none. Until its marker is replicated, a transaction may still be truncated and decided otherwise.
   */
  firstUnstableOffset(highWatermark: Offset): Offset | null;
  firstOpenOffset(): Offset | null;
  /**
   * Forgets producers whose last record is older than `expirationMs`, but none with an open transaction, and none that
   * has appended since the last look: its records may carry timestamps of years ago, and its last batch may be sent
   * again. It looks only every few minutes, which leaves the time for that.
   */
  expire(nowWallMs: number, expirationMs: number): number;
  /** Puts back what a snapshot as of `offset` holds, into an empty state. */
  restore(entries: readonly ProducerEntry[], undetermined: readonly OffsetSpan[], offset: Offset): void;
}
/** What stays of the snapshot at `offset` when it comes to vouch for another segment. */
interface KeptSnapshot {
  readonly directory: string;
  readonly offset: Offset;
  readonly states: ProducerStates;
  readonly epochsCrc: number | null;
}
/** The segments of one log, oldest first. Invariant: never empty once opened; the last one is the active one. */
declare class Segments implements SegmentOwner {
  #private;
  readonly directory: string;
  readonly context: LogContext;
  readonly log: LogOwner;
  constructor(context: LogContext, log: LogOwner);
  /** This number grows whenever bytes at offsets that stay in the log change: by a cut, by compaction, by closing. */
  get version(): number;
  /** See `readLater` in reading.ts. @throws ClusterError STOPPING once the log is closed */
  readLater<T>(begin: () => Reading<T>): T | Promise<T>;
  get isOnDisk(): boolean;
  get unwritten(): Promise<void> | null;
  get all(): readonly Segment[];
  get first(): Segment;
  get active(): Segment;
  get sizeBytes(): number;
  adopt(baseOffset: Offset): Segment;
  create(baseOffset: Offset): Segment;
  /** Adds the first segment of a new log. Its directory and file are made when it is used. */
  createPending(): void;
  /** Returns the number of the segment that holds `offset`, if any does; −1 below the first. */
  floor(offset: Offset): number;
  at(number: number): Segment;
  /** Lists the segments from the one that holds `offset` on. Retention may remove some while the caller reads. */
  from(offset: Offset): Generator<Segment>;
  /** Returns where the next segment begins; for the active one, the log's end. */
  endOffset(number: number, logEndOffset: Offset): Offset;
  producersAt(offset: Offset): Reading<ProducerStates>;
  indexesOf(segment: Segment): SegmentIndexes;
  readIndexes(segment: Segment): Reading<SegmentIndexes>;
  /** Reads the snapshot at the end of a sealed segment. Without a good one, `states` or the batches tell its producers. */
  keptAt(offset: Offset, states?: ProducerStates): Reading<KeptSnapshot>;
  reset(segment: Segment): SegmentIndexes;
  /** Returns the largest timestamp of a segment. Its indexes are loaded only if no summary is at hand. */
  largestTimestampMs(segment: Segment): Reading<number>;
  /** See `Segment.decidedBelow`. The snapshot that tells it is the one that the segment before is loaded by. */
  decidedBelow(segment: Segment): Reading<Offset>;
  /** Returns false if the segment has no aborted transaction. Its indexes are loaded only if no summary is at hand. */
  mayHaveAborted(segment: Segment): Reading<boolean>;
  /** The age of a segment whose records have no timestamp counts from here. */
  writtenAtMs(segment: Segment): Reading<number>;
  /** Brings the index files up to date and returns the summary that they match. */
  settle(segment: Segment): SegmentSummary;
  /** Creates the segment that compaction makes of neighbours, beside the first. It counts as old as the youngest. */
  detached(sources: readonly Segment[]): Reading<Segment>;
  discard(segment: Segment): void;
  /**
   * Puts a compacted segment in the place of its sources, which are durable. A crash before the name `.swap` is durable
   * leaves the sources; after a later one, `completeSwap` finishes the replacement. The snapshot at the end must stop
   * vouching for the last source first. The one at the start stays, because it vouches for the segment before.
   */
  replace(sources: readonly Segment[], cleaned: Segment, atEnd: KeptSnapshot): void;
  /** Renames the files of the oldest segments. They are deleted after the delay, so that reads under way can end. */
  removeOldest(count: number, delayMs: number): void;
  /** Removes the last segment first, so that a crash leaves a log that is merely shorter. Durable when it returns. */
  removeFrom(number: number, delayMs: number): void;
  /** See PartitionLog.read. Damage is reported here, because the reader gets no more than an error code. */
  read(offset: Offset, limits: ReadLimits): Reading<Uint8Array>;
  /** Returns true if more than `warmBytes` of the log follow `offset`. */
  isCold(offset: Offset): boolean;
  close(): void;
}
/**
 * Group commit: one sync at a time. Requests during a sync share the next one, since the one under way may have begun
 * before their data was written.
 */
declare class SharedSync {
  #private;
  constructor(sync: () => Promise<void>);
  request(): Promise<void>;
}
/**
 * The batches just appended, so that followers and consumers at the end of the log read no file. They are copied once,
 * next to each other: readers then take any number of them as one view, and the buffers they came in, which hold
 * whole requests, are given back at once.
 *
 * Invariant: contiguous, and the last one ends at the log's end.
 */
declare class TailCache {
  #private;
  constructor(budget: TailBudget);
  /** Bytes of the blocks, unused room included. */
  get sizeBytes(): number;
  append(baseOffset: Offset, endOffset: Offset, bytes: Uint8Array): void;
  /** Returns true if the tail holds `offset`. A tail that just misses it keeps more from now on. */
  reaches(offset: Offset): boolean;
  /** Returns null if the tail does not reach back to `offset`. The result is a view unless it spans blocks. */
  read(offset: Offset, limits: ReadLimits): Uint8Array | null;
  clear(): void;
}
/** Bounds the tails of all logs of a directory together. The one that has been idle longest is cleared first. */
declare class TailBudget {
  #private;
  readonly later: (delayMs: number, work: () => void) => void;
  constructor(bytesMax: number, later: (delayMs: number, work: () => void) => void);
  grew(tail: TailCache): void;
  /** The tail holds less. It keeps its place in the order of use. */
  changed(tail: TailCache): void;
  cleared(tail: TailCache): void;
}
interface LogDirectoryOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly clock: Clock;
  readonly logEvent: LogEvent;
  readonly configFor: (topicName: string) => LogConfig;
  readonly openFileCountMax?: number;
  /** Logs that may get their files in one turn of the event loop. A simulation has few logs and sets it low. */
  readonly newLogsPerTurn?: number;
  /** See LogContext. A simulation sets these low in order to meet cold reads and unloaded indexes. */
  readonly warmBytes?: number;
  readonly indexBytesMax?: number;
  /** Receives the duration of each fsync of a segment. */
  readonly flushed?: (elapsedMs: number) => void;
}
interface LogIdentity {
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly partition: number;
}
interface NewLog extends LogIdentity {
  readonly config: LogConfig;
}
/** What the parts of a log see of their PartitionLog. The values change, so the parts keep no copies. */
interface LogOwner extends NewLog {
  readonly isClosed: boolean;
  readonly recoveryPoint: Offset;
  readonly firstDirtyOffset: Offset;
  roll(): void;
}
interface DirectoryEvents {
  /** The log is about to create its first file, and needs its directory with the partition's identity in it. */
  directoryNeeded(path: string, log: LogIdentity): void;
  damaged(log: LogIdentity, error: ClusterError): void;
  /** A truncation may have cut below the checkpointed offsets. They are corrected before the next append. */
  recoveryPointFell(log: LogOwner): void;
  /** The log start has moved into a segment. Only a checkpoint keeps that across a restart, so one is scheduled. */
  startMoved(): void;
  flushed(elapsedMs: number): void;
}
/** What all logs of one data directory share: its ports, its budgets and its health. */
declare class LogContext {
  #private;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logEvent: LogEvent;
  readonly events: DirectoryEvents;
  /** This many last bytes of a log are taken to be in the page cache. Older ones may be on the device only. */
  readonly warmBytes: number;
  readonly files: FilePool;
  readonly pendingFiles: PendingFiles;
  readonly tails: TailBudget;
  /** The indexes of sealed segments. Unloading one writes what its files do not hold yet. */
  readonly indexes: LoadedIndexes<Segment>;
  /** An append cannot wait for the indexes of the active segment, so a log that has to give them up is rolled. */
  readonly activeIndexes: LoadedIndexes<Segments>;
  /** Limits the concurrent syncs of new names, each of which holds two descriptors and a thread of the pool. */
  readonly nameSyncs: Slots;
  /** Makes the names of the logs' directories durable, off the event loop. Concurrent callers share one sync. */
  readonly namesOfLogs: SharedSync;
  constructor(options: LogDirectoryOptions, events: DirectoryEvents);
  directoryOf({ topicName, partition }: LogIdentity): string;
  /** The first failed write or fsync sets this. No log of the directory takes an append after that. */
  get failed(): ClusterError | null;
  /** After a failed write nothing is known about what the disk holds, so the first failure is kept for good. */
  fail(error: unknown, path: string): ClusterError;
  /** Removes renamed files off the event loop: unlinking a large file takes a tenth of a second. */
  removeLater(paths: readonly string[], delayMs: number): void;
  /** Calls `work` after the delay, unless `stop` is called before. */
  later(delayMs: number, work: () => void): void;
  /** What cannot be removed now is removed at the next start. */
  removeDirectory(path: string): void;
  /** Cancels everything that waits. Renamed files are found and removed at the next start. */
  stop(): void;
}
/** What opening a log after an unclean stop found and did. */
interface RecoveryReport {
  readonly scannedBytes: number;
  /** Bytes of the torn tail that were cut off. */
  readonly truncatedBytes: number;
  /** What was wrong with them; null if nothing was. */
  readonly problem: string | null;
  readonly logEndOffset: Offset;
  /** The log ends below its checkpointed high watermark, so this replica has lost replicated records. */
  readonly lostBelowHighWatermark: boolean;
}
interface CompactionPass {
  /** Reads about a megabyte; true while there is more to do. @throws ClusterError as the log's own operations */
  step(): boolean;
  /** Works like `step`, off the event loop. It resolves when the disk has also written what the step has copied. */
  stepLater(): Promise<boolean>;
}
interface FetchLimits extends ReadLimits {
  /** A replica gets every batch. A consumer is spared emptied ones, and may need the aborted transactions. */
  readonly reader: 'replica' | 'readUncommitted' | 'readCommitted';
}
interface Fetched {
  /** Whole batches. They may be a view: do not change them. */
  readonly records: Uint8Array;
  /** What a reader of committed records must know about these batches; null for other readers. */
  readonly abortedTransactions: {
    producerId: ProducerId;
    firstOffset: Offset;
  }[] | null;
}
/** What the checkpoints of the data directory say about one log. An offset that they lack is 0. */
interface LogCheckpoints {
  readonly recoveryPoint: Offset;
  readonly logStartOffset: Offset;
  readonly highWatermark: Offset;
  readonly firstDirtyOffset: Offset;
  /** This is true if the last stop was clean. Checkpoints and snapshots are then tried before a scan. */
  readonly isClean: boolean;
}
interface RecordPosition {
  readonly offset: Offset;
  readonly timestampMs: number;
  readonly leaderEpoch: LeaderEpoch;
}
type AppendResult$1 = {
  readonly kind: 'appended' | 'duplicate';
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  /** The time is −1 unless `message.timestamp.type` is LogAppendTime. */
  readonly logAppendTimeMs: number;
} | {
  readonly kind: 'rejected';
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
};
/**
 * One replica of a partition: an append-only sequence of batches in segments, with a single owner. It knows neither
 * which replica leads nor how far replication is. Every change is synchronous. A node that serves must not wait for the
 * disk, so it reads with the methods that end in `Later`, and calls `prepare…` before a change that has to read. The
 * other readers are for tools and tests. A broker has one for every replica, idle or not, so this object has few
 * fields. The data is in log-state.ts.
 */
declare class PartitionLog {
  #private;
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly partition: number;
  config: LogConfig;
  /** With `checkpoints` the log is opened from its files; without, it is a new one. */
  constructor(context: LogContext, log: NewLog, checkpoints: LogCheckpoints | null);
  /** What opening had to repair; null after a clean stop. */
  get recovery(): RecoveryReport | null;
  get directory(): string;
  /** This is false until the log's directory is made, with the first record or a little later. */
  get isOnDisk(): boolean;
  /**
   * Everything below this offset is in the log's files and survives the process. Later records are in memory only, for
   * a moment: they can be read, but must not be acknowledged.
   */
  get writtenEndOffset(): Offset;
  /** Resolves when everything appended so far is in the files; null if it already is. */
  get unwritten(): Promise<void> | null;
  /** This is true once the log is closed, deleted or set aside. Nothing more is appended or becomes durable. */
  get isClosed(): boolean;
  get logStartOffset(): Offset;
  get logEndOffset(): Offset;
  /** Everything below this offset is durable. */
  get recoveryPoint(): Offset;
  /** The epoch is −1 if the log knows no epoch. */
  get latestEpoch(): LeaderEpoch;
  get sizeBytes(): number;
  get segmentCount(): number;
  /** The largest timestamp of the active segment; −1 if it has none. */
  get newestTimestampMs(): number;
  get producerCount(): number;
  /** Returns what the log remembers of each producer, the longest silent one first. */
  producers(): Iterable<Readonly<ProducerEntry>>;
  producer(producerId: number): Readonly<ProducerEntry> | undefined;
  /** Returns the producers with an open transaction, the oldest transaction first. */
  openTransactions(): Iterable<Readonly<ProducerEntry>>;
  /** Whether the log begins inside its oldest segment. Only a checkpoint can then tell where. */
  get startsInsideSegment(): boolean;
  /** Everything below this offset has been compacted. */
  get firstDirtyOffset(): Offset;
  /**
   * Appends one batch that `validateProduceBatch` has accepted, or a control batch of a coordinator. Its bytes are
   * stamped in place and must not change afterwards, because the disk may write them later.
   * @throws ClusterError DISK_FULL or DISK_FAILED. Nothing was appended, and the log takes no more appends.
   */
  appendAsLeader(batch: Uint8Array, leaderEpoch: LeaderEpoch, terms?: AppendTerms): AppendResult$1;
  /**
   * Appends whole batches as the leader has them. A log that was emptied to start inside a batch takes all of that one.
   * @throws ClusterError CORRUPT if a checksum, an offset or an epoch is wrong; nothing was appended
   */
  appendAsFollower(records: Uint8Array): {
    firstOffset: Offset;
    endOffset: Offset;
  };
  /**
   * Returns whole batches below `endOffset` (high watermark, last stable offset or log end), beginning with the one
   * that holds `offset`, which lies within the log. They may stop at a segment's end. The result may be a view: do not
   * change it.
   * @throws ClusterError CORRUPT if the bytes at `offset` are not what was stored, DISK_FAILED
   */
  read(offset: Offset, limits: ReadLimits): Uint8Array;
  /** Works like `read`, for a fetch. It waits for the disk unless `isInMemory` says otherwise. */
  fetch(offset: Offset, limits: FetchLimits): Fetched;
  /** Works like `fetch`. The result holds only while `version` is the same as before the call. */
  fetchLater(offset: Offset, limits: FetchLimits): Promise<Fetched>;
  /** This number grows with every truncation, and whenever compaction replaces a segment. */
  get version(): number;
  isInMemory(offset: Offset, reader: FetchLimits['reader']): boolean;
  /** Returns true if `offset` is so far from the end that it has probably left the page cache. */
  isCold(offset: Offset): boolean;
  /** Returns the largest known epoch up to `epoch`, and where it ends. LeaderEpochs has the edge cases. */
  endOffsetForEpoch(epoch: LeaderEpoch): {
    epoch: LeaderEpoch;
    endOffset: Offset;
  };
  leaderEpochAt(offset: Offset): LeaderEpoch;
  /**
   * Drops everything at or after `offset`, and all of a batch that holds `offset`. The caller must have found by leader
   * epochs that the logs diverge there.
   */
  truncateTo(offset: Offset): void;
  /** Reads what `truncateTo` needs. Returns null if that can be called now; otherwise ask again after the promise. */
  prepareTruncation(offset: Offset): Promise<void> | null;
  /** Drops everything, because the leader's log begins after this one ends. */
  truncateFullyAndStartAt(offset: Offset): void;
  /** Returns the first record at or after the timestamp; null if there is none. One batch is decoded. */
  offsetForTimestamp(timestampMs: number): RecordPosition | null;
  maxTimestamp(): RecordPosition | null;
  offsetForTimestampLater(timestampMs: number | 'largest'): Promise<RecordPosition | null>;
  lastStableOffset(highWatermark: Offset): Offset;
  /** Returns aborted transactions that overlap [from, to), ascending by first offset. */
  abortedTransactions(from: Offset, to: Offset): {
    producerId: number;
    firstOffset: Offset;
  }[];
  /** Follows DeleteRecords or the leader's log start. The caller keeps `to` at or below the high watermark. */
  incrementLogStartOffset(to: Offset): void;
  /**
   * Removes whole segments that are expired by time, by size or by the log's start, all below the high watermark; an
   * expired active segment is rolled first. Also forgets expired producers. Returns the number of segments removed.
   */
  enforceRetention(highWatermark: Offset, nowWallMs: number): number;
  /** Works like `prepareTruncation`, for `enforceRetention`. */
  prepareRetention(highWatermark: Offset, nowWallMs: number): Promise<void> | null;
  /** Works like `prepareTruncation`, for `startCompaction`. */
  prepareCompaction(highWatermark: Offset, nowWallMs: number): Promise<void> | null;
  /**
   * Starts a compaction pass (`cleanup.policy=compact`), which runs by calling `step` until that returns false. Returns
   * null if the topic is not compacted or a pass would gain too little. Without `deletionsMayGo`, tombstones and
   * transaction markers stay, whatever their age: a replica that has not copied them yet would keep the deleted
   * records, or an open transaction, for ever. `config` replaces the log's own for this pass.
   */
  startCompaction(highWatermark: Offset, nowWallMs: number, deletionsMayGo?: boolean, config?: LogConfig): CompactionPass | null;
  rollIfDue(nowWallMs: number): void;
  /** Seals the active segment and begins a new one at the log's end. Does nothing if the active one is empty. */
  roll(): void;
  /** Returns true when `flush.messages` or `flush.ms` ask for a flush. */
  flushDue(nowMonotonicMs: number): boolean;
  /** Resolves when everything appended before the call is durable. Calls during a flush share the next one. */
  flush(): Promise<void>;
  /** Makes everything durable and writes the caches, so that the next opening reads next to nothing. */
  close(): Promise<void>;
  /** Ends the use of the log and leaves its files as they are. */
  abandon(): void;
}
type DamageListener = (topicId: TopicId, partition: number, error: ClusterError) => void;
/** A log that could not be opened, because its stored bytes are damaged. `setAside` makes room for a new copy. */
interface DamagedLog extends LogIdentity {
  readonly directory: string;
  readonly error: ClusterError;
}
/** One data directory of a broker: its partition logs, checkpoints and the marker of a clean stop. */
declare class LogDirectory {
  #private;
  readonly directory: string;
  /** This is true if the last process left the marker of a clean stop. */
  readonly wasCleanShutdown: boolean;
  /**
   * The broker epoch of the last process that wrote here, if nothing of what it wrote can be lost: it stopped cleanly
   * (KIP-966), or was killed while its machine ran on. −1 if something may be lost.
   */
  get previousBrokerEpoch(): BrokerEpoch;
  private constructor();
  /** Returns the volume that holds this directory; null if the disk cannot tell its size. */
  volume(): Promise<VolumeSize | null>;
  /**
   * Opens every log in the directory, and recovers them after an unclean stop. The marker of a clean stop is removed
   * first, so that a crash from here on counts as an unclean stop.
   * @throws ClusterError DISK_FAILED or DISK_FULL. A log that is damaged does not keep the others from opening.
   */
  static open(options: LogDirectoryOptions): LogDirectory;
  get failed(): ClusterError | null;
  /** Call it when the broker is registered: everything written from here on belongs to this broker epoch. */
  beginLife(brokerEpoch: BrokerEpoch): void;
  /** Call it after a failed write, because the page cache may then differ from the device. */
  distrustPageCache(): void;
  log(topicId: TopicId, partition: number): PartitionLog | undefined;
  logs(): Iterable<PartitionLog>;
  damaged(): Iterable<DamagedLog>;
  /** `listener` is called each time a read of an open log meets damage. It must not change logs before it returns. */
  onDamage(listener: DamageListener): void;
  /** @throws ClusterError CORRUPT if this partition's log is here and damaged */
  create(log: NewLog): PartitionLog;
  /** Frees the name at once. The files are removed after `file.delete.delay.ms`, off the event loop. */
  delete(topicId: TopicId, partition: number): void;
  /** Logs that the metadata does not know are renamed aside and never served. Returns where they are now. */
  strays(known: (topicId: TopicId, partition: number) => boolean): string[];
  /** Renames a damaged log aside, open or not, so that `create` can begin a fresh one to be fetched from the leader. */
  setAside(topicId: TopicId, partition: number): void;
  /** Returns the last checkpointed high watermark, 0 if there is none. Opening a log moves it into the log's bounds. */
  highWatermark(topicName: string, partition: number): Offset;
  /** Partitions that `entries` does not name keep their checkpoints. */
  checkpointHighWatermarks(entries: Iterable<CheckpointEntry>): void;
  /** Writes the checkpoints of recovery points, log start offsets and compaction, if any of them has changed. */
  checkpointRecoveryPoints(): void;
  /**
   * Makes everything durable, then the checkpoints, then the marker. A directory that failed gets no marker: the next
   * start will recover it.
   */
  close({ brokerEpoch }: {
    readonly brokerEpoch: BrokerEpoch;
  }): Promise<void>;
}
/** Upper ends of the buckets: `smallest`, then each twice the one before, `count` of them. */
interface Bounds {
  readonly smallest: number;
  readonly count: number;
}
/** Counts values by size. Recording is two additions and a bucket that is computed, not looked for. */
declare class Histogram {
  #private;
  count: number;
  sum: number;
  readonly bounds: Bounds;
  /** Values per bucket, not cumulative. The last bucket has those above every end. */
  readonly counts: number[];
  constructor(bounds: Bounds);
  record(value: number): void;
  endOf(bucket: number): number;
  /** Returns the end of the percentile's bucket (up to twice its value), Infinity above all buckets, 0 if empty. */
  percentile(percent: number): number;
}
/**
 * How fast a counter grows, in events per second, with the moving averages of Kafka's meters. Each look moves an
 * average towards the rate since the last look, and moves it further the longer ago that was.
 */
declare class Meter {
  #private;
  oneMinuteRate: number;
  fiveMinuteRate: number;
  fifteenMinuteRate: number;
  constructor(startMs: number);
  /** The average rate from the counter's beginning to the last look. */
  get meanRate(): number;
  look(nowMs: number, count: number): void;
}
/**
 * The recent values of a histogram. They lose weight only when new ones come: without new ones, the last ones are still
 * the best that is known.
 */
declare class RecentValues {
  #private;
  constructor(histogram: Histogram, startMs: number);
  look(nowMs: number): void;
  /** Interpolates within the bucket, as PromQL's histogram_quantile does. Returns 0 if there is no value yet. */
  quantile(share: number): number;
}
type MetricKind = 'counter' | 'gauge' | 'histogram';
type MetricLabels = Readonly<Record<string, string>>;
interface MetricName {
  /** The bean's domain, such as `kafka.server`, `kafka.network` or `kafka.controller`. */
  readonly domain: string;
  readonly type: string;
  /** The bean's `name`. That of a counter ends in `PerSec`. */
  readonly name: string;
  /** What is counted, with the unit. The text of the family's first series is shown. */
  readonly help: string;
}
declare class Counter {
  value: number;
  add(count?: number): void;
}
interface Family {
  readonly name: MetricName;
  readonly kind: MetricKind;
  readonly series: Map<string, Series>;
}
interface Series {
  readonly labels: MetricLabels;
  readonly metric: Counter | Histogram | (() => number);
  /** This is null until the first look after the counter began to count. */
  meter: Meter | null;
  recent: RecentValues | null;
}
declare class MetricsRegistry {
  #private;
  counter(name: MetricName, labels?: MetricLabels): Counter;
  /** All series of a family must be given the same `bounds`. */
  histogram(name: MetricName, bounds: Bounds, labels?: MetricLabels): Histogram;
  gauge(name: MetricName, read: () => number, labels?: MetricLabels): void;
  /** Registers a counter whose value is kept elsewhere. */
  counted(name: MetricName, read: () => number, labels?: MetricLabels): void;
  /** Removes every series whose label has this value, because the topic is gone. */
  forget(label: string, value: string): void;
  /** Returns the rates of a counter without labels, or null if nothing was counted yet. */
  meterOf({ domain, type, name }: MetricName): Meter | null;
  get families(): Iterable<Family>;
  /**
   * Updates the rates and recent values. The node calls this every few seconds, so that counting itself stays cheap.
   */
  look(nowMs: number): void;
  /** Returns the metrics in Prometheus's text format, with families and series in the order of their creation. */
  prometheusText(): string;
}
interface RequestMetrics {
  readonly requests: Counter;
  readonly requestBytes: Counter;
  readonly responseBytes: Counter;
  readonly queueTime: Histogram;
  readonly totalTime: Histogram;
}
/** These metrics are counted per topic, and once more over all topics. */
interface TopicMetrics {
  readonly messagesIn: Counter;
  readonly bytesIn: Counter;
  readonly bytesOut: Counter;
  /** Bytes of batches that were refused for being over max.message.bytes. */
  readonly bytesRejected: Counter;
  readonly produceRequests: Counter;
  readonly fetchRequests: Counter;
  readonly failedProduceRequests: Counter;
  readonly failedFetchRequests: Counter;
}
/** These metrics measure the traffic between replicas, over all partitions. */
interface ReplicationMetrics {
  readonly batchBytes: Histogram;
  readonly batchRecords: Histogram;
  readonly appendTime: Histogram;
  /** The time from the leader's append until the high watermark has passed the batch. acks=all waits for it. */
  readonly replicationTime: Histogram;
  readonly followerFetchBytes: Histogram;
  readonly bytesOut: Counter;
}
declare class BrokerMetrics {
  #private;
  readonly registry: MetricsRegistry;
  readonly allTopics: TopicMetrics;
  readonly replication: ReplicationMetrics;
  readonly consumerFetchBytes: Histogram;
  /** Time of one fsync of a segment. */
  readonly flushTime: Histogram;
  /** Counts requests that closed their connection by an unknown key or version, or bytes that do not decode. */
  readonly rejectedRequests: Counter;
  constructor(registry?: MetricsRegistry);
  ofApi(apiKey: number, apiName: string): RequestMetrics;
  countError(apiName: string, error: string): void;
  /** Call this only for topics that exist, so that a client cannot make up labels. */
  ofTopic(topic: string): TopicMetrics;
  topicDeleted(topic: string): void;
}
interface ReplicaManagerOptions {
  readonly brokerId: BrokerId;
  readonly clock: Clock;
  readonly random: Random;
  readonly logs: LogDirectory;
  readonly controller: ControllerChannel;
  readonly peers: ReplicaFetchChannel;
  readonly config: ReplicaConfig;
  readonly logEvent: LogEvent;
  readonly metrics?: ReplicationMetrics;
  /** Returns the epoch of this broker's registration, or −1 before the first one. */
  readonly brokerEpoch: () => BrokerEpoch;
  /** Metadata changes at most this many replicas per turn. Simulations lower the limit so that they reach it. */
  readonly replicasPerTurn?: number;
}
/** The broker configuration that replication reads. Each comment names Kafka's key and its default. */
interface ReplicaConfig {
  /** The topic's configuration with its overrides applied. It is read again when a configuration changes. */
  topic(image: Image, topicName: string): TopicReplicaConfig;
  /** replica.lag.time.max.ms (30000) */
  readonly replicaLagTimeMaxMs: number;
  /** replica.fetch.wait.max.ms (500) */
  readonly replicaFetchWaitMaxMs: number;
  /** replica.fetch.min.bytes (1) */
  readonly replicaFetchMinBytes: number;
  /** replica.fetch.max.bytes (1048576), which applies to each partition */
  readonly replicaFetchMaxBytes: number;
  /** replica.fetch.response.max.bytes (10485760) */
  readonly replicaFetchResponseMaxBytes: number;
  /** replica.fetch.backoff.ms (1000) */
  readonly replicaFetchBackoffMs: number;
  /** replica.high.watermark.checkpoint.interval.ms (5000) */
  readonly highWatermarkCheckpointIntervalMs: number;
  /** log.flush.offset.checkpoint.interval.ms (60000) */
  readonly recoveryPointCheckpointIntervalMs: number;
  /** log.retention.check.interval.ms (300000) */
  readonly retentionCheckIntervalMs: number;
  /** log.cleaner.backoff.ms (15000), or null if log.cleaner.enable is false */
  readonly cleanerBackoffMs: number | null;
}
interface TopicReplicaConfig {
  readonly log: LogConfig;
  /** The configured min.insync.replicas. The replication factor caps the value that is in force. */
  readonly minInsyncReplicas: number;
}
interface PartitionName {
  readonly topicId: TopicId;
  readonly partition: number;
}
/** A replica of a partition on this broker. It changes in place, so callers read it at once and do not keep it. */
interface HostedPartition {
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly partition: number;
  /** A replica is offline if its log has failed, or if there is no leader to follow. */
  readonly role: 'leader' | 'follower' | 'offline';
  /** The id is −1 if no leader is known. */
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  /** The ISR that the controller has committed, without a pending change. */
  readonly isr: readonly BrokerId[];
  readonly isrState: 'committed' | 'pendingShrink' | 'pendingExpand';
  readonly replicas: readonly BrokerId[];
  /** The smaller of min.insync.replicas and the replication factor. */
  readonly effectiveMinIsr: number;
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  readonly sizeBytes: number;
  producer(producerId: number): Readonly<ProducerEntry> | undefined;
  /** Returns the producers that have a transaction open here, the oldest transaction first. */
  openTransactions(): Iterable<Readonly<ProducerEntry>>;
}
/** The partition's leader as known here. Sent with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH (KIP-951). */
interface CurrentLeader {
  readonly leaderId: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
}
/** With 0 and 1 a produce waits for the leader's own disk, with −1 (all) for the high watermark. */
type Acks = 0 | 1 | -1;
interface AppendRequest {
  readonly acks: Acks;
  /** With null, the answer waits as long as this broker leads with enough replicas in sync. */
  readonly timeoutMs: number | null;
  readonly partitions: readonly AppendPartition[];
}
interface AppendPartition extends PartitionName {
  /** Exactly one v2 batch that validateProduceBatch accepted; offset and epoch are stamped into it in place. */
  readonly batch: Uint8Array;
  readonly header: BatchHeader;
  /** Coordinators set this. The append is refused unless this is the current leader epoch. */
  readonly leaderEpoch?: LeaderEpoch;
  /**
   * A transactional batch comes with the guard of its verification. If the producer has a transaction of an older epoch
   * open, the log appends an abort marker for that one before the batch.
   */
  readonly guard?: TransactionGuard;
  /** A batch whose verification has failed is answered with this, and is not appended. */
  readonly refusal?: {
    readonly errorCode: number;
    readonly errorMessage: string;
  };
  /** A marker comes with its transaction version. */
  readonly markerVersion?: number;
}
/** There is one result per partition of the request, in the same order. */
interface AppendResult {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  /** The offset is −1 if the batch was refused before it was appended. */
  readonly baseOffset: Offset;
  /** The offset of the batch's last record, or −1 if the batch was refused before it was appended. */
  readonly lastOffset: Offset;
  /** The append time in Unix milliseconds, or −1 unless the topic stamps it. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: Offset;
  readonly currentLeader?: CurrentLeader;
}
type Isolation = 'readUncommitted' | 'readCommitted';
interface FetchRequest {
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly isolation: Isolation;
  /** Consumers of Fetch v11 and later may read from followers (KIP-392). */
  readonly allowFollower: boolean;
  /** The partitions are served in this order until maxBytes is used up. */
  readonly partitions: readonly FetchPartition[];
}
interface FetchPartition extends PartitionName {
  readonly fetchOffset: Offset;
  /** The value −1 skips the check of the leader epoch. */
  readonly currentLeaderEpoch: LeaderEpoch;
  /** The value −1 skips the check for divergence. */
  readonly lastFetchedEpoch: LeaderEpoch;
  readonly maxBytes: number;
}
/** There is one result per partition of the request, in the same order. */
interface FetchResult {
  readonly errorCode: number;
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly logStartOffset: Offset;
  /** The list is sorted by first offset. It is null unless the fetch is read_committed. */
  readonly abortedTransactions: readonly {
    readonly producerId: number;
    readonly firstOffset: Offset;
  }[] | null;
  /** Whole batches, perhaps a view on the log's bytes: never change them. The first may begin before fetchOffset. */
  readonly records: Uint8Array;
  readonly diverging: {
    readonly epoch: LeaderEpoch;
    readonly endOffset: Offset;
  } | null;
  readonly currentLeader?: CurrentLeader;
}
/** A requester that may go away while its request is parked. A `ConnectionContext` is one. */
interface Requester {
  readonly closed: boolean;
  /** Returns a function that removes the listener. */
  onClose(listener: () => void): () => void;
}
interface ListOffsetRequest extends PartitionName {
  /** A time in Unix milliseconds, or one of `listOffsetTimestamps`. */
  readonly timestamp: number;
  readonly isolation: Isolation;
  /** The value −1 skips the check of the leader epoch. */
  readonly currentLeaderEpoch: LeaderEpoch;
}
interface ListOffsetResult {
  readonly errorCode: number;
  /** The offset is −1 if there is no such record, and with an error. */
  readonly offset: Offset;
  readonly timestampMs: number;
  readonly leaderEpoch: LeaderEpoch;
}
interface OffsetForLeaderEpochRequest extends PartitionName {
  /** The value −1 skips the check of the leader epoch. */
  readonly currentLeaderEpoch: LeaderEpoch;
  readonly leaderEpoch: LeaderEpoch;
}
/** The epoch and the offset are −1 if the epoch is not known. */
interface OffsetForLeaderEpochResult {
  readonly errorCode: number;
  readonly leaderEpoch: LeaderEpoch;
  readonly endOffset: Offset;
}
interface ProducersResult {
  readonly errorCode: number;
  readonly producers: Iterable<Readonly<ProducerEntry>>;
}
interface DeleteRecordsRequest extends PartitionName {
  /** The log is to start here. The value −1 stands for the high watermark. */
  readonly offset: Offset;
  readonly timeoutMs: number;
}
interface DeleteRecordsResult {
  readonly errorCode: number;
  /** The lowest log start among the live replicas; −1 with an error. */
  readonly lowWatermark: Offset;
}
interface LogDirDescription {
  /** The code is NONE or KAFKA_STORAGE_ERROR. */
  readonly errorCode: number;
  readonly replicas: readonly {
    readonly topicId: TopicId;
    readonly topicName: string;
    readonly partition: number;
    readonly sizeBytes: number;
    /** By how much a follower's log end is behind its leader's high watermark; 0 on the leader. */
    readonly offsetLag: Offset;
  }[];
  /** The volume that holds the directory, or null if its size is unknown. */
  readonly volume: VolumeSize | null;
}
/** The listener is called synchronously when this broker gains or loses a leadership. It must not throw. */
interface LeadershipListener {
  onElected(topicName: string, partition: number, leaderEpoch: LeaderEpoch): void;
  onResigned(topicName: string, partition: number): void;
}
/** Gauges and counters under the names of Kafka's beans in camelCase. */
interface ReplicationStatus {
  readonly partitionCount: number;
  readonly leaderCount: number;
  readonly offlineReplicaCount: number;
  readonly underReplicatedPartitions: number;
  readonly underMinIsrPartitionCount: number;
  readonly atMinIsrPartitionCount: number;
  readonly isrShrinks: number;
  readonly isrExpands: number;
  readonly failedIsrUpdates: number;
  readonly parkedProduces: number;
  readonly parkedFetches: number;
  readonly fetchSessions: number;
  /** The largest number of records that a local follower is behind its leader's high watermark. */
  readonly maxLag: number;
}
/** What the node knows of itself, apart from its properties. */
interface BrokerIdentity {
  /** The addresses that clients are told, with the ports that were bound. */
  readonly endpoints: readonly Endpoint[];
  /** The host at which other nodes reach this one over gRPC. */
  readonly nodeHost: string;
  readonly nodePort: number;
  /** The `directory.id` of the data directory. */
  readonly directoryId: Uuid;
}
interface TopicToCreate {
  readonly name: string;
  /** The value −1 stands for the cluster's default. */
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly configs: readonly {
    readonly name: string;
    readonly value: string | null;
  }[];
}
/** The broker's configuration as numbers and booleans. `brokerConfig` shows the key behind each. */
interface BrokerConfig extends BrokerIdentity {
  /** The properties as given, without defaults. The configurations of topics and brokers are derived from them. */
  readonly properties: ReadonlyMap<string, string>;
  readonly rack: string | null;
  /** The directory that DescribeLogDirs shows. */
  readonly logDir: string;
  readonly autoCreateTopicsEnable: boolean;
  /** The shape of automatically created topics; −1 stands for the cluster's default. */
  readonly autoCreated: {
    readonly partitionCount: number;
    readonly replicationFactor: number;
  };
  readonly inspectCompressed: boolean;
  readonly fetchSessionSlots: number;
  /** Consumers are sent to a replica in their own rack. */
  readonly readsByRack: boolean;
  readonly fetchMaxBytes: number;
  /** This timeout applies to requests to the controller that have no timeout of their own. */
  readonly requestTimeoutMs: number;
  readonly maxRequestPartitionSizeLimit: number;
  readonly heartbeatIntervalMs: number;
  readonly sessionTimeoutMs: number;
  readonly producerIdExpirationMs: number;
  readonly consumerOffsetsTopic: TopicToCreate;
  readonly transactionStateTopic: TopicToCreate;
  readonly replication: Omit<ReplicaConfig, 'topic'>;
  readonly groups: Omit<GroupConfig, 'offsetsPartitionCount' | 'topicIdOf'>;
  readonly transactions: Omit<TransactionConfig, 'statePartitionCount'>;
}
/**
 * Creates topics that clients name before they exist (`auto.create.topics.enable`) and the internal ones. A name is asked
 * for once at a time, however many clients ask; they learn of the topic from the metadata, as with Kafka.
 */
declare class TopicAutoCreator {
  #private;
  constructor(options: {
    readonly clock: Clock;
    readonly controller: ControllerChannel;
    readonly config: BrokerConfig;
    readonly logEvent: LogEvent;
  });
  /** Returns the error for a topic that does not exist, and begins to create the topic if it may exist. */
  requested(name: string): number;
  /** Joins a creation of the same name that is under way. Resolves with false if the topic was not created. */
  create(topic: TopicToCreate): Promise<boolean>;
}
/** The listener describes a client connection with this. Handlers may keep state by `id` until `onClose`. */
interface ConnectionContext {
  readonly id: number;
  /** The listener that accepted the connection. Metadata answers with the endpoints of the same one. */
  readonly listenerName: string;
  readonly remoteAddress: string;
  readonly closed: boolean;
  /** When the request that is being handled arrived, on the node's monotonic clock. */
  readonly requestSinceMs?: number;
  /** Calls `gone` once when the connection is gone. Returns a function that removes the callback. */
  onClose(gone: () => void): () => void;
  /** The client names its software in ApiVersions v3 and later (KIP-511). */
  clientSoftware?: {
    readonly name: string;
    readonly version: string;
  };
  /** This is set while produces of the connection wait for a transaction coordinator: see `throughGate`. */
  produceGate?: Promise<void> | undefined;
}
type Request = RequestOf$1<typeof apis.fetch>;
type TopicRequest = Request['topics'][number];
type TopicAnswer = ResponseOf$1<typeof apis.fetch>['responses'][number];
/** A fetch is answered either about everything that it names, or about what its session remembers. */
type SessionFetch = {
  readonly kind: 'refused';
  readonly errorCode: number;
} | {
  readonly kind: 'full';
  readonly session: ConsumerSession | null;
} | {
  readonly kind: 'incremental';
  readonly session: ConsumerSession;
};
/** Remembers which partitions one consumer reads from this broker, and from which offsets. */
declare class ConsumerSession {
  #private;
  readonly sessionId: number;
  /** True from request version 13 on, where topics are named by id. A session never changes over. */
  readonly usesTopicIds: boolean;
  /** The next request must have this epoch. */
  nextEpoch: number;
  lastUsedMs: number;
  constructor(sessionId: number, usesTopicIds: boolean, nowMs: number);
  get size(): number;
  update({ topics, forgottenTopicsData }: Pick<Request, 'topics' | 'forgottenTopicsData'>): void;
  /** Lists all partitions of the session, as a request would name them. */
  topics(): TopicRequest[];
  /** Takes out of an answer what the consumer knows already, and remembers what it learns from the rest. */
  news(responses: readonly TopicAnswer[]): TopicAnswer[];
}
interface ConsumerSessionsOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** The largest number of sessions (max.incremental.fetch.session.cache.slots). */
  readonly slots: number;
}
declare class ConsumerSessions {
  #private;
  constructor(options: ConsumerSessionsOptions);
  get size(): number;
  get partitionCount(): number;
  fetch(request: Request, usesTopicIds: boolean, connection: object): SessionFetch;
}
/** Waits for a moment until this broker's metadata has a change that the controller has confirmed. */
declare class ImageWaiters {
  #private;
  constructor(clock: Clock, image: () => Image);
  until(isMet: (image: Image) => boolean): Promise<void>;
  /** Waits however long it takes. This is for the node's own waits, which no client can multiply. */
  withoutDeadline(isMet: (image: Image) => boolean): Promise<void>;
  onImage(image: Image): void;
  stop(): void;
}
/**
 * Hands out producer ids from blocks that the controller has committed to this incarnation of the broker (KIP-730). No
 * id is given twice, because no block is. What is left of a block when the broker stops is lost, which does no harm.
 */
declare class ProducerIds {
  #private;
  constructor(options: {
    readonly controller: ControllerChannel;
    readonly brokerId: BrokerId;
    readonly brokerEpoch: () => BrokerEpoch;
  });
  next(): Promise<NextProducerId>;
}
type Fields = Readonly<Record<string, unknown>>;
interface Name {
  readonly topicName: string;
  readonly partition: number;
}
/**
 * Logs what happens to single partitions, at level info. If it happens to thousands in one turn of the event loop, the
 * first are logged one by one, and the others together.
 */
declare class PartitionEvents {
  #private;
  constructor(clock: Clock, logEvent: LogEvent);
  log(phrase: string, { topicName: topic, partition }: Name, fields: () => Fields): void;
  stop(): void;
}
/** A leader epoch, and the offset after its last record. Both are −1 if the epoch is unknown. */
interface EpochEnd {
  readonly epoch: LeaderEpoch;
  readonly endOffset: Offset;
}
/** Truncation needs this much of a log. A follower passes its `PartitionLog`, a leader its `Partition`. */
interface EpochView {
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /** The epoch is −1 if the log knows no epoch. */
  readonly latestEpoch: LeaderEpoch;
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd;
}
/** The position that a fetch names, and with it what the follower claims to have. */
interface FetchPosition {
  readonly currentLeaderEpoch: LeaderEpoch;
  readonly fetchOffset: Offset;
  readonly lastFetchedEpoch: LeaderEpoch;
}
type FollowerAction =
/** The answer is to another epoch, or to a position that the log has since left, so it does not apply. */
{
  readonly kind: 'discard';
} |
/** The two logs end differently. The follower truncates, then fetches again: there may be more to remove. */
{
  readonly kind: 'truncate';
  readonly toOffset: Offset;
} |
/** The leader's log does not continue this one, which begins anew, empty, at the leader's log start. */
{
  readonly kind: 'restart';
  readonly atOffset: Offset;
} |
/** `records` may be empty. `highWatermark` is the leader's. */
{
  readonly kind: 'append';
  readonly records: Uint8Array;
  readonly highWatermark: Offset;
  readonly leaderLogStartOffset: Offset;
} | {
  readonly kind: 'error';
  readonly errorCode: number;
};
/**
 * The follower of a partition in one leader epoch. It judges the leader's answer by the position that the fetch named.
 * It takes a high watermark only from an answer without an error or a divergence.
 */
declare class FollowerState {
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  /** By this many records the log was behind the leader's high watermark at the last answer. */
  lag: number;
  /** Transactions that began below this offset may miss their marker. It is null until this leader has sent records. */
  doubtfulBelow: Offset | null;
  /** Why the reads before a truncation have failed. It is handled with the next answer. */
  truncationFailure: Error | null;
  constructor(leader: BrokerId, leaderEpoch: LeaderEpoch);
  nextFetch(log: EpochView): FetchPosition;
  decide(asked: FetchPosition, result: ReplicaFetchResult, log: EpochView): FollowerAction;
  /** A follower's high watermark is the leader's, limited by its own log end. It falls only with a truncation. */
  highWatermark(own: Offset, ofLeader: Offset, logEndOffset: Offset): Offset;
}
/** Records that the tail of a log does not have, read off the event loop for one answer. */
declare class FileFetch {
  #private;
  /** Resolves when `take` can be called. It never rejects. */
  readonly loaded: Promise<void>;
  constructor(log: PartitionLog, offset: number, limits: FetchLimits);
  get isLoaded(): boolean;
  get hasFailed(): boolean;
  get sizeBytes(): number;
  /** Returns false if the log was cut, compacted or replaced since the read began. */
  isOf(log: PartitionLog): boolean;
  /** Returns the batches that fit into the answer. @throws ClusterError as the read did */
  take(room: Pick<ReadLimits, 'maxBytes' | 'minOneBatch'>): Fetched;
}
/** A leader keeps one session for each broker that fetches from it. */
interface FetchSession {
  readonly replicaId: BrokerId;
  readonly sessionId: number;
  brokerEpoch: BrokerEpoch;
  /** The number of the last fetch in this session. */
  epoch: number;
  readonly positions: Set<FollowerPosition>;
  /** The positions that may have news. Only these are read for the next answer. */
  queue: FollowerPosition[];
  /** Positions whose follower has newer metadata. They are read again with new metadata, or at the deadline. */
  readonly awaitingMetadata: Set<FollowerPosition>;
  /** The positions whose `fromFile` is set. */
  readonly readingFiles: Set<FollowerPosition>;
  parked: ParkedReplicaFetch | null;
}
interface ParkedReplicaFetch {
  readonly request: ReplicaFetchRequest;
  readonly read: ReadPosition;
  readonly answer: (response: ReplicaFetchResponse) => void;
  readonly deadlineTimer: Timer;
  /** This timer runs while a new high watermark waits for records to travel with. */
  lingerTimer: Timer | null;
}
interface Room {
  readonly maxBytes: number;
  /** True while the answer is empty. It then takes one batch of any size. */
  readonly minOneBatch: boolean;
  /** True if the fetch cannot wait any longer. */
  readonly isDeadline: boolean;
}
/**
 * The result for the follower, or the reason why there is none. With 'awaitsMetadata' the follower knows newer metadata
 * than this broker. With 'noRoom' there are records, but the next batch does not fit into this answer, or too many
 * files are being read.
 */
type PositionAnswer = ReplicaFetchResult | 'nothingNew' | 'awaitsMetadata' | 'noRoom';
type ReadPosition = (position: FollowerPosition, room: Room) => PositionAnswer;
/** One follower's position in one partition. A fetch names (lists) the partition only if the position has changed. */
declare class FollowerPosition {
  readonly session: FetchSession;
  readonly topicId: TopicId;
  readonly partition: number;
  currentLeaderEpoch: LeaderEpoch;
  partitionEpoch: PartitionEpoch;
  fetchOffset: Offset;
  lastFetchedEpoch: LeaderEpoch;
  logStartOffset: Offset;
  maxBytes: number;
  /** The high watermark that the follower was sent last, or −1 if it may not remember one. */
  sentHighWatermark: Offset;
  sentLogStartOffset: Offset;
  /** Records, a divergence or an error was sent. Nothing more is sent until the follower names the partition again. */
  isAnswered: boolean;
  isQueued: boolean;
  /** True once the leader has counted what the follower claims. It cannot before this broker knows that it leads. */
  isCounted: boolean;
  /** Set if the records at the fetch offset are not in memory: they are being read, or wait for an answer. */
  fromFile: FileFetch | null;
  constructor(session: FetchSession, named: ReplicaFetchPartition, topicId: TopicId);
  /** The follower has named this partition in a later fetch. */
  update(named: ReplicaFetchPartition): void;
  dropFromFile(): void;
  markSent(result: ReplicaFetchResult): void;
}
/**
 * The in-sync replicas as a leader sees them. `isr` is what the controller has committed. A pending change has been
 * proposed to the controller, and may be committed already: an answer or the metadata will tell.
 */
type IsrState = {
  readonly kind: 'committed';
  readonly isr: ReadonlySet<BrokerId>;
} | {
  readonly kind: 'pendingShrink';
  readonly isr: ReadonlySet<BrokerId>;
  readonly removing: ReadonlySet<BrokerId>;
} | {
  readonly kind: 'pendingExpand';
  readonly isr: ReadonlySet<BrokerId>;
  readonly adding: BrokerId;
};
/** The leader keeps this record of each other replica for the length of its leader epoch. */
interface ReplicaProgress$1 {
  readonly brokerId: BrokerId;
  /** The replica has every record below this offset. It is −1 until the replica has fetched in this leader epoch. */
  logEndOffset: Offset;
  logStartOffset: Offset;
  /** The broker epoch in the replica's last fetch, or −1. A broker gets a higher one at each restart. */
  brokerEpoch: BrokerEpoch;
  /** The partition epoch that the replica knew when it last fetched, or −1 if it has not fetched yet. */
  partitionEpoch: PartitionEpoch;
  /** The last partition epoch of this leader epoch in which the replica may have left the ISR or the ELR, or −1. */
  leftInPartitionEpoch: PartitionEpoch;
  /** When the replica last had all of the leader's log. It is −∞ if never in this epoch, or after a lost log. */
  lastCaughtUpMs: number;
  /**
   * The leader's log ended here at `targetMs`, so the replica counts as caught up at that time once it gets here. The
   * target stays until it is reached: under a load without a rest, a healthy replica is always some fetches behind.
   */
  targetOffset: Offset;
  targetMs: number;
}
/** An ISR change for the controller, which grants it only if the partition is still at these epochs. */
interface IsrProposal {
  readonly leaderEpoch: LeaderEpoch;
  readonly partitionEpoch: PartitionEpoch;
  readonly newIsr: readonly {
    readonly brokerId: BrokerId;
    readonly brokerEpoch: BrokerEpoch;
  }[];
}
interface AlterPartitionAnswer {
  readonly errorCode: number;
  readonly leaderEpoch: LeaderEpoch;
  readonly partitionEpoch: PartitionEpoch;
  readonly isr: readonly BrokerId[];
}
/** A leader needs these fields of another broker's `BrokerImage`. */
interface MemberBroker {
  readonly epoch: BrokerEpoch;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
}
/** All partitions that a broker leads share this object. */
interface LeaderContext {
  readonly me: BrokerId;
  readonly lagTimeMaxMs: number;
  /** Finds a broker in the newest metadata. */
  readonly broker: (brokerId: BrokerId) => MemberBroker | undefined;
}
interface LeaderStateOptions {
  readonly context: LeaderContext;
  readonly image: PartitionImage;
  readonly logEndOffset: Offset;
  /** The leader's own disk has the records below this offset. Only these count for the high watermark. */
  readonly durableEndOffset: Offset;
  /** The high watermark that this replica knew as a follower, or has from its checkpoint. */
  readonly highWatermark: Offset;
  readonly minInsyncReplicas: number;
  readonly nowMs: number;
}
/**
 * The leader of one partition in one leader epoch. It decides which replicas are in sync and which records are
 * committed. It never touches the log: its owner tells it where the log ends, and after every call reads
 * `highWatermark` and takes the proposal, if there is one.
 *
 * The high watermark is the lowest log end among the maximal ISR and the replicas that are about to join. The
 * maximal ISR has every replica that the controller may take for in sync, including one that was only proposed. The
 * end of a replica counts only once it has fetched from there in this epoch. The high watermark moves only while the
 * ISR is large enough (KIP-966), and it never falls.
 */
declare class LeaderState {
  #private;
  /** The log end at the election. A replica that fetched up to here has everything that earlier leaders committed. */
  readonly epochStartOffset: Offset;
  constructor(options: LeaderStateOptions);
  get leaderEpoch(): LeaderEpoch;
  get partitionEpoch(): PartitionEpoch;
  get isrState(): IsrState;
  get highWatermark(): Offset;
  get logEndOffset(): Offset;
  get effectiveMinIsr(): number;
  get hasEnoughReplicas(): boolean;
  get isUnderReplicated(): boolean;
  get progress(): readonly Readonly<ReplicaProgress$1>[];
  /**
   * True if the replica's log is known to agree with this one below the high watermark: it is in the ISR or the ELR, or
   * this incarnation has fetched in this leader epoch.
   */
  trustsLogOf(brokerId: BrokerId, brokerEpoch: BrokerEpoch): boolean;
  /** Returns the ISR change that was proposed since the last call, if any. At most one is pending at a time. */
  takeProposal(): IsrProposal | null;
  onAppend(logEndOffset: Offset, durable: Offset, nowMs: number): void;
  /** A write or an fsync has ended, so that the leader may count more of its own log. */
  onDurable(endOffset: Offset, nowMs: number): void;
  /**
   * A replica has fetched at `fetchOffset` in this leader epoch, and its log agrees with the leader's up to there.
   * Returns false if the fetch does not count: the broker is not a replica, or has restarted since (KIP-903).
   */
  onFollowerFetch(brokerId: BrokerId, fetch: {
    readonly brokerEpoch: BrokerEpoch;
    readonly partitionEpoch: PartitionEpoch;
    readonly fetchOffset: Offset;
    readonly logStartOffset: Offset;
  }, nowMs: number): boolean;
  /** Time passed, or brokers came, went or were fenced. */
  tick(nowMs: number): void;
  /** The partition has changed within the leader epoch. Metadata older than the controller's last answer is ignored. */
  onMetadata(image: PartitionImage, nowMs: number): void;
  setMinInsyncReplicas(minInsyncReplicas: number, nowMs: number): void;
  /**
   * The controller has answered a proposal. `isCertain` means that no earlier attempt at it can still reach a controller.
   * 'retry' means that the outcome is open: the change stays pending, and the caller sends the same proposal again
   * until an answer or the metadata settles it.
   */
  onAnswer(proposal: IsrProposal, answer: AlterPartitionAnswer, isCertain: boolean, nowMs: number): 'committed' | 'rejected' | 'retry' | 'stale';
}
/** One partition of a parked produce, with its index in the request. */
interface ProducePart {
  readonly produce: {
    settle(index: number, errorCode: number): void;
  };
  readonly index: number;
}
interface ParkedFetch$1 {
  readonly request: FetchRequest;
  readonly requester: Requester;
  /** The waiters of each partition that the request names. */
  readonly parkedAt: readonly PartitionWaiters[];
  readonly answer: (results: readonly FetchResult[]) => void;
  timer: Timer | null;
  unsubscribe: () => void;
  /** The fetch is answered with whatever there is. */
  isDue: boolean;
  /** Whether files are being read for it, and whether there was a reason meanwhile to try again. */
  reading: 'no' | 'yes' | 'woken';
}
/** A DeleteRecords that waits until no live replica begins below its offset. */
interface ParkedDeletion {
  readonly offset: Offset;
  readonly settle: (result: DeleteRecordsResult) => void;
}
/**
 * The requests of clients that are parked on one partition. Each list is made when it is first needed.
 *
 * The listener limits the requests in flight per connection, and each parks once, so the lists are bounded. A part of a
 * produce that has timed out stays until the high watermark moves, but it holds no batch.
 */
declare class PartitionWaiters {
  #private;
  fetches: Set<ParkedFetch$1> | null;
  deletions: Set<ParkedDeletion> | null;
  /** Parks a produce with acks=all until the high watermark has reached `endOffset`. */
  parkUntilCommitted(endOffset: Offset, part: ProducePart): void;
  /** Parks a produce with acks=0 or 1 until the leader's own disk has everything below `endOffset`. */
  parkUntilDurable(endOffset: Offset, part: ProducePart): void;
  acknowledgeCommitted(highWatermark: Offset): void;
  acknowledgeDurable(endOffset: Offset): void;
  /** Fails the produces with acks=all. The others do not depend on followers. */
  failUncommitted(errorCode: number): void;
  failProduces(errorCode: number): void;
  addFetch(fetch: ParkedFetch$1): void;
  removeFetch(fetch: ParkedFetch$1): void;
  addDeletion(deletion: ParkedDeletion): void;
  removeDeletion(deletion: ParkedDeletion): void;
  failDeletions(errorCode: number): void;
}
/**
 * A replica on this broker: its log, its role in the current leader epoch, its high watermark, and the requests that
 * wait. At most one of `leading` and `following` is set, and neither without a leader or after the log has failed.
 */
declare class Partition implements HostedPartition {
  #private;
  readonly log: PartitionLog;
  image: PartitionImage;
  config: TopicReplicaConfig;
  leading: LeaderState | null;
  following: FollowerState | null;
  failure: ClusterError | null;
  /** The followers' positions, one per fetch session with this partition. A new array replaces it at each change. */
  positions: readonly FollowerPosition[];
  /** This is null until a request parks here, which on most partitions never happens. */
  waiters: PartitionWaiters | null;
  isFlushing: boolean;
  /** A log from an earlier process may once have been longer. This is true until it has reached a leader's end. */
  mayHaveLostRecords: boolean;
  constructor(options: {
    readonly checkpointDue: Set<Partition>;
    readonly log: PartitionLog;
    readonly image: PartitionImage;
    readonly config: TopicReplicaConfig;
    readonly highWatermark: Offset;
  });
  get topicId(): TopicId;
  get topicName(): string;
  get partition(): number;
  get role(): 'leader' | 'follower' | 'offline';
  get leader(): BrokerId;
  get leaderEpoch(): LeaderEpoch;
  get isr(): readonly BrokerId[];
  get isrState(): HostedPartition['isrState'];
  get replicas(): readonly BrokerId[];
  get effectiveMinIsr(): number;
  get highWatermark(): Offset;
  get lastStableOffset(): Offset;
  get logStartOffset(): Offset;
  get logEndOffset(): Offset;
  /** A leader counts its own epoch before there is a record in it: see `endOffsetAtLeader`. */
  get latestEpoch(): LeaderEpoch;
  get sizeBytes(): number;
  get currentLeader(): CurrentLeader;
  /** With flush.messages=1 a record counts only after an fsync. */
  get fsyncsBeforeAck(): boolean;
  /**
   * To claim a record is to count it as stored here: a leader does so for the high watermark, a follower by fetching
   * past it. A replica may claim only the records below this offset, which its disk has.
   */
  get claimableEndOffset(): Offset;
  get mayClaimAll(): boolean;
  /** True if new records may be claimed only after the flusher has seen them written or synced. */
  get claimsLater(): boolean;
  producer(producerId: number): Readonly<ProducerEntry> | undefined;
  openTransactions(): Iterable<Readonly<ProducerEntry>>;
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd;
  /** Returns the leader epoch of the record at `offset`, or of the one that will be there, or −1 if it is unknown. */
  leaderEpochAt(offset: Offset): LeaderEpoch;
  /** Returns true if the high watermark has risen. */
  raiseHighWatermark(offset: Offset): boolean;
  /** Brings the high watermark back within the log after the log was truncated or has begun anew. */
  clampHighWatermark(): void;
  checkOrder(): void;
  ensureWaiters(): PartitionWaiters;
  addPosition(position: FollowerPosition): void;
  removePosition(position: FollowerPosition): void;
  takePositions(): readonly FollowerPosition[];
}
/** The replicas on this broker, by topic id: a topic that was removed and created again is a different topic. */
declare class PartitionTable {
  #private;
  /** Partitions that this broker has by the metadata, but whose log is damaged: they are not served. */
  readonly damaged: Set<string>;
  /** Partitions whose high watermark has moved since the last checkpoint. */
  readonly checkpointDue: Set<Partition>;
  /** Partitions whose topic asks for flushes by time or by count. By default there are none. */
  readonly flushedPeriodically: Set<Partition>;
  image: Image;
  get size(): number;
  get(topicId: TopicId, partition: number): Partition | undefined;
  add(partition: Partition): void;
  updateFlushSchedule(partition: Partition): void;
  remove(partition: Partition): void;
  /** Iterates over the partitions as they are now, so the loop may add and remove some. */
  [Symbol.iterator](): IterableIterator<Partition>;
  /** Counts the partitions by their state. It visits all of them, so it is for metrics and not for requests. */
  count(): {
    partitionCount: number;
    leaderCount: number;
    offlineReplicaCount: number;
    underReplicatedPartitions: number;
    underMinIsrPartitionCount: number;
    atMinIsrPartitionCount: number;
    maxLag: number;
  };
  /** Returns the error for a request about a partition that is not hosted here. */
  errorOfMissing(topicId: TopicId, partition: number): number;
  /** The leader by the metadata, for a client that has asked the wrong broker (KIP-951). */
  currentLeader(topicId: TopicId, partition: number): CurrentLeader | undefined;
}
/** All parts of replication on one broker share this object. */
interface ReplicationContext {
  readonly brokerId: BrokerId;
  readonly clock: Clock;
  readonly random: Random;
  readonly timers: TimerQueue;
  readonly table: PartitionTable;
  readonly config: ReplicaConfig;
  readonly logEvent: LogEvent;
  readonly metrics: ReplicationMetrics;
  readonly events: PartitionEvents;
  readonly controller: ControllerChannel;
  readonly brokerEpoch: () => BrokerEpoch;
  /** Stops serving a partition whose log has failed. The other partitions go on. */
  readonly takeOffline: (partition: Partition, error: ClusterError) => void;
}
type Attempted = readonly FetchResult[] | null;
/** Gives null if there is not enough yet and the fetch is not due. It returns a promise if files have to be read. */
type AttemptFetch = (fetch: ParkedFetch$1) => Attempted | Promise<Attempted>;
/**
 * Consumers' fetches that found too little, or wait for files, and are parked. A change of a partition wakes those that
 * are parked on it. They are tried again once, at the end of the turn, so that one answer has everything that the turn
 * brought.
 */
declare class FetchPurgatory {
  #private;
  constructor(clock: Clock, timers: TimerQueue, attempt: AttemptFetch);
  get size(): number;
  /** With `triesNow` the first attempt is made here, where no change of a partition can be missed during its reads. */
  park(asked: Pick<ParkedFetch$1, 'request' | 'requester' | 'parkedAt'>, triesNow: boolean): Promise<readonly FetchResult[]>;
  wake(partition: Partition): void;
  /** Answers every parked fetch with the records that are there. */
  stop(): void;
}
/** Serves the fetches and offset lookups of consumers. They see up to the high watermark or the last stable offset. */
declare class ConsumerReads {
  #private;
  readonly purgatory: FetchPurgatory;
  constructor(context: ReplicationContext);
  /** Waits for `minBytes` or an error, but no longer than `maxWaitMs` or the connection lasts. Never rejects. */
  fetch(request: FetchRequest, requester: Requester): Promise<readonly FetchResult[]>;
  /** Answers a fetch at once, even if that waits for the disk. It is for the test kit, not for requests. */
  peek(request: FetchRequest): readonly FetchResult[];
  /** A lookup by time waits for the disk here, so requests take `listOffsetLater`. */
  listOffset(request: ListOffsetRequest): ListOffsetResult;
  listOffsetLater(request: ListOffsetRequest): Promise<ListOffsetResult>;
  offsetForLeaderEpoch(request: OffsetForLeaderEpochRequest): OffsetForLeaderEpochResult;
  producers(topicId: TopicId, number: number): ProducersResult;
  /** Lists the in-sync followers from which a consumer can read on at `offset`, the furthest first. */
  followersWith(topicId: TopicId, partition: number, offset: Offset): readonly BrokerId[];
}
/**
 * Waits until records are written or, with flush.messages=1, synced. There is one write or fsync per partition at a
 * time, and records that are appended meanwhile share the next. `onDurable` is called after each. `onFailure` gets
 * the error, after which the log must not be trusted.
 */
declare class Flusher {
  #private;
  constructor(options: {
    readonly onDurable: (partition: Partition, wasUnwritten: boolean) => void;
    readonly onFailure: (partition: Partition, error: ClusterError) => void;
  });
  request(partition: Partition): void;
  /** Syncs a log because `flush.ms` or `flush.messages` ask for it, whatever is being written. Nothing waits for it. */
  sync(partition: Partition): void;
}
/**
 * The leader's side of incremental fetches (after KIP-227). A session remembers what the follower asked for. A fetch
 * names only what changed at the follower, an answer only what changed here. Appends and new high watermarks queue the
 * positions of their partition, so a fetch costs O(changed partitions), and an idle pair of brokers one message per
 * `maxWaitMs`.
 *
 * A fetch is answered at the end of the turn in which there is something to say, so that all appends of a turn travel
 * together. There is one session per follower: a new one replaces the old.
 */
declare class FetchSessions {
  #private;
  constructor(context: ReplicationContext);
  get size(): number;
  /** Finds or begins the session of a fetch. Returns null if the follower has to begin a new one. */
  open(request: ReplicaFetchRequest): FetchSession | null;
  /** Stores the position that a fetch names, and queues it for the answer. */
  updatePosition(session: FetchSession, named: ReplicaFetchPartition, hosted: Partition | undefined): FollowerPosition;
  /** Holds the fetch until `read` finds enough for an answer among the queued positions, or until its deadline. */
  park(session: FetchSession, request: ReplicaFetchRequest, read: ReadPosition): Promise<ReplicaFetchResponse>;
  /** Records were appended, or the role or log start changed: parked fetches are answered at the end of this turn. */
  wake(positions: readonly FollowerPosition[]): void;
  /** Only the high watermark has moved: parked fetches are answered within `highWatermarkLingerMs`. */
  wakeSoon(positions: readonly FollowerPosition[]): void;
  /** This broker hosts the partition from now on. The partition takes the positions that waited for it. */
  onHosted(partition: Partition): void;
  /** This broker stops hosting the partition. Its followers are told, and their positions wait in case it comes back. */
  onUnhosted(partition: Partition): void;
  /** Closes the sessions of brokers that have left the cluster. */
  closeDeparted(): void;
  stop(): void;
}
/**
 * Sends the leaders' ISR changes to the controller in batches, with at most one change per partition. A change is
 * asked for again until an answer or newer metadata settles it; asking twice is safe, because the partition epoch lets
 * only the first one pass.
 */
declare class IsrChanges {
  #private;
  readonly counts: {
    isrShrinks: number;
    isrExpands: number;
    failedIsrUpdates: number;
  };
  /** `applyDecisions` is called after a partition's `LeaderState` has been given the controller's answer. */
  constructor(context: ReplicationContext, applyDecisions: (partition: Partition) => void);
  /** Queues a proposal. An earlier one for the partition is settled by now, and is replaced. */
  submit(partition: Partition, proposal: IsrProposal): void;
  /** The leader has learned the committed ISR, from an answer or from the metadata. */
  onCommitted(partition: Partition, leader: LeaderState, sizeBefore: number): void;
  /** The metadata has settled the proposal, or this broker has stopped leading the partition. */
  withdraw(partition: Partition): void;
  /** Tries again at once: the metadata has changed, so the controller may be reachable and may decide differently. */
  retryNow(): void;
  stop(): void;
}
/**
 * Runs the partitions that this broker leads. Each method passes one event to the partition's `LeaderState`, which
 * decides, and then calls `applyDecisions`, which acts: it sends ISR changes and raises the high watermark.
 */
declare class LeaderSide {
  #private;
  readonly sessions: FetchSessions;
  readonly isrChanges: IsrChanges;
  /** Partitions led here with fewer in-sync than assigned replicas. Time or a returning broker can change their ISR. */
  readonly underReplicated: Set<Partition>;
  constructor(context: ReplicationContext, consumers: FetchPurgatory, flusher: Flusher);
  /** Carries out what the `LeaderState` has decided. This is the one place where records become committed. */
  applyDecisions(partition: Partition): void;
  /** Records were appended to the log. The followers may fetch them while the leader's own disk still writes. */
  onAppend(partition: Partition, nowMs: number): void;
  /** The leader's own disk has written or synced more records. */
  onDurable(partition: Partition): void;
  lead(partition: Partition, image: PartitionImage): void;
  /** The ISR or the replicas have changed within the leader epoch. */
  onMetadata(partition: Partition, image: PartitionImage): void;
  /** Fails everything that is parked. Whether its records survive is up to the next leader. */
  resign(partition: Partition, errorCode: number): void;
  onConfigChange(partition: Partition): void;
  onBrokersChange(): void;
  /** Checks which followers have to leave or may join the ISR by now. */
  tick(partitions: Iterable<Partition>): void;
  /** The role or the log start has changed, so the parked fetches of followers and consumers are read again. */
  wakeReaders(partition: Partition): void;
  stop(): void;
}
/** Serves DeleteRecords: moves the start of the leader's log, and answers when all live followers have moved theirs. */
declare class RecordDeletions {
  #private;
  constructor(context: ReplicationContext, leaderSide: LeaderSide);
  delete(request: DeleteRecordsRequest): Promise<DeleteRecordsResult>;
}
/**
 * Appends the batches of producers and coordinators to the logs that this broker leads.
 *
 * A produce that cannot be acknowledged at once is parked in the `PartitionWaiters` of each of its partitions.
 * `LeaderSide` acknowledges it there when the high watermark (acks=all) or the leader's disk (acks=0 and 1) has reached
 * its last record, and fails it when the leadership ends.
 */
declare class Produces {
  #private;
  parkedCount: number;
  constructor(context: ReplicationContext, leaderSide: LeaderSide);
  /** Appends all batches before it returns, in their order. Only the answer waits, and it never rejects. */
  append(request: AppendRequest): Promise<readonly AppendResult[]>;
}
interface AppendedMarker extends MarkerResult {
  /** The offset is −1 if the marker was refused. With an offset and an error, the marker may still be committed. */
  readonly offset: Offset;
}
/** Appends the markers that end transactions to the logs that this broker leads. */
declare class Markers {
  #private;
  constructor(context: ReplicationContext, produces: Produces);
  /**
   * Appends the marker before it returns, and never rejects. The answer comes when the marker is below the high
   * watermark, the leadership ends, or too few replicas are in sync. There is no timeout, because a retry would only
   * append a second marker. With `leaderEpoch`, a leader in another epoch refuses the marker.
   */
  append(topicId: TopicId, partition: number, marker: TransactionMarker, leaderEpoch?: LeaderEpoch): Promise<AppendedMarker>;
}
/**
 * Serves the fetches of followers. A fetch does two things. Its offsets acknowledge the records below them, which may
 * raise high watermarks (`#count`). And it asks for the records that follow (`#read`). `FetchSessions` remembers the
 * followers' positions from one fetch to the next, and decides when a fetch is answered.
 */
declare class ReplicaFetches {
  #private;
  constructor(context: ReplicationContext, leaderSide: LeaderSide);
  /** The answer carries every error, so the promise never rejects. */
  fetch(request: ReplicaFetchRequest): Promise<ReplicaFetchResponse>;
}
interface ReplicaDelta {
  readonly changedBrokers: ReadonlySet<BrokerId>;
  readonly changedConfigs: ReadonlySet<string>;
  localChanges(brokerId: BrokerId): LocalChanges;
}
/**
 * The replicas of this broker. The metadata says which ones there are and which broker leads each. This class carries
 * that out, and wires the parts together. Requests go straight to the part that serves them: the public fields.
 *
 * The broker leads and follows nothing before the metadata has its present incarnation. A leadership from before a
 * restart belongs to a log that may have been longer, so it must not continue in the same epoch.
 */
declare class ReplicaManager {
  #private;
  readonly produces: Produces;
  readonly markers: Markers;
  readonly reads: ConsumerReads;
  readonly replicaFetches: ReplicaFetches;
  readonly recordDeletions: RecordDeletions;
  constructor(options: ReplicaManagerOptions);
  onMetadata(delta: ReplicaDelta, image: Image): void;
  partition(topicId: TopicId, partition: number): HostedPartition | undefined;
  partitions(): Iterable<HostedPartition>;
  /** Applies retention now, as the next periodic check would. */
  retain(): void;
  /** Applies retention to single records instead of whole segments. The leader deletes them on all replicas. */
  expire(topicId: TopicId, number: number, timeoutMs: number): Promise<DeleteRecordsResult>;
  /** Compacts this broker's replica at least up to `upTo`, even if by the topic's settings it is not worth it yet. */
  compact(topicId: TopicId, number: number, upTo: Offset): Promise<void>;
  describeLogDirs(): Promise<LogDirDescription>;
  /** Returns a function that removes the listener. */
  onLeadership(listener: LeadershipListener): () => void;
  status(): ReplicationStatus;
  /** Answers everything parked, stops fetching and writes the high watermarks down. The logs stay open. */
  shutdown(): Promise<void>;
}
/** What the partitions that this broker leads know of open transactions, whatever their coordinators think. */
interface OpenTransactions {
  /** The longest time since an open transaction last wrote to a partition, by the timestamps of its records. */
  readonly idleMaxMs: number;
  /** The number of partitions with a transaction that its coordinator should have ended by now. */
  readonly latePartitions: number;
}
interface VerificationOptions {
  readonly clock: Clock;
  readonly logEvent: LogEvent;
  readonly replicas: {
    partition(topicId: TopicId, partition: number): HostedPartition | undefined;
  };
  /** Asks the coordinator, wherever it is. It answers within seconds, and never rejects. */
  readonly addPartitions: (request: AddOrVerifyRequest) => Promise<AddPartitionsResponse>;
  /** Returns transaction.partition.verification.enable, which concerns transaction version 1 only. */
  readonly isEnabled: () => boolean;
  readonly producerIdExpirationMs: number;
}
interface VerificationRequest {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** This is true for transaction version 2: from Produce v12 and TxnOffsetCommit v5 on. */
  readonly addsPartitions: boolean;
  /** The client knows TRANSACTION_ABORTABLE: from Produce v11 and TxnOffsetCommit v4 on. */
  readonly knowsAbortable: boolean;
  readonly partitions: readonly PartitionToVerify[];
}
interface PartitionToVerify extends PartitionName {
  /** The header of the producer's batch. Offsets have none, because the group coordinator writes their batch. */
  readonly header?: BatchHeader;
}
/** The codes are those of a refused append. NOT_ENOUGH_REPLICAS stands for every failure that is worth a retry. */
type Verdict = {
  readonly kind: 'guarded';
  readonly guard: TransactionGuard;
} | {
  readonly kind: 'refused';
  readonly errorCode: number;
  readonly errorMessage: string;
};
declare class Verification {
  #private;
  constructor(options: VerificationOptions);
  /**
   * Returns a verdict for each partition, in their order. The result is a promise only if the coordinator has to be
   * asked, and that never rejects.
   */
  verify(request: VerificationRequest): readonly Verdict[] | Promise<readonly Verdict[]>;
  /** Produce calls this after its appends. A partition that knows the producer checks the sequences from then on. */
  onAppended({ producerId, addsPartitions, partitions }: VerificationRequest): void;
}
interface TransactionsOptions {
  readonly nodeId: BrokerId;
  readonly brokerEpoch: () => BrokerEpoch;
  readonly clock: Clock;
  readonly logEvent: LogEvent;
  readonly config: BrokerConfig;
  readonly image: () => Image;
  readonly imageWaiters: ImageWaiters;
  readonly replicas: ReplicaManager;
  readonly groups: GroupCoordinator;
  readonly producerIds: ProducerIdSource;
  readonly peers: TransactionChannel;
}
interface TransactionStatus extends TransactionCounts, OpenTransactions {
  /** The number of markers that this broker's coordinator still has to deliver. */
  readonly markersDue: number;
}
/**
 * Ties the transaction coordinator to this broker: its log is `__transaction_state`, and it coordinates what is led
 * here. Both ends of the calls between coordinators and the leaders of partitions are here too. A call to this broker
 * itself takes no link.
 */
declare class Transactions {
  #private;
  readonly coordinator: TransactionCoordinator;
  readonly verification: Verification;
  constructor(options: TransactionsOptions);
  status(): TransactionStatus;
  /**
   * Asks the id's coordinator, wherever it is, on behalf of partitions that are led here. Resolves with its error code
   * for each partition, in their order, or with COORDINATOR_NOT_AVAILABLE if it does not answer. Each request is a call
   * of its own, because an id may have to wait for its last transaction, and other ids must not wait with it.
   */
  addPartitions(request: AddOrVerifyRequest): Promise<readonly number[]>;
  /** Serves the call of a partition's leader to this broker's coordinator. */
  addOrVerify(request: AddOrVerifyRequest): Promise<AddOrVerifyResponse>;
  /** Serves the call of a coordinator to the partitions that are led here. */
  writeMarkers(request: WriteMarkersRequest): Promise<WriteMarkersResponse>;
  /** Resolves when the marker is below the high watermark or has failed. */
  appendMarker({ topicId, partition, leaderEpoch, marker }: Omit<MarkerWrite, 'id'>): Promise<MarkerResult>;
  onMetadata(image: Image): void;
  stop(): void;
}
/** The handlers of admin requests need these services. Every node has them, with and without the broker role. */
interface AdminServices {
  readonly nodeId: BrokerId;
  readonly clusterId: string;
  readonly config: Pick<BrokerConfig, 'properties' | 'requestTimeoutMs'>;
  readonly clock: Clock;
  readonly logEvent: LogEvent;
  /** The newest metadata that this node has applied. */
  image(): Image;
  readonly controller: ControllerChannel;
  readonly imageWaiters: ImageWaiters;
  readonly metrics: BrokerMetrics;
}
/** Every handler of a broker may use these services. There is one such object per broker. */
interface BrokerServices extends AdminServices {
  readonly config: BrokerConfig;
  readonly random: Random;
  /** Returns −1 until the registration is answered. */
  brokerEpoch(): BrokerEpoch;
  readonly replicas: ReplicaManager;
  readonly groups: GroupCoordinator;
  readonly transactions: Transactions;
  readonly verification: Verification;
  readonly consumerSessions: ConsumerSessions;
  readonly topicCreator: TopicAutoCreator;
  readonly producerIds: ProducerIds;
}
interface RequestHeader {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}
interface RequestOrigin {
  readonly connection: ConnectionContext;
  readonly header: RequestHeader;
}
type HandlerContext = BrokerServices & RequestOrigin;
/** The first and the last version that is served. ApiVersions advertises them. */
interface VersionRange {
  readonly min: number;
  readonly max: number;
}
/** A handler without its request type, as tables have it. `C` is the context that it needs. */
interface Handler<C = HandlerContext> {
  readonly api: Api;
  readonly versions: VersionRange;
  /** Returns null for no answer (acks 0). May throw CloseConnection. */
  readonly handle: (request: unknown, context: C) => unknown;
  readonly errorResponse: (request: never, errorCode: number, image: Image) => unknown;
}
interface AdvertisedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}
declare class Dispatcher<S extends AdminServices> {
  #private;
  constructor(services: S, handlers: readonly Handler<S & RequestOrigin>[]);
  /** ApiVersions answers with this list, which is made from the table of handlers. */
  get advertised(): readonly AdvertisedApi[];
  /**
   * `frame` is a request without its size; the result is the answer with it, or null for none. Rejects with
   * CloseConnection when the connection must be closed, with AssertionError when the node is broken.
   */
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly Uint8Array[] | null>;
}
/**
 * The broker's side of its membership: it registers, sends heartbeats, learns whether it is fenced, leaves in order.
 *
 *   starting ──registered, caught up──▶ recovery ──unfenced──▶ running
 *       └────────────────────────────────────┴───────────────────┴──▶ pendingControlledShutdown ──▶ shuttingDown
 *
 * Every step is driven by an event (an answer, a newer image), the interval only keeps the session alive: a broker serves
 * as soon as the controller can know that it may.
 */
type LifecycleState = 'notRunning' | 'starting' | 'recovery' | 'running' | 'pendingControlledShutdown' | 'shuttingDown';
interface BrokerOptions {
  readonly nodeId: BrokerId;
  readonly clusterId: string;
  readonly config: BrokerConfig;
  readonly ports: {
    readonly clock: Clock;
    readonly random: Random;
    readonly logEvent: LogEvent;
  };
  readonly logs: LogDirectory;
  readonly controller: ControllerChannel;
  readonly peers: BrokerChannel;
  /** This broker does not belong to the cluster: the node must stop. */
  readonly onFatal: (error: ClusterError) => void;
  readonly metrics?: BrokerMetrics;
  /** The number of replicas that metadata may change in one turn of the event loop. */
  readonly replicasPerTurn?: number;
}
interface BrokerStatus {
  readonly brokerId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
  readonly state: LifecycleState;
  readonly fenced: boolean;
  /** The end offset of the metadata that this broker has applied. */
  readonly metadataOffset: Offset;
  readonly replication: ReplicationStatus;
}
/**
 * The data plane of one node: takes requests of clients and peers, follows the metadata, holds its place in the
 * cluster. This class only wires the parts together, and has no rules of its own.
 */
declare class Broker implements MetadataPublisher {
  #private;
  readonly metrics: BrokerMetrics;
  readonly transactions: Transactions;
  constructor(options: BrokerOptions);
  get image(): Image;
  get brokerEpoch(): BrokerEpoch;
  /**
   * The broker epoch for the marker of a clean stop. A process that was never registered has led and followed nothing,
   * so the logs are as the process before left them. The marker then takes over what is known of that one.
   */
  get cleanStopEpoch(): BrokerEpoch;
  get state(): LifecycleState;
  get advertised(): Dispatcher<BrokerServices>['advertised'];
  /** Registers the broker and begins to send heartbeats. Metadata may come before and after. */
  start(): void;
  controllerMoved(): void;
  onMetadata(delta: Delta, image: Image): void;
  /**
   * `frame` is a request without its size; the result is the answer with it, null for none. Rejects with
   * CloseConnection when the connection must be closed.
   */
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly Uint8Array[] | null>;
  /** Serves the fetch of a follower on another broker. */
  replicaFetch(request: ReplicaFetchRequest): Promise<ReplicaFetchResponse>;
  /** Hands its leaderships over while it still serves; resolves when it may stop. */
  controlledShutdown(): Promise<void>;
  /** Stops serving and answers everything that is parked. The node closes the logs afterwards. */
  stop(): Promise<void>;
  status(): BrokerStatus;
  get groups(): GroupCoordinator;
  /** The replicas of this broker, for the program that runs it. Clients use `handle`. */
  get replicas(): ReplicaManager;
  /** The replicas change in place, so callers read them at once. */
  partitions(): Iterable<HostedPartition>;
}
interface ControllerConfig {
  readonly clusterId: string;
  /** A broker is fenced after it has been silent for this long. */
  readonly sessionTimeoutMs: number;
  readonly defaultPartitionCount: number;
  readonly defaultReplicationFactor: number;
  /** The configuration in the node's own file, which is in force where nothing is set dynamically. */
  readonly staticBrokerConfig: ReadonlyMap<string, string>;
  readonly autoLeaderRebalanceEnable: boolean;
  readonly leaderImbalanceCheckIntervalMs: number;
  readonly deleteTopicEnable: boolean;
  readonly describeQuorum: () => ControllerRequests['describeQuorum']['response'];
  /** Changes the voters of the quorum. Returns the end of the appended entry, or the reason for a refusal. */
  readonly changeVoters: (change: VoterChange) => {
    readonly endOffset: Offset;
  } | VoterRefusal;
}
/** The fields are named after Kafka's `kafka.controller:type=KafkaController` metrics. */
interface ControllerMetrics {
  /** This is 1 on the active controller. On other nodes all these metrics are 0. */
  readonly activeControllerCount: number;
  /** Unfenced brokers, those in controlled shutdown included. */
  readonly activeBrokerCount: number;
  readonly fencedBrokerCount: number;
  readonly globalTopicCount: number;
  readonly globalPartitionCount: number;
  readonly offlinePartitionsCount: number;
  /** Partitions that their first replica does not lead. */
  readonly preferredReplicaImbalanceCount: number;
  readonly topicsToDeleteCount: number;
  readonly replicasToDeleteCount: number;
  readonly replicasIneligibleToDeleteCount: number;
  readonly pendingAnswerCount: number;
}
/** The quorum's log, seen from its leader. */
interface MetadataLog {
  /** Appends one entry, all or nothing. Returns null if this node does not lead. */
  append(records: readonly MetadataRecord[]): {
    readonly offset: Offset;
    readonly endOffset: Offset;
  } | null;
  readonly nextOffset: Offset;
}
type Kind = keyof ControllerRequests;
type RequestOf<K extends Kind> = ControllerRequests[K]['request'];
type ResponseOf<K extends Kind> = ControllerRequests[K]['response'];
/**
 * The controller is active on the node that leads the quorum. It takes every request through the same steps:
 *
 * 1. A function in another file decides on the view, and returns records and a response.
 * 2. The controller replays the records into the view and appends them to the quorum's log. Steps 1 and 2 are
 *    synchronous, so the next request already sees their result.
 * 3. The response is parked until the quorum has committed the records.
 *
 * A controller that loses the leadership drops its view and fails the parked responses; it undoes nothing. Its successor
 * starts from the committed metadata, which holds all work in progress, such as reassignments and deletions.
 */
declare class Controller {
  #private;
  constructor(options: {
    readonly clock: Clock;
    readonly random: Random;
    readonly log: MetadataLog;
    readonly config: ControllerConfig;
    readonly logEvent: LogEvent;
  });
  get isActive(): boolean;
  get metrics(): ControllerMetrics;
  /** This node leads the quorum in `epoch`, and `image` has everything that was committed before. */
  activate(epoch: QuorumEpoch, image: Image): void;
  /** Ends the term. The next leader of the quorum may commit or drop the entries that are still pending. */
  resign(): void;
  stop(): void;
  /** Entries were committed and applied. */
  committed(image: Image): void;
  /**
   * Resolves when everything that the request wrote, or that its response is based on, is committed. Rejects with
   * ClusterError NOT_CONTROLLER if this node is not active, and with RPC_UNAVAILABLE if it stops being active
   * meanwhile: then the outcome is unknown. Throws AssertionError if a decision does not fit the metadata: nothing was
   * written, and the node must stop.
   */
  request<K extends Kind>(kind: K, request: RequestOf<K>): Promise<ResponseOf<K>>;
  /**
   * The node's streams broke, and a new connection was refused or not answered. If the node is an unfenced broker, it
   * is fenced at once.
   */
  peerGone(nodeId: NodeId): void;
  peerReachable(nodeId: NodeId): void;
}
/** This file has the fixed bounds and paces of the quorum. Those that follow from settings are where they are used. */
/** Bounds that a simulation lowers, so that its runs reach them. */
declare const defaultLimits: {
  /**
   * A fetch response carries this much payload, or one entry if that one is larger: at 100 MB/s between nodes a
   * response occupies a link for 10 ms, far below any timeout.
   */
  fetchResponseBytesMax: number;
  /** A chunk is half a fetch response, so it never delays a vote on the same link for longer than entries do. */
  snapshotChunkBytesMax: number;
  /**
   * A leader keeps track of this many replicas, at about 200 bytes each, which is less than 1 MB. The observer that has
   * been silent for the longest time makes room for a new one.
   */
  replicasMax: number;
  /**
   * The listener gets this much payload of committed entries in one turn of the event loop, or one entry if that one is
   * larger: some 600 records of the metadata, which take it about 10 ms.
   */
  committedBytesPerTurn: number;
};
type Limits = Readonly<typeof defaultLimits>;
/**
 * An entry of the quorum's log. The quorum writes `voters` and `leaderChange` for itself, and never looks into `data`.
 */
interface Entry {
  readonly epoch: QuorumEpoch;
  readonly kind: 'data' | 'leaderChange' | 'voters';
  readonly payload: Uint8Array;
}
interface VoterSet {
  readonly voters: readonly Voter[];
  /**
   * Voters that were taken out because their disk is lost; each may come back by itself. A voter that an operator has
   * removed is not among them.
   */
  readonly lost: readonly Voter[];
}
interface SnapshotId {
  /** The snapshot holds the state after all entries below this offset. */
  readonly endOffset: Offset;
  /** Epoch of the last entry that the snapshot covers. */
  readonly epoch: QuorumEpoch;
}
/**
 * These messages are KRaft's dialect of Raft: followers and observers fetch from the leader (KIP-595, KIP-630, KIP-853,
 * KIP-996, KIP-1166).
 */
type Message = {
  readonly kind: 'voteRequest';
  readonly epoch: QuorumEpoch;
  readonly preVote: boolean;
  readonly candidateDirectoryId: Uuid | null;
  readonly lastEpoch: QuorumEpoch;
  readonly endOffset: Offset;
} | {
  readonly kind: 'voteResponse';
  readonly epoch: QuorumEpoch;
  readonly preVote: boolean;
  readonly granted: boolean;
  readonly leaderId: NodeId | null;
  /** The voter's disk. The vote does not count if the log names another disk for this voter. */
  readonly voterDirectoryId: Uuid | null;
} | {
  readonly kind: 'beginQuorumEpoch';
  readonly epoch: QuorumEpoch;
} | {
  readonly kind: 'endQuorumEpoch';
  readonly epoch: QuorumEpoch;
  readonly preferredSuccessors: readonly NodeId[];
} | {
  readonly kind: 'fetchRequest';
  /** The id grows with each request of a follower; an answer to an older one is ignored. */
  readonly fetchId: number;
  readonly epoch: QuorumEpoch;
  readonly replicaDirectoryId: Uuid | null;
  /** The follower's durable end offset: everything below is acknowledged. */
  readonly fetchOffset: Offset;
  readonly lastFetchedEpoch: QuorumEpoch;
  /** The follower's own high watermark. The leader answers at once if it knows a higher one (KIP-1166). */
  readonly highWatermark: Offset;
} | {
  readonly kind: 'fetchResponse';
  readonly fetchId: number;
  readonly epoch: QuorumEpoch;
  /** The leader of `epoch` as far as the sender knows: the sender itself, unless `outcome` is `notLeader`. */
  readonly leaderId: NodeId | null;
  /** With `notLeader` this is the leader's address, for a node that knows only a few addresses of the cluster. */
  readonly leaderAddress: HostPort | null;
  readonly outcome: 'entries' | 'diverging' | 'snapshot' | 'notLeader';
  readonly highWatermark: Offset;
  readonly logStartOffset: Offset;
  /** Offset of the first entry, which is the request's `fetchOffset`. */
  readonly baseOffset: Offset;
  readonly entries: readonly Entry[];
  /**
   * With `diverging` this is the leader's latest epoch up to the follower's last one, and where it ends. With
   * `snapshot` it is the snapshot to fetch instead of entries.
   */
  readonly hint: SnapshotId | null;
} | {
  readonly kind: 'fetchSnapshotRequest';
  readonly fetchId: number;
  readonly epoch: QuorumEpoch;
  readonly snapshotId: SnapshotId;
  readonly position: number;
} | {
  readonly kind: 'fetchSnapshotResponse';
  readonly fetchId: number;
  readonly epoch: QuorumEpoch;
  readonly leaderId: NodeId | null;
  /** False if the node has replaced this snapshot by a newer one, or does not lead. */
  readonly found: boolean;
  readonly snapshotId: SnapshotId;
  readonly position: number;
  readonly sizeBytes: number;
  readonly chunk: Uint8Array;
};
/** A voter must not forget this. It is durable before any response that relies on it leaves the node. */
interface DurableVote {
  readonly epoch: QuorumEpoch;
  readonly votedFor: NodeId | null;
  /** True once this node led `epoch`: a restarted leader never leads again in the same epoch. */
  readonly led: boolean;
}
interface Snapshot {
  readonly id: SnapshotId;
  /** Encoded voter set as of the snapshot. */
  readonly voters: Uint8Array;
  /** The state machine's own bytes. */
  readonly state: Uint8Array;
}
interface DurableState {
  readonly vote: DurableVote;
  readonly snapshot: Snapshot | null;
  /** Offset of the first entry: the end of the snapshot, or 0 without one. */
  readonly logStartOffset: Offset;
  readonly entries: readonly Entry[];
}
/** One atomic, durable write. Each part may be absent; those that are present happen together or not at all. */
interface QuorumWrite {
  readonly vote?: DurableVote;
  /** The entries at and above this offset are removed before `append`. */
  readonly truncateTo?: Offset;
  readonly append?: {
    readonly baseOffset: Offset;
    readonly entries: readonly Entry[];
  };
  /**
   * Replaces the snapshot and removes the entries below its end. With `truncateTo` at its end it replaces the whole
   * log.
   */
  readonly snapshot?: Snapshot;
}
/** The store is LevelDB in production and a simulated disk in simulations. Both pass `quorumStoreSuite`. */
interface QuorumStore {
  /** Calls `done` when the write survives a loss of power, in the order of the writes. A failed write is fatal. */
  write(write: QuorumWrite, done: () => void): void;
}
/** The network may lose, delay, repeat and reorder messages. */
interface RaftNetwork {
  send(to: NodeId, message: Message): void;
}
/** The state machine above the quorum. It gets committed entries only, each once and in order. */
interface RaftListener {
  /** `entries` are of kind `data`; `endOffset` is the offset after the last committed entry of any kind. */
  committed(entries: readonly CommittedEntry[], endOffset: Offset): void;
  /** The snapshot replaces all state; the next entries begin at `id.endOffset`. */
  snapshotLoaded(snapshot: Snapshot): void;
  /** This node leads `epoch` and has committed and applied everything before its first entry. */
  leading(epoch: QuorumEpoch): void;
  /**
   * This node has stopped leading `epoch`. Its proposals that are not committed yet may be committed later or be lost.
   */
  resigned(epoch: QuorumEpoch): void;
  leaderChanged(epoch: QuorumEpoch, leaderId: NodeId | null): void;
  /** The log names other voters, committed or not. Their addresses tell how to reach the new ones. */
  votersChanged?(voters: readonly Voter[]): void;
}
interface CommittedEntry {
  readonly offset: Offset;
  readonly epoch: QuorumEpoch;
  readonly payload: Uint8Array;
}
interface RaftConfig {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
  readonly electionTimeoutMs: number;
  readonly fetchTimeoutMs: number;
  readonly electionBackoffMaxMs: number;
  /** Voters to write as entry 0 of an empty log; the same on every voter. Empty on a node that only observes. */
  readonly bootstrapVoters: readonly {
    readonly nodeId: NodeId;
    readonly host: string;
    readonly port: number;
    /** Without this id, the first directory that the voter shows counts as its own. */
    readonly directoryId?: Uuid;
  }[];
  /** Nodes that an observer with an empty log asks for the leader. */
  readonly bootstrapNodeIds: readonly NodeId[];
}
type Input = {
  readonly kind: 'start';
} | {
  readonly kind: 'message';
  readonly from: NodeId;
  readonly message: Message;
} | {
  readonly kind: 'propose';
  readonly payloads: readonly Uint8Array[];
} | {
  readonly kind: 'changeVoters';
  readonly change: VoterChange;
} |
/** The write of this id, and every earlier one, survives power loss. */
{
  readonly kind: 'persisted';
  readonly writeId: number;
} | {
  readonly kind: 'peerGone';
  readonly nodeId: NodeId;
} | {
  readonly kind: 'peerReachable';
  readonly nodeId: NodeId;
} | {
  readonly kind: 'saveSnapshot';
  readonly state: Uint8Array;
  readonly endOffset: Offset;
} | {
  readonly kind: 'resign';
} | {
  readonly kind: 'deadline';
};
interface Envelope {
  readonly to: NodeId;
  readonly message: Message;
}
/** The listener gets these notices in order. */
type Notice = {
  readonly kind: 'committed';
  readonly entries: readonly CommittedEntry[];
  readonly endOffset: Offset;
} | {
  readonly kind: 'snapshotLoaded';
  readonly snapshot: Snapshot;
} | {
  readonly kind: 'leading';
  readonly epoch: QuorumEpoch;
} | {
  readonly kind: 'resigned';
  readonly epoch: QuorumEpoch;
} | {
  readonly kind: 'leaderChanged';
  readonly epoch: QuorumEpoch;
  readonly leaderId: NodeId | null;
};
/** The driver must carry out these effects after one step. */
interface Effects {
  /** Messages that may leave at once. */
  readonly send: readonly Envelope[];
  readonly write: {
    readonly id: number;
    readonly content: QuorumWrite;
  } | null;
  /** Messages that may leave only when `write` and every earlier write are durable. */
  readonly sendAfterWrite: readonly Envelope[];
  readonly notices: readonly Notice[];
}
/** Collects the effects of one step. All durable changes of a step become one write. */
declare class Outbox {
  #private;
  send(to: NodeId, message: Message): void;
  sendAfterWrite(to: NodeId, message: Message): void;
  notice(notice: Notice): void;
  persistVote(vote: DurableVote): void;
  append(offset: Offset, entry: Entry): void;
  truncate(offset: Offset): void;
  saveSnapshot(snapshot: Snapshot): void;
  /** Returns the effects of the step and empties the outbox. `write` is null if nothing durable has changed. */
  take(writeId: number): Effects;
}
/**
 * The log's entries after the snapshot, in memory. Knows where each epoch starts, which is all that divergence needs.
 *
 * Invariant: epochs never decrease along the log; `startOffset` is the snapshot's end, or 0.
 */
declare class LogView {
  #private;
  constructor(snapshot: SnapshotId | null, entries: readonly Entry[]);
  get startOffset(): Offset;
  get endOffset(): Offset;
  get lastEpoch(): QuorumEpoch;
  append(entry: Entry): void;
  /** Removes the entries at and above `offset`. */
  truncate(offset: Offset): void;
  /** Removes the entries below a snapshot's end, which lies in the log. */
  dropPrefix(snapshot: SnapshotId): void;
  /** Forgets all entries. The log goes on after a snapshot that came from the leader. */
  restartAfter(snapshot: SnapshotId): void;
  entryAt(offset: Offset): Entry;
  /** Epoch of the last entry below `endOffset`. */
  epochBefore(endOffset: Offset): QuorumEpoch;
  /**
   * Finds where the entries of the largest known epoch up to `epoch` end. Returns null if `epoch` is older than all
   * epochs that this log knows: then only a snapshot can tell.
   */
  endOffsetForEpoch(epoch: QuorumEpoch): SnapshotId | null;
  /**
   * The leader finds where a follower's log, which ends at `fetchOffset` with an entry of `lastFetchedEpoch`,
   * leaves this one. Returns null if it is a prefix of this one, or too old to tell.
   */
  divergenceOf(fetchOffset: Offset, lastFetchedEpoch: QuorumEpoch): SnapshotId | null;
  /** A follower finds the end of what this log can share with the leader's, which leaves it at `divergence`. */
  sharedEnd(divergence: SnapshotId): Offset;
  slice(from: Offset, to: Offset): readonly Entry[];
  /** Reads the entries from `from` below `to`, at most `bytesMax` of them but at least one if there is one. */
  read(from: Offset, to: Offset, bytesMax: number): readonly Entry[];
}
/**
 * What a node is in its epoch. Each variant carries only what that role may know; times are monotonic milliseconds.
 *
 * ```
 *              stands            majority              majority
 * unattached ─────────▶ prospective ────────▶ candidate ────────▶ leader ──▶ resigned
 *     ▲  │                ▲    │                  │                              │
 *     │  └──▶ follower ───┘    └──▶ follower      └──▶ prospective (lost)        │
 *     └────────────────── any higher epoch ◀─────────────────────────────────────┘
 * ```
 * Observers are only ever unattached or followers.
 */
type Role = Unattached | Follower | Prospective | Candidate | Leader | Resigned;
/** The node knows no leader that it could follow, and is not asking for votes. */
interface Unattached {
  readonly kind: 'unattached';
  /** When a voter stands for election; Infinity for an observer. */
  standsAtMs: number;
  /** When an observer next asks who leads; Infinity for a voter, whose pre-vote asks the same. */
  asksAtMs: number;
  /** How often the observer has asked. The count selects the next node to ask and lengthens the pause. */
  asked: number;
}
interface Follower {
  readonly kind: 'follower';
  readonly leaderId: NodeId;
  /** The leader has answered a fetch in this epoch: it is alive and known to lead. */
  hasFetched: boolean;
  /**
   * After this much silence the leader counts as lost. The time is a little random, so that followers do not stand
   * together.
   */
  readonly patienceMs: number;
  timesOutAtMs: number;
  fetchesAtMs: number;
  /** Id of the fetch whose response is awaited. */
  fetchId: number;
  download: SnapshotDownload | null;
}
/** The node asks for pre-votes, so that it disturbs others with a higher epoch only if it can win (KIP-996). */
interface Prospective {
  readonly kind: 'prospective';
  /** The leader of this epoch, if the node knows one. It may still be alive. */
  readonly leaderId: NodeId | null;
  readonly granted: Set<NodeId>;
  readonly refused: Set<NodeId>;
  roundEndsAtMs: number;
}
interface Candidate {
  readonly kind: 'candidate';
  readonly granted: Set<NodeId>;
  readonly refused: Set<NodeId>;
  roundEndsAtMs: number;
}
interface Leader {
  readonly kind: 'leader';
  readonly epoch: QuorumEpoch;
  readonly epochStartOffset: Offset;
  /** True once an entry of this epoch is committed and the `leading` notice is queued for the listener. */
  announced: boolean;
  /** The progress of the other voters and of the observers. The leader itself is not in this map. */
  readonly replicas: Map<NodeId, ReplicaProgress>;
  /** Fetches that wait for new entries or commits: at most one per replica, in the order of their deadlines. */
  readonly parked: Map<NodeId, ParkedFetch>;
  /** When the leader next checks that a majority still fetches from it. */
  checksQuorumAtMs: number;
  /** When the leader next announces its epoch to voters that do not fetch. */
  remindsVotersAtMs: number;
}
/** The node led this epoch and gave up: it is stopping, was removed as a voter, or lost touch with the majority. */
interface Resigned {
  readonly kind: 'resigned';
  standsAtMs: number;
}
interface ReplicaProgress {
  readonly nodeId: NodeId;
  /** The id of the replica's data directory, which changes when its disk is replaced; null while it is unknown. */
  readonly directoryId: Uuid | null;
  /** The replica has all entries below this offset on disk, as its fetches say. It starts at 0 and never decreases. */
  endOffset: Offset;
  lastFetchMs: number;
  lastCaughtUpMs: number;
  /**
   * The end that the replica could reach at its last fetch, which came at `lastProgressMs`. When the replica reaches
   * that end, it counts as caught up at that time.
   */
  leaderEndOffsetAtLastFetch: Offset;
  lastProgressMs: number;
  /** When the replica began to fetch the snapshot; null while it fetches entries. */
  downloadingSinceMs: number | null;
  /** The replica has fetched in this epoch, so it knows the leader. */
  hasFetched: boolean;
}
interface ParkedFetch {
  readonly fetchId: number;
  readonly fetchOffset: Offset;
  readonly deadlineMs: number;
}
interface SnapshotDownload {
  readonly id: SnapshotId;
  readonly chunks: Uint8Array[];
  position: number;
}
/**
 * The voters, as the log names them: a `voters` entry takes effect when it is appended, and loses it when it is
 * truncated (KIP-853). A voter is a node id with a directory id; while its directory id is unknown, any directory
 * matches.
 */
declare class VoterHistory {
  #private;
  constructor(base: VoterSet);
  get current(): readonly Voter[];
  get currentSet(): VoterSet;
  /** The set that the last change replaced. */
  get formerSet(): VoterSet;
  /** The offset of the latest `voters` entry, or −1 if the voters have not changed since the snapshot. */
  get lastChangeOffset(): Offset;
  /** The set that was in force after the last entry below `endOffset`. */
  asOf(endOffset: Offset): VoterSet;
  append(offset: Offset, set: VoterSet): void;
  truncate(offset: Offset): void;
  dropPrefix(endOffset: Offset): void;
  restart(base: VoterSet): void;
  /** `directoryId` is null if the caller does not know it; then any directory matches. */
  has(nodeId: NodeId, directoryId: Uuid | null): boolean;
  /** Answers like `has`, but for the set before the last change. */
  had(nodeId: NodeId, directoryId: Uuid | null): boolean;
}
/**
 * The state of a node of the quorum, and the few ways to change it. Every durable change goes through here, and so do
 * the assertions that stay on in production: a node votes once per epoch (R2 in docs/invariants.md), a leader never
 * truncates (R4), and the high watermark never goes back and nothing below it is truncated (R9).
 */
declare class Quorum {
  #private;
  readonly config: RaftConfig;
  readonly random: Random;
  readonly limits: Limits;
  readonly out: Outbox;
  readonly log: LogView;
  readonly voters: VoterHistory;
  /** Peers whose link is known to be broken. The node does not wait for them, as it would for a peer that is only silent. */
  readonly unreachable: Set<NodeId>;
  /** Peers whose link is known to be up. A node that knows nothing else of the cluster asks them who leads. */
  readonly linked: Set<NodeId>;
  /** The monotonic time of the current step. */
  nowMs: number;
  role: Role;
  /** The latest epoch that this node knows. Invariant: log.lastEpoch <= epoch, and it never decreases. */
  epoch: QuorumEpoch;
  /** This node's vote in `epoch`. Once it is set, it stays until the epoch changes. */
  votedFor: NodeId | null;
  /** This node leads or has led `epoch`, perhaps before a restart. */
  led: boolean;
  /** The leader of `epoch`, once this node knows it. An epoch never has another. */
  leaderOfEpoch: NodeId | null;
  snapshot: Snapshot | null;
  /**
   * The entries below this offset are committed. It is not stored: after a restart it begins at the end of the snapshot.
   * Invariant: log.startOffset <= highWatermark <= log.endOffset.
   */
  highWatermark: Offset;
  /** All entries below this offset survive a loss of power here. Invariant: durableEndOffset <= log.endOffset. */
  durableEndOffset: Offset;
  /** Election rounds lost since this node last heard a leader. */
  losses: number;
  /** A clean stop is under way, so this node never stands again. */
  leaving: boolean;
  constructor(options: {
    readonly config: RaftConfig;
    readonly durable: DurableState;
    readonly random: Random;
    readonly limits: Limits;
  });
  get nodeId(): NodeId;
  get isVoter(): boolean;
  /**
   * True for a voter, and for a voter that was removed as long as the removal is not committed: its log may be the
   * longest of all, and then no other node can be elected (Raft §4.2.2). Such a node does not count its own vote.
   */
  get mayStand(): boolean;
  get peers(): readonly NodeId[];
  get majority(): number;
  get leaderId(): NodeId | null;
  /** The leader that this node names to others: one that it has no reason to think gone. */
  get vouchedLeaderId(): NodeId | null;
  /** Sends a message as soon as its epoch is durable, which is usually at once. */
  send(to: NodeId, message: Message): void;
  /** Sends a message after all writes so far, because it promises that a vote or entries are durable. */
  sendWhenDurable(to: NodeId, message: Message): void;
  setEpoch(epoch: QuorumEpoch): void;
  voteFor(nodeId: NodeId): void;
  /** Notes that this node leads the epoch, so that it never leads it again after a restart. */
  markLed(): void;
  /** A node that stops leading answers all waiting fetches, so that the followers learn it at once. */
  become(role: Role): void;
  notLeader(fetchId: number): Message;
  append(entry: Entry): void;
  truncate(offset: Offset): void;
  /** Everything below `endOffset` must be committed and applied. */
  saveSnapshot(state: Uint8Array, endOffset: Offset): void;
  /** Takes a leader's snapshot in place of the whole log. */
  installSnapshot(snapshot: Snapshot): void;
  setHighWatermark(offset: Offset): void;
  nextFetchId(): number;
  /** Draws the pause after a lost round, which grows with each loss. */
  backoffMs(): number;
  /** How long a round lasts, and how long an unattached voter waits. Random, so that voters do not stand together. */
  electionTimeoutMs(): number;
  /** Notes that this write and all earlier ones are durable. An id that was reported before changes nothing. */
  notePersisted(writeId: number): void;
  /** True if `epoch` is on disk. A candidate's vote for itself is in the same write. */
  get epochIsDurable(): boolean;
  takeEffects(): Effects;
}
/**
 * The quorum as a pure core: `step` takes one input and returns all that is to be done. It sees no clock, disk or
 * network. This file only dispatches; the rules are in `election.ts`, `replication.ts`, `following.ts`, `membership.ts`
 * and `snapshot.ts`.
 *
 * The words are those of KRaft, Kafka's dialect of Raft. An epoch is Raft's term, and the high watermark is the offset
 * after the last committed entry. Voters elect the leader and count for a majority, while observers only copy the log. A
 * voter "stands" when it asks for votes. The leader never pushes entries: followers fetch them, and the offset of a fetch
 * acknowledges all entries below it.
 */
declare class Raft {
  #private;
  constructor(options: {
    readonly config: RaftConfig;
    readonly durable: DurableState;
    readonly random: Random;
    readonly limits?: Limits;
  });
  /** True if this node takes proposals: it leads, and an entry of its epoch is committed. */
  get leads(): boolean;
  /** Returns why this change of the voters cannot begin now, or null if it can. */
  refusalOf(change: VoterChange, nowMs: number): VoterRefusal | null;
  /** Callers may read the state, but only `step` may change it. */
  get state(): Quorum;
  step(input: Input, nowMs: number): Effects;
  /** When the next `step` is due at the latest, in monotonic time; Infinity if nothing is due without an input. */
  get deadlineMs(): number;
  describe(): string;
}
interface RaftDriverOptions {
  readonly config: RaftConfig;
  readonly durable: DurableState;
  readonly clock: Clock;
  readonly random: Random;
  readonly network: RaftNetwork;
  readonly store: QuorumStore;
  readonly listener: RaftListener;
  readonly logEvent?: LogEvent;
  /** Simulations lower the limits, so that their runs reach them. */
  readonly limits?: Limits;
}
interface Proposal {
  readonly epoch: QuorumEpoch;
  readonly baseOffset: Offset;
  /** The proposal is committed once the high watermark has reached this offset while this node still leads `epoch`. */
  readonly endOffset: Offset;
}
interface RaftStatus {
  readonly epoch: QuorumEpoch;
  readonly leaderId: NodeId | null;
  readonly role: Role['kind'];
  readonly highWatermark: Offset;
  readonly logEndOffset: Offset;
  readonly logStartOffset: Offset;
  readonly snapshot: SnapshotId | null;
  readonly voters: readonly Voter[];
  /** The leader lists all replicas, itself included, and other nodes list none. Times are monotonic. */
  readonly replicas: readonly ReplicaStatus[];
}
interface ReplicaStatus {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid | null;
  readonly isVoter: boolean;
  readonly endOffset: Offset;
  /** False until the replica has fetched from this leader; its end offset and its times are guesses until then. */
  readonly hasFetched: boolean;
  readonly lastFetchMs: number;
  readonly lastCaughtUpMs: number;
}
/**
 * The only impure part of the quorum: it turns effects into calls of the ports, and their completions into inputs.
 *
 * The ports and the listener may call the driver back while it calls them. A step is over before any of its effects is
 * performed, and notices wait in a queue, so the listener gets each notice once and in order.
 */
declare class RaftDriver {
  #private;
  constructor(options: RaftDriverOptions);
  start(): void;
  receive(from: NodeId, message: Message): void;
  peerGone(nodeId: NodeId): void;
  peerReachable(nodeId: NodeId): void;
  /** Returns null if this node does not lead, or if no entry of its epoch is committed yet. */
  propose(payloads: readonly Uint8Array[]): Proposal | null;
  /** Adds or removes one voter. The change is committed like any proposal; after a refusal nothing has changed. */
  changeVoters(change: VoterChange): Proposal | VoterRefusal;
  /**
   * `state` is the listener's state after everything below `endOffset`. It is ignored if the present snapshot is newer.
   */
  saveSnapshot(state: Uint8Array, endOffset: Offset): void;
  /** Hands leadership over before a stop. Resolves when another node leads, or after the election timeout. */
  resign(): Promise<void>;
  /** Stops as `kill -9` would: the driver calls neither a port nor the listener afterwards. */
  stop(): void;
  get status(): RaftStatus;
  /** Tests and tools may read the core, but must not change its state. */
  get core(): Raft;
  describe(): string;
}
/** The id and address of another node. */
interface PeerAddress extends HostPort {
  readonly nodeId: NodeId;
}
/** The receiver of events from links to other nodes. */
interface PeerReceiver {
  frame(from: NodeId, frame: Uint8Array): void;
  /** The node's last stream broke, and a dial was refused or unanswered within 200 ms (docs/decisions.md, 15). */
  gone(nodeId: NodeId): void;
  /** A link came up where there was none, or to a new incarnation. Requests that had no answer yet are lost. */
  reachable(nodeId: NodeId): void;
}
/** Ordered, at-most-once byte frames between nodes; over gRPC streams in production, simulated in the simulator. */
interface PeerLinks {
  /**
   * Sends a frame, whose pieces must stay unchanged from then on. Returns false if there is no link at the moment: the
   * frame is dropped, and the peer is dialled.
   */
  send(to: NodeId, frame: readonly Uint8Array[]): boolean;
  learn(peer: PeerAddress): void;
  /** Addresses of nodes that are not known yet. They are dialled as long as there is no link at all. */
  seek?(servers: readonly HostPort[]): void;
  /** Returns null if the address of the node is unknown. */
  addressOf?(nodeId: NodeId): HostPort | null;
  start(receiver: PeerReceiver): void;
}
/** The identity and the addresses of a node. They are settled before the node runs, with the ports that were bound. */
interface NodeConfig {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly directoryId: Uuid;
  readonly roles: {
    readonly broker: boolean;
    readonly controller: boolean;
  };
  /** The voters that the quorum begins with, the same on every voter. A node with a log takes the voters from there. */
  readonly voters: readonly PeerAddress[];
  readonly bootstrapServers?: readonly HostPort[];
  readonly endpoints: readonly Endpoint[];
  /** Clients on the listener of this name are answered by the controller's endpoint instead of the broker. */
  readonly controllerListenerName?: string;
  readonly nodeHost: string;
  readonly nodePort: number;
  readonly logDirectory: string;
  /** The settings as given. A key that is missing here has its default. */
  readonly properties: ReadonlyMap<string, string>;
}
/** The configuration and ports of a node. */
interface ClusterNodeOptions {
  readonly config: NodeConfig;
  readonly clock: Clock;
  readonly random: Random;
  /** The disk of the partition logs; never used without the broker role. */
  readonly disk: Disk;
  /** What the quorum store held when it was opened. */
  readonly durable: DurableState;
  readonly store: QuorumStore;
  readonly links: PeerLinks;
  readonly logEvent: LogEvent;
  /** Reports that the node has halted for a broken invariant or a refused membership. The process should end. */
  readonly onFatal?: (error: unknown) => void;
  /** Receives the node's metrics, beside those of its host. */
  readonly metrics?: MetricsRegistry;
  /** Replicas that new metadata may change in one turn of the event loop. Simulations set less, as they have few. */
  readonly replicasPerTurn?: number;
  /** This is passed to the log directory as `warmBytes` of LogDirectoryOptions. */
  readonly warmLogBytes?: number;
  /** This is passed to the log directory too. */
  readonly indexBytesMax?: number;
  readonly birthsPerTurn?: number;
  /** Segment files that may be open at a time. */
  readonly openFileCountMax?: number;
}
/** What a node reports on /status, for the CLI and for tests. Ids are −1 where there is none. */
interface NodeStatus {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly roles: readonly ('broker' | 'controller')[];
  /** The active controller, as far as this node knows. */
  readonly controllerId: NodeId;
  /** End of the metadata applied here. */
  readonly metadataOffset: Offset;
  /** Age of the oldest change that the disk has not finished; 0 if there is none. */
  readonly diskWaitMs: number;
  readonly quorum: {
    readonly epoch: number;
    readonly leaderId: NodeId;
    readonly role: string;
    readonly highWatermark: Offset;
    readonly logStartOffset: Offset;
    readonly logEndOffset: Offset;
    readonly voters: readonly NodeId[];
  };
  readonly broker: {
    readonly state: BrokerStateName;
    readonly epoch: number;
    readonly fenced: boolean;
    readonly replication: ReplicationStatus;
  } | null;
  readonly brokers: readonly {
    readonly id: BrokerId;
    readonly epoch: number;
    readonly fenced: boolean;
    readonly inControlledShutdown: boolean;
    readonly rack: string | null;
    readonly endpoints: readonly string[];
  }[];
  readonly partitions: readonly PartitionStatus[];
}
/** The state of a partition on one node. */
interface PartitionStatus {
  readonly topic: string;
  readonly topicId: TopicId;
  readonly partition: number;
  readonly leader: BrokerId;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly BrokerId[];
  readonly isr: readonly BrokerId[];
  /** Eligible leader replicas: they are not in sync, but have every committed record (KIP-966). */
  readonly elr: readonly BrokerId[];
  /** Replicas that had every committed record, and may have lost what they wrote last. */
  readonly lastKnownElr: readonly BrokerId[];
  /** The leader may lack records. If there is no leader, the last complete replica came back with an empty disk. */
  readonly recovering: boolean;
  /** The replica on this node; null where there is none. */
  readonly local: {
    readonly role: HostedPartition['role'];
    readonly isrState: HostedPartition['isrState'];
    /** With fewer replicas in sync, the leader refuses records with `acks=all`. */
    readonly minInSyncReplicas: number;
    readonly highWatermark: Offset;
    readonly lastStableOffset: Offset;
    readonly logStartOffset: Offset;
    readonly logEndOffset: Offset;
    readonly sizeBytes: number;
  } | null;
}
/** Kafka's names of a broker's states. */
type BrokerStateName = 'NOT_RUNNING' | 'STARTING' | 'RECOVERY' | 'RUNNING' | 'PENDING_CONTROLLED_SHUTDOWN' | 'SHUTTING_DOWN';
/**
 * One node: quorum, controller and broker, wired over the ports. It has no sockets and no rules. Production and the
 * simulator build this same class.
 *
 *   links ──▶ raft ──committed──▶ loader ──▶ broker ──▶ logs
 *     │        ▲                    └──────▶ controller
 *     └──▶ rpc ┴── requests ──▶ controller (if active) · broker (replica fetch, transactions)
 */
declare class ClusterNode {
  #private;
  readonly raft: RaftDriver;
  readonly controller: Controller | null;
  readonly broker: Broker | null;
  /** Metrics of the quorum, the controller and the node's sockets; the broker has its own. */
  readonly metrics: MetricsRegistry;
  constructor(options: ClusterNodeOptions);
  get image(): Image;
  /** The way to the active controller, for requests that do not come from a client. */
  get controllerChannel(): ControllerChannel;
  /** Resolves as soon as the metadata that this node has applied fulfil the condition; never after a halt. */
  whenImage(fulfils: (image: Image) => boolean): Promise<void>;
  start(): void;
  /** Handles a client's request, without its size field. An async function would keep the frame until the response. */
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly Uint8Array[] | null>;
  /**
   * Hands over its leaderships, closes its logs cleanly and leaves the quorum. It takes requests until the hand-over is
   * done. Without `handOver` it only closes: if all nodes stop at once, none can take over.
   */
  shutdown({ handOver }?: {
    readonly handOver?: boolean;
  }): Promise<void>;
  /** Resolves when the disk has done all changes. The last ones of a halted node may still be under way. */
  diskSettled(): Promise<void>;
  /** Drops everything, as kill -9 does: nothing runs, is sent or is written afterwards. */
  halt(): void;
  status(): NodeStatus;
}
/** The reason why a partition has no leader. */
type LeaderlessState =
/** The cluster has no active controller. */
'noController' |
/** A replica that has all committed records is up, and leads in a moment. */
'electing' |
/** All replicas that have all committed records are down. The first one that is back leads. */
'waitsForWhole' |
/** Every replica that had all committed records may have lost some. They are compared when all are back. */
'waitsForAll' |
/** No replica leads before an operator has chosen one. */
'needsChoice';
/** The description of a partition without a leader. */
interface LeaderlessAccount {
  readonly topic: string;
  readonly partition: number;
  readonly state: LeaderlessState;
  readonly why: string;
  /** This is null while no replica is up that could be chosen. */
  readonly choice: {
    /** What is kept, and what is lost. */
    readonly means: string;
    readonly command: string;
  } | null;
}
/** One direction between two nodes that delivers nothing. */
interface Cut {
  readonly from: NodeId;
  readonly to: NodeId;
}
/** Kafka's keys with their values, which may be strings, numbers or booleans. */
type ConfigValues = Readonly<Record<string, string | number | boolean>>;
/** The options of `startCluster`, each with a default. */
interface StartClusterOptions {
  /** Number of nodes, each broker and controller; 3 by default. */
  readonly nodes?: number;
  /** With true, the default, nothing is written to a disk, and everything is gone after `stop`. */
  readonly inMemory?: boolean;
  /** Where the data are with `inMemory: false`. Each node has a directory of its own in it. */
  readonly directory?: string;
  /** Ports for clients, one per node; by default any free ones. */
  readonly ports?: readonly number[];
  /** Kafka's broker keys, for every node. */
  readonly config?: ConfigValues;
  readonly logLevel?: LogLevel | 'silent';
}
/** The options of `createTopic`. */
interface NewTopicOptions {
  readonly name: string;
  /** The default is the cluster's `num.partitions`, which is 1 if it is not configured. */
  readonly partitions?: number;
  /** The default is 3, or the number of nodes if that is less. */
  readonly replicationFactor?: number;
  /** Kafka's topic keys, such as `retention.ms`. */
  readonly configs?: ConfigValues;
}
/** One direction to cut: what `from` sends does not arrive at `to`. */
interface OneWayCut {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
}
/**
 * What `failNext` does to requests: answer with an `error`, lose the response `after` they were carried out, delay it
 * by `delayMs`, or several of these.
 */
interface FailNextOptions {
  /** The name of the api, e.g. `produce`, or its key. */
  readonly api: ApiName | number;
  /** Kafka's error, e.g. `NOT_LEADER_OR_FOLLOWER`, or its number. The request is carried out only with `after`. */
  readonly error?: ErrorName | number;
  /** The request is carried out, and the connection closes without a response. With `error`, that is the response. */
  readonly after?: 'stored';
  /** The response comes that much later, by the cluster's clock. */
  readonly delayMs?: number;
  /** How many requests fail; 1 by default. */
  readonly times?: number;
  /** Only requests to this node fail. */
  readonly nodeId?: NodeId;
  /** Fails only this topic. The rest of a request is carried out. */
  readonly topic?: string;
}
/** A `failNext` that is under way. */
interface Failure {
  readonly left: number;
  /** Resolves when the last of its requests has been answered; rejects if it is cancelled before. */
  readonly happened: Promise<void>;
  /** Ends the failure: no further request fails. */
  cancel(): void;
}
type MemberState = 'running' | 'paused' | 'stopped' | 'killed';
/** A transaction that is not over, as its coordinator knows it, in `explain()`. */
interface TransactionAccount {
  readonly transactionalId: string;
  /** This is `Ongoing`, or `PrepareCommit` or `PrepareAbort` while the markers are written. */
  readonly state: string;
  readonly coordinator: NodeId;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** When the transaction began, by the cluster's clock. */
  readonly startedMs: number;
  readonly timeoutMs: number;
  /** The partitions of the transaction that do not have its marker yet. */
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
  }[];
}
/** A transaction that has records and no marker in a partition, in `explain()`. */
interface OpenTransactionAccount {
  /** This is null if no running coordinator knows the transaction: its coordinator is down, or it hangs. */
  readonly transactionalId: string | null;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly firstOffset: Offset;
}
/** The state of a cluster, for assertions; as a string, for people. Ids are −1 where there is none. */
interface ClusterAccount {
  readonly clusterId: string;
  readonly controller: NodeId | null;
  readonly nodes: readonly NodeAccount[];
  /** These are the partitions as the node with the newest metadata knows them. */
  readonly partitions: readonly PartitionAccount[];
  /** These transactions have begun and are not over, as the running coordinators know them. */
  readonly transactions: readonly TransactionAccount[];
  readonly cuts: readonly Cut[];
  /** Requests that `failNext` will still fail. */
  readonly failing: readonly FailingAccount[];
  /** The wall clock is this far ahead of the machine's. A negative value means that it is behind. */
  readonly clockAheadMs: number;
  toString(): string;
}
/** One node in `explain()`: its state, its address and what it says of itself. */
interface NodeAccount {
  readonly nodeId: NodeId;
  readonly state: MemberState;
  readonly address: string;
  /** This many connections of clients are open. */
  readonly clients: number;
  /** This is null while the node is down. A paused node shows the state in which it was paused. */
  readonly status: NodeStatus | null;
}
/** One partition in `explain()`: its leader, its epoch, and how far each replica is. */
interface PartitionAccount {
  readonly topic: string;
  readonly partition: number;
  readonly leader: NodeId;
  readonly leaderEpoch: number;
  readonly replicas: readonly NodeId[];
  readonly isr: readonly NodeId[];
  /** The leader's high watermark; null while no leader runs. */
  readonly highWatermark: Offset | null;
  /** Consumers with read_committed get only the records below this offset; null while no leader runs. */
  readonly lastStableOffset: Offset | null;
  /** The first of these holds the last stable offset back. */
  readonly openTransactions: readonly OpenTransactionAccount[];
  /** The log end offset of every replica that runs. */
  readonly logEndOffsets: readonly {
    readonly nodeId: NodeId;
    readonly logEndOffset: Offset;
  }[];
  /** Nodes that believe they lead this partition. There may be several during a network partition. */
  readonly leading: readonly NodeId[];
  /** Why the partition has no leader, and what can be done; null if it has one. */
  readonly leaderless: LeaderlessAccount | null;
}
/** Requests that `failNext` will still fail, in `explain()`. */
interface FailingAccount {
  readonly api: string;
  /** Kafka's name of the error, and what else happens to the request. */
  readonly error: string;
  readonly left: number;
  readonly nodeId: NodeId | null;
  readonly topic: string | null;
}
/** A running cluster for tests: it can be used, made to fail, and examined. */
declare class Cluster implements AsyncDisposable {
  #private;
  constructor(options: StartClusterOptions);
  get nodeIds(): readonly NodeId[];
  get clusterId(): string;
  /** The client id of the cluster's own clients, whose requests `failNext` lets pass. */
  protected get ownClientId(): string;
  /** Client addresses of all nodes, dead ones included, as kafkajs and others want them: `['127.0.0.1:9092', …]`. */
  get brokers(): string[];
  /** The same addresses in one string, as Kafka's own tools want them. */
  get bootstrapServers(): string;
  /** Opens the ports of all nodes before it starts them, since each node must know all ports. */
  start(): Promise<void>;
  /** Returns the running node. Throws if it is down or does not exist. */
  node(nodeId: NodeId): ClusterNode;
  /** Kills a node as `kill -9` does: it says and flushes nothing, and the others notice their broken connections. */
  kill(nodeId: NodeId): Promise<void>;
  /**
   * Starts a killed or stopped node again, on the same ports and with what its disk kept. A running node is stopped in
   * order first. Resolves when the cluster has taken the node back. A node with a cut link may not get there, so the
   * wait ends when it runs.
   */
  restart(nodeId: NodeId): Promise<void>;
  /**
   * Adds a node: a broker like the others, and an observer of the quorum. It is given the addresses of `contacts` and
   * finds the rest by itself. Resolves with its id when it serves.
   */
  addNode(contacts?: readonly NodeId[]): Promise<NodeId>;
  /** Makes a node a voter of the quorum (KIP-853). Resolves when that is committed. */
  addVoter(nodeId: NodeId): Promise<void>;
  /** Takes a voter out of the quorum, dead or alive; a running one goes on as an observer. */
  removeVoter(nodeId: NodeId): Promise<void>;
  /** Pauses a node as SIGSTOP does: its sockets stay open and silent, and its timers do not fire. Time goes on. */
  pause(nodeId: NodeId): void;
  /** Resumes a node as SIGCONT does: it goes on where it was, with everything that was sent to it meanwhile. */
  resume(nodeId: NodeId): void;
  /** Stops a node as SIGTERM does: it hands over its leaderships and leaves. Without an id, stops the whole cluster. */
  stop(nodeId?: NodeId): Promise<void>;
  /**
   * Makes the cluster as new for the next test. It heals links, resumes paused nodes, starts those that are down,
   * undoes `failNext`, `clock.jump` and changed settings, aborts open transactions, and removes all topics and groups.
   * If nothing was broken it takes a few milliseconds.
   */
  reset(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
  /**
   * Cuts the links between nodes of different groups, or between a single group and all other nodes. What is sent there
   * is lost silently. Clients reach every node as before. Earlier cuts stay until `heal`.
   */
  partition(...groups: readonly (readonly NodeId[])[]): void;
  /** Cuts one direction: what `from` sends does not arrive at `to`. The other direction still works. */
  partitionOneWay(cut: OneWayCut): void;
  /** Makes every link work again. Nodes repeat lost requests at once. */
  heal(): void;
  /**
   * Answers the next requests of an api with an error, and does not carry them out. The response is the one that Kafka
   * would give, with an error per topic and partition if the api has it there. With `after: 'stored'` the requests are
   * carried out and their responses are lost. With `delayMs` the responses come late.
   */
  failNext(options: FailNextOptions): Failure;
  /**
   * The time of all nodes. It moves in small steps, between which the nodes exchange messages. So the sessions of
   * silent nodes expire, and those of the others do not.
   */
  readonly clock: {
    advance: (byMs: number) => Promise<void>;
    /**
     * Sets the date of all nodes, forward or back by any distance. Retention sees it at once. Sessions and timeouts do
     * not, since they measure elapsed time: use `advance` for them. Producers keep their own date, and as with Kafka,
     * records that are an hour ahead of the cluster's date are refused.
     */
    jump: (to: Date | number) => Promise<void>;
    nowMs: () => number;
  };
  /**
   * Returns the leader of a partition, as the most up-to-date node knows it. Null if there is none, or if it is down.
   */
  leaderOf(topic: string, partition: number): NodeId | null;
  /** Returns the active controller, or null. If several nodes claim the role, the newest epoch wins. */
  controller(): NodeId | null;
  /**
   * Describes the cluster: which nodes lead, are down, paused or cut off, which replicas are in sync, and which
   * transactions are open. The result is an object for tests, and a text for people.
   */
  explain(): ClusterAccount;
  /** Creates a topic. Resolves when every node that is connected to the controller knows it. */
  createTopic(options: NewTopicOptions): Promise<void>;
  /** Deletes a topic. Resolves when every node that is connected to the controller has forgotten it. */
  deleteTopic(name: string): Promise<void>;
  /**
   * Compacts every replica of a topic now, its newest records included. Resolves when consumers read only the last
   * value of each key in it.
   */
  compact(topic: string): Promise<void>;
  /** Removes every single record that `retention.ms` and `retention.bytes` do not keep, by the cluster's clock. */
  expire(topic: string): Promise<void>;
  /** Returns all topics but Kafka's internal ones, in order. */
  topicNames(): string[];
  /** Returns all groups that have members or committed offsets, in order. */
  groupIds(): string[];
  /**
   * Returns the node that coordinates a group, or would do so. Null while it is down, and before the first group
   * exists.
   */
  coordinatorOf(group: string): NodeId | null;
  /** Returns how many members the group's coordinator reports. */
  membersOf(group: string): number;
  /**
   * Returns how many records the group has not committed yet, in one topic or in all that it reads. `Infinity` while
   * that is unknown: the group's coordinator or a leader is down, the topic does not exist, or the group has neither
   * offsets nor subscriptions yet.
   */
  lagOf(group: string, topic?: string): number;
  /** Removes a group with its offsets. Its members are removed first. */
  deleteGroup(group: string): Promise<void>;
}
export { PeerLinks as C, PeerAddress as S, BrokerStateName as _, PartitionAccount as a, ClusterNodeOptions as b, Failure as c, NewTopicOptions as d, OneWayCut as f, ClusterNode as g, LeaderlessState as h, NodeAccount as i, FailNextOptions as l, LeaderlessAccount as m, ClusterAccount as n, OpenTransactionAccount as o, StartClusterOptions as p, FailingAccount as r, TransactionAccount as s, Cluster as t, ConfigValues as u, NodeStatus as v, PeerReceiver as w, NodeConfig as x, PartitionStatus as y };