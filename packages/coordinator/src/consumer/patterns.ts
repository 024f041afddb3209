/** Matches the patterns of members against the names of all topics, outside of the group's mailbox. */
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernHost } from '../modern/group-type.ts'
import { inSlices } from '../modern/slices.ts'
import { namesMatching, PatternError } from '../patterns/pattern.ts'
import { Steps, type Work } from '../work.ts'
import { Draft } from './draft.ts'
import type { Cause } from './events.ts'
import { type ConsumerGroup, consumerGroupOf, type Matching } from './group.ts'
import { joinEpoch, sameNames, sortedNames } from './member.ts'

/** A pattern is matched again after this time even if no topic has changed, because the ACLs may have. */
const refreshMs = 10 * 60_000

/** Between two matchings of a pattern lies at least this time, and so many times what the last one took. */
const pauseMinMs = 1000
const pauseFactor = 10

/** A decision of the authorizer takes as long as this many steps. */
const stepsPerCheck = 50

export interface Subscriber {
  readonly memberId: string
  readonly pattern: string
  readonly mayDescribe: (topic: string) => boolean
}

function isDue(host: ModernHost, group: ConsumerGroup, pattern: string): boolean {
  if (!group.usesPattern(pattern)) return false
  const last = group.notes.matchings.get(pattern)
  if (last === undefined) return true
  const sinceMs = host.monotonicMs() - last.endedMs
  const isOutdated = last.topicsVersion !== host.topics().version
  return sinceMs >= (isOutdated ? Math.max(pauseMinMs, pauseFactor * last.tookMs) : refreshMs)
}

/** Has the pattern matched again if that is due. Returns true if a result is to be expected soon. */
export function refreshPattern(draft: Draft, subscriber: Subscriber): boolean {
  const { host, group } = draft
  const { pattern } = subscriber
  if (!isDue(host, group, pattern)) return group.notes.matchings.get(pattern)?.endedMs === Infinity
  draft.afterwards(stored => {
    if (!isDue(host, stored, pattern)) return
    const { notes } = stored
    const matching: Matching = { topicsVersion: -1, endedMs: Infinity, tookMs: 0, problem: null }
    notes.matchings.set(pattern, matching)
    notes.lastMatching = notes.lastMatching.then(() => resolve(host, stored, subscriber, matching))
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
    group.notes.matchings.get(pattern) === matching
  if (!isWanted()) return
  const startedMs = host.monotonicMs()
  const topics = host.topics()
  const result = await inSlices(host, visibleMatches(subscriber, topics.names()))
  matching.tookMs = host.monotonicMs() - startedMs
  const decide = (topicNames: readonly string[]): Decision<number> => {
    const before = group.matches.get(pattern)
    if (!isWanted() || (before !== undefined && sameNames(before.topicNames, topicNames)))
      return { answer: errorCodes.NONE }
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

/** A member that has only a pattern changes the group epoch now, and not with its join. */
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
