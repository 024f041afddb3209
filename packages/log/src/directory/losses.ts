import type { BrokerEpoch, ClusterError, LeaderEpoch, Offset } from '@trimaran/common'
import { closingBatch } from '../compaction/compaction-filter.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { Remains } from '../recovery/survey.ts'
import type { LogIdentity, NewLog } from './context.ts'
import type { KnownLoss, ListedName } from './inventory-file.ts'

/** A log that ends before an offset that it had reached. What is left of it is whole. */
export interface Loss extends ListedName {
  readonly formerEndOffset: Offset
  /** This is null if the log's directory is missing. */
  readonly logEndOffset: Offset | null
  /** The machine has stopped or the log's first record was on its way, and no synced record is known to be missing. */
  readonly isOfUnsyncedTail: boolean
}

export const knownLoss = ({ logEndOffset, isOfUnsyncedTail }: Loss): KnownLoss => ({
  fromOffset: logEndOffset ?? 0,
  isOfUnsyncedTail,
})

/** A log with damage before its end. It is not open: `setAside` makes room for a new copy, and `salvage` mends it. */
export interface DamagedLog extends NewLog {
  readonly directory: string
  readonly error: ClusterError
  readonly formerEndOffset: Offset
  readonly remains: Remains
}

/** The broker epoch of a process whose writes are all there, apart from records of these partitions. */
export interface NamedLosses {
  readonly brokerEpoch: BrokerEpoch
  readonly partitions: readonly (Pick<ListedName, 'topicId' | 'partition'> & {
    readonly topic: string
  })[]
}

/** A registration names at most this many partitions, of 300 bytes at most. With more, all are in doubt. */
const namedLossesMax = 10_000

export function nameLosses(
  brokerEpoch: BrokerEpoch,
  logs: readonly (ListedName | LogIdentity)[],
): NamedLosses | null {
  if (brokerEpoch < 0 || logs.length === 0 || logs.length > namedLossesMax) return null
  const partitions = logs.map(({ topicName: topic, topicId, partition }) => ({
    topic,
    topicId,
    partition,
  }))
  return { brokerEpoch, partitions }
}

/** The inventory has this end for a log whose first record is on its way. The record may never have been written. */
export const firstRecordEndOffset = 1

/** How a leader goes on after a loss. */
export interface Resumption {
  readonly leaderEpoch: LeaderEpoch
  readonly nowWallMs: number
  readonly hasOtherReplicas: boolean
}

/**
 * Moves the end of a log to where it was, so that no offset is given twice and no consumer skips new records. An empty
 * log just starts there, unless other replicas would take that for a deletion and remove the records that they have.
 */
export function skipLostOffsets(log: PartitionLog, endOffset: Offset, terms: Resumption): void {
  if (endOffset <= Math.max(log.logEndOffset, firstRecordEndOffset)) return
  if (log.sizeBytes === 0 && !terms.hasOtherReplicas) log.truncateFullyAndStartAt(endOffset)
  else log.appendAsFollower(closingBatch(endOffset - 1, terms.leaderEpoch, terms.nowWallMs))
}
