/**
 * Initializes the share state of a group's subscribed partitions. A partition is assigned only once
 * it has state.
 */
import type { TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import type { TopicInfo } from '../modern/topics.ts'
import { finishDeleting } from './deletion.ts'
import { reportLostState, createChangeEmitter } from './events.ts'
import { sortedUnique, emptyTopicState, type TopicState } from './records.ts'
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

/** The backoff after a failed initialization. */
export const initializationRetryMs = 1000

/**
 * `__consumer_offsets` and `__share_group_state` can lose records independently, for example when
 * all nodes lose power. A partition that lost its share state would stay assigned but unreadable. A
 * non-empty group therefore re-initializes its partitions at this interval, after a load, and when
 * its first member joins. Initialization keeps any existing state.
 */
const confirmationIntervalMs = 300_000

export const isStateConfirmed = (context: ModernGroupContext, { transient }: ShareGroup): boolean =>
  context.monotonicMs() < transient.stateConfirmedMs + confirmationIntervalMs

const topicsNamed = (context: ModernGroupContext, names: Iterable<string>): TopicInfo[] =>
  [...names].flatMap(name => context.topics().byName(name) ?? [])

const isInitialized = (group: ShareGroup, { id, partitionCount }: TopicInfo): boolean =>
  (group.topics.get(id)?.initialized.length ?? 0) >= partitionCount

export const hasUninitializedPartitions = (
  context: ModernGroupContext,
  group: ShareGroup,
  names: Iterable<string>,
): boolean => topicsNamed(context, names).some(topic => !isInitialized(group, topic))

/** Returns the topic's state with every uninitialized partition marked as initializing. */
export function withAllPartitions(group: ShareGroup, topic: TopicInfo): TopicState {
  const state = group.topics.get(topic.id) ?? emptyTopicState(topic.name)
  const initialized = new Set(state.initialized)
  const all = Array.from({ length: topic.partitionCount }, (_, partition) => partition)
  return { ...state, initializing: all.filter(partition => !initialized.has(partition)) }
}

/**
 * A partition added to a subscribed topic starts at offset 0, because `latest` would skip records
 * produced before the group noticed it. A topic's partitions are first initialized together, so any
 * later ones are such additions.
 */
export function initializeCommands(
  topicId: TopicId,
  state: TopicState,
  stateEpoch: number,
): ShareStateCommand[] {
  const startOffset = state.initialized.length > 0 ? 0 : -1
  return state.initializing.map(partition => ({
    kind: 'initialize',
    topicId,
    partition,
    stateEpoch,
    startOffset,
  }))
}

/** Marks the initializing partitions of these topics as initialized. */
export function markInitialized(
  context: ModernGroupContext,
  group: ShareGroup,
  topicIds: readonly TopicId[],
): Decision<number> {
  const changes = topicIds.flatMap(topicId => {
    const state = group.topics.get(topicId)
    if (state === undefined || state.initializing.length === 0) return []
    const initialized = sortedUnique([...state.initialized, ...state.initializing])
    return [[topicId, { ...state, initializing: [], initialized }] as const]
  })
  if (changes.length === 0) return { response: NONE }
  const records = [group.epochBumpRecord(), statePartitionMetadataRecord(context, group, changes)]
  if (group.isEmpty) return { response: NONE, records }
  return {
    response: NONE,
    records,
    effects: createChangeEmitter(context, group, { reason: 'topicsChanged' }),
  }
}

/**
 * Starts an initialization, or joins the one in progress. Does nothing during the backoff after a
 * failure.
 */
export function initialize(context: ModernGroupContext, groupId: string): Promise<void> {
  const group = findShareGroup(context, groupId)
  if (group === undefined || context.monotonicMs() < group.transient.initializationRetryAtMs)
    return Promise.resolve()
  const { transient } = group
  const verifiesState = !isStateConfirmed(context, group)
  const onEnd = (errorCode: number): void => {
    const isFirstFailure = errorCode !== NONE && transient.initializationRetryAtMs === -Infinity
    if (isFirstFailure && context.isActive)
      context.logEvent('warn', 'share state not initialized', { groupId, errorCode })
    if (errorCode === NONE && verifiesState && !group.isEmpty)
      transient.stateConfirmedMs = context.monotonicMs()
    transient.initializationRetryAtMs =
      errorCode === NONE ? -Infinity : context.monotonicMs() + initializationRetryMs
    transient.initialization = null
  }
  transient.initialization ??= runSerially(
    context,
    groupId,
    code => code,
    () => initializeAll(context, groupId, verifiesState),
  ).then(onEnd)
  return transient.initialization
}

async function initializeAll(
  context: ModernGroupContext,
  groupId: string,
  verifiesState: boolean,
): Promise<number> {
  const failedDeletions = await finishDeleting(context, groupId)
  const planned = await runInGroupQueue(context, groupId, group =>
    plan(context, group, verifiesState),
  )
  if (typeof planned === 'number') return planned
  const { commands, confirmationCount } = planned
  const results = await sendCommands(context, groupId, commands)
  // Find the partitions whose state was lost and has just been recreated. Existing state would have
  // an older state epoch than the command's, or the leader epoch of a leader that has read it.
  const lost = commands.filter(
    ({ stateEpoch }, index) =>
      index < confirmationCount &&
      results[index]?.stateEpoch === stateEpoch &&
      results[index]?.leaderEpoch === -1,
  )
  reportLostState(context, groupId, lost)
  const failed = failedTopics(commands, results)
  const done = [...new Set(commands.map(({ topicId }) => topicId))].filter(
    topicId => !failed.has(topicId),
  )
  const errorCode = await runInGroupQueue(context, groupId, group =>
    markInitialized(context, group, done),
  )
  const failures = [...failedDeletions, ...failed].filter(
    ([topicId]) => context.topics().byId(topicId) !== undefined,
  )
  return errorCode || (failures[0]?.[1] ?? NONE)
}

interface Plan {
  /** The first `confirmationCount` commands are for partitions that should already have state. */
  readonly commands: readonly ShareStateCommand[]
  readonly confirmationCount: number
}

function plan(
  context: ModernGroupContext,
  group: ShareGroup,
  verifiesState: boolean,
): Decision<Plan> {
  const changes: [TopicId, TopicState][] = []
  const commands: ShareStateCommand[][] = []
  const confirmations: ShareStateCommand[][] = []
  for (const topic of topicsNamed(context, group.subscribedTopics().keys())) {
    const before = group.topics.get(topic.id)
    if (before?.isDeleting === true) continue
    const state = withAllPartitions(group, topic)
    if (state.initializing.length !== before?.initializing.length) changes.push([topic.id, state])
    commands.push(initializeCommands(topic.id, state, group.epoch))
    if (verifiesState) {
      // Lost state restarts at offset 0, because `latest` would skip unprocessed records.
      const reinitialized = { ...state, initializing: state.initialized }
      confirmations.push(initializeCommands(topic.id, reinitialized, group.epoch))
    }
  }
  return {
    response: {
      commands: [...confirmations, ...commands].flat(),
      confirmationCount: confirmations.flat().length,
    },
    records: changes.length === 0 ? [] : [statePartitionMetadataRecord(context, group, changes)],
  }
}
