/**
 * SaslHandshake v0–1: the beginning of an authentication that no listener here asks for, so ILLEGAL_SASL_STATE, and the
 * connection stays open, as measured on a plaintext listener of Kafka.
 *
 * Not done: SASL mechanisms.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { needsNothing } from '../access/rules.ts'
import { handler, type AdminContext } from './handler.ts'

export const saslHandshake = handler({
  api: apis.saslHandshake,
  versions: { min: 0, max: 1 },
  access: needsNothing,
  handle: (_request, _context: AdminContext) => ({
    errorCode: errorCodes.ILLEGAL_SASL_STATE,
    mechanisms: [],
  }),
  errorResponse: (_request, errorCode) => ({ errorCode, mechanisms: [] }),
})
