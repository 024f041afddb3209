/**
 * AlterTier v0, a private API: resolves a conflict between two clusters that use the same tier (a
 * cluster's key prefix in the tiered storage bucket). `trimaran tier fork` makes this cluster write
 * under a new prefix. `trimaran tier take-over` makes it the owner of the existing data.
 */
import { privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { handleAlterTier } from '../tiering.lazy.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

const empty = { errorMessage: null, location: '', tierId: '', targets: [] }

export const alterTier = handler({
  api: privateApis.alterTier,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: HandlerContext) => ({
    ...empty,
    ...(await handleAlterTier(request, context)),
  }),
  errorResponse: (_request, errorCode) => ({ ...empty, errorCode }),
})
