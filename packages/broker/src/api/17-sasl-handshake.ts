/**
 * SaslHandshake v0–1: selects the mechanism for authentication or re-authentication (KIP-368).
 * After v0, SASL messages are raw frames without a header. After v1, they are SaslAuthenticate
 * requests. The state machine is in `protocol/src/sasl/session.ts`.
 *
 * As observed on Kafka, a non-SASL listener returns ILLEGAL_SASL_STATE and keeps the connection
 * open.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { allowAll } from '../access/rules.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

export const saslHandshake = handler({
  api: apis.saslHandshake,
  versions: { min: 0, max: 1 },
  access: allowAll,
  handle: ({ mechanism }, context: AdminContext) =>
    context.connection.sasl?.handshake(mechanism, context.header.apiVersion, context) ?? {
      errorCode: errorCodes.ILLEGAL_SASL_STATE,
      mechanisms: [],
    },
  errorResponse: (_request, errorCode) => ({ errorCode, mechanisms: [] }),
})
