/** Validation shared by the previews of topic and config actions. */
import { requireSuccess, type ItemStatus } from '@trimaran/admin/client'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import type { Permission } from '../permissions.ts'
import type { RequestContext } from '../route.ts'

/**
 * Throws the first error in the results of a `validateOnly` request. An authorization error is
 * ignored if the preview will report the missing permission anyway, so that the user still sees the
 * preview and its equivalent CLI command.
 */
export async function throwOnValidationError(
  context: RequestContext,
  permissions: readonly Permission[],
  statuses: readonly ItemStatus[],
): Promise<void> {
  const isExplained =
    statuses.some(each => isAuthorizationErrorCode(each.errorCode)) &&
    (await context.denialReason(permissions)) !== null
  for (const status of statuses)
    if (!isExplained || !isAuthorizationErrorCode(status.errorCode)) requireSuccess(status)
}
