/** AlterMirrors v0–1, a private API. Forwarded to the controller. */
import { privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { alterStates } from '../mirror.lazy.ts'
import { handler } from '../dispatch/handler.ts'

export const alterMirrors = handler({
  api: privateApis.alterMirrors,
  versions: { min: 0, max: 1 },
  access: requireClusterAccess('alter'),
  handle: (request, context) => alterStates(request, context),
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, revisions: [] }),
})
