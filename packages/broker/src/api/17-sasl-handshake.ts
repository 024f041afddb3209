/**
 * SaslHandshake v0–1: names the mechanism of a login, or of a re-authentication (KIP-368). After v0 the mechanism's
 * messages are frames without a header, after v1 they are SaslAuthenticate requests. `sasl/session.ts` has the states.
 *
 * A listener without SASL answers ILLEGAL_SASL_STATE, and the connection stays open, as measured on Kafka.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { needsNothing } from '../access/rules.ts'
import { handler, type AdminContext } from './handler.ts'

export const saslHandshake = handler({
  api: apis.saslHandshake,
  versions: { min: 0, max: 1 },
  access: needsNothing,
  handle: ({ mechanism }, context: AdminContext) =>
    context.connection.sasl?.handshake(mechanism, context.header.apiVersion, context) ?? {
      errorCode: errorCodes.ILLEGAL_SASL_STATE,
      mechanisms: [],
    },
  errorResponse: (_request, errorCode) => ({ errorCode, mechanisms: [] }),
})
