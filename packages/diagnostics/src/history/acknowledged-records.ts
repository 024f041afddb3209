/** Reads what leader changes have recorded about acks=1 records (P29). */
import { sharesPartition } from './causes.ts'
import type { HistoryEvent } from './node-outages.ts'

/**
 * True for a leader change that is not recorded as having kept every acknowledged record. The
 * record describes the replicas before an outage, so it proves nothing about a leader that returns
 * from a crash: its disk may have been rolled back.
 */
export const mayDropAcknowledgedRecords = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.offline'
    ? facts.acksOne !== 'kept' || facts.reason !== 'controlledShutdown'
    : kind === 'partition.leader' && facts.acksOne !== 'kept'

/**
 * True if the truncation that followed `election` removed no acknowledged record. The node may have
 * missed earlier elections, so none of the `unsafeChanges` may concern its partitions either.
 */
export const isUnacknowledgedTail = (
  truncation: HistoryEvent,
  election: HistoryEvent | undefined,
  unsafeChanges: readonly HistoryEvent[],
): boolean =>
  election?.kind === 'partition.leader' &&
  election.facts.acksOne === 'kept' &&
  !unsafeChanges.some(each => sharesPartition(each.about, truncation.about))
