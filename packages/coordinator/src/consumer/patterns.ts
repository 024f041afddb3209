/** Resolves regex subscriptions against all topic names, outside the group's operation queue. */
import { StepCounter, type Steps } from '@trimaran/common'
import { namesMatching, PatternError } from '@trimaran/common/patterns'
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import { joinEpoch } from '../reconciliation/current-assignment.ts'
import type { EpochBumpCause } from '../reconciliation/events.ts'
import { DecisionBuilder } from './decision-builder.ts'
import { type ConsumerGroup, findConsumerGroup, type PatternResolution } from './group.ts'
import { sameNames, sortedNames } from './member.ts'

/**
 * Patterns are resolved again at this interval even if no topic has changed, because the ACLs may
 * have.
 */
const refreshMs = 10 * 60_000

/**
 * The backoff between two resolutions of a pattern is at least `backoffMinMs`, and at least
 * `backoffFactor` times the duration of the last one.
 */
const backoffMinMs = 1000
const backoffFactor = 10

/** The cost, in steps, of one authorization check. */
const stepsPerCheck = 50

export interface Subscriber {
  readonly memberId: string
  readonly pattern: string
  readonly mayDescribe: (topic: string) => boolean
}

function needsResolution(
  context: ModernGroupContext,
  group: ConsumerGroup,
  pattern: string,
): boolean {
  if (!group.usesPattern(pattern)) return false
  const last = group.transient.patternResolutions.get(pattern)
  if (last === undefined) return true
  const sinceMs = context.monotonicMs() - last.endedMs
  const isOutdated = last.topicsVersion !== context.topics().version
  return (
    sinceMs >= (isOutdated ? Math.max(backoffMinMs, backoffFactor * last.durationMs) : refreshMs)
  )
}

/** Starts resolving the pattern if necessary. Returns true if a result is pending. */
export function refreshPattern(builder: DecisionBuilder, subscriber: Subscriber): boolean {
  const { context, group } = builder
  const { pattern } = subscriber
  if (!needsResolution(context, group, pattern))
    return group.transient.patternResolutions.get(pattern)?.endedMs === Infinity
  builder.afterAppend(({ group: stored }) => {
    if (!needsResolution(context, stored, pattern)) return
    const { transient } = stored
    const resolution: PatternResolution = {
      topicsVersion: -1,
      endedMs: Infinity,
      durationMs: 0,
      problem: null,
    }
    transient.patternResolutions.set(pattern, resolution)
    transient.lastResolution = transient.lastResolution.then(() =>
      resolve(context, stored, subscriber, resolution),
    )
  })
  return true
}

async function resolve(
  context: ModernGroupContext,
  group: ConsumerGroup,
  subscriber: Subscriber,
  resolution: PatternResolution,
): Promise<void> {
  const { pattern } = subscriber
  const isStillCurrent = () =>
    findConsumerGroup(context, group.groupId) === group &&
    group.transient.patternResolutions.get(pattern) === resolution
  if (!isStillCurrent()) return
  const startedMs = context.monotonicMs()
  const topics = context.topics()
  const result = await context.scheduler.enqueue(
    { name: 'subscription pattern', owner: context },
    visibleMatches(subscriber, topics.names()),
  )
  resolution.durationMs = context.monotonicMs() - startedMs
  const decide = (topicNames: readonly string[]): Decision<number> => {
    const before = group.resolvedPatterns.get(pattern)
    if (!isStillCurrent() || (before !== undefined && sameNames(before.topicNames, topicNames)))
      return { response: errorCodes.NONE }
    const builder = new DecisionBuilder(context, group)
    builder.writePattern(pattern, {
      topicNames,
      version: topics.version,
      timestampMs: context.wallMs(),
    })
    // As in Kafka, a new pattern without matches changes no assignment and keeps the group epoch.
    if (before !== undefined) builder.bumpGroupEpoch({ reason: 'topicsChanged' })
    else if (topicNames.length > 0) builder.bumpGroupEpoch(firstResolutionCause(group, subscriber))
    builder.log('info', 'regex resolved', { topics: topicNames.length })
    return builder.build(errorCodes.NONE)
  }
  const finishResolution = (errorCode: number): void => {
    const isTooLarge = errorCode === errorCodes.UNKNOWN_SERVER_ERROR
    if (isTooLarge)
      resolution.problem = 'it matches more topics than fit into a record of __consumer_offsets'
    if (isTooLarge || errorCode === errorCodes.NONE) resolution.topicsVersion = topics.version
    resolution.endedMs = context.monotonicMs()
  }
  if (result instanceof PatternError) {
    resolution.problem = result.message
    finishResolution(errorCodes.NONE)
  } else
    void context
      .run(
        group.groupId,
        errorCode => errorCode,
        () => decide(result),
      )
      .then(finishResolution)
}

/**
 * The rebalance cause for the first resolution of a pattern. A member that subscribes only by
 * pattern bumps the group epoch at this point, not when it joins, so the cause may be its join.
 */
function firstResolutionCause(group: ConsumerGroup, { memberId }: Subscriber): EpochBumpCause {
  const memberMetadata = group.members.get(memberId)
  const isNew = group.currentAssignmentOf(memberId).previousEpoch === joinEpoch
  return {
    reason: isNew ? 'joined' : 'subscriptionChanged',
    ...(memberMetadata && { member: { memberId, memberMetadata } }),
  }
}

/** Returns the topics that match the pattern and that the subscriber may describe. */
function* visibleMatches(
  { pattern, mayDescribe }: Subscriber,
  names: Iterable<string>,
): Steps<readonly string[] | PatternError> {
  try {
    const steps = new StepCounter()
    const visible: string[] = []
    for (const name of yield* namesMatching(pattern, names)) {
      if (mayDescribe(name)) visible.push(name)
      if (steps.shouldYield(stepsPerCheck)) yield
    }
    return sortedNames(visible)
  } catch (error) {
    if (error instanceof PatternError) return error
    throw error
  }
}
