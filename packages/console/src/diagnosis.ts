/** Asks a running cluster for all that a verdict needs. The page and `trimaran why` share it. */
import { ResponseError } from '@trimaran/admin/client'
import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { describeEvents, type EventQuestion } from '@trimaran/admin/events'
import {
  askEveryNode,
  registeredBrokers,
  silenceMs,
  type RegisteredBroker,
} from '@trimaran/admin/every-node'
import { describeNode, type NodeDescription, type NodeFacts } from '@trimaran/admin/nodes'
import { ClientError, ConnectionError, type ClusterClient, type Metadata } from '@trimaran/client'
import type { ClusterEvent, NodeId } from '@trimaran/common'
import { latestOfEach } from '@trimaran/journal/file-format'
import { Story } from '@trimaran/journal/story'
import { verdictOf, type Setting, type Verdict } from '@trimaran/journal/verdict'
import type { ClusterView, NodeView, TopicView } from '@trimaran/journal/view'
import { ascending } from '@trimaran/journal/words'
import { apis, errorCodes } from '@trimaran/protocol'

export interface DiagnosisOptions extends Setting {
  /** The node through which the client reaches all others. */
  readonly via?: NodeId | null | undefined
  /** The nodes whose processes are known to be stopped by a signal. */
  readonly paused?: readonly NodeId[] | undefined
  /** So many of the newest events are read from each stream of each node. The cause of a trouble may be days old. */
  readonly eventsMax?: number | undefined
  /** Events from elsewhere, such as the files of a node that is down. */
  readonly moreEvents?: readonly ClusterEvent[] | undefined
  /** An earlier diagnosis by the same client. The events that it has are not read again. */
  readonly earlier?: Diagnosis | undefined
  /** How long a node may take before it counts as silent. */
  readonly patienceMs?: number | undefined
}

export interface Diagnosis {
  readonly verdict: Verdict
  readonly view: ClusterView
  /** The events as the nodes tell them, and the story that `incidentsOf` and `lanesOf` take. */
  readonly events: readonly ClusterEvent[]
  readonly story: Story
  /** The nodes whose journals were read. Another Kafka has none. */
  readonly tellers: readonly NodeId[]
  readonly silent: readonly NodeId[]
  /** Older events were left out. */
  readonly isCut: boolean
}

/** Takes as long as the slowest node, and a second for those that are silent. */
export async function diagnose(
  client: ClusterClient,
  options: DiagnosisOptions = {},
): Promise<Diagnosis> {
  const { via = null, paused = [], eventsMax: limit = 2000, patienceMs = silenceMs } = options
  const brokers = await registeredBrokers(client)
  const asked = { nodes: brokers, patienceMs }
  const [told, journals] = await Promise.all([
    askEveryNode(client, connection => describeNode(connection, { topics: null }), asked),
    eventsOf(client, { ...asked, limit }, options.earlier),
  ])
  const view = await viewOf(client, brokers, told.answers, via)
  const story = new Story([...journals.events, ...(options.moreEvents ?? [])], {
    paused,
    nowMs: view.nowMs,
  })
  const { events, tellers, silent, isCut } = journals
  return { verdict: verdictOf(view, story, options), view, events, story, tellers, silent, isCut }
}

/** Clocks differ, and an event may be dated back to when a node was last heard. */
const overlapMs = 300_000
/** Three streams of three nodes. With more events than that, all are read anew, which drops the oldest. */
const keptLimitsMax = 9

async function eventsOf(
  client: ClusterClient,
  question: EventQuestion & { readonly limit: number },
  earlier: Diagnosis | undefined,
) {
  if (earlier === undefined || earlier.events.length > keptLimitsMax * question.limit)
    return describeEvents(client, question)
  const news = await describeEvents(client, {
    ...question,
    sinceMs: earlier.view.nowMs - overlapMs,
  })
  // A node that is back has its own side of the story.
  if (news.tellers.some(id => !earlier.tellers.includes(id)))
    return describeEvents(client, question)
  return {
    ...news,
    events: latestOfEach([...earlier.events, ...news.events]),
    isCut: news.isCut || earlier.isCut,
  }
}

/** The description is null for a node that answers and does not have the api. */
type Descriptions = ReadonlyMap<NodeId, NodeDescription | null>

/** A node that seeks an election still names its last leader. */
const isLed = ({ quorum }: NodeFacts): boolean =>
  quorum.role === 'leader' || quorum.role === 'follower'

async function viewOf(
  client: ClusterClient,
  brokers: readonly RegisteredBroker[],
  told: Descriptions,
  via: NodeId | null,
): Promise<ClusterView> {
  // A node that is cut off answers too, with the metadata of the past.
  const [newest] = [...told.values()]
    .flatMap(each =>
      each?.node == null ? [] : [{ id: each.nodeId, ...each.node, isLed: isLed(each.node) }],
    )
    .sort((a, b) => Number(b.isLed) - Number(a.isLed) || b.metadataOffset - a.metadataOffset)
  const metadata = await metadataOf(
    client,
    brokers.find(({ nodeId }) => nodeId === newest?.id),
  )
  const isTrimaran = [...told.values()].some(each => each !== null)
  const alive = new Set(metadata.brokers.map(({ nodeId }) => nodeId))
  const voters = newest?.quorum.voters ?? []
  const ids = ascending([
    ...[...brokers, ...voters].map(({ nodeId }) => nodeId),
    ...metadata.topics.flatMap(({ partitions }) => partitions.flatMap(each => each.replicaNodes)),
  ])
  const nodes = ids.map((id): NodeView => {
    const own = told.get(id)?.node
    const isBroker = brokers.some(({ nodeId }) => nodeId === id)
    const voter = voters.find(({ nodeId }) => nodeId === id)
    return {
      id,
      host: voter?.host ?? null,
      answers: isBroker ? told.has(id) : null,
      isFenced: !alive.has(id) && (isBroker || voter === undefined),
      hasFullDisk: own != null && own.disk.state !== 'hasRoom',
      diskWaitMs: own?.disk.waitMs ?? 0,
      warnings: own?.warnings ?? [],
    }
  })
  const minimums = isTrimaran ? toldMinimums(told) : await askedMinimums(client, metadata)
  return {
    nowMs: Date.now(),
    via,
    isPartial: isTrimaran && newest === undefined,
    nodes,
    quorum:
      newest === undefined
        ? null
        : { voters: voters.map(({ nodeId }) => nodeId), hasLeader: newest.isLed },
    topics: topicsOf(metadata, minimums, told),
  }
}

async function metadataOf(
  client: ClusterClient,
  broker: RegisteredBroker | undefined,
): Promise<Metadata> {
  if (broker === undefined) return client.metadata(null)
  try {
    const request = { topics: null, allowAutoTopicCreation: false }
    return await (await client.nodeAt(broker)).request(apis.metadata, request, 3 * silenceMs)
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error
    return client.metadata(null)
  }
}

const toldMinimums = (told: Descriptions): Map<string, number> =>
  new Map(
    [...told.values()]
      .flatMap(each => each?.topics ?? [])
      .filter(({ minInSyncReplicas }) => minInSyncReplicas > 0)
      .map(({ name, minInSyncReplicas }) => [name, minInSyncReplicas]),
  )

/** Another Kafka is asked only for the topics that lack a replica, since it may have thousands. */
async function askedMinimums(
  client: ClusterClient,
  { topics }: Metadata,
): Promise<Map<string, number>> {
  const resources = topics
    .filter(({ partitions }) =>
      partitions.some(each => each.isrNodes.length < each.replicaNodes.length),
    )
    .map(({ name }) => topicResource(name ?? ''))
  if (resources.length === 0) return new Map()
  try {
    const results = await describeConfigs(client, resources, { keys: ['min.insync.replicas'] })
    return new Map(
      results.flatMap(({ resourceName, configs }) =>
        configs.map(({ value }) => [resourceName, Number(value)] as const),
      ),
    )
  } catch (error) {
    if (error instanceof ResponseError || error instanceof ClientError) return new Map()
    throw error
  }
}

function topicsOf(
  { topics }: Metadata,
  minimums: ReadonlyMap<string, number>,
  told: Descriptions,
): TopicView[] {
  // Without the right to see settings, only the leaders' word says what is below its minimum.
  const refused = new Set(
    [...told].flatMap(([id, each]) =>
      (each?.topics ?? []).flatMap(({ name, underMinIsr }) =>
        underMinIsr.map(partition => `${id} ${partition} ${name}`),
      ),
    ),
  )
  return topics.map(({ name: given, partitions }) => {
    const name = given ?? ''
    const minInSync = minimums.get(name) ?? null
    return {
      name,
      minInSync,
      partitions: partitions
        // This error means that there is a leader, which lacks the listener that this client uses.
        .filter(({ errorCode }) => errorCode !== errorCodes.LISTENER_NOT_FOUND)
        .map(
          ({
            partitionIndex: partition,
            leaderId: leader,
            replicaNodes: replicas,
            isrNodes: isr,
          }) => ({
            partition,
            leader,
            replicas,
            isr,
            isBelowMinimum:
              minInSync === null
                ? refused.has(`${leader} ${partition} ${name}`)
                : isr.length < Math.min(minInSync, replicas.length),
          }),
        ),
    }
  })
}
