import { api, bytes, int16, saturatedInt64, throttleTimeMs } from '../schema.ts'

/**
 * RenewDelegationToken extends the expiry time of a token, up to its maximum lifetime.
 *
 * Version history:
 * - v2: flexible
 */
export const renewDelegationToken = api({
  key: 39,
  name: 'RenewDelegationToken',
  versions: '1-2',
  flexible: '2+',
  request: {
    hmac: bytes,
    /** A value below 1 means `delegation.token.expiry.time.ms`. */
    renewPeriodMs: saturatedInt64,
  },
  response: {
    errorCode: int16,
    expiryTimestampMs: saturatedInt64,
    throttleTimeMs,
  },
})
