/**
 * DeleteAcls v1–3: forwarded to the controller, which removes the matching ACLs atomically. Returns
 * SECURITY_DISABLED without an authorizer.
 */
import type { CallOutcome } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import {
  aclText,
  hasAuthorizer,
  rejectUnknownFilterCodes,
  securityDisabled,
} from '../admin/acl-requests.ts'
import { logChange } from '../admin/audit-log.ts'
import { changeSecurity } from '../admin/change-security.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

const failed = ({ filters }: RequestOf<typeof apis.deleteAcls>, outcome: CallOutcome) => ({
  filterResults: filters.map(() => ({ ...outcome, matchingAcls: [] })),
})

export const deleteAcls = handler({
  api: apis.deleteAcls,
  versions: { min: 1, max: 3 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: AdminContext) => {
    for (const filter of request.filters) rejectUnknownFilterCodes(filter)
    if (!hasAuthorizer(context)) return failed(request, securityDisabled)
    const changed = await changeSecurity(context, 'deleteAcls', request, { mayRevoke: true })
    if ('failure' in changed) return failed(request, changed.failure)
    const { results } = changed.response
    logChange(
      context,
      'ACLs deleted',
      results.flatMap(({ acls }) => acls.map(aclText)),
    )
    const filterResults = results.map(({ acls, ...outcome }) => ({
      ...outcome,
      matchingAcls: acls.map(acl => ({ errorCode: errorCodes.NONE, errorMessage: null, ...acl })),
    }))
    return { filterResults }
  },
  errorResponse: (request, errorCode) => failed(request, { errorCode, errorMessage: null }),
})
