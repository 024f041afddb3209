import { api, array, int16, nullable, since, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * DeleteGroups deletes empty groups and their offsets (KIP-229).
 *
 * Version history:
 * - v1: responds before throttling (KIP-219)
 * - v2: flexible
 * - v3: error messages
 */
export const deleteGroups = api({
  key: 42,
  name: 'DeleteGroups',
  versions: '0-3',
  flexible: '2+',
  request: {
    groupsNames: array(string),
  },
  response: {
    throttleTimeMs,
    results: array(
      struct({
        groupId: string,
        /**
         * Possible errors: NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND, INVALID_GROUP_ID,
         * GROUP_AUTHORIZATION_FAILED, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE,
         * NOT_COORDINATOR.
         */
        errorCode: int16,
        errorMessage: since('3+', nullable(string)),
      }),
    ),
  },
})
