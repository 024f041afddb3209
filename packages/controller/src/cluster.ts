import type {
  BrokerId,
  NodeId,
  Offset,
  Random,
  TopicId,
  VoterChange,
  VoterRefusal,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import {
  type ControllerRequests,
  type DiskStall,
  effectiveTopicConfig,
  type Image,
  type InitialSecurity,
  isBrokerActive,
  type MetadataRecord,
  type Outcome,
  type PartitionImage,
  type TopicConfig,
} from '@trimaran/metadata'
import type { ClusterIndex, PartitionRef } from './cluster-index.ts'
import type { DeclinedLeaderships } from './declined-leaderships.ts'
import type { ReportedCopies } from './reported-copies.ts'

export interface ControllerConfig {
  readonly clusterId: string
  /** A broker is fenced after it has been silent for this long. */
  readonly sessionTimeoutMs: number
  /** The controller is told of silent peers long before their sessions end. */
  readonly detectsSilence?: boolean
  readonly defaultPartitionCount: number
  readonly defaultReplicationFactor: number
  /** The configuration in the node's own file, which is in force where nothing is set dynamically. */
  readonly staticBrokerConfig: ReadonlyMap<string, string>
  readonly autoLeaderRebalanceEnable: boolean
  readonly leaderImbalanceCheckIntervalMs: number
  readonly deleteTopicEnable: boolean
  /** The users and ACLs that a new cluster begins with. */
  readonly initialSecurity?: InitialSecurity | undefined
  readonly describeQuorum: () => ControllerRequests['describeQuorum']['response']
  /** The newest format that each voter and observer of the quorum reads; null for one that has not fetched. */
  readonly formatVersions: () => ReadonlyMap<NodeId, number | null>
  /** Changes the voters of the quorum. Returns the end of the appended entry, or the reason for a refusal. */
  readonly changeVoters: (change: VoterChange) => { readonly endOffset: Offset } | VoterRefusal
}

export type Command = {
  [K in keyof ControllerRequests]: {
    readonly kind: K
    readonly request: ControllerRequests[K]['request']
  }
}[keyof ControllerRequests]

/** A decision may read this state. It changes nothing itself: only records change anything. */
export interface Cluster {
  /** The metadata with everything that the controller has appended, committed or not. */
  readonly image: Image
  readonly index: ClusterIndex
  readonly declined: DeclinedLeaderships
  readonly config: ControllerConfig
  readonly random: Random
  readonly wallMs: () => number
  /** Offset of the decision's entry, which is the broker epoch of a registration. */
  readonly nextOffset: Offset
  readonly copies: ReportedCopies
  /** The broker's links are broken or its session is over. It will be fenced soon, if it is not yet. */
  readonly isGone: (brokerId: BrokerId) => boolean
  /**
   * This controller has heard from the broker's present incarnation. The metadata may name other brokers as active that
   * have died.
   */
  readonly wasHeard: (brokerId: BrokerId) => boolean
  /** The broker is being taken out of its ISRs, turn by turn. The metadata names it as active until the last turn. */
  readonly isLeaving: (brokerId: BrokerId) => boolean
  /** The pending I/O that the broker reported in its last heartbeat. */
  readonly diskStallOf: (brokerId: BrokerId) => DiskStall | null
}

/** The part of a change that one turn of the event loop writes. For most changes that is all of it. */
export interface Part {
  /**
   * The records of `userOperations` (controller.ts) are one entry of the log, all or nothing. Others are cut into
   * several entries if they are many, so their order must keep the cluster sound after each record.
   */
  readonly records: readonly MetadataRecord[]
  readonly unfinished?: UnfinishedChange
}

/** The records to write for a request, and the response to give once they are committed. */
export interface Decision<R> extends Part {
  readonly response: R
  /**
   * The response waits until everything below this offset is committed; 0 if it waits for nothing. Absent if it waits
   * for all that the controller has written.
   */
  readonly waitsFor?: Offset
}

/**
 * A broker that comes or goes may concern more partitions than one turn decides about. This names the work that is left.
 * It holds no records: each turn decides anew, on the metadata of that moment.
 */
export type UnfinishedChange =
  | {
      readonly kind: 'fence' | 'shutdown'
      readonly brokerId: BrokerId
      readonly brokerEpoch: number
    }
  | {
      readonly kind: 'elect'
      /** The partitions that each further turn tries to give a leader. */
      readonly turns: readonly (readonly PartitionRef[])[]
    }

/**
 * One entry, and so one user operation, has at most this many records. An entry is replicated, kept in memory and
 * applied in one piece: 10,000 records of about 100 bytes are 1 MB. The limit is Kafka's.
 */
export const recordsPerOperationMax = 10_000

/**
 * A decision that may be cut goes into entries of this many records. A node that follows the log applies an entry in
 * one turn of its event loop, at some 20 µs a record, so the changes for a broker with thousands of partitions come in
 * many entries.
 */
export const recordsPerEntryMax = 500

/**
 * One turn decides about this many partitions when a broker comes or goes. Deciding, replaying and appending take some
 * 15 µs each, and other requests to the controller wait until the turn is over.
 */
export const partitionsPerTurnMax = 1000

export const success: Outcome = Object.freeze({ errorCode: errorCodes.NONE, errorMessage: null })

export const failure = (error: keyof typeof errorCodes, errorMessage: string): Outcome => ({
  errorCode: errorCodes[error],
  errorMessage,
})

export const isFailure = ({ errorCode }: Outcome): boolean => errorCode !== errorCodes.NONE

export const tooManyRecords: Outcome = failure(
  'POLICY_VIOLATION',
  `Excessively large operation: it would write more than ${recordsPerOperationMax} records.`,
)

/** A broker is active if the metadata says that it is registered, not fenced, and not shutting down. */
export const isActiveIn =
  (image: Image): ((brokerId: BrokerId) => boolean) =>
  brokerId =>
    isBrokerActive(image.brokers.get(brokerId))

/**
 * Tells which brokers are alive, as far as this controller knows by itself. The metadata may name all brokers as active
 * after they have died together, and a leader elected for that reason may lack records that others have.
 */
export const isAliveIn =
  ({ image, isGone, wasHeard }: Cluster): ((brokerId: BrokerId) => boolean) =>
  brokerId =>
    isBrokerActive(image.brokers.get(brokerId)) && wasHeard(brokerId) && !isGone(brokerId)

/** The configuration of the topic, without what single brokers have overridden for themselves. */
export const topicConfigIn = (cluster: Cluster, topicName: string): TopicConfig =>
  effectiveTopicConfig(cluster.image, cluster.config.staticBrokerConfig, topicName)

export interface NamedPartition {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: PartitionImage
}

/** Compares the request's broker epoch with the registration: a request of a former incarnation counts for nothing. */
export function checkBrokerEpoch(image: Image, brokerId: BrokerId, brokerEpoch: number): Outcome {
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

/** The names that a request has more than once. The controller refuses each of those items. */
export function repeated(names: Iterable<string>): ReadonlySet<string> {
  const seen = new Set<string>()
  const twice = new Set<string>()
  for (const name of names) (seen.has(name) ? twice : seen).add(name)
  return twice
}
