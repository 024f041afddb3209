/**
 * The `trimaran` package exports a real cluster that runs in the caller's process, and its types.
 */
export type {
  AclOperation,
  AclOptions,
  ClusterReport,
  ConfigValues,
  Credentials,
  FailingReport,
  FailNextOptions,
  Failure,
  LogDirControls,
  NewTopicOptions,
  NodeReport,
  OneWayCut,
  OpenTransactionReport,
  PartitionReport,
  QuotaOptions,
  SecurityFailure,
  SecurityOptions,
  StartClusterOptions,
  TransactionReport,
  UserOptions,
} from '@trimaran/testkit'
export type { Connect } from '@trimaran/testkit/cluster/clients/clients'
export type { Application } from '@trimaran/testkit/checker/sweep/application'
export type {
  ApplicationFaults,
  ArmOptions,
  AssertOptions,
  Assertions,
  ClusterAssertions,
  CutOffOptions,
  EvictOptions,
  FaultName,
  FaultScope,
  FaultStatus,
  Faults,
  Hold,
  HoldOptions,
  KillOptions,
  LoggedRequest,
  NamedFault,
  OrderOptions,
  Output,
  RequestSelector,
  Requests,
} from '@trimaran/testkit/cluster/fault-api'
export type {
  FaultFixtures,
  ScenarioFixtures,
  UnderFaults,
  UnderFaultsOptions,
  WithFaults,
} from '@trimaran/testkit/checker/sweep/under-faults'
export type {
  Command,
  CommandApplication,
  Readiness,
} from '@trimaran/testkit/checker/process/types'
export { type LocalCluster, startCluster } from '@trimaran/testkit/local-cluster'
export type {
  Content,
  NewRecord,
  RecordBytes,
  StoredRecord,
} from '@trimaran/testkit/cluster/records/record'
export type { EventFilter } from '@trimaran/testkit/cluster/event-log'
export type {
  Events,
  RecordsOptions,
  RunningNode,
  FixtureCluster,
  TestCluster,
  TopicOptions,
  Until,
  WaitOptions,
} from '@trimaran/testkit/cluster/test-cluster'
export { ClusterError } from '@trimaran/common'
export type { ClusterErrorCode, ClusterEvent, NodeId } from '@trimaran/common'
export type { NodeStatus, PartitionStatus } from '@trimaran/server/node/node-status'
