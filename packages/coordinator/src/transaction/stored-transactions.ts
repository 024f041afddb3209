import type { StoredState } from '../shard/stored-state.ts'
import type { TransactionRecord } from './records.ts'
import type { Transaction } from './transaction.ts'

/** An idle ID uses about 200 bytes for its state and map entry, plus up to two per character. */
const estimatedBytes = (transactionalId: string): number => 200 + 2 * transactionalId.length

/** The state built by replaying the committed records of one `__transaction_state` partition. */
export class StoredTransactions implements StoredState<TransactionRecord> {
  readonly #byId = new Map<string, Transaction>()
  #bytes = 0

  get byId(): ReadonlyMap<string, Transaction> {
    return this.#byId
  }

  /** The estimated memory use of the IDs when idle. */
  get bytes(): number {
    return this.#bytes
  }

  get(transactionalId: string): Transaction | null {
    return this.#byId.get(transactionalId) ?? null
  }

  replay({ transactionalId, value }: TransactionRecord): void {
    const sizeBefore = this.#byId.size
    if (value === null) this.#byId.delete(transactionalId)
    else this.#byId.set(transactionalId, value)
    this.#bytes += (this.#byId.size - sizeBefore) * estimatedBytes(transactionalId)
  }
}
