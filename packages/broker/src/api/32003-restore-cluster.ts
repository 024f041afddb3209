/**
 * RestoreCluster v0–1, a private API: plans, starts and monitors `trimaran restore`, which rebuilds
 * a cluster from tiered storage. A restore also creates ACLs. ALTER on the cluster is sufficient
 * for that, because it already allows creating any ACL.
 */
import { emptyBytes } from '@trimaran/common'
import { privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { handleRestore } from '../tiering.lazy.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

export const restoreCluster = handler({
  api: privateApis.restoreCluster,
  versions: { min: 0, max: 1 },
  access: requireClusterAccess('alter'),
  handle: (request, context: HandlerContext) => handleRestore(request, context),
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, result: emptyBytes }),
})
