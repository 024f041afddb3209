/**
 * CreateAcls v1–3: forwarded to the controller, which writes the valid ACLs atomically, so that no
 * request is authorized against only some of them (KAFKA-14214). Returns SECURITY_DISABLED without
 * an authorizer.
 *
 * Unlike in Kafka, a subnet that cannot be enforced yet fails the whole request, because its ALLOWs
 * could grant too much without a DENY.
 */
import { type CallOutcome, canMatchHost } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import {
  aclText,
  hasAuthorizer,
  rejectUnknownCodes,
  securityDisabled,
} from '../admin/acl-requests.ts'
import { logChange } from '../admin/audit-log.ts'
import { changeSecurity } from '../admin/change-security.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

const failed = ({ creations }: RequestOf<typeof apis.createAcls>, outcome: CallOutcome) => ({
  results: creations.map(() => outcome),
})

export const createAcls = handler({
  api: apis.createAcls,
  versions: { min: 1, max: 3 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: AdminContext) => {
    const acls = request.creations.map(({ resourcePatternType: patternType, ...rest }) => ({
      ...rest,
      patternType,
    }))
    for (const acl of acls)
      rejectUnknownCodes(acl.resourceType, acl.patternType, acl.operation, acl.permissionType)
    if (!hasAuthorizer(context)) return failed(request, securityDisabled)
    // Even an ALLOW revokes access under allow.everyone.if.no.acl.found.
    const changed = await changeSecurity(context, 'createAcls', { acls }, { mayRevoke: true })
    if ('failure' in changed) return failed(request, changed.failure)
    const { results } = changed.response
    const created = acls.filter((_acl, index) => results[index]?.errorCode === errorCodes.NONE)
    logChange(context, 'ACLs created', created.map(aclText))
    const unmatchable = created.find(acl => !canMatchHost(acl))
    if (unmatchable !== undefined) {
      context.logEvent('warn', 'ACL matches no client: its host is not an IP address', {
        acl: aclText(unmatchable),
      })
    }
    return { results }
  },
  errorResponse: (request, errorCode) => failed(request, { errorCode, errorMessage: null }),
})
