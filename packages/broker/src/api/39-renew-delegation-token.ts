/**
 * RenewDelegationToken v1–2: the owner or a renewer extends the expiry, up to the token's maximum
 * lifetime.
 */
import { apis } from '@trimaran/protocol'
import { allowAll } from '../access/rules.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { capToConfig, changeExpiry, expiryResponse } from '../admin/token-requests.ts'

export const renewDelegationToken = handler({
  api: apis.renewDelegationToken,
  versions: { min: 1, max: 2 },
  access: allowAll,
  handle: ({ hmac, renewPeriodMs }, context: AdminContext) => {
    const periodMs = capToConfig(context, 'delegation.token.expiry.time.ms', renewPeriodMs)
    return changeExpiry(context, 'renewDelegationToken', hmac, periodMs)
  },
  errorResponse: (_request, errorCode) => expiryResponse(errorCode),
})
