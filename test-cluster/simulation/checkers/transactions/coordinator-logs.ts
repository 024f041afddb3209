import type { DecodedRecord } from '@trimaran/protocol'
import type { CommittedLog } from '../committed-log.ts'
import { violated } from '../violation.ts'
import {
  clientEpochMax,
  identityText,
  isSameIdentity,
  readState,
  readTransactionalId,
} from './records.ts'
import type { Identity, StateName, StateRecord } from './records.ts'
import { Timeline } from './timeline.ts'

/** One transaction, reconstructed from its coordinator's committed records. */
export interface Transaction {
  readonly name: string
  /** The producer ID and epoch of its data batches. */
  readonly identity: Identity
  partitions: readonly string[]
  /** This is null until a Prepare record is committed. The epoch is that of the markers. */
  decision: { readonly isCommit: boolean; readonly producerEpoch: number } | null
  /** The names of the partitions that have committed its marker. */
  readonly marked: Set<string>
}

export interface TransactionalId {
  /** A value is null while the id is unknown or expired. */
  readonly records: Timeline<StateRecord | null>
  running: Transaction | null
  /** The latest transaction, until InitProducerId or expiration discards its outcome. */
  newest: Transaction | null
  /** The identity that InitProducerId has replaced, while the id is still Empty. */
  replaced: Identity | null
}

export interface CoordinatorWatch {
  mark(name: string): void
  newProducerId(producerId: number): void
  decided(transaction: Transaction): void
  completed(transaction: Transaction): void
}

const afterRest = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort', 'Dead'] as const
const successors: Readonly<Record<StateName | 'Dead', readonly (StateName | 'Dead')[]>> = {
  Dead: ['Empty'],
  Empty: afterRest,
  Ongoing: ['Ongoing', 'PrepareCommit', 'PrepareAbort'],
  PrepareCommit: ['CompleteCommit'],
  PrepareAbort: ['CompleteAbort'],
  CompleteCommit: afterRest,
  CompleteAbort: afterRest,
}

export const recordText = (record: StateRecord | null): string =>
  record === null
    ? 'Dead'
    : `${record.state} ${identityText(record)} [${record.partitions.toSorted().join(' ')}]`

/**
 * Replays the committed records of `__transaction_state`.
 *
 * - V4: the records of a transactional ID follow the state machine.
 * - T8: a record bumps the epoch by at most one, and the producer ID changes only when its epochs
 *   are exhausted.
 */
export class CoordinatorLogs {
  readonly ids = new Map<string, TransactionalId>()
  readonly #byProducer = new Map<number, TransactionalId>()
  readonly #retired = new Set<string>()
  readonly #watch: CoordinatorWatch

  constructor(watch: CoordinatorWatch) {
    this.#watch = watch
  }

  ofProducer(producerId: number): TransactionalId | undefined {
    return this.#byProducer.get(producerId)
  }

  /** True if a committed record has replaced this identity. */
  isRetired(identity: Identity): boolean {
    return this.#retired.has(identityText(identity))
  }

  commit(log: CommittedLog, stored: DecodedRecord): void {
    const name = readTransactionalId(stored)
    const id = this.ids.get(name) ?? {
      records: new Timeline<StateRecord | null>(log, null),
      running: null,
      newest: null,
      replaced: null,
    }
    this.ids.set(name, id)
    const [before, record] = [id.records.last, readState(stored)]
    id.records.add(stored.offset, record)
    // A coordinator rewrites a record to confirm that it is still the leader.
    if (recordText(before) === recordText(record)) return
    const where = `${name} at ${log.name}@${stored.offset}`
    checkStep(where, before, record)
    if (before !== null && (record === null || !isSameIdentity(before, record))) {
      this.#retired.add(identityText(before))
    }
    if (record === null) this.#watch.mark('txn: id expired')
    else if (record.producerId !== before?.producerId) {
      this.#watch.newProducerId(record.producerId)
      this.#byProducer.set(record.producerId, id)
      if (before !== null) this.#watch.mark('txn: producer id rotated')
    }
    id.replaced = record?.state === 'Empty' ? before : null
    if (before === null || record === null || record.state === 'Empty') id.newest = null
    else this.#advance(id, id.running ?? begun(where, before), record)
  }

  #advance(id: TransactionalId, transaction: Transaction, record: StateRecord): void {
    const { state, partitions, producerEpoch } = record
    id.newest = transaction
    if (state.startsWith('Complete')) {
      id.running = null
      this.#watch.completed(transaction)
      return
    }
    const lost = transaction.partitions.find(partition => !partitions.includes(partition))
    if (lost !== undefined)
      violated('V3', `${transaction.name} loses ${lost} in ${recordText(record)}`)
    id.running = transaction
    transaction.partitions = partitions
    if (state === 'Ongoing') return
    if (partitions.length === 0) this.#watch.mark('txn: empty end')
    transaction.decision = { isCommit: state === 'PrepareCommit', producerEpoch }
    this.#watch.decided(transaction)
  }
}

const begun = (where: string, identity: Identity): Transaction => ({
  name: `the transaction of ${where}`,
  identity,
  partitions: [],
  decision: null,
  marked: new Set(),
})

function checkStep(where: string, before: StateRecord | null, record: StateRecord | null): void {
  const step = `${where}: ${recordText(record)} follows ${recordText(before)}`
  if (!successors[before?.state ?? 'Dead'].includes(record?.state ?? 'Dead')) violated('V4', step)
  if (before !== null && record !== null && !isNextIdentity(before, record)) violated('T8', step)
}

function isNextIdentity(
  before: StateRecord,
  { state, producerId, producerEpoch }: StateRecord,
): boolean {
  if (producerId !== before.producerId) {
    return (
      before.producerEpoch >= clientEpochMax && (state === 'Empty' || state.startsWith('Complete'))
    )
  }
  const raisedBy = producerEpoch - before.producerEpoch
  return raisedBy === 0 || (raisedBy === 1 && (state === 'Empty' || state.startsWith('Prepare')))
}
