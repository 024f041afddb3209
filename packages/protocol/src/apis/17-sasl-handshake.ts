import { api, array, int16, string } from '../schema.ts'

/**
 * SaslHandshake names the SASL mechanism a connection will authenticate with. v1: SaslAuthenticate
 * requests follow, raw tokens otherwise. It is never flexible.
 */
export const saslHandshake = api({
  key: 17,
  name: 'SaslHandshake',
  versions: '0-1',
  flexible: 'none',
  request: {
    mechanism: string,
  },
  response: {
    /**
     * Possible errors:
     * - UNSUPPORTED_SASL_MECHANISM: see `mechanisms`
     * - ILLEGAL_SASL_STATE: the listener or the connection expects no handshake
     */
    errorCode: int16,
    mechanisms: array(string),
  },
})
