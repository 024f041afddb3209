/** What fault scripts need from the broker. A test's process loads the faults without it. */
export { partitionKey, producedBatches } from './checker/injection/batches.ts'
export { isCommit } from './checker/injection/traffic.ts'
export { topicNameOf } from './cluster/requests/selector.ts'
export { evictWhere } from './cluster/actions.ts'
export { endOffsetOf } from './cluster/lag.ts'
export { errorResponse, injectedResponse } from './cluster/requests/injected-response.ts'
export { transactionCoordinatorOf } from './cluster/transactions.ts'
