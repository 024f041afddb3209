/**
 * DescribeMirrors v0, a private API. It omits topics that the caller may not describe. The details
 * describe the source cluster, so they also need DESCRIBE on the cluster.
 */
import { errorCodes, privateApis } from '@trimaran/protocol'
import { describeStates } from '../mirror.lazy.ts'
import { handler } from './handler.ts'

export const describeMirrors = handler({
  api: privateApis.describeMirrors,
  versions: { min: 0, max: 0 },
  access: ({ includesDetails }, { caller }) =>
    includesDetails ? caller.check('describe', 'cluster') : errorCodes.NONE,
  handle: (request, context) => describeStates(request, context),
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, topics: [] }),
})
