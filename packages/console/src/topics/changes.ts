/** The last change of each partition and the last election of the quorum, in a few words beside the live picture. */
import { describeEvents } from '@trimaran/admin/events'
import type { ClusterEvent, EventFacts, NodeId } from '@trimaran/common'
import { concerns } from '@trimaran/journal/partition-ranges'
import { nodes } from '@trimaran/diagnostics/words'
import type { Visit } from '../route.ts'
import { sightOf } from '../sight.ts'

export interface Change {
  readonly eventId: string
  readonly timeMs: number
  readonly what: string
  /** A clause such as `because node 3 was fenced`. The screen Why has the whole chain. */
  readonly because: string | null
}

/** One page of each node's journal is enough for a table that is asked for every three seconds. */
const eventsMax = 1

/** `@` stands for the nodes that have left. */
const partitionReasons: Readonly<Record<EventFacts['isr.shrunk']['reason'], string | null>> = {
  lagging: '@ fell behind',
  lostLog: '@ had lost its log',
  diskFull: 'the disk of @ was full',
  damaged: 'the copy on @ was damaged',
  fenced: '@ was fenced',
  controlledShutdown: '@ was shutting down',
  restarted: '@ had restarted',
  unregistered: '@ was removed',
  unfenced: 'a replica came back',
  caughtUp: 'it had caught up',
  copiesReported: 'the nodes had told what their copies hold',
  newController: 'a new controller took over',
  rebalance: 'the preferred leader was in sync again',
  preferredElection: 'a client asked for the preferred leader',
  uncleanElection: 'an unclean election was asked for',
  reassignment: 'replicas were moved',
  configChanged: 'a setting was changed',
  unknown: null,
}

const electionReasons: Partial<Record<EventFacts['quorum.leader']['reason'], string>> = {
  linkBroken: 'the link to @ broke',
  silent: '@ fell silent',
  handedOver: '@ was shutting down',
}

const becauseOf = (reason: string | null | undefined, left: readonly NodeId[]): string | null =>
  reason ? `because ${reason.replace('@', left.length === 0 ? 'a node' : nodes(left, 'or'))}` : null

export function changeOf(event: ClusterEvent): Change | null {
  const change = (
    what: string,
    reason: keyof typeof partitionReasons,
    left: readonly NodeId[],
  ): Change => ({
    eventId: event.id,
    timeMs: event.time,
    what,
    because: becauseOf(partitionReasons[reason], left),
  })
  switch (event.kind) {
    case 'partition.leader':
      return change(
        event.facts.from.length === 0
          ? 'Got a leader'
          : `Leader left ${nodes(event.facts.from, 'or')}`,
        event.facts.reason,
        event.facts.from,
      )
    case 'partition.offline':
      return change('Lost its leader', event.facts.reason, event.facts.from)
    case 'isr.shrunk':
      return change(
        `ISR lost ${nodes(event.facts.removed, 'or')}`,
        event.facts.reason,
        event.facts.removed,
      )
    case 'isr.expanded':
      return change(`ISR gained ${nodes(event.facts.added, 'or')}`, event.facts.reason, [])
    default:
      return null
  }
}

export async function lastChanges(
  visit: Visit,
  {
    topic,
    offset,
    limit,
  }: { readonly topic: string; readonly offset: number; readonly limit: number },
) {
  const sight = await sightOf(visit, [topic])
  const { partitions } = sight.topic(topic)
  const asked = sight.brokers.filter(({ nodeId }) => !sight.silent.includes(nodeId))
  const { events } = await describeEvents(visit.client, {
    streams: ['metadata'],
    limit: eventsMax,
    nodes: asked,
  })
  const ofTopic = events.filter(({ about }) => concerns(about, topic))
  // An earlier topic may have had the same name.
  const since = ofTopic
    .slice(ofTopic.findLastIndex(({ kind }) => kind === 'topic.created') + 1)
    .filter(event => changeOf(event) !== null)
  const lastOf = (partition: number) => {
    const own = since.filter(({ about }) => concerns(about, topic, partition))
    // A fencing changes the leader and the ISR at once, and the leader says more.
    const last =
      own.findLast(
        ({ kind, time }) => time === own.at(-1)?.time && kind.startsWith('partition.'),
      ) ?? own.at(-1)
    const change = last && changeOf(last)
    return change ? [{ partition, ...change }] : []
  }
  const election = events.findLast(event => event.kind === 'quorum.leader')
  return {
    nowMs: Date.now(),
    partitions: partitions.flatMap(({ partitionIndex: at }) =>
      at >= offset && at < offset + limit ? lastOf(at) : [],
    ),
    election:
      election === undefined
        ? null
        : {
            eventId: election.id,
            timeMs: election.time,
            leaderId: election.facts.leader,
            because: becauseOf(
              electionReasons[election.facts.reason],
              election.facts.former === null ? [] : [election.facts.former],
            ),
          },
  }
}
