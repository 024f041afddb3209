/** The parts of ShareFetch and ShareAcknowledge that reject a request before its handler loads. */
import { type apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import type { AdminContext } from '../dispatch/context.ts'

type Request = RequestOf<typeof apis.shareAcknowledge>

/**
 * The handlers check READ on each topic themselves, since a session includes topics that the
 * request omits.
 */
export const requireShareGroupAccess = ({ groupId }: Request, { caller }: AdminContext): number =>
  groupId === null ? errorCodes.INVALID_REQUEST : caller.check('read', 'group', groupId)

export const failedRequest = (errorCode: number, errorMessage: string | null = null) => ({
  errorCode,
  errorMessage,
  acquisitionLockTimeoutMs: 0,
  responses: [],
  nodeEndpoints: [],
})
