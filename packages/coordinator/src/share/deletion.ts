/**
 * Deletes a share group's delivery state from the share coordinators. An interrupted deletion is
 * resumed when the group next initializes, alters or deletes state.
 */
import type { TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type Decision, type ModernGroupContext, noDecision } from '../modern/group-type.ts'
import { type ShareRecord, emptyTopicState } from './records.ts'
import { type ShareGroup, findShareGroup } from './share-group.ts'
import {
  sendCommands,
  failedTopics,
  runSerially,
  type ShareStateCommand,
  runInGroupQueue,
  statePartitionMetadataRecord,
} from './state-changes.ts'

const { NONE } = errorCodes

/** Returns the records that unassign these topics and mark their state for deletion. */
export function markDeleting(
  context: ModernGroupContext,
  group: ShareGroup,
  topicIds: ReadonlySet<TopicId>,
): ShareRecord[] {
  const markedTopics = [...group.topics]
    .filter(([topicId, { isDeleting }]) => topicIds.has(topicId) && !isDeleting)
    .map(
      ([topicId, { name }]) => [topicId, { ...emptyTopicState(name), isDeleting: true }] as const,
    )
  return markedTopics.length === 0
    ? []
    : [group.epochBumpRecord(), statePartitionMetadataRecord(context, group, markedTopics)]
}

/**
 * Deletes the state of the marked topics. Must run inside `runSerially`. Resolves with the errors
 * by topic.
 */
export async function finishDeleting(
  context: ModernGroupContext,
  groupId: string,
): Promise<ReadonlyMap<TopicId, number>> {
  const markedTopics = (group: ShareGroup | undefined) =>
    [...(group?.topics ?? [])]
      .filter(([, { isDeleting }]) => isDeleting)
      .map(([topicId]) => topicId)
  const topicIds = markedTopics(findShareGroup(context, groupId))
  const allFail = (errorCode: number) => new Map(topicIds.map(topicId => [topicId, errorCode]))
  if (topicIds.length === 0) return new Map()
  // The commit of the record that marks the topics may have timed out. Wait for it before deleting
  // any state.
  const errorCode = await runInGroupQueue<number>(context, groupId, () => ({ response: NONE }))
  if (errorCode !== NONE) return allFail(errorCode)
  const commands = topicIds.flatMap(topicId => {
    const length = context.topics().byId(topicId)?.partitionCount ?? 0
    return Array.from({ length }, (_, partition): ShareStateCommand => ({
      kind: 'delete',
      topicId,
      partition,
    }))
  })
  const failed = failedTopics(commands, await sendCommands(context, groupId, commands))
  const deleted = topicIds
    .filter(topicId => !failed.has(topicId))
    .map(topicId => [topicId, null] as const)
  if (deleted.length === 0) return failed
  const outcome = await runInGroupQueue<number>(context, groupId, group => ({
    response: NONE,
    records: [statePartitionMetadataRecord(context, group, deleted)],
  }))
  return outcome === NONE ? failed : allFail(outcome)
}

/** Deletes all state of a group without members, so that its tombstones can follow. */
export function deleteAllState(context: ModernGroupContext, groupId: string): Promise<number> {
  return runSerially(
    context,
    groupId,
    errorCode => errorCode,
    async () => {
      const errorCode = await runInGroupQueue<number>(context, groupId, group =>
        group.isEmpty
          ? { response: NONE, records: markDeleting(context, group, new Set(group.topics.keys())) }
          : { response: errorCodes.NON_EMPTY_GROUP },
      )
      if (errorCode !== NONE) return errorCode
      const [failure = NONE] = (await finishDeleting(context, groupId)).values()
      return failure
    },
  )
}

/**
 * Share coordinators delete a removed topic's state themselves, so the group only drops its entry.
 */
export function dropDeletedTopics(context: ModernGroupContext, group: ShareGroup): Decision<void> {
  const view = context.topics()
  if ([...group.topics.keys()].every(topicId => view.byId(topicId) !== undefined)) return noDecision
  return { response: undefined, records: [statePartitionMetadataRecord(context, group)] }
}
