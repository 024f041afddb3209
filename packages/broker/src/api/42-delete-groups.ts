/**
 * DeleteGroups v0–3: deletes empty groups and their offsets. Other groups get NON_EMPTY_GROUP or
 * GROUP_ID_NOT_FOUND. Duplicate names are handled once.
 */
import { distinctInSteps } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'
import { startEach } from '../dispatch/concurrent-items.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'

export const deleteGroups = handler({
  api: apis.deleteGroups,
  versions: { min: 0, max: 3 },
  access: (request, { caller }) =>
    authorizeEach(request, 'groupsNames', 'results', groupId =>
      caller.check('delete', 'group', groupId),
    ),
  *handle(request, context) {
    const groupIds = [...(yield* distinctInSteps(request.groupsNames))]
    const pending = yield* startEach(groupIds, async groupId => ({
      groupId,
      ...(await context.groups.deleteGroup(groupId)),
    }))
    return pending.then(results => {
      const deleted = successfulResults(results).map(({ groupId }) => groupId)
      logChange(context, 'groups deleted', deleted)
      return { results }
    })
  },
  errorResponse: ({ groupsNames }, errorCode) => ({
    results: groupsNames.map(groupId => ({ groupId, errorCode })),
  }),
})
