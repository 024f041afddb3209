import type { BrokerId, ClusterError, Offset, OffsetWaiters, QuorumEpoch } from '@trimaran/common'
import type { ControllerRequests, Image } from '@trimaran/metadata'
import type { BrokerSessions } from './broker-sessions.ts'
import type { ReplicaReports } from './replica-reports.ts'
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
  /** The first heartbeat after this time removes the delegation tokens that have expired. */
  nextTokenSweepMs: number
}
