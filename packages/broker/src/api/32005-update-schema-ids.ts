/** UpdateSchemaIds v0, a private API of the schema registry. Forwarded to the controller. */
import { schemaIdsOf } from '@trimaran/metadata'
import { errorCodes, privateApis, type RequestOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { forwardSchemaIds } from '../admin/schemas-topic.ts'

const empty = { errorMessage: null, floor: 0, lostIdMax: 0, checkpoints: [] }

const rejections = {
  checking: {
    errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
    errorMessage: 'The broker is checking tiered storage for later schemas.',
  },
  rolledBack: {
    errorCode: errorCodes.POLICY_VIOLATION,
    errorMessage:
      'New schemas are rejected, because the disks were probably rolled back, and tiered storage may have records with the next IDs. Run "trimaran quorum recover" to load the later schemas, or "trimaran tier fork" to continue without them.',
  },
}

/** Only a new ID can depend on tiered storage. */
async function forwardUnlessRolledBack(
  request: RequestOf<typeof privateApis.updateSchemaIds>,
  context: HandlerContext,
) {
  const { allocates, importedId } = request
  const guard = context.replicas.tiering?.backups.schemaIds
  if (guard === undefined || (!allocates && importedId === 0))
    return forwardSchemaIds(request, context)
  const permission = await guard.permitNewId(allocates ? 'allocated' : 'imported')
  if (permission.kind !== 'allowed') return rejections[permission.kind]
  const { gap } = permission
  const usedIdMax = Math.max(request.highestId, schemaIdsOf(context.image()).floor)
  const highestId = gap === 0 ? request.highestId : Math.min(usedIdMax + gap, 2 ** 31 - 1)
  const response = await forwardSchemaIds({ ...request, highestId }, context)
  if (response.errorCode !== errorCodes.NONE || !allocates) return response
  guard.onAllocated()
  if (gap > 0)
    context.logEvent('info', 'schema IDs skipped, because tiered storage may have later schemas', {
      gap,
    })
  return response
}

export const updateSchemaIds = handler({
  api: privateApis.updateSchemaIds,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('clusterAction'),
  handle: async (request, context) => ({
    ...empty,
    ...(await forwardUnlessRolledBack(request, context)),
  }),
  errorResponse: (_request, errorCode) => ({ ...empty, errorCode }),
})
