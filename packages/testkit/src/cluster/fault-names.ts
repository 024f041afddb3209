/** The name of a standard fault. */
export type FaultName =
  | 'lost-produce-response'
  | 'retriable-produce-error'
  | 'fatal-produce-error'
  | 'unreplicated-write'
  | 'produce-outage'
  | 'transaction-timeout'
  | 'slow-failover'
  | 'bootstrap-node-down'
  | 'cluster-outage'
  | 'rolling-restart'
  | 'unknown-topic'
  | 'eviction'
  | 'redelivery'
  | 'rebalance'
  | 'failed-commit'
  | 'scale-out'
  | 'crash-before-commit'
  | 'crash-after-commit'
  | 'crash-in-flight'
  | 'graceful-restart'
  | 'dependency-outage'
  | 'dependency-hang'
  | 'disk-full'
  | 'worker-crash'
  | 'aborted-input'
  | 'tombstone'
  | 'malformed-input'
  | 'offset-gaps'
  | 'idle-input'
  | 'sparse-input'
  | 'duplicate-input'
  | 'large-record'
  | 'oversized-record'
  | 'offset-out-of-range'
  | 'added-partitions'
  | 'unusual-records'
  | 'compressed-input'
  | 'backlog'

/** A standard fault, as `faults.list` describes it. */
export interface NamedFault {
  readonly name: FaultName
  readonly description: string
  /** The smallest cluster that stays available under the fault. */
  readonly nodesMin: number
  /** True if the test must stop and restart the application. */
  readonly needsRestart: boolean
}
