/** Type names from 0.1.0, kept for backward compatibility. */
import type {
  ClusterReport,
  FailingReport,
  NodeReport,
  OpenTransactionReport,
  PartitionReport,
  TransactionReport,
} from '@trimaran/testkit'
import type { LeaderlessReport } from '@trimaran/server'

/** Alias of `ClusterReport`. */
export type ClusterAccount = ClusterReport
/** Alias of `FailingReport`. */
export type FailingAccount = FailingReport
/** Alias of `LeaderlessReport`. */
export type LeaderlessAccount = LeaderlessReport
/** Alias of `NodeReport`. */
export type NodeAccount = NodeReport
/** Alias of `OpenTransactionReport`. */
export type OpenTransactionAccount = OpenTransactionReport
/** Alias of `PartitionReport`. */
export type PartitionAccount = PartitionReport
/** Alias of `TransactionReport`. */
export type TransactionAccount = TransactionReport
