/** The anomalies that can be found in a history: the recorded client operations of a test run. */
import type { History, PartitionName } from './history.ts'

/** A violated guarantee, and where it occurs in the history. */
export interface Anomaly {
  /** The id of the invariant in docs/internals/invariants.md. */
  readonly id: string
  readonly name: AnomalyName
  /** A description of the violation. */
  readonly what: string
  readonly partition: PartitionName
  readonly values: readonly number[]
  readonly offsets: readonly number[]
}

/**
 * Names are those of Jepsen's Kafka workload where it has one. The prefix `int-` (internal) means
 * within one poll or batch. `G0` and `G1c` are Adya's dependency cycles.
 */
export type AnomalyName =
  | 'lost-write'
  | 'unseen'
  | 'lost-key'
  | 'stale-key'
  | 'duplicate'
  | 'inconsistent-offsets'
  | 'aborted-read'
  | 'nonmonotonic-poll'
  | 'poll-skip'
  | 'int-nonmonotonic-poll'
  | 'int-poll-skip'
  | 'nonmonotonic-send'
  | 'int-nonmonotonic-send'
  | 'int-send-skip'
  | 'precommitted-read'
  | 'torn-transaction'
  | 'hanging-transaction'
  | 'G0'
  | 'G1c'
  | 'G1c-process'
  | 'G1c-realtime'
  | 'realtime-inversion'
  | 'end-goes-back'
  | 'start-goes-back'
  | 'two-owners'
  | 'older-generation'
  | 'lost-commit'
  | 'fenced-commit'
  | 'unconsumed'
  | 'two-holders'
  | 'redelivery'

/** Scans a history and yields every violation of one guarantee. */
export type Finder = (history: History) => Iterable<Anomaly>
