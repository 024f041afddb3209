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
 * ListTransactions lists the transactional ids that one broker coordinates (KIP-664). An empty
 * filter matches all.
 *
 * Version history:
 * - v1: duration filter (KIP-994)
 * - v2: pattern filter (KIP-1152)
 */
export const listTransactions = api({
  key: 66,
  name: 'ListTransactions',
  versions: '0-2',
  flexible: '0+',
  request: {
    stateFilters: array(string),
    producerIdFilters: array(saturatedInt64),
    /**
     * List only transactions running for longer than this many milliseconds. A negative value
     * disables the filter.
     */
    durationFilter: since('1+', saturatedInt64, -1),
    transactionalIdPattern: since('2+', nullable(string)),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors: COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE,
     * INVALID_REGULAR_EXPRESSION.
     */
    errorCode: int16,
    unknownStateFilters: array(string),
    transactionStates: array(
      struct({ transactionalId: string, producerId: int64, transactionState: string }),
    ),
  },
})
