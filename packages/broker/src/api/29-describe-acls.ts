/**
 * DescribeAcls v1–3: SECURITY_DISABLED, as measured on a Kafka without an authorizer. Consoles take it for an empty
 * list, but would fail if the request were not served.
 *
 * Not done: ACLs.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { needsCluster } from '../access/rules.ts'
import { handler, type AdminContext } from './handler.ts'

export const describeAcls = handler({
  api: apis.describeAcls,
  versions: { min: 1, max: 3 },
  access: needsCluster('describe'),
  handle: (_request, _context: AdminContext) => ({
    throttleTimeMs: 0,
    errorCode: errorCodes.SECURITY_DISABLED,
    errorMessage: 'No Authorizer is configured on the broker',
    resources: [],
  }),
  errorResponse: (_request, errorCode) => ({
    throttleTimeMs: 0,
    errorCode,
    errorMessage: null,
    resources: [],
  }),
})
