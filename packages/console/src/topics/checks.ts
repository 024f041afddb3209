/** What the previews of topics and settings share. */
import { requireSuccess, type ItemStatus } from '@trimaran/admin/client'
import { isDenial } from '@trimaran/client/outcome'
import type { Need } from '../rights.ts'
import type { Visit } from '../route.ts'

/**
 * Throws what the cluster has found wrong in a request with `validateOnly`. A denial that the preview's own `refusal`
 * explains is let pass, so that the user still gets the command.
 */
export async function requireValid(
  visit: Visit,
  needs: readonly Need[],
  statuses: readonly ItemStatus[],
): Promise<void> {
  const isExplained =
    statuses.some(each => isDenial(each.errorCode)) && (await visit.whyNot(needs)) !== null
  for (const status of statuses)
    if (!isExplained || !isDenial(status.errorCode)) requireSuccess(status)
}
