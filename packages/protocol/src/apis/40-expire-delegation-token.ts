import { api, bytes, int16, saturatedInt64, throttleTimeMs } from '../schema.ts'

/**
 * ExpireDelegationToken expires a token, immediately or after a period.
 *
 * Version history:
 * - v2: flexible
 */
export const expireDelegationToken = api({
  key: 40,
  name: 'ExpireDelegationToken',
  versions: '1-2',
  flexible: '2+',
  request: {
    hmac: bytes,
    /** A negative value removes the token immediately. */
    expiryTimePeriodMs: saturatedInt64,
  },
  response: {
    errorCode: int16,
    expiryTimestampMs: saturatedInt64,
    throttleTimeMs,
  },
})
