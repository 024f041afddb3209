/**
 * DeleteGroups v0–3: deletes empty groups and their offsets. Other groups get NON_EMPTY_GROUP or
 * GROUP_ID_NOT_FOUND. Duplicate names are handled once.
 */
import { apis } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { handler } from './handler.ts'
import { successfulResults, logChange } from './audit-log.ts'

export const deleteGroups = handler({
  api: apis.deleteGroups,
  versions: { min: 0, max: 3 },
  access: (request, { caller }) =>
    authorizeEach(request, 'groupsNames', 'results', groupId =>
      caller.check('delete', 'group', groupId),
    ),
  handle: async (request, context) => {
    const groupIds = [...new Set(request.groupsNames)]
    const results = await Promise.all(
      groupIds.map(async groupId => ({ groupId, ...(await context.groups.deleteGroup(groupId)) })),
    )
    logChange(
      context,
      'groups deleted',
      successfulResults(results).map(({ groupId }) => groupId),
    )
    return { results }
  },
  errorResponse: ({ groupsNames }, errorCode) => ({
    results: groupsNames.map(groupId => ({ groupId, errorCode })),
  }),
})
