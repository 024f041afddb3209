/** An in-process cluster of real nodes, with fault injection for tests. */
export { Cluster } from './cluster/cluster.ts'
export { startCluster } from './cluster/start-cluster.ts'
export type {
  ClusterReport,
  FailingReport,
  NodeReport,
  PartitionReport,
} from './cluster/explain.ts'
export type { FailNextOptions } from './cluster/requests/fail-next-rule.ts'
export type {
  ConfigValues,
  LogDirControls,
  NewTopicOptions,
  OneWayCut,
  SecurityOptions,
  StartClusterOptions,
} from './cluster/options.ts'
export type { Failure } from './cluster/request-faults.ts'
export type { OpenTransactionReport, TransactionReport } from './cluster/transactions.ts'
export type { SecurityFailure } from './cluster/security-failures.ts'
export type { Credentials } from '@trimaran/local-cluster/secure/credentials'
export type {
  AclOperation,
  AclOptions,
  QuotaOptions,
  UserOptions,
} from '@trimaran/local-cluster/secure/users'
