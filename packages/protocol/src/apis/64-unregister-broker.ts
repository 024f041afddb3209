import { api, int16, int32, nullable, string, throttleTimeMs } from '../schema.ts'

/**
 * UnregisterBroker removes the registration of a decommissioned broker (KIP-631). Brokers forward
 * it to the controller.
 */
export const unregisterBroker = api({
  key: 64,
  name: 'UnregisterBroker',
  versions: '0',
  flexible: '0+',
  request: {
    brokerId: int32,
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors: BROKER_ID_NOT_REGISTERED, NOT_CONTROLLER, REQUEST_TIMED_OUT,
     * CLUSTER_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
  },
})
