import type { ProducerId } from '@trimaran/common'
import type { PartitionSet } from './partition-set.ts'
import type { ProducerIdentity } from './requests.ts'

/** The place of a state in this list is its number in a record. */
export const transactionStates = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const

export type TransactionState = (typeof transactionStates)[number]

/** What is stored of a transactional id. Decisions read nothing else, so the next coordinator decides alike. */
export interface Transaction extends ProducerIdentity {
  readonly state: TransactionState
  /**
   * The epoch that the producer still has if it has missed the answer with its current one. It is −1 if that epoch
   * belongs to a producer that has been replaced, or if the producer has used the current one.
   */
  readonly lastProducerEpoch: number
  /** The producer id that the last change of the identity has replaced, or −1 if it has only raised the epoch. */
  readonly previousProducerId: ProducerId
  /** The producer id that takes over when the transaction is complete, or −1. */
  readonly nextProducerId: ProducerId
  readonly timeoutMs: number
  readonly partitions: PartitionSet
  /** The wall-clock time at which the latest transaction began, or −1 in the state Empty. */
  readonly startedMs: number
  readonly updatedMs: number
  /** The version of the protocol that made the last transition. From 2 on, the end of a transaction raises the epoch. */
  readonly transactionVersion: number
}

/** True if the outcome is decided, and markers may be due. */
export const isPrepared = ({ state }: Transaction): boolean =>
  state === 'PrepareCommit' || state === 'PrepareAbort'

/** True if no transaction is under way. */
export const isResting = (transaction: Transaction): boolean =>
  transaction.state !== 'Ongoing' && !isPrepared(transaction)

const afterRest: readonly TransactionState[] = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort']

const nextStates: Readonly<Record<TransactionState, readonly TransactionState[]>> = {
  Empty: afterRest,
  Ongoing: ['PrepareCommit', 'PrepareAbort'],
  PrepareCommit: ['CompleteCommit'],
  PrepareAbort: ['CompleteAbort'],
  CompleteCommit: afterRest,
  CompleteAbort: afterRest,
}

/** Null stands for an id that is not stored. Any state may be written again. */
export function mayFollow(before: Transaction | null, after: Transaction | null): boolean {
  if (after === null) return before === null || isResting(before)
  if (before === null) return after.state === 'Empty'
  return before.state === after.state || nextStates[before.state].includes(after.state)
}
