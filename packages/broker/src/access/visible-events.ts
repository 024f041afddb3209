/** Gives a reader of the journal no more than Kafka's requests would tell it. */
import type { About, ClusterEvent } from '@trimaran/common'
import { type Caller, unrestricted } from './caller.ts'

/**
 * An event needs DESCRIBE on its group and its transactional id, and keeps only the topics that the caller may
 * describe. One that is about none of these needs DESCRIBE on the cluster, and so does knowing who has asked.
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

/** The counts of the cost are sums over all topics, also the hidden ones. */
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

/** Returns null if the event is nothing but what the caller may not see. */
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
    // DescribeLogDirs tells sizes to those who may describe the cluster.
    case 'segments.deleted':
      return caller.may('describe', 'cluster') ? event : without('bytes')
    // DescribeProducers needs READ.
    case 'transaction.hanging':
    case 'transaction.released':
      return seesStall({ topics }, caller) ? event : null
    // The message may name the file of any topic. Whoever may alter the cluster can grant itself every right.
    case 'node.died':
      return caller.may('alter', 'cluster') ? event : without('error')
    default:
      return event
  }
}
