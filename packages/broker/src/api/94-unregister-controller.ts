/**
 * UnregisterController v0: removes a decommissioned controller from the quorum's observers.
 * Forwarded to the quorum leader. Unlike in Kafka, a voter must be removed from the quorum first.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { forward } from '../admin/forward.ts'
import { logChange } from '../admin/audit-log.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

export const unregisterController = handler({
  api: apis.unregisterController,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('alter'),
  handle: async ({ controllerId }, context: AdminContext) => {
    const forwarded = await forward(
      context.controller,
      'unregisterController',
      { controllerId },
      context.config.requestTimeoutMs,
    )
    const { errorCode, errorMessage } = forwarded.kind === 'failed' ? forwarded : forwarded.response
    if (errorCode === errorCodes.NONE)
      logChange(context, 'controller unregistered', [`${controllerId}`])
    return { errorCode, errorMessage }
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null }),
})
