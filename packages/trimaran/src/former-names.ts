/** The spellings of 0.1.0, which programs written against it still use. */
import type {
  ClusterReport,
  FailingReport,
  NodeReport,
  OpenTransactionReport,
  PartitionReport,
  TransactionReport,
} from '@trimaran/testkit'
import type { LeaderlessReport } from '@trimaran/server'

/** Another name of `ClusterReport`. */
export type ClusterAccount = ClusterReport
/** Another name of `FailingReport`. */
export type FailingAccount = FailingReport
/** Another name of `LeaderlessReport`. */
export type LeaderlessAccount = LeaderlessReport
/** Another name of `NodeReport`. */
export type NodeAccount = NodeReport
/** Another name of `OpenTransactionReport`. */
export type OpenTransactionAccount = OpenTransactionReport
/** Another name of `PartitionReport`. */
export type PartitionAccount = PartitionReport
/** Another name of `TransactionReport`. */
export type TransactionAccount = TransactionReport
