/** An in-process cluster of real nodes, with fault injection for tests. */
export { Cluster } from './in-process/cluster.ts'
export { startCluster } from './in-process/start-cluster.ts'
export type {
  ClusterReport,
  FailingReport,
  NodeReport,
  PartitionReport,
} from './in-process/explain.ts'
export type { FailNextOptions } from './requests/fail-next-rule.ts'
export type {
  ConfigValues,
  LogDirControls,
  NewTopicOptions,
  OneWayCut,
  SecurityOptions,
  StartClusterOptions,
} from './in-process/options.ts'
export type { Failure } from './in-process/request-faults.ts'
export type { OpenTransactionReport, TransactionReport } from './in-process/transactions.ts'
export type { Refusal, SecurityFailure } from './in-process/security-failures.ts'
export type { Credentials } from '@trimaran/local-cluster/secure/credentials'
export type {
  AclOperation,
  AclOptions,
  QuotaOptions,
  UserOptions,
} from '@trimaran/local-cluster/secure/users'
