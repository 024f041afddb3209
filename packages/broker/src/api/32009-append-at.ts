/** AppendAt v0, a private API: the conditional append of a mirror, served by the leader. */
import { privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { appendToMirrors, failedAppend } from '../mirror.lazy.ts'
import { handler } from '../dispatch/handler.ts'

export const appendAt = handler({
  api: privateApis.appendAt,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('alter'),
  handle: (request, context) => appendToMirrors(request, context),
  errorResponse: ({ partitions }, errorCode) => ({
    partitions: partitions.map(() => failedAppend(errorCode)),
  }),
})
