import { api, int16, int32, nullable, string, throttleTimeMs } from '../schema.ts'

/** UnregisterController removes the registration of a decommissioned controller. */
export const unregisterController = api({
  key: 94,
  name: 'UnregisterController',
  versions: '0',
  flexible: '0+',
  request: {
    controllerId: int32,
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors: CONTROLLER_ID_NOT_REGISTERED, INVALID_REQUEST, NOT_CONTROLLER,
     * REQUEST_TIMED_OUT, CLUSTER_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
  },
})
