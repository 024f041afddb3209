/**
 * The types and helpers that the controller's request handlers share. A handler reads a `Cluster`
 * and returns a `Decision`: metadata records and a response, like Kafka's ControllerResult.
 */
import type {
  BrokerId,
  NodeId,
  Offset,
  Random,
  TopicId,
  VoterChange,
  VoterChangeError,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import {
  type ControllerRequests,
  type DiskStall,
  effectiveTopicConfig,
  explicitSetting,
  type Image,
  type InitialSecurity,
  isBrokerActive,
  type MetadataRecord,
  type CallOutcome,
  type PartitionImage,
  type TopicConfig,
  type TopicPartitions,
  withSharedSettings,
} from '@trimaran/metadata'
import type { ClusterIndex, PartitionRef } from './cluster-index.ts'
import type { DeclinedLeaderships } from './partitions/declined-leaderships.ts'
import type { LeaderBalancer } from './partitions/leader-balancer.ts'
import type { ReplicaReports } from './partitions/replica-reports.ts'

export interface ControllerConfig {
  readonly clusterId: string
  /** A broker is fenced after this long without a heartbeat. */
  readonly sessionTimeoutMs: number
  /** True if the failure detector reports unresponsive peers well before their sessions expire. */
  readonly detectsUnresponsiveNodes?: boolean
  /** The node's static configuration, which applies where there is no dynamic override. */
  readonly staticBrokerConfig: ReadonlyMap<string, string>
  /** This node's own value. See also `isDisabledByAnyNode`. */
  readonly autoLeaderRebalanceEnable: boolean
  /** `leader.failover.balance.enable`. The default is true. */
  readonly balancesFailovers?: boolean
  readonly leaderImbalanceCheckIntervalMs: number
  /** This node's own value. See also `isDisabledByAnyNode`. */
  readonly deleteTopicEnable: boolean
  /** The users and ACLs to bootstrap a new cluster with. */
  readonly initialSecurity?: InitialSecurity | undefined
  /**
   * True if the metadata was rebuilt by `trimaran quorum recover`, and so may have lost entries.
   */
  readonly isRecovered?: () => boolean
  /** `remote.log.format.upgrade.enable` */
  readonly upgradesTierFormat?: boolean
  readonly describeQuorum: () => ControllerRequests['describeQuorum']['response']
  /**
   * The newest metadata format that each voter and observer supports; null if it has not fetched
   * yet.
   */
  readonly formatVersions: () => ReadonlyMap<NodeId, number | null>
  /**
   * Changes the quorum's voter set. Returns the end offset of the appended entry, or why the change
   * was rejected.
   */
  readonly changeVoters: (change: VoterChange) => { readonly endOffset: Offset } | VoterChangeError
  /** Removes an observer from the quorum leader's replicas. */
  readonly forgetObserver?: (nodeId: NodeId) => void
  /** True if the node was a voter before the latest voter change. */
  readonly wasVoter?: (nodeId: NodeId) => boolean
}

export type Command = {
  [K in keyof ControllerRequests]: {
    readonly kind: K
    readonly request: ControllerRequests[K]['request']
  }
}[keyof ControllerRequests]

/**
 * The read-only state that the controller's request handlers use. They change it only by returning
 * records.
 */
export interface Cluster {
  /** The metadata with everything that the controller has appended, committed or not. */
  readonly image: Image
  readonly index: ClusterIndex
  readonly declinedLeaderships: DeclinedLeaderships
  /** Counts the leader changes of this decision, so a `Cluster` serves only one. */
  readonly leaderBalancer: LeaderBalancer
  readonly config: ControllerConfig
  /** True in the term of the cluster's first controller. */
  readonly isBootstrapping: boolean
  readonly random: Random
  readonly wallMs: () => number
  /** Offset of the decision's entry, which is the broker epoch of a registration. */
  readonly nextOffset: Offset
  readonly replicaReports: ReplicaReports
  /**
   * True if the broker is disconnected, unresponsive or its session has expired. It is fenced or
   * about to be.
   */
  readonly isUnreachable: (brokerId: BrokerId) => boolean
  /**
   * True if the broker's current incarnation has contacted this controller. Until it has, the
   * broker may be dead although the metadata lists it as active.
   */
  readonly hasContacted: (brokerId: BrokerId) => boolean
  /**
   * True while the broker is being removed from its ISRs. It stays active in the metadata until the
   * last step.
   */
  readonly isBeingRemovedFromIsrs: (brokerId: BrokerId) => boolean
  /** True if the broker runs 0.7.0, which skips followers without recording them as incomplete. */
  readonly isPreviousRelease: (brokerId: BrokerId) => boolean
  /** The pending I/O that the broker reported in its last heartbeat. */
  readonly diskStallOf: (brokerId: BrokerId) => DiskStall | null
  /** True if the broker's last heartbeat reported that its only log directory is full. */
  readonly hasFullDisk: (brokerId: BrokerId) => boolean
  /** The corrupt and unreadable replicas that the broker reported in its last heartbeat. */
  readonly damagedReplicasOf: (brokerId: BrokerId) => TopicPartitions | undefined
}

/**
 * The part of a change that is written in one event loop iteration. Most changes have only one
 * step.
 */
export interface ChangeStep {
  /**
   * The records of `userOperations` (controller.ts) form one atomic log entry. Other changes may be
   * split across entries, so the metadata must be valid after each of their records.
   */
  readonly records: readonly MetadataRecord[]
  readonly unfinished?: UnfinishedChange
}

/** The records to write for a request, and the response to give once they are committed. */
export interface Decision<R> extends ChangeStep {
  readonly response: R
  /**
   * The response is delayed until the log is committed up to this offset (0 for no delay). The
   * default is everything that the controller has written.
   */
  readonly requiredCommitOffset?: Offset
}

/**
 * The remaining work when fencing or unfencing a broker affects too many partitions for one step.
 * It holds no records, because each step is computed from the then-current metadata.
 */
export type UnfinishedChange =
  | {
      readonly kind: 'fence' | 'shutdown'
      readonly brokerId: BrokerId
      readonly brokerEpoch: number
    }
  | {
      readonly kind: 'elect'
      /** The partitions that need an election, grouped by step. */
      readonly remainingSteps: readonly (readonly PartitionRef[])[]
    }

/**
 * Maximum records per entry, and therefore per user operation, as in Kafka. An entry is replicated,
 * held in memory and applied as a unit: 10,000 records of about 100 bytes are 1 MB.
 */
export const recordsPerOperationMax = 10_000

/**
 * Records per entry for changes that may be split. A node publishes an entry only after it has
 * replayed all of it, at about 20 µs per record, so small entries take effect sooner.
 */
export const recordsPerEntryMax = 500

/**
 * Partitions handled per step when a broker is fenced or unfenced. Each takes about 15 µs to
 * decide, replay and append, and other controller requests wait until the step is over.
 */
export const partitionsPerStepMax = 1000

export const success: CallOutcome = Object.freeze({
  errorCode: errorCodes.NONE,
  errorMessage: null,
})

export const failure = (error: keyof typeof errorCodes, errorMessage: string): CallOutcome => ({
  errorCode: errorCodes[error],
  errorMessage,
})

export const isFailure = ({ errorCode }: CallOutcome): boolean => errorCode !== errorCodes.NONE

export const tooManyRecords: CallOutcome = failure(
  'POLICY_VIOLATION',
  `Excessively large operation: it would write more than ${recordsPerOperationMax} records.`,
)

/**
 * A broker is active if the metadata says that it is registered, not fenced, and not shutting down.
 */
export const isActiveIn =
  (image: Image): ((brokerId: BrokerId) => boolean) =>
  brokerId =>
    isBrokerActive(image.brokers.get(brokerId))

/**
 * Returns a liveness check based on this controller's own sessions. The metadata is not enough:
 * after all brokers die together it still lists them as active, and a leader elected on that basis
 * may be missing records that other replicas have.
 */
export const isAliveIn =
  ({ image, isUnreachable, hasContacted }: Cluster): ((brokerId: BrokerId) => boolean) =>
  brokerId =>
    isBrokerActive(image.brokers.get(brokerId)) &&
    hasContacted(brokerId) &&
    !isUnreachable(brokerId)

/** The topic's effective configuration, ignoring per-broker overrides. */
export const resolveTopicConfig = ({ image, config }: Cluster, topicName: string): TopicConfig =>
  effectiveTopicConfig(image, withSharedSettings(image, config.staticBrokerConfig), topicName)

export const isDisabledByAnyNode = ({ image, config }: Cluster, key: string): boolean =>
  explicitSetting(image, config.staticBrokerConfig, key) === 'false'

export interface NamedPartition {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: PartitionImage
}

/** Rejects requests from a previous incarnation of the broker. */
export function checkBrokerEpoch(
  image: Image,
  brokerId: BrokerId,
  brokerEpoch: number,
): CallOutcome {
  const broker = image.brokers.get(brokerId)
  if (broker === undefined) {
    return failure('BROKER_ID_NOT_REGISTERED', `Broker ${brokerId} is not registered.`)
  }
  if (broker.epoch === brokerEpoch) return success
  return failure(
    'STALE_BROKER_EPOCH',
    `Broker ${brokerId} has epoch ${broker.epoch}, the request has ${brokerEpoch}.`,
  )
}

/** Returns the names that occur more than once. */
export function findDuplicates(names: Iterable<string>): ReadonlySet<string> {
  const seen = new Set<string>()
  const duplicates = new Set<string>()
  for (const name of names) (seen.has(name) ? duplicates : seen).add(name)
  return duplicates
}
