/**
 * Filters the events of the journal (a node's history of elections, failures and other cluster
 * events), so that they reveal no more than the Kafka APIs would to the same caller. An event's
 * `about` lists the resources that it concerns, `facts` holds its fields, `cost` its impact, and
 * `by` the principal that requested it.
 */
import type { About, ClusterEvent } from '@trimaran/common'
import { type Caller, unrestricted } from './caller.ts'

/**
 * An event requires DESCRIBE on its group and transactional id, and keeps only the topics that the
 * caller may describe. DESCRIBE on the cluster is required for all other events, and to see who
 * requested a change.
 */
export function visibleEvents(
  events: readonly ClusterEvent[],
  caller: Caller,
): readonly ClusterEvent[] {
  if (caller === unrestricted) return events
  const canDescribeCluster = caller.isAllowed('describe', 'cluster')
  const topicVisibility = new Map<string, boolean>()
  const canDescribeTopic = ({ name }: { readonly name: string }): boolean => {
    const isVisible = topicVisibility.get(name) ?? caller.isAllowed('describe', 'topic', name)
    topicVisibility.set(name, isVisible)
    return isVisible
  }
  return events.flatMap(event => {
    const { topics = [], group, transactionalId } = event.about
    if (group !== undefined && !caller.isAllowed('describe', 'group', group)) return []
    if (
      transactionalId !== undefined &&
      !caller.isAllowed('describe', 'transactionalId', transactionalId)
    )
      return []
    const visibleTopics = topics.filter(canDescribeTopic)
    const isClusterEvent = topics.length === 0 && (group ?? transactionalId) === undefined
    if (isClusterEvent ? !canDescribeCluster : topics.length > 0 && visibleTopics.length === 0)
      return []
    const redacted = withVisibleFacts(
      visibleTopics.length < topics.length ? restrictToTopics(event, visibleTopics) : event,
      caller,
    )
    if (redacted === null) return []
    return canDescribeCluster ? redacted : withoutRequester(redacted)
  })
}

/**
 * True if the caller may see a stalled consumer group, which requires DESCRIBE on the group, or a
 * hanging transaction, which requires READ on its topics.
 */
export const isStallVisible = ({ group, topics = [] }: About, caller: Caller): boolean =>
  group === undefined
    ? topics.every(({ name }) => caller.isAllowed('read', 'topic', name))
    : caller.isAllowed('describe', 'group', group)

/**
 * Restricts an event to the visible topics. Drops the cost counters, because they are totals that
 * include the hidden topics.
 */
function restrictToTopics(
  event: ClusterEvent,
  topics: NonNullable<ClusterEvent['about']['topics']>,
): ClusterEvent {
  const { pauseMs } = event.cost
  return {
    ...event,
    about: { ...event.about, topics },
    cost: pauseMs === undefined ? {} : { pauseMs },
  }
}

function withoutRequester(event: ClusterEvent): ClusterEvent {
  const { client: _client, ...facts } = event.facts as { readonly client?: unknown }
  return { ...event, by: null, facts } as ClusterEvent
}

/**
 * Redacts the event fields (`facts`) that the caller may not see. Returns null if the whole event
 * must be hidden.
 */
function withVisibleFacts(event: ClusterEvent, caller: Caller): ClusterEvent | null {
  const { topics = [], group } = event.about
  const canDescribeConfigs = (): boolean => {
    if (topics.length > 0)
      return topics.every(({ name }) => caller.isAllowed('describeConfigs', 'topic', name))
    return group === undefined
      ? caller.isAllowed('describeConfigs', 'cluster')
      : caller.isAllowed('describeConfigs', 'group', group)
  }
  const redactFact = (name: string): ClusterEvent =>
    ({ ...event, facts: { ...event.facts, [name]: null } }) as ClusterEvent
  switch (event.kind) {
    case 'config.changed':
      return canDescribeConfigs() ? event : redactFact('changes')
    case 'node.started':
      return canDescribeConfigs() ? event : redactFact('changedSettings')
    case 'config.overridden':
    case 'config.override.ended':
      return canDescribeConfigs() ? event : null
    case 'writes.refused':
      return canDescribeConfigs() ? event : redactFact('required')
    // The detail names topics. A heartbeat, which requires READ, returns the same text.
    case 'group.notReady':
      return caller.isAllowed('read', 'group', group) ? event : redactFact('detail')
    case 'quota.changed':
      return canDescribeConfigs() ? event : null
    // DescribeLogDirs requires DESCRIBE on the cluster to see sizes and paths.
    case 'segments.deleted':
      return caller.isAllowed('describe', 'cluster') ? event : redactFact('bytes')
    case 'replica.moved':
    case 'replica.moveFailed':
      return caller.isAllowed('describe', 'cluster') ? event : null
    // These reveal the same as DescribeProducers, which requires READ on the topic.
    case 'transaction.hanging':
    case 'transaction.released':
      return isStallVisible({ topics }, caller) ? event : null
    // The error may contain a file path of any topic, or data from any request. A caller with ALTER
    // on the cluster could grant itself any permission anyway.
    case 'node.died':
    case 'node.internalError':
      return caller.isAllowed('alter', 'cluster') ? event : redactFact('error')
    default:
      return event
  }
}
