import {
  api,
  array,
  int16,
  int64,
  nullable,
  saturatedInt64,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * ListTransactions lists the transactional ids that one broker coordinates (KIP-664). An empty filter lets all pass.
 *
 * v1 duration (KIP-994) · v2 pattern (KIP-1152)
 */
export const listTransactions = api({
  key: 66,
  name: 'ListTransactions',
  versions: '0-2',
  flexible: '0+',
  request: {
    stateFilters: array(string),
    producerIdFilters: array(saturatedInt64),
    /** Unless this is negative, only transactions that began more milliseconds ago are listed. */
    durationFilter: since('1+', saturatedInt64, -1),
    transactionalIdPattern: since('2+', nullable(string)),
  },
  response: {
    throttleTimeMs,
    /** The error may be COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE · INVALID_REGULAR_EXPRESSION. */
    errorCode: int16,
    unknownStateFilters: array(string),
    transactionStates: array(
      struct({ transactionalId: string, producerId: int64, transactionState: string }),
    ),
  },
})
