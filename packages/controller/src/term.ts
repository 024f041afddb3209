import {
  assert,
  type BrokerId,
  ClusterError,
  noLeader,
  type Offset,
  OffsetWaiters,
  type QuorumEpoch,
} from '@trimaran/common'
import type { ControllerRequests, Image, MetadataRecord } from '@trimaran/metadata'
import { BrokerSessions } from './brokers/broker-sessions.ts'
import type { Cluster, ControllerConfig } from './cluster.ts'
import { isNewCluster } from './configs/format-version.ts'
import type { OperationQueue } from './operation-queue.ts'
import { ReplicaReports } from './partitions/replica-reports.ts'
import type { AuditHeaderBuilder } from './events/audit-header-builder.ts'

export type RequestKind = keyof ControllerRequests
export type RequestOf<K extends RequestKind> = ControllerRequests[K]['request']
export type ResponseOf<K extends RequestKind> = ControllerRequests[K]['response']

/** A response that is delayed until its records are committed. */
export interface DelayedResponse {
  readonly response: ResponseOf<RequestKind>
  readonly resolve: (response: ResponseOf<RequestKind>) => void
  readonly reject: (error: ClusterError) => void
}

/** State that exists only while this node is the active controller. */
export interface Term {
  readonly epoch: QuorumEpoch
  /**
   * The metadata with everything that this controller has appended, committed or not. It shares its
   * unchanged parts with the committed image.
   */
  view: Image
  /** True for the controller that bootstraps the cluster. */
  readonly isBootstrapping: boolean
  readonly operations: OperationQueue
  readonly sessions: BrokerSessions
  readonly replicaReports: ReplicaReports
  /** Builds the audit header of each metadata log entry, for the cluster's event journal. */
  readonly auditHeaders: AuditHeaderBuilder
  /**
   * False while a new controller waits for the first heartbeats, until `failoverDeadlineMs` at the
   * latest.
   */
  hasCompletedFailover: boolean
  readonly failoverDeadlineMs: number
  cancelFailoverTimer: (() => void) | null
  /** Brokers whose sessions have expired and that are being fenced. */
  readonly expired: Set<BrokerId>
  readonly waiters: OffsetWaiters<DelayedResponse>
  /**
   * The entries below this offset are committed, so responses that rely only on them need not wait.
   */
  committedEnd: Offset
  /**
   * The end of the last entry that this controller has appended. `view` includes all entries below
   * it.
   */
  pendingEnd: Offset
  nextRebalanceMs: number
  rebalanceCount: number
  /** The first heartbeat after this time removes the delegation tokens that have expired. */
  nextTokenSweepMs: number
  /** The first heartbeat after this time applies the replication defaults again. */
  nextDefaultsCheckMs: number
}

/**
 * How long a new controller waits for the first heartbeats of brokers: long enough on a busy
 * machine, and too short for clients to notice.
 */
const firstHeartbeatsMaxMs = 100

export const notController = (): ClusterError =>
  new ClusterError('NOT_CONTROLLER', 'this node is not the active controller')

export const leadershipLost = (): ClusterError =>
  new ClusterError(
    'RPC_UNAVAILABLE',
    'this node stopped being the controller before it could respond',
  )

/** `image` must include all previously committed entries. */
export function initialTermState(
  epoch: QuorumEpoch,
  image: Image,
  config: ControllerConfig,
  nowMs: number,
): Omit<Term, 'auditHeaders' | 'operations'> {
  const sessions = new BrokerSessions(config.sessionTimeoutMs)
  for (const broker of image.brokers.values()) {
    if (broker.fenced) continue
    sessions.grant(broker.id, broker.epoch, nowMs)
  }
  return {
    epoch,
    view: image,
    isBootstrapping: isNewCluster(image),
    sessions,
    replicaReports: new ReplicaReports(),
    expired: new Set(),
    hasCompletedFailover: false,
    failoverDeadlineMs: nowMs + firstHeartbeatsMaxMs,
    cancelFailoverTimer: null,
    waiters: new OffsetWaiters<DelayedResponse>((response, outcome) => {
      if (outcome === 'passed') response.resolve(response.response)
      else response.reject(leadershipLost())
    }),
    committedEnd: image.endOffset,
    pendingEnd: image.endOffset,
    nextRebalanceMs: config.autoLeaderRebalanceEnable
      ? nowMs + config.leaderImbalanceCheckIntervalMs
      : Infinity,
    rebalanceCount: 0,
    nextTokenSweepMs: nowMs,
    nextDefaultsCheckMs: nowMs,
  }
}

/** Updates the term's state outside the metadata. `cluster` does not include the record yet. */
export function trackAppendedRecord(
  cluster: Cluster,
  sessions: BrokerSessions,
  record: MetadataRecord,
  offset: Offset,
): void {
  const { image, replicaReports } = cluster
  if (record.kind === 'registerBroker') {
    const epoch: number = record.brokerEpoch
    assert(epoch === offset, 'a broker epoch must equal the offset of its registration')
  }
  if (record.kind === 'unregisterBroker') sessions.end(record.brokerId)
  if (record.kind === 'removeTopic') {
    replicaReports.discardTopic(image, record.topicId)
  }
  if (record.kind !== 'partitionChange') return
  const { topicId, partition, leader = noLeader } = record
  if (leader !== noLeader) {
    replicaReports.discard(topicId, partition)
  }
}
