/**
 * ExpireDelegationToken v1–2: the owner or a renewer expires a token after a period. A negative
 * period removes it immediately.
 */
import { apis } from '@trimaran/protocol'
import { allowAll } from '../access/rules.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { changeExpiry, expiryResponse } from '../admin/token-requests.ts'

export const expireDelegationToken = handler({
  api: apis.expireDelegationToken,
  versions: { min: 1, max: 2 },
  access: allowAll,
  handle: ({ hmac, expiryTimePeriodMs }, context: AdminContext) =>
    changeExpiry(context, 'expireDelegationToken', hmac, expiryTimePeriodMs),
  errorResponse: (_request, errorCode) => expiryResponse(errorCode),
})
