/**
 * ShareAcknowledge v1–2: a share group member accepts, releases or rejects records that it has
 * acquired (KIP-932). From v2 it can also renew their locks (KIP-1222).
 *
 * - A partition's acknowledgements are applied atomically, and the response waits until they are
 *   persisted.
 * - The request continues a session opened by ShareFetch. Epoch −1 closes the session and releases
 *   its locks.
 */
import { apis } from '@trimaran/protocol'
import { serveShareAcknowledge } from '../share-requests.lazy.ts'
import { handler } from '../dispatch/handler.ts'
import { failedRequest, requireShareGroupAccess } from '../share/share-access.ts'

export const shareAcknowledge = handler({
  api: apis.shareAcknowledge,
  versions: { min: 1, max: 2 },
  access: requireShareGroupAccess,
  handle: (request, context) => serveShareAcknowledge(request, context),
  errorResponse: (_request, errorCode) => failedRequest(errorCode),
})
