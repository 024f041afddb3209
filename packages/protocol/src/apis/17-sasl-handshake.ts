import { api, array, int16, string } from '../schema.ts'

/**
 * SaslHandshake selects the SASL mechanism of a connection. After v1, the client sends its SASL
 * tokens in SaslAuthenticate requests. After v0, it sends them without Kafka headers.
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
