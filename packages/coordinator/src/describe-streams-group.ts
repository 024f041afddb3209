import { errorCodes } from '@trimaran/protocol'
import type { GroupCoordinator } from './group-coordinator.ts'
import { describeExisting } from './streams-groups.lazy.ts'
import { type DescribedStreamsGroup, streamsGroupError } from './streams/requests.ts'

/**
 * Tools try this for a group of any type, so only a streams group loads the code of that type. The
 * promise never rejects; errors are returned in the response.
 */
export function describeStreamsGroup(
  coordinator: GroupCoordinator,
  groupId: string,
): Promise<DescribedStreamsGroup> {
  const errorResponse = (errorCode: number, message: string | null = null) =>
    streamsGroupError(groupId, errorCode, message)
  if (groupId === '') return Promise.resolve(errorResponse(errorCodes.INVALID_GROUP_ID))
  return coordinator.decide(groupId, errorResponse, context => {
    const summary = context.summaryOf(groupId)
    if (summary?.type === 'streams') return { response: describeExisting(context, groupId) }
    const problem = summary === null ? 'not found' : 'is not a streams group'
    return {
      response: errorResponse(errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} ${problem}.`),
    }
  })
}
