/**
 * SaslAuthenticate v0–2: carries one message of the mechanism selected by SaslHandshake. An
 * unexpected message gets ILLEGAL_SASL_STATE, and the connection stays open.
 *
 * Not supported: GSSAPI.
 */
import { apis } from '@trimaran/protocol'
import { illegalSaslState } from '@trimaran/protocol/sasl'
import { allowAll } from '../access/rules.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

export const saslAuthenticate = handler({
  api: apis.saslAuthenticate,
  versions: { min: 0, max: 2 },
  access: allowAll,
  handle: ({ authBytes }, context: AdminContext) =>
    context.connection.sasl?.authenticate(authBytes, context) ?? illegalSaslState(),
  errorResponse: (_request, errorCode) => ({
    ...illegalSaslState(),
    errorCode,
    errorMessage: null,
  }),
})
