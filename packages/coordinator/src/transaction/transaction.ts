import type { ProducerId } from '@trimaran/common'
import type { PartitionSet } from './partition-set.ts'
import type { ProducerIdAndEpoch } from './requests.ts'

/** A state's index in this list is its stored value. */
export const transactionStates = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const

export type TransactionState = (typeof transactionStates)[number]

/**
 * The stored state of a transactional ID. Decisions depend on nothing else, so a new coordinator
 * makes the same ones.
 */
export interface Transaction extends ProducerIdAndEpoch {
  readonly state: TransactionState
  /**
   * The epoch that the producer still has if it missed the response with its current one. −1 if
   * that producer was fenced, or has already used the current epoch.
   */
  readonly lastProducerEpoch: number
  /** The producer ID before the last rotation, or −1 if the last change only bumped the epoch. */
  readonly previousProducerId: ProducerId
  /** The producer ID to rotate to when the transaction completes, or −1. */
  readonly nextProducerId: ProducerId
  readonly timeoutMs: number
  readonly partitions: PartitionSet
  /** The wall-clock time at which the latest transaction began, or −1 in the state Empty. */
  readonly startedMs: number
  readonly updatedMs: number
  /**
   * The transaction protocol version of the last transition. From 2 on, ending a transaction bumps
   * the epoch.
   */
  readonly transactionVersion: number
}

/** True if the outcome is decided but markers may be outstanding. */
export const isPrepared = ({ state }: Transaction): boolean =>
  state === 'PrepareCommit' || state === 'PrepareAbort'

/** True if no transaction is in progress. */
export const isIdleState = (transaction: Transaction): boolean =>
  transaction.state !== 'Ongoing' && !isPrepared(transaction)

const statesAfterIdle: readonly TransactionState[] = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
]

const nextStates: Readonly<Record<TransactionState, readonly TransactionState[]>> = {
  Empty: statesAfterIdle,
  Ongoing: ['PrepareCommit', 'PrepareAbort'],
  PrepareCommit: ['CompleteCommit'],
  PrepareAbort: ['CompleteAbort'],
  CompleteCommit: statesAfterIdle,
  CompleteAbort: statesAfterIdle,
}

/**
 * Returns true if the state transition is valid. Null means that the ID is not stored. Rewriting
 * the same state is always valid.
 */
export function isValidTransition(before: Transaction | null, after: Transaction | null): boolean {
  if (after === null) return before === null || isIdleState(before)
  if (before === null) return after.state === 'Empty'
  return before.state === after.state || nextStates[before.state].includes(after.state)
}
