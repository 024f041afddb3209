import { api, bytes, int16, nullable, saturatedInt64, since, string } from '../schema.ts'

/**
 * SaslAuthenticate carries one step of the mechanism that SaslHandshake has named.
 *
 * v1 the lifetime of the session (KIP-368) · v2 flexible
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
    /** The error may be SASL_AUTHENTICATION_FAILED · ILLEGAL_SASL_STATE: no step is due. */
    errorCode: int16,
    errorMessage: nullable(string),
    authBytes: bytes,
    /** The value 0 stands for a session without an end. */
    sessionLifetimeMs: since('1+', saturatedInt64),
  },
})
