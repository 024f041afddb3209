/** The transaction coordinator. The built package loads this on first use. */
export {
  decideAdd,
  decideEnd,
  decideInit,
  decideTimeout,
  hasAllPartitions,
  producerIdErrorResponse,
} from './transaction/decisions.ts'
export { listTransactions, listTransactionsError } from './transaction/listing.ts'
export { noPartitions, withPartitions } from './transaction/partition-set.ts'
export { TransactionShard } from './transaction/transaction-shard.ts'
export { isIdleState } from './transaction/transaction.ts'
