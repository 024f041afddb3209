import type {
  BrokerEpoch,
  BrokerId,
  LeaderEpoch,
  NodeId,
  Offset,
  PartitionEpoch,
  TopicId,
  Uuid,
} from '@trimaran/common'
import {
  bool,
  type Field,
  int,
  intLists,
  ints,
  list,
  message,
  nullable,
  text,
  texts,
  enumField,
} from './message-fields.ts'
import type { Fields, MessageOf } from './message-fields.ts'
import { errorCodes } from '@trimaran/protocol'
import { type ChangeOrigin, asker } from '../records/change-origin.ts'
import { outcome } from './call-outcome.ts'
import { logDirState, topicPartitions } from '../log-dir-state.ts'
import { alterMirrors } from './mirror-requests.ts'
import type { SharedSettings } from '../records/records.ts'
import { securityCalls } from './security-requests.ts'
import { tierCalls } from './tier-requests.ts'

export type { CallOutcome } from './call-outcome.ts'
export type SecurityCall = keyof typeof securityCalls
export type TierCall = keyof typeof tierCalls
export type InitialSecurity = ControllerRequests['recordInitialSecurity']['request']

const partitionOutcome = { ...outcome, topic: text(3), partition: int(4) }
const resourceTypes = ['topic', 'broker', 'group'] as const
const voter = {
  /** The cluster id is not checked if it is null. */
  clusterId: nullable(text(1)),
  nodeId: int<NodeId>(2),
  directoryId: text<Uuid>(3),
}

const mutationQuotaClient = {
  user: text(1),
  clientId: text(2),
  /** If true, mutations over the quota are rejected instead of only throttled. */
  isStrict: bool(3),
}
export type MutationQuotaClient = MessageOf<typeof mutationQuotaClient>
/** The client whose `controller_mutation_rate` a request counts against; null if it has none. */
const client = nullable(message(20, mutationQuotaClient))
const throttleTimeMs = int(20)

const diskReport = {
  state: enumField(1, ['low', 'full', 'slow']),
  usableBytes: nullable(int(2)),
  totalBytes: nullable(int(3)),
  /** How long a pending write to a slow disk has waited. */
  waitMs: nullable(int(4)),
  /** Null for a broker with one log directory. */
  logDirectory: nullable(text(5)),
}
export type DiskReport = MessageOf<typeof diskReport>

const diskStall = {
  /** The age of the oldest pending I/O operation. */
  waitMs: int(1),
  isHung: bool(2),
}
export type DiskStall = MessageOf<typeof diskStall>

/** Qualifies the `reason`: the replica lags because the leader cannot reach it. */
const unreachableFlag: { readonly isUnreachable?: Field<boolean> } = { isUnreachable: bool(4) }

/** A broker's `SharedSettings`. Null from releases before 0.8.0. */
const sharedSettings: { readonly settings?: Field<SharedSettings | null> } = {
  settings: nullable(list(40, { key: text(1), value: text(2) })),
}

/**
 * A broker creates an internal topic, whose replication factor and `min.insync.replicas` the
 * controller chooses. Those in the request are for a controller before 0.8.0.
 */
const internalFlag: { readonly isInternal?: Field<boolean> } = { isInternal: bool(6) }

const isrShrinkReason = {
  /** These values also appear in events. `damaged` means that the log is corrupt. */
  reason: enumField(1, ['lagging', 'lostLog', 'diskFull', 'damaged']),
  /** The time since the replica was last caught up, and its lag in records. Null if unknown. */
  lagMs: nullable(int(2)),
  lagRecords: nullable(int(3)),
  ...unreachableFlag,
}
export type IsrShrinkReason = MessageOf<typeof isrShrinkReason>

const replicaReport = {
  topicId: text<TopicId>(1),
  partition: int(2),
  /** The partition's leader epoch in the metadata that the broker has. */
  leaderEpoch: int<LeaderEpoch>(3),
  /** The leader epoch of the last record, or −1 if there is none. */
  latestEpoch: int<LeaderEpoch>(4),
  logEndOffset: int<Offset>(5),
  /** True if the log is corrupt, so its original end offset is unknown. */
  isCorrupt: bool(6),
  /** All records below this offset are deleted. */
  logStartOffset: int<Offset>(7),
  /** The broker knows that the records below this offset are committed. */
  highWatermark: int<Offset>(8),
  /** The log's end offset before it lost records, or 0 if no loss is known. */
  previousEndOffset: int<Offset>(9),
  /** The offsets that a corrupt log is missing below `logEndOffset`. Null if unknown. */
  gaps: nullable(
    message(10, {
      /** The log is intact below this offset. */
      firstOffset: int<Offset>(1),
      offsetCount: int(2),
      /**
       * True if the replica may continue without the missing offsets only after an unclean
       * election.
       */
      needsUncleanElection: bool(3),
    }),
  ),
  /** The start offsets of the log's last few leader epochs, oldest first. */
  epochStarts: list(11, { epoch: int<LeaderEpoch>(1), startOffset: int<Offset>(2) }),
  /** The log is empty and has lost nothing. False if that is unknown. */
  isKnownEmpty: bool(12),
  /**
   * True if fsynced records are missing, which a power loss cannot explain: files were removed or
   * replaced. Never null: release 0.7.0 needs an explicit false.
   */
  hasLostSyncedRecords: nullable(bool(13)),
  /** A corrupt leader has found that no in-sync replica has an intact copy of some records. */
  hasNoIntactCopy: bool(14),
}
export type ReplicaReport = MessageOf<typeof replicaReport>

const quorumReplica = {
  nodeId: int<NodeId>(1),
  directoryId: text<Uuid>(2),
  host: text(3),
  port: int(4),
  logEndOffset: int<Offset>(5),
  /** Unix milliseconds, or −1 if the replica has never fetched. */
  lastFetchTimestampMs: int(6),
  lastCaughtUpTimestampMs: int(7),
  /**
   * The newest metadata format that the replica supports; 0 if it has not reported one, or if the
   * controller supports only format 1.
   */
  formatVersion: int(20),
}

export type QuorumReplica = MessageOf<typeof quorumReplica>

const schemaIdCheckpoint = {
  endOffset: int(1),
  idCount: int(2),
  highestId: int(3),
  missingCount: int(4),
  revision: int(5),
}

export interface ControllerCall {
  /**
   * The call's ID on the wire. 14, 19 to 21 and 40 to 43 are taken by broker-to-broker calls (see
   * transport/src/rpc/envelope.ts).
   */
  readonly number: number
  readonly request: Fields
  readonly response: Fields
  /**
   * Errors that count as success on a retry, because they mean that the first attempt succeeded and
   * its response was lost.
   */
  readonly successOnRetryErrors?: readonly number[]
}

/**
 * The requests that brokers send to the active controller, independent of Kafka API versions and
 * transport. The controller responds once the records are committed. Per-item errors are returned
 * in the items. The field `asker` is the client that requested a change.
 */
export const controllerCalls = {
  registerBroker: {
    number: 2,
    request: {
      brokerId: int<BrokerId>(1),
      clusterId: text(2),
      incarnationId: text<Uuid>(3),
      endpoints: list(4, {
        listener: text(1),
        host: text(2),
        port: int(3),
        securityProtocol: enumField(4, ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']),
      }),
      nodeHost: text(5),
      nodePort: int(6),
      rack: nullable(text(7)),
      /** The ID of the broker's first log directory, which identifies the node's data. */
      logDirs: texts<Uuid>(8),
      /**
       * The epoch of the broker's previous incarnation if it cannot have lost any writes; otherwise
       * −1.
       */
      previousBrokerEpoch: int<BrokerEpoch>(9),
      /**
       * Set if the previous incarnation lost records only in these partitions.
       * `previousBrokerEpoch` is then −1.
       */
      losses: nullable(
        message(20, {
          brokerEpoch: int<BrokerEpoch>(1),
          /** The topic ID is null if the partition is known only from a checkpoint. */
          partitions: list(2, {
            topic: text(1),
            topicId: nullable(text<TopicId>(2)),
            partition: int(3),
          }),
        }),
      ),
      /** Null from a release that supports only one log directory. */
      logDirState: nullable(message(21, logDirState)),
      /** The replicas in log directories that are listed in `replaced.log.dir.ids`. */
      replicasOnReplacedDisks: list(22, topicPartitions),
      /** The topic of the broker's schema registry. Empty if it serves none. */
      schemasTopic: text(23),
      /** The static `log.cleanup.policy` does not compact. */
      hasUncompactedDefault: bool(30),
      ...sharedSettings,
    },
    response: { ...outcome, brokerEpoch: int<BrokerEpoch>(3) },
  },
  heartbeat: {
    number: 3,
    request: {
      brokerId: int<BrokerId>(1),
      brokerEpoch: int<BrokerEpoch>(2),
      /** End of the metadata that the broker has applied. */
      metadataOffset: int<Offset>(3),
      wantFence: bool(4),
      wantShutDown: bool(5),
      /** For the cluster's event journal. Null while the disk is healthy. */
      disk: nullable(message(20, diskReport)),
      diskStall: nullable(message(30, diskStall)),
      /** Null once the controller has confirmed this version. */
      logDirState: nullable(message(31, logDirState)),
      /** The open replicas that are corrupt or unreadable, and await repair. Null if none are. */
      damagedReplicas: nullable(list(32, topicPartitions)),
      /**
       * Only a broker of 0.7.0 sends this. With `wantShutDown`, it has the led partitions in which
       * followers lack acks=1 records.
       */
      handoverReports: nullable(
        list(33, { topicId: text<TopicId>(1), partition: int(2), followers: ints<BrokerId>(4) }),
      ),
      ...sharedSettings,
    },
    response: {
      ...outcome,
      isCaughtUp: bool(3),
      isFenced: bool(4),
      shouldShutDown: bool(5),
      /**
       * True if the broker may send heartbeats less often, because the controller uses fast failure
       * detection and Kafka's default session timeout.
       */
      allowsLongHeartbeatInterval: bool(6),
      /**
       * Set if the broker's disk is hung. Until the broker has applied the metadata up to this
       * offset, it may have missed a failover of its partitions.
       */
      requiredMetadataOffset: nullable(int<Offset>(30)),
      /** The version of the broker's `logDirState` in the metadata, or 0 if there is none. */
      logDirStateVersion: int(31),
    },
  },
  alterPartition: {
    number: 4,
    request: {
      brokerId: int<BrokerId>(1),
      brokerEpoch: int<BrokerEpoch>(2),
      partitions: list(3, {
        topicId: text<TopicId>(1),
        partition: int(2),
        leaderEpoch: int<LeaderEpoch>(3),
        partitionEpoch: int<PartitionEpoch>(4),
        /**
         * The members, each with the broker epoch that the leader saw in its fetches; −1 if unknown
         * (KIP-903).
         */
        newIsr: list(5, { brokerId: int<BrokerId>(1), brokerEpoch: int<BrokerEpoch>(2) }),
        recovering: bool(6),
        /**
         * For the cluster's event journal: why the first member missing from `newIsr` is being
         * removed.
         */
        shrinkReason: nullable(message(20, isrShrinkReason)),
        /**
         * The next leader, if the current one is leaving the ISR. Null lets the controller choose.
         */
        successor: nullable(int<BrokerId>(25)),
        /** Replaces the partition's incomplete replicas. A controller of 0.7.0 ignores it. */
        incomplete: nullable(message(26, { replicas: ints<BrokerId>(1) })),
      }),
    },
    response: {
      ...outcome,
      partitions: list(3, {
        topicId: text<TopicId>(1),
        partition: int(2),
        errorCode: int(3),
        leader: int<BrokerId>(4),
        leaderEpoch: int<LeaderEpoch>(5),
        isr: ints<BrokerId>(6),
        partitionEpoch: int<PartitionEpoch>(7),
      }),
    },
  },
  /** Acknowledges that the broker has deleted its replicas of removed topics. */
  replicasDeleted: {
    number: 5,
    request: {
      brokerId: int<BrokerId>(1),
      brokerEpoch: int<BrokerEpoch>(2),
      topicIds: texts<TopicId>(3),
    },
    response: outcome,
  },
  allocateProducerIds: {
    number: 6,
    request: { brokerId: int<BrokerId>(1), brokerEpoch: int<BrokerEpoch>(2) },
    response: { ...outcome, firstProducerId: int(3), count: int(4) },
  },
  createTopics: {
    number: 7,
    request: {
      validateOnly: bool(1),
      topics: list(2, {
        name: text(1),
        /** −1 selects the cluster's default. */
        partitionCount: int(2),
        replicationFactor: int(3),
        assignments: list(4, { partition: int(1), brokerIds: ints<BrokerId>(2) }),
        configs: list(5, { name: text(1), value: nullable(text(2)) }),
        ...internalFlag,
      }),
      client,
      asker,
    },
    response: {
      topics: list(1, {
        ...outcome,
        name: text(3),
        topicId: text<TopicId>(4),
        partitionCount: int(5),
        replicationFactor: int(6),
      }),
      throttleTimeMs,
    },
  },
  deleteTopics: {
    number: 8,
    /** Each topic has its name or its id, never both. */
    request: {
      topics: list(1, { name: nullable(text(1)), topicId: nullable(text<TopicId>(2)) }),
      client,
      asker,
    },
    response: {
      topics: list(1, { ...outcome, name: nullable(text(3)), topicId: text<TopicId>(4) }),
      throttleTimeMs,
    },
    successOnRetryErrors: [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, errorCodes.UNKNOWN_TOPIC_ID],
  },
  createPartitions: {
    number: 9,
    request: {
      validateOnly: bool(1),
      topics: list(2, {
        name: text(1),
        /** The new total partition count. */
        count: int(2),
        /** Replicas of the new partitions; null if the controller is to place them. */
        assignments: nullable(intLists<BrokerId>(3)),
      }),
      client,
      asker,
    },
    response: { topics: list(1, { ...outcome, name: text(3) }), throttleTimeMs },
  },
  alterConfigs: {
    number: 10,
    request: {
      validateOnly: bool(1),
      resources: list(2, {
        resourceType: enumField(1, resourceTypes),
        resourceName: text(2),
        changes: list(3, {
          name: text(1),
          operation: enumField(2, ['set', 'delete', 'append', 'subtract']),
          value: nullable(text(3)),
        }),
      }),
      asker,
    },
    response: {
      resources: list(1, {
        ...outcome,
        resourceType: enumField(3, resourceTypes),
        resourceName: text(4),
      }),
    },
  },
  electLeaders: {
    number: 11,
    request: {
      kind: enumField(1, ['preferred', 'unclean']),
      /** Null means all partitions that need an election. */
      partitions: nullable(list(2, { topic: text(1), partition: int(2) })),
      asker,
    },
    response: { ...outcome, partitions: list(3, partitionOutcome) },
  },
  unregisterBroker: {
    number: 12,
    request: { brokerId: int<BrokerId>(1), asker },
    response: outcome,
    successOnRetryErrors: [errorCodes.BROKER_ID_NOT_REGISTERED],
  },
  unregisterController: {
    number: 70,
    request: { controllerId: int<NodeId>(1) },
    response: outcome,
    successOnRetryErrors: [errorCodes.CONTROLLER_ID_NOT_REGISTERED],
  },
  describeQuorum: {
    number: 13,
    /** With `isLocal`, any node responds with its own view. 0.7.0 also uses fields 2 and 8. */
    request: { isLocal: bool(1) },
    response: {
      ...outcome,
      leaderId: int<NodeId>(3),
      leaderEpoch: int(4),
      highWatermark: int<Offset>(5),
      voters: list(6, quorumReplica),
      observers: list(7, quorumReplica),
    },
  },
  alterPartitionReassignments: {
    number: 15,
    request: {
      /** If false, a target that changes the replication factor is rejected. */
      allowReplicationFactorChange: bool(1),
      partitions: list(2, {
        topic: text(1),
        partition: int(2),
        /** The target, in order of preference. Null cancels the reassignment in progress. */
        replicas: nullable(ints<BrokerId>(3)),
      }),
      asker,
    },
    response: { ...outcome, partitions: list(3, partitionOutcome) },
  },
  /**
   * Responds once the new voter set is committed or, without `waitsForCommit`, as soon as it is
   * appended.
   */
  addRaftVoter: {
    number: 16,
    request: {
      ...voter,
      /** Where the other voters reach the node. */
      host: text(4),
      port: int(5),
      waitsForCommit: bool(6),
      asker,
    },
    response: outcome,
    successOnRetryErrors: [errorCodes.DUPLICATE_VOTER],
  },
  /** A leader that removes itself from the quorum may resign before it responds. */
  removeRaftVoter: {
    number: 17,
    request: { ...voter, asker },
    response: outcome,
    successOnRetryErrors: [errorCodes.VOTER_NOT_FOUND],
  },
  /**
   * Reports the state of a broker's replicas of offline partitions. If no replica is known to have
   * every committed record, the controller compares these reports to find the best one.
   */
  reportReplicas: {
    number: 18,
    request: {
      brokerId: int<BrokerId>(1),
      brokerEpoch: int<BrokerEpoch>(2),
      partitions: list(3, replicaReport),
    },
    response: {
      ...outcome,
      /** An `ElectionBlocker` for each reported partition that stays without a leader. */
      blockers: list(3, {
        topicId: text<TopicId>(1),
        partition: int(2),
        reason: text(3),
        nodes: ints<BrokerId>(4),
      }),
    },
  },
  /** Applied atomically. Controllers that support only format 1 do not have this call. */
  updateFeatures: {
    number: 38,
    request: {
      validateOnly: bool(1),
      updates: list(2, { name: text(1), level: int(2), allowsDowngrade: bool(3) }),
      /** An UpdateSchemaIds request, instead of `updates`. */
      schemaIds: nullable(
        message(3, {
          highestId: int(1),
          importedId: int(2),
          allocates: bool(3),
          checkpoints: list(4, schemaIdCheckpoint),
          hasLoadedBackups: bool(5),
        }),
      ),
      /** If not 0, requests this metadata format instead of `updates`. */
      formatVersion: int(4),
      asker,
    },
    response: {
      ...outcome,
      schemaIds: nullable(
        message(3, { floor: int(1), lostIdMax: int(2), checkpoints: list(3, schemaIdCheckpoint) }),
      ),
    },
  },
  alterMirrors,
  ...securityCalls,
  ...tierCalls,
} satisfies Record<string, ControllerCall>

type Calls = typeof controllerCalls
/** Makes the change origin optional, for callers that do not act on behalf of a client. */
type WithOptionalOrigin<R> = 'asker' extends keyof R
  ? Omit<R, 'asker'> & { readonly asker?: ChangeOrigin | null }
  : R
export type ControllerRequests = {
  [K in keyof Calls]: {
    request: WithOptionalOrigin<MessageOf<Calls[K]['request']>>
    response: MessageOf<Calls[K]['response']>
  }
}
