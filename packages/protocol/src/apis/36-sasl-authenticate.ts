import { api, bytes, int16, nullable, saturatedInt64, since, string } from '../schema.ts'

/**
 * SaslAuthenticate carries one step of the mechanism that SaslHandshake has named.
 *
 * Version history:
 * - v1: the lifetime of the session (KIP-368)
 * - v2: flexible
 */
export const saslAuthenticate = api({
  key: 36,
  name: 'SaslAuthenticate',
  versions: '0-2',
  flexible: '2+',
  request: {
    authBytes: bytes,
  },
  response: {
    /**
     * Possible errors:
     * - ILLEGAL_SASL_STATE: no authentication is in progress
     * - SASL_AUTHENTICATION_FAILED
     */
    errorCode: int16,
    errorMessage: nullable(string),
    authBytes: bytes,
    /** 0 means that the session does not expire. */
    sessionLifetimeMs: since('1+', saturatedInt64),
  },
})
