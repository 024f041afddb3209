/**
 * AlterClientQuotas v0–1: forwarded to the controller, which validates entities and values
 * (KIP-546).
 *
 * Not supported: host names as `ip` entities, which Kafka resolves once.
 */
import type { CallOutcome } from '@trimaran/metadata'
import { apis, type RequestOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'
import { changeSecurity } from '../admin/change-security.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

const failed = ({ entries }: RequestOf<typeof apis.alterClientQuotas>, outcome: CallOutcome) => ({
  entries: entries.map(({ entity }) => ({ ...outcome, entity })),
})

export const alterClientQuotas = handler({
  api: apis.alterClientQuotas,
  versions: { min: 0, max: 1 },
  access: requireClusterAccess('alterConfigs'),
  handle: async (request, context: AdminContext) => {
    const { validateOnly } = request
    const entries = request.entries.map(({ entity, ops }) => ({
      entity,
      changes: ops.map(({ key, value, remove }) => ({ key, value: remove ? null : String(value) })),
    }))
    const changed = await changeSecurity(context, 'alterClientQuotas', { validateOnly, entries })
    if ('failure' in changed) return failed(request, changed.failure)
    const { results } = changed.response
    const names = successfulResults(results).map(({ entity }) =>
      entity.map(each => `${each.entityType}=${each.entityName ?? '<default>'}`).join(),
    )
    if (!validateOnly) logChange(context, 'quotas changed', names)
    return { entries: results }
  },
  errorResponse: (request, errorCode) => failed(request, { errorCode, errorMessage: null }),
})
