/**
 * DescribeGroups v0–6: returns the state, protocol, members and assignments of classic groups that
 * this broker coordinates.
 *
 * v3 adds authorized operations (KIP-430), v4 static members, and v6 GROUP_ID_NOT_FOUND with a
 * message (KIP-1043). Before v6, an unknown group is reported as Dead. Duplicate IDs beyond the
 * `DuplicateBudget` get INVALID_REQUEST.
 */
import { mapInSteps } from '@trimaran/common'
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { authorizedOperations, operationsNotRequested } from '../access/caller.ts'
import { DuplicateBudget } from '../dispatch/duplicates.ts'
import { handler } from '../dispatch/handler.ts'

type Group = ResponseOf<typeof apis.describeGroups>['groups'][number]

export const describeGroups = handler({
  api: apis.describeGroups,
  versions: { min: 0, max: 6 },
  access: (request, { caller }) =>
    authorizeEach(request, 'groups', 'groups', groupId =>
      caller.check('describe', 'group', groupId),
    ),
  *handle(request, context) {
    const duplicates = new DuplicateBudget()
    return {
      groups: yield* mapInSteps(request.groups, groupId => {
        if (!duplicates.allows(groupId)) return failed(groupId, errorCodes.INVALID_REQUEST)
        const described = context.groups.describeGroup(groupId)
        duplicates.record(groupId, () => estimateBytes(described))
        const isMissing = described.errorCode === errorCodes.GROUP_ID_NOT_FOUND
        const isServed = described.errorCode === errorCodes.NONE || isMissing
        return {
          ...described,
          authorizedOperations:
            request.includeAuthorizedOperations && isServed
              ? authorizedOperations(context.caller, 'group', groupId)
              : operationsNotRequested,
        }
      }),
    }
  },
  errorResponse: ({ groups }, errorCode) => ({
    groups: groups.map(groupId => failed(groupId, errorCode)),
  }),
})

const failed = (groupId: string, errorCode: number): Group => ({
  errorCode,
  groupId,
  groupState: '',
  protocolType: '',
  protocolData: '',
  members: [],
})

function estimateBytes({ protocolType, protocolData, members }: Group): number {
  const fields: unknown[] = [protocolType, protocolData, ...members.flatMap(Object.values)]
  return fields
    .filter(field => typeof field === 'string' || field instanceof Uint8Array)
    .reduce((total, { length }) => total + length, 0)
}
