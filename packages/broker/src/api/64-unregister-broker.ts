/**
 * UnregisterBroker v0: removes a decommissioned broker from the metadata (KIP-631). Forwarded to
 * the controller.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { forwardChange } from '../admin/forward-change.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { logChange } from '../admin/audit-log.ts'

export const unregisterBroker = handler({
  api: apis.unregisterBroker,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: AdminContext) => {
    const { brokerId } = request
    const forwarded = await forwardChange(
      context,
      'unregisterBroker',
      { brokerId },
      context.config.requestTimeoutMs,
    )
    const { errorCode, errorMessage } = forwarded.kind === 'failed' ? forwarded : forwarded.response
    if (errorCode === errorCodes.NONE) {
      logChange(context, 'broker unregistered', [`${brokerId}`])
      await context.propagation.waitForAllBrokers()
    }
    return { errorCode, errorMessage }
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null }),
})
