/**
 * Changing a group's state at the share coordinators takes several steps, between which the group
 * serves other requests: write the intent to the group's `shareTopics` record, run the operations
 * on the share coordinators, and record their completion. A group runs one such change at a time.
 */
import type { Offset, TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import type {
  LogCheckpoint,
  ShareStateOperation,
  ShareStateResult,
} from '../share-state/operations.ts'
import type { ShareRecord, TopicState } from './records.ts'
import { type ShareGroup, findShareGroup } from './share-group.ts'

/**
 * The promise of each group's most recently queued change, by shard. It is not stored in
 * `ShareGroup`, because a change may create the group or continue after its deletion.
 */
const lastChanges = new WeakMap<ModernGroupContext, Map<string, Promise<unknown>>>()

/**
 * Runs the change after the group's earlier ones. It is rejected if it waited longer than the
 * commit timeout.
 */
export function runSerially<Result>(
  context: ModernGroupContext,
  groupId: string,
  errorResponse: (errorCode: number) => Result,
  change: () => Promise<Result>,
): Promise<Result> {
  const byGroup = lastChanges.get(context) ?? new Map<string, Promise<unknown>>()
  lastChanges.set(context, byGroup)
  const deadlineMs = context.monotonicMs() + context.config.offsetsCommitTimeoutMs
  const run = () =>
    context.monotonicMs() < deadlineMs
      ? change()
      : errorResponse(errorCodes.COORDINATOR_NOT_AVAILABLE)
  const queued: Promise<Result> = Promise.resolve(byGroup.get(groupId))
    .then(run)
    .finally(() => {
      if (byGroup.get(groupId) === queued) byGroup.delete(groupId)
    })
  byGroup.set(groupId, queued)
  return queued
}

/**
 * Runs one step in the group's operation queue. Resolves with its result once committed, or with an
 * error code.
 */
export function runInGroupQueue<Response>(
  context: ModernGroupContext,
  groupId: string,
  decide: (group: ShareGroup) => Decision<Response | number>,
): Promise<Response | number> {
  return context.run<Response | number>(
    groupId,
    errorCode => errorCode,
    () => {
      const group = findShareGroup(context, groupId)
      return group === undefined ? { response: errorCodes.GROUP_ID_NOT_FOUND } : decide(group)
    },
  )
}

/**
 * Returns the `shareTopics` record with these changes applied. Null entries and deleted topics are
 * removed.
 */
export function statePartitionMetadataRecord(
  context: ModernGroupContext,
  group: ShareGroup,
  changes: Iterable<readonly [TopicId, TopicState | null]> = [],
): ShareRecord {
  const view = context.topics()
  const topics = new Map<TopicId, TopicState>()
  for (const [topicId, topic] of new Map([...group.topics, ...changes])) {
    if (topic !== null && view.byId(topicId) !== undefined) topics.set(topicId, topic)
  }
  return { kind: 'shareTopics', groupId: group.groupId, value: topics }
}

export interface ShareStateCommand {
  readonly kind: Exclude<ShareStateOperation['kind'], 'read' | 'write'>
  readonly topicId: TopicId
  readonly partition: number
  readonly stateEpoch?: number
  readonly startOffset?: Offset
  readonly checkpoint?: LogCheckpoint | null
}

/**
 * A group may have any number of partitions, so commands are sent in chunks that take a few
 * milliseconds to submit.
 */
const commandsPerChunk = 1000

/**
 * Sends the commands to the share coordinators. Resolves with one result each, using the error
 * codes that admin clients expect.
 */
export async function sendCommands(
  context: ModernGroupContext,
  groupId: string,
  commands: readonly ShareStateCommand[],
): Promise<ShareStateResult[]> {
  const { leaderEpoch, config } = context
  const defaults = { groupId, leaderEpoch, stateEpoch: -1, startOffset: -1, batches: [] }
  const results: ShareStateResult[] = []
  let unavailable: ShareStateResult | undefined
  for (let index = 0; index < commands.length; index += commandsPerChunk) {
    const chunk = commands.slice(index, index + commandsPerChunk)
    // After one timeout, skip the remaining chunks so that the timeouts do not add up.
    const responses = chunk.map(
      async command => unavailable ?? config.submitShareState({ ...defaults, ...command }),
    )
    for (const result of await Promise.all(responses)) {
      if (result.errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE) unavailable = result
      const isDeposed = result.errorCode === errorCodes.FENCED_LEADER_EPOCH
      results.push(isDeposed ? { ...result, errorCode: errorCodes.NOT_COORDINATOR } : result)
    }
  }
  return results
}

/** Returns the first error of each topic that has one. */
export function failedTopics(
  commands: readonly ShareStateCommand[],
  results: readonly ShareStateResult[],
): Map<TopicId, number> {
  const failed = new Map<TopicId, number>()
  for (const [index, { topicId }] of commands.entries()) {
    const errorCode = results[index]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
    if (errorCode !== errorCodes.NONE && !failed.has(topicId)) failed.set(topicId, errorCode)
  }
  return failed
}
