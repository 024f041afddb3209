/** CommitMirrorOffsets v0, a private API, served by the group coordinator. */
import { privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { syncOffsets } from '../mirror.lazy.ts'
import { handler } from '../dispatch/handler.ts'

export const commitMirrorOffsets = handler({
  api: privateApis.commitMirrorOffsets,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('alter'),
  handle: (request, context) => syncOffsets(request, context),
  errorResponse: (_request, errorCode) => ({ errorCode }),
})
