/**
 * ListGroups v0–5: the groups that this broker coordinates; tools ask all brokers. v4 filter by state (KIP-518) · v5 by
 * type (KIP-848). COORDINATOR_LOAD_IN_PROGRESS while any partition is being loaded: a list
 * that lacks groups would look complete.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import { showing } from '../access/rules.ts'
import { handler } from './handler.ts'

export const listGroups = handler({
  api: apis.listGroups,
  versions: { min: 0, max: 5 },
  access: (request, { caller }) =>
    caller.may('describe', 'cluster')
      ? errorCodes.NONE
      : showing(request, response => ({
          ...response,
          groups: response.groups.filter(({ groupId }) => caller.may('describe', 'group', groupId)),
        })),
  handle: (request, context) => ({ ...context.groups.listGroups(request) }),
  errorResponse: (_request, errorCode) => ({ errorCode, groups: [] }),
})
