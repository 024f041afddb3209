/** Authorization logic shared by the Describe APIs of consumer, share and streams groups. */
import { distinctInSteps, type Task } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { authorizedOperations, type Caller, operationsNotRequested } from '../access/caller.ts'
import { mapInRounds } from '../dispatch/concurrent-items.ts'

interface Assignment {
  readonly topicPartitions: readonly { readonly topicName: string }[]
}

interface AssignedGroup {
  readonly members: readonly {
    readonly assignment: Assignment
    readonly targetAssignment?: Assignment
  }[]
}

export const assignedTopicsOf = ({ members }: AssignedGroup): string[] =>
  members
    .flatMap(({ assignment, targetAssignment }) => [
      ...assignment.topicPartitions,
      ...(targetAssignment?.topicPartitions ?? []),
    ])
    .map(({ topicName }) => topicName)

/** Describes each group once. A group fails if the caller may not describe one of its topics. */
export function* describeAuthorizedGroups<Group extends { readonly errorCode: number }, Failed>(
  request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean },
  caller: Caller,
  describe: (groupId: string) => Promise<Group>,
  failed: (groupId: string, errorCode: number, errorMessage: string) => Failed,
  topicsOf: (group: NoInfer<Group>) => readonly string[],
): Task<Promise<{ groups: (Failed | (Group & { authorizedOperations: number }))[] }>> {
  const describeIfAuthorized = async (groupId: string) => {
    const group = await describe(groupId)
    const names = [...new Set(topicsOf(group))]
    if (names.some(name => caller.check('describe', 'topic', name) !== errorCodes.NONE))
      return failed(
        groupId,
        errorCodes.TOPIC_AUTHORIZATION_FAILED,
        'The group reads a topic that the client may not describe.',
      )
    const isRequested = request.includeAuthorizedOperations && group.errorCode === errorCodes.NONE
    return {
      ...group,
      authorizedOperations: isRequested
        ? authorizedOperations(caller, 'group', groupId)
        : operationsNotRequested,
    }
  }
  const groupIds = yield* distinctInSteps(request.groupIds)
  return (yield* mapInRounds(groupIds, describeIfAuthorized)).then(groups => ({ groups }))
}
