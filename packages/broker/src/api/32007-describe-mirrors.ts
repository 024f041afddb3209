/** DescribeMirrors v0, a private API. It omits topics that the caller may not describe. */
import { privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { describeStates } from '../mirror.lazy.ts'
import { handler } from '../dispatch/handler.ts'

export const describeMirrors = handler({
  api: privateApis.describeMirrors,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('describe'),
  handle: (request, context) => describeStates(request, context),
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, topics: [] }),
})
