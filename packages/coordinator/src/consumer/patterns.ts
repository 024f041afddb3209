/** Resolves regex subscriptions against all topic names, outside the group's mailbox. */
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernHost } from '../modern/group-type.ts'
import { inSlices } from '../modern/slices.ts'
import { namesMatching, PatternError } from '../patterns/pattern.ts'
import { Steps, type Work } from '../work.ts'
import { Draft } from './draft.ts'
import type { Cause } from './events.ts'
import { type ConsumerGroup, consumerGroupOf, type Matching } from './group.ts'
import { joinEpoch, sameNames, sortedNames } from './member.ts'

/**
 * Patterns are resolved again at this interval even if no topic has changed, because the ACLs may
 * have.
 */
const refreshMs = 10 * 60_000

/**
 * The backoff between two resolutions of a pattern is at least `backoffMinMs`, and at least
 * `backoffFactor` times the duration of the last one.
 */
const pauseMinMs = 1000
const pauseFactor = 10

/** The cost, in steps, of one authorization check. */
const stepsPerCheck = 50

export interface Subscriber {
  readonly memberId: string
  readonly pattern: string
  readonly mayDescribe: (topic: string) => boolean
}

function isDue(host: ModernHost, group: ConsumerGroup, pattern: string): boolean {
  if (!group.usesPattern(pattern)) return false
  const last = group.transient.matchings.get(pattern)
  if (last === undefined) return true
  const sinceMs = host.monotonicMs() - last.endedMs
  const isOutdated = last.topicsVersion !== host.topics().version
  return sinceMs >= (isOutdated ? Math.max(pauseMinMs, pauseFactor * last.tookMs) : refreshMs)
}

/** Starts resolving the pattern if that is due. Returns true if a result is pending. */
export function refreshPattern(draft: Draft, subscriber: Subscriber): boolean {
  const { host, group } = draft
  const { pattern } = subscriber
  if (!isDue(host, group, pattern))
    return group.transient.matchings.get(pattern)?.endedMs === Infinity
  draft.afterwards(stored => {
    if (!isDue(host, stored, pattern)) return
    const { transient } = stored
    const matching: Matching = { topicsVersion: -1, endedMs: Infinity, tookMs: 0, problem: null }
    transient.matchings.set(pattern, matching)
    transient.lastMatching = transient.lastMatching.then(() =>
      resolve(host, stored, subscriber, matching),
    )
  })
  return true
}

async function resolve(
  host: ModernHost,
  group: ConsumerGroup,
  subscriber: Subscriber,
  matching: Matching,
): Promise<void> {
  const { pattern } = subscriber
  const isWanted = () =>
    consumerGroupOf(host, group.groupId) === group &&
    group.transient.matchings.get(pattern) === matching
  if (!isWanted()) return
  const startedMs = host.monotonicMs()
  const topics = host.topics()
  const result = await inSlices(host, visibleMatches(subscriber, topics.names()))
  matching.tookMs = host.monotonicMs() - startedMs
  const decide = (topicNames: readonly string[]): Decision<number> => {
    const before = group.matches.get(pattern)
    if (!isWanted() || (before !== undefined && sameNames(before.topicNames, topicNames)))
      return { response: errorCodes.NONE }
    const draft = new Draft(host, group)
    draft.write('consumerPattern', pattern, {
      topicNames,
      version: topics.version,
      timestampMs: host.wallMs(),
    })
    // As in Kafka, a new pattern without matches changes no assignment and keeps the group epoch.
    if (before !== undefined) draft.bump({ reason: 'topicsChanged' })
    else if (topicNames.length > 0) draft.bump(firstCause(group, subscriber))
    draft.log('info', 'regex resolved', { topics: topicNames.length })
    return draft.end(errorCodes.NONE)
  }
  const end = (errorCode: number): void => {
    const isTooLarge = errorCode === errorCodes.UNKNOWN_SERVER_ERROR
    if (isTooLarge)
      matching.problem = 'it matches more topics than fit into a record of __consumer_offsets'
    if (isTooLarge || errorCode === errorCodes.NONE) matching.topicsVersion = topics.version
    matching.endedMs = host.monotonicMs()
  }
  if (result instanceof PatternError) {
    matching.problem = result.message
    end(errorCodes.NONE)
  } else
    void host
      .run(
        group.groupId,
        errorCode => errorCode,
        () => decide(result),
      )
      .then(end)
}

/**
 * A member that subscribes only by pattern bumps the group epoch on resolution, not when it joins.
 */
function firstCause(group: ConsumerGroup, { memberId }: Subscriber): Cause {
  const profile = group.profiles.get(memberId)
  const isNew = group.progressOf(memberId).previousEpoch === joinEpoch
  return {
    reason: isNew ? 'joined' : 'subscriptionChanged',
    ...(profile && { member: { memberId, profile } }),
  }
}

function* visibleMatches(
  { pattern, mayDescribe }: Subscriber,
  names: Iterable<string>,
): Work<readonly string[] | PatternError> {
  try {
    const steps = new Steps()
    const visible: string[] = []
    for (const name of yield* namesMatching(pattern, names)) {
      if (mayDescribe(name)) visible.push(name)
      if (steps.endSlice(stepsPerCheck)) yield
    }
    return sortedNames(visible)
  } catch (error) {
    if (error instanceof PatternError) return error
    throw error
  }
}
