/**
 * ListGroups v0–5: lists the groups that this broker coordinates. v4 filters by state (KIP-518),
 * and v5 by type (KIP-848). Returns COORDINATOR_LOAD_IN_PROGRESS while any partition is loading,
 * because a partial list would look complete.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { filterResponse } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'

export const listGroups = handler({
  api: apis.listGroups,
  versions: { min: 0, max: 5 },
  access: (request, { caller }) =>
    caller.isAllowed('describe', 'cluster')
      ? errorCodes.NONE
      : filterResponse(request, 'groups', ({ groupId }) =>
          caller.isAllowed('describe', 'group', groupId),
        ),
  handle: (request, context) => context.groups.listGroupsInSteps(request),
  errorResponse: (_request, errorCode) => ({ errorCode, groups: [] }),
})
