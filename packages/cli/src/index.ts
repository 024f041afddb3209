/** The package `trimaran` exports a real cluster that runs in the caller's process, and its types. */
export { Cluster } from '@trimaran/cluster'
export type {
  AclOperation,
  AclOptions,
  ClusterReport,
  ConfigValues,
  Credentials,
  FailingReport,
  FailNextOptions,
  Failure,
  NewTopicOptions,
  NodeReport,
  OneWayCut,
  OpenTransactionReport,
  PartitionReport,
  QuotaOptions,
  Refusal,
  SecurityOptions,
  StartClusterOptions,
  TransactionReport,
  UserOptions,
} from '@trimaran/cluster'
export type { Connect } from '@trimaran/cluster/testkit/clients'
export { LocalCluster, startCluster } from '@trimaran/cluster/testkit/local-cluster'
export type { Content, RecordBytes, Seed, StoredRecord } from '@trimaran/cluster/testkit/record'
export type { EventFilter } from '@trimaran/cluster/in-process/event-log'
export type {
  Events,
  RecordsOptions,
  TestCluster,
  TopicOptions,
  Until,
  WaitOptions,
} from '@trimaran/cluster/testkit/test-cluster'
export { ClusterError } from '@trimaran/common'
export type { ClusterErrorCode, ClusterEvent, NodeId } from '@trimaran/common'
export { ClusterNode } from '@trimaran/server'
export type {
  BrokerStateName,
  ClusterNodeOptions,
  LeaderlessReport,
  LeaderlessState,
  NodeConfig,
  NodeStatus,
  PartitionStatus,
  PeerAddress,
  PeerLinks,
  PeerReceiver,
} from '@trimaran/server'
export type * from './exports/former-names.ts'
