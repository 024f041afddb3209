import { api, array, int16, int32, since, string, struct } from '../schema.ts'

/**
 * ListGroups lists the groups that this broker coordinates.
 *
 * Version history:
 * - v1: throttle time
 * - v3: flexible
 * - v4: states (KIP-518)
 * - v5: types (KIP-848)
 */
export const listGroups = api({
  key: 16,
  name: 'ListGroups',
  versions: '0-5',
  flexible: '3+',
  request: {
    /** An empty list matches all states. */
    statesFilter: since('4+', array(string)),
    /** The types are "classic", "consumer", "share" and "streams". An empty list matches all. */
    typesFilter: since('5+', array(string)),
  },
  response: {
    throttleTimeMs: since('1+', int32),
    /** Possible errors: COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE. */
    errorCode: int16,
    groups: array(
      struct({
        groupId: string,
        /** Empty for a group that only stores offsets. */
        protocolType: string,
        groupState: since('4+', string),
        groupType: since('5+', string),
      }),
    ),
  },
})
