/**
 * ShareFetch v1–2: a share group member acknowledges records and acquires new ones (KIP-932).
 *
 * - Acknowledgements are persisted first, so that no acquisition lock counts down while the
 *   response waits for the share coordinator.
 * - The response has the complete stored batches that contain acquired records, with the same size
 *   limits as Fetch. `maxRecords` is rounded to a batch boundary, or is exact with
 *   `shareAcquireMode` 1 (v2, KIP-1206).
 * - The session caches the partition list. After the first response, only partitions with records,
 *   errors or acknowledgements are returned. Every fetch rechecks READ on the group and on all
 *   topics in the session.
 * - Nothing is acquired with `isRenewAck` (v2, KIP-1222), or with epoch −1, which closes the
 *   session.
 * - A wide request or session, of 512 partitions or more, is handled in time slices. A response has
 *   the records of at most 512 partitions.
 */
import { apis } from '@trimaran/protocol'
import { serveShareFetch } from '../share-requests.lazy.ts'
import { handler } from '../dispatch/handler.ts'
import { failedRequest, requireShareGroupAccess } from '../share/share-access.ts'

export const shareFetch = handler({
  api: apis.shareFetch,
  versions: { min: 1, max: 2 },
  access: requireShareGroupAccess,
  handle: (request, context) => serveShareFetch(request, context),
  errorResponse: (_request, errorCode) => failedRequest(errorCode),
})
