/**
 * Short summaries of each partition's last change and of the last quorum election, shown next to
 * the replica diagram.
 */
import { describeEvents } from '@trimaran/admin/events'
import type { ClusterEvent, EventFacts, NodeId } from '@trimaran/common'
import { isAboutPartition } from '@trimaran/journal/partition-ranges'
import { formatNodeList } from '@trimaran/diagnostics/format'
import type { RequestContext } from '../route.ts'
import { loadAuthorizedView } from '../authorized-view.ts'

export interface Change {
  readonly eventId: string
  readonly timeMs: number
  /** The summary of the change, such as `Leader elected`. */
  readonly what: string
  /**
   * A clause such as `because node 3 was fenced`. The Why screen shows the full chain of causes.
   */
  readonly because: string | null
}

/**
 * A limit of 1 reads only the first page of each node's event journal, which is enough for a table
 * that is polled every three seconds.
 */
const eventsMax = 1

/**
 * The cause of a partition change, by its reason code. `@` is a placeholder for the nodes that lost
 * leadership or left the ISR.
 */
const partitionReasons: Readonly<Record<EventFacts['isr.shrunk']['reason'], string | null>> = {
  lagging: '@ fell behind',
  lostLog: '@ lost its log',
  diskFull: 'the disk of @ was full',
  damaged: 'the replica on @ was corrupt',
  fenced: '@ was fenced',
  controlledShutdown: '@ was shutting down',
  restarted: '@ restarted',
  unregistered: '@ was removed',
  unfenced: 'a replica came back',
  caughtUp: 'it caught up',
  logDirOffline: 'a log directory of @ went offline',
  logDirOnline: 'a log directory came back online',
  copiesReported: 'the nodes reported the state of their replicas',
  newController: 'a new controller took over',
  rebalance: 'the preferred leader was in sync again',
  preferredElection: 'a client requested a preferred leader election',
  uncleanElection: 'an unclean election was requested',
  reassignment: 'the partition was reassigned',
  configChanged: 'a setting was changed',
  unknown: null,
}

const electionReasons: Partial<Record<EventFacts['quorum.leader']['reason'], string>> = {
  linkBroken: 'the link to @ failed',
  silent: '@ stopped responding',
  handedOver: '@ was shutting down',
}

const causeClause = (
  reason: string | null | undefined,
  removedNodes: readonly NodeId[],
): string | null =>
  reason
    ? `because ${reason.replace('@', removedNodes.length === 0 ? 'a node' : formatNodeList(removedNodes, 'or'))}`
    : null

function eventToChange(event: ClusterEvent): Change | null {
  const change = (
    what: string,
    reason: keyof typeof partitionReasons,
    removedNodes: readonly NodeId[],
  ): Change => ({
    eventId: event.id,
    timeMs: event.time,
    what,
    because: causeClause(partitionReasons[reason], removedNodes),
  })
  switch (event.kind) {
    case 'partition.leader':
      return change(
        event.facts.from.length === 0
          ? 'Leader elected'
          : `Leader moved from ${formatNodeList(event.facts.from, 'or')}`,
        event.facts.reason,
        event.facts.from,
      )
    case 'partition.offline':
      return change('Went offline', event.facts.reason, event.facts.from)
    case 'isr.shrunk':
      return change(
        `ISR shrank by ${formatNodeList(event.facts.removed, 'or')}`,
        event.facts.reason,
        event.facts.removed,
      )
    case 'isr.expanded':
      return change(
        `ISR expanded by ${formatNodeList(event.facts.added, 'or')}`,
        event.facts.reason,
        [],
      )
    default:
      return null
  }
}

export async function lastChanges(
  context: RequestContext,
  {
    topic,
    offset,
    limit,
  }: { readonly topic: string; readonly offset: number; readonly limit: number },
) {
  const view = await loadAuthorizedView(context, [topic])
  const { partitions } = view.topic(topic)
  const responsive = view.brokers.filter(({ nodeId }) => !view.unresponsiveNodes.includes(nodeId))
  const { events } = await describeEvents(context.client, {
    streams: ['metadata'],
    limit: eventsMax,
    nodes: responsive,
  })
  const topicEvents = events.filter(({ about }) => isAboutPartition(about, topic))
  // Ignore events from before the topic was created, since a deleted topic may have had its name.
  const changeEvents = topicEvents
    .slice(topicEvents.findLastIndex(({ kind }) => kind === 'topic.created') + 1)
    .filter(event => eventToChange(event) !== null)
  const findLastChange = (partition: number) => {
    const partitionEvents = changeEvents.filter(({ about }) =>
      isAboutPartition(about, topic, partition),
    )
    // Fencing changes the leader and the ISR together; the leader change is more informative.
    const last =
      partitionEvents.findLast(
        ({ kind, time }) => time === partitionEvents.at(-1)?.time && kind.startsWith('partition.'),
      ) ?? partitionEvents.at(-1)
    const change = last && eventToChange(last)
    return change ? [{ partition, ...change }] : []
  }
  const election = events.findLast(event => event.kind === 'quorum.leader')
  return {
    nowMs: Date.now(),
    partitions: partitions.flatMap(({ partitionIndex: index }) =>
      index >= offset && index < offset + limit ? findLastChange(index) : [],
    ),
    election:
      election === undefined
        ? null
        : {
            eventId: election.id,
            timeMs: election.time,
            leaderId: election.facts.leader,
            because: causeClause(
              electionReasons[election.facts.reason],
              election.facts.former === null ? [] : [election.facts.former],
            ),
          },
  }
}
