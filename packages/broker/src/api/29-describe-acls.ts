/**
 * DescribeAcls v1–3: returns the ACLs that match a filter, grouped by resource pattern. Without an
 * authorizer it returns SECURITY_DISABLED, which web consoles treat as an empty list.
 */
import { filterInSteps, groupInSteps, mapInSteps } from '@trimaran/common'
import { matchesAcl } from '@trimaran/metadata'
import { apis, errorCodes, type Acl } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { hasAuthorizer, rejectUnknownFilterCodes } from '../admin/acl-requests.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

const failed = (errorCode: number, errorMessage: string | null) => ({
  errorCode,
  errorMessage,
  resources: [],
})

export const describeAcls = handler({
  api: apis.describeAcls,
  versions: { min: 1, max: 3 },
  access: requireClusterAccess('describe'),
  *handle(filter, context: AdminContext) {
    rejectUnknownFilterCodes(filter)
    if (!hasAuthorizer(context)) {
      return failed(errorCodes.SECURITY_DISABLED, 'No Authorizer is configured on the broker')
    }
    const matching = yield* filterInSteps(context.image().acls.values(), acl =>
      matchesAcl(filter, acl),
    )
    const byPattern = yield* groupInSteps(
      matching,
      acl => `${acl.resourceType}:${acl.patternType}:${acl.resourceName}`,
    )
    const resources = yield* mapInSteps(byPattern.values(), acls => {
      const { resourceType, resourceName, patternType } = acls[0] as Acl
      return { resourceType, resourceName, patternType, acls }
    })
    return { errorCode: errorCodes.NONE, errorMessage: '', resources }
  },
  errorResponse: (_request, errorCode) => failed(errorCode, null),
})
