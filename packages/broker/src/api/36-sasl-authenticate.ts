/**
 * SaslAuthenticate v0–2: one message of the mechanism that SaslHandshake has named. Where none is due, the answer is
 * ILLEGAL_SASL_STATE, and the connection stays open.
 *
 * Not done: GSSAPI.
 */
import { apis } from '@trimaran/protocol'
import { needsNothing } from '../access/rules.ts'
import { illegalSaslState } from '../sasl/session.ts'
import { handler, type AdminContext } from './handler.ts'

export const saslAuthenticate = handler({
  api: apis.saslAuthenticate,
  versions: { min: 0, max: 2 },
  access: needsNothing,
  handle: ({ authBytes }, context: AdminContext) =>
    context.connection.sasl?.authenticate(authBytes, context) ?? illegalSaslState(),
  errorResponse: (_request, errorCode) => ({
    ...illegalSaslState(),
    errorCode,
    errorMessage: null,
  }),
})
