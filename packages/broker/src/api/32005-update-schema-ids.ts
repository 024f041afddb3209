/** UpdateSchemaIds v0, a private API of the schema registry. Forwarded to the controller. */
import { privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { type AdminContext, handler } from './handler.ts'
import { forwardSchemaIds } from './schemas-topic.ts'

const empty = { errorMessage: null, floor: 0, lostIdMax: 0, checkpoints: [] }

export const updateSchemaIds = handler({
  api: privateApis.updateSchemaIds,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('clusterAction'),
  handle: async (request, context: AdminContext) => ({
    ...empty,
    ...(await forwardSchemaIds(request, context)),
  }),
  errorResponse: (_request, errorCode) => ({ ...empty, errorCode }),
})
