/**
 * Filters journal events so that they reveal no more than the Kafka APIs would to the same caller.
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
  const seesCluster = caller.may('describe', 'cluster')
  const decided = new Map<string, boolean>()
  const seesTopic = ({ name }: { readonly name: string }): boolean => {
    const sees = decided.get(name) ?? caller.may('describe', 'topic', name)
    decided.set(name, sees)
    return sees
  }
  return events.flatMap(event => {
    const { topics = [], group, transactionalId } = event.about
    if (group !== undefined && !caller.may('describe', 'group', group)) return []
    if (
      transactionalId !== undefined &&
      !caller.may('describe', 'transactionalId', transactionalId)
    )
      return []
    const seen = topics.filter(seesTopic)
    const isOfCluster = topics.length === 0 && (group ?? transactionalId) === undefined
    if (isOfCluster ? !seesCluster : topics.length > 0 && seen.length === 0) return []
    const shown = withVisibleFacts(
      seen.length < topics.length ? narrowed(event, seen) : event,
      caller,
    )
    if (shown === null) return []
    return seesCluster ? shown : anonymous(shown)
  })
}

/** Whether a caller who may describe the topics sees a stalled group or a hanging transaction. */
export const seesStall = ({ group, topics = [] }: About, caller: Caller): boolean =>
  group === undefined
    ? topics.every(({ name }) => caller.may('read', 'topic', name))
    : caller.may('describe', 'group', group)

/**
 * Restricts an event to the visible topics. Drops the cost counters, because they are totals that
 * include the hidden topics.
 */
function narrowed(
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

function anonymous(event: ClusterEvent): ClusterEvent {
  const { client: _client, ...facts } = event.facts as { readonly client?: unknown }
  return { ...event, by: null, facts } as ClusterEvent
}

/**
 * Redacts the event fields (`facts`) that the caller may not see. Returns null if the whole event
 * must be hidden.
 */
function withVisibleFacts(event: ClusterEvent, caller: Caller): ClusterEvent | null {
  const { topics = [], group } = event.about
  const seesSettings = (): boolean => {
    if (topics.length > 0)
      return topics.every(({ name }) => caller.may('describeConfigs', 'topic', name))
    return group === undefined
      ? caller.may('describeConfigs', 'cluster')
      : caller.may('describeConfigs', 'group', group)
  }
  const without = (name: string): ClusterEvent =>
    ({ ...event, facts: { ...event.facts, [name]: null } }) as ClusterEvent
  switch (event.kind) {
    case 'config.changed':
      return seesSettings() ? event : without('changes')
    case 'node.started':
      return seesSettings() ? event : without('changedSettings')
    case 'config.overridden':
    case 'config.override.ended':
      return seesSettings() ? event : null
    case 'writes.refused':
      return seesSettings() ? event : without('required')
    case 'quota.changed':
      return seesSettings() ? event : null
    // DescribeLogDirs requires DESCRIBE on the cluster to see sizes.
    case 'segments.deleted':
      return caller.may('describe', 'cluster') ? event : without('bytes')
    // DescribeProducers needs READ.
    case 'transaction.hanging':
    case 'transaction.released':
      return seesStall({ topics }, caller) ? event : null
    // The error may contain a file path of any topic. A caller with ALTER on the cluster could
    // grant itself any permission anyway.
    case 'node.died':
      return caller.may('alter', 'cluster') ? event : without('error')
    default:
      return event
  }
}
