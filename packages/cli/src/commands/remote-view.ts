/** The view of `cluster status`, from Kafka's protocol alone. Another Kafka tells less of its nodes and replicas. */
import { ConnectionError, partitionName, type ClusterClient, type Metadata } from '@trimaran/client'
import { isCordoned } from '@trimaran/admin/balance/layout'
import { askEveryNode } from '@trimaran/admin/every-node'
import { describeLogDirs } from '@trimaran/admin/log-dirs'
import { describeNodes, type NodeDescriptions } from '@trimaran/admin/nodes'
import { describedQuorum } from '@trimaran/admin/quorum'
import {
  withTotals,
  type ClusterView,
  type NodeView,
  type PartitionView,
} from '@trimaran/cluster/processes/cluster-view'
import type { QuorumView } from '@trimaran/cluster/processes/quorum-view'
import { CliError } from '@trimaran/common/tool'
import { apis } from '@trimaran/protocol'
import { leaderlessOf } from './leaderless.ts'

/** Without a quorum the question about it gets no answer, and the status must still come. */
const quorumTimeoutMs = 1500
/** A running voter fetches twice a second. */
const silentMsMax = 3000

export async function lookFromAfar(
  client: ClusterClient,
  bootstrapServers: string,
  isAsked: (topic: string) => boolean,
): Promise<ClusterView> {
  const told = await describeNodes(client, { topics: null, includeReplicas: true })
  const metadata = await client.metadata(null)
  const answering = told.brokers.filter(({ nodeId }) => !told.silent.includes(nodeId))
  const [{ epoch, ...quorum }, cordons, topics] = await Promise.all([
    quorumOf(client, told, metadata),
    askEveryNode(client, async node => isCordoned(await describeLogDirs(node, [])), {
      nodes: answering,
    }),
    topicsOf(client, told, metadata, bootstrapServers),
  ])
  const partitions = topics.flatMap(topic => topic.partitions)
  const ids = new Set([
    ...told.brokers.map(({ nodeId }) => nodeId),
    ...quorum.voters,
    ...partitions.flatMap(({ replicas }) => replicas),
  ])
  const nodes = [...ids]
    .toSorted((a, b) => a - b)
    .map(id => ({
      ...nodeOf(id, told, quorum),
      leaderOf: partitions.filter(({ leader }) => leader === id).length,
      replicaOf: partitions.filter(({ replicas }) => replicas.includes(id)).length,
      isCordoned: cordons.answers.get(id) === true,
    }))
  return withTotals({
    clusterId: metadata.clusterId ?? '',
    controller: quorum.leader,
    epoch,
    quorum,
    nodes,
    topics: topics.filter(({ name }) => isAsked(name)),
  })
}

/** Asks the quorum's leader. If none answers, the brokers' own words count. */
async function quorumOf(
  client: ClusterClient,
  told: NodeDescriptions,
  { controllerId }: Metadata,
): Promise<QuorumView & { readonly epoch: number }> {
  const broker = await client.quickestBroker()
  // A Kafka with ZooKeeper has a controller, and no quorum.
  if (broker.versionOf(apis.describeQuorum) === null)
    return {
      leader: controllerId,
      epoch: -1,
      voters: [],
      answering: [],
      canDecide: controllerId >= 0,
    }
  try {
    const { leaderId, leaderEpoch, voters } = await describedQuorum({
      request: (api, body) => broker.request(api, body, quorumTimeoutMs),
    })
    const nowMs = Math.max(...voters.map(each => each.lastFetchTimestampMs))
    const answering = voters
      .filter(each => each.id === leaderId || nowMs - each.lastFetchTimestampMs < silentMsMax)
      .map(({ id }) => id)
    return {
      leader: leaderId,
      epoch: leaderEpoch,
      voters: voters.map(({ id }) => id),
      answering,
      canDecide: answering.length * 2 > voters.length,
    }
  } catch (error) {
    if (!(error instanceof ConnectionError || error instanceof CliError)) throw error
  }
  const facts = [...told.nodes.values()].flatMap(({ node }) => node ?? [])
  const [newest] = facts.map(({ quorum }) => quorum).toSorted((a, b) => b.epoch - a.epoch)
  const voters = newest?.voters.map(({ nodeId }) => nodeId) ?? []
  const isMissed = (id: number): boolean =>
    told.silent.includes(id) ||
    facts.every(({ unreachable }) => unreachable.some(({ nodeId }) => nodeId === id))
  const answering = voters.filter(id => !isMissed(id))
  return { leader: -1, epoch: newest?.epoch ?? -1, voters, answering, canDecide: false }
}

function nodeOf(
  id: number,
  told: NodeDescriptions,
  quorum: QuorumView,
): Omit<NodeView, 'leaderOf' | 'replicaOf'> {
  const broker = told.brokers.find(({ nodeId }) => nodeId === id)
  const facts = told.nodes.get(id)?.node ?? null
  const isVoter = quorum.voters.includes(id)
  const stateOf = (): NodeView['state'] => {
    if (broker === undefined) return quorum.answering.includes(id) ? 'running' : 'down'
    if (told.silent.includes(id)) return broker.isFenced ? 'down' : 'unresponsive'
    if (facts?.brokerState?.includes('SHUT') === true) return 'stopping'
    return broker.isFenced ? 'fenced' : 'running'
  }
  return {
    id,
    pid: null,
    state: stateOf(),
    roles: [
      ...(broker === undefined ? [] : ['broker']),
      ...((facts?.isController ?? isVoter) ? ['controller'] : []),
    ],
    host: broker?.host ?? null,
    port: broker?.port ?? -1,
    diskWaitMs: facts?.disk.waitMs ?? 0,
    lastWords: null,
    warnings: facts?.warnings ?? [],
    unreachable: (facts?.unreachable ?? []).map(peer => ({ ...peer, address: '' })),
    isReady: facts === null ? null : facts.waitsFor.length === 0,
    waitsFor: facts?.waitsFor ?? [],
    strays: [],
  }
}

async function topicsOf(
  client: ClusterClient,
  told: NodeDescriptions,
  { topics }: Metadata,
  bootstrapServers: string,
): Promise<ClusterView['topics']> {
  const copies = Map.groupBy(
    [...told.nodes].flatMap(([nodeId, node]) =>
      node.topics.flatMap(({ name, minInSyncReplicas, replicas }) =>
        replicas.map(replica => ({ ...replica, nodeId, name, minInSyncReplicas })),
      ),
    ),
    ({ name, partition }) => partitionName(name, partition),
  )
  const reports = Map.groupBy(await leaderlessOf(client, topics, bootstrapServers), each =>
    partitionName(each.topic, each.partition),
  )
  const viewOf = (
    topic: string,
    each: Metadata['topics'][number]['partitions'][number],
  ): PartitionView => {
    const { partitionIndex: partition, leaderId: leader, replicaNodes, isrNodes } = each
    const hosted = copies.get(partitionName(topic, partition)) ?? []
    const led = hosted.find(({ nodeId }) => nodeId === leader)
    const wanted = Math.max(0, hosted[0]?.minInSyncReplicas ?? 0)
    const minInSyncReplicas = Math.min(wanted, replicaNodes.length)
    return {
      topic,
      partition,
      leader,
      leaderEpoch: each.leaderEpoch,
      replicas: replicaNodes,
      isr: isrNodes,
      highWatermark: led?.highWatermark ?? null,
      logStartOffset: led?.logStartOffset ?? null,
      logEndOffset: led?.logEndOffset ?? null,
      logEndOffsets: Object.fromEntries(hosted.map(copy => [copy.nodeId, copy.logEndOffset])),
      minInSyncReplicas,
      refusesWrites: leader >= 0 && isrNodes.length < minInSyncReplicas,
      leaderless: reports.get(partitionName(topic, partition))?.[0] ?? null,
    }
  }
  return topics
    .map(({ name, topicId, partitions }) => ({
      name: name ?? '',
      topicId,
      partitions: partitions
        .map(each => viewOf(name ?? '', each))
        .toSorted((a, b) => a.partition - b.partition),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
}
