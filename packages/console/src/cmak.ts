/**
 * The ten status endpoints of CMAK (Cluster Manager for Apache Kafka), with the same field names,
 * so that existing monitoring scripts keep working. The console serves a single cluster, so any
 * cluster name is accepted.
 */
import type { GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import { RequestRound } from '@trimaran/admin/request-round'
import { partitionsWithLeaders, fetchOffsetBounds } from '@trimaran/admin/leader-queries'
import type { ClusterClient, Metadata } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { consumerLag, totalLag } from '@trimaran/protocol/consumer-lag'
import { requireGroup } from './groups/detail.ts'
import { topicsOf } from './groups/rows.ts'
import { startGroupMonitor, type GroupSnapshot } from './groups/group-monitor.ts'
import { oneOf, text } from './input.ts'
import {
  nodeIdsOf,
  listPartitionPlacements,
  type PartitionPlacement,
} from './reassignments/status.ts'
import { HttpError } from './http-error.ts'
import { get } from './route.ts'

const clusterFields = { cluster: text() }
const topicFields = { ...clusterFields, topic: text() }
/**
 * KF is CMAK's type for groups with offsets in Kafka. ZooKeeper-based groups (ZK) do not exist
 * here.
 */
const groupFields = { ...clusterFields, group: text(), type: oneOf('KF') }

const percentOf = (part: number, total: number): number =>
  total === 0 ? 0 : Math.floor((100 * part) / total)
const toPartitionNumbers = (partitions: readonly PartitionPlacement[]): number[] =>
  partitions.map(each => each.partition)
const isUnderReplicated = ({ isr, replicas }: PartitionPlacement): boolean =>
  isr.length < replicas.length

/**
 * CMAK counts a broker's in-sync replicas, and considers it skewed if it has more than an even
 * share, rounded up.
 */
function partitionsByBroker(partitions: readonly PartitionPlacement[], replicationFactor: number) {
  const ids = [...new Set(partitions.flatMap(each => each.isr))].toSorted((a, b) => a - b)
  return ids.map(id => {
    const brokerPartitions = toPartitionNumbers(partitions.filter(each => each.isr.includes(id)))
    const leaders = toPartitionNumbers(partitions.filter(each => each.leader === id))
    return {
      id,
      partitions: brokerPartitions,
      isSkewed:
        brokerPartitions.length > Math.ceil((partitions.length * replicationFactor) / ids.length),
      leaders,
      isLeaderSkewed: leaders.length > Math.ceil(partitions.length / ids.length),
    }
  })
}

function buildTopicIdentity(
  topic: Metadata['topics'][number],
  numBrokers: number,
  endOffsets: ReadonlyMap<string, number>,
) {
  const partitions = listPartitionPlacements([topic])
  const replicationFactor = partitions[0]?.replicas.length ?? 0
  const brokers = partitionsByBroker(partitions, replicationFactor)
  const partitionsIdentity = partitions.map(each => ({
    partNum: each.partition,
    leader: each.leader,
    latestOffset: endOffsets.get(toPartitionName(each)),
    isr: each.isr,
    replicas: each.replicas,
    isPreferredLeader: each.leader === each.replicas[0],
    isUnderReplicated: isUnderReplicated(each),
  }))
  const percentWhere = <T>(items: readonly T[], predicate: (item: T) => boolean): number =>
    percentOf(items.filter(predicate).length, items.length)
  return {
    topic: topic.name,
    partitions: partitions.length,
    partitionsIdentity,
    numBrokers,
    replicationFactor,
    partitionsByBroker: brokers,
    summedTopicOffsets: partitionsIdentity.reduce((sum, each) => sum + (each.latestOffset ?? 0), 0),
    preferredReplicasPercentage: percentWhere(partitionsIdentity, each => each.isPreferredLeader),
    underReplicatedPercentage: percentWhere(partitionsIdentity, each => each.isUnderReplicated),
    topicBrokers: brokers.length,
    brokersSkewPercentage: percentWhere(brokers, each => each.isSkewed),
    brokersSpreadPercentage: percentOf(brokers.length, numBrokers),
  }
}

async function topicIdentities(client: ClusterClient) {
  const round = new RequestRound(client)
  const { brokers, topics } = await round.metadata(null)
  const endOffsets = await fetchOffsetBounds(
    round,
    [...partitionsWithLeaders(topics).values()],
    'end',
  )
  return topics
    .toSorted((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1))
    .map(topic => buildTopicIdentity(topic, brokers.length, endOffsets))
}

/**
 * `partitionOffsets`, `partitionLatestOffsets` and `owners` are indexed by partition. An unknown
 * offset is −1.
 */
function topicSummary(
  group: GroupWithOffsets,
  topic: string,
  partitionCount: number,
  endOffsets?: ReadonlyMap<string, number>,
) {
  const groupPartitions = new Map(
    group.partitions?.filter(each => each.topic === topic).map(each => [each.partition, each]),
  )
  const all = Array.from({ length: partitionCount }, (_, partition) =>
    groupPartitions.get(partition),
  )
  const committed = [...groupPartitions.values()].filter(each => each.offset !== null)
  return {
    totalLag: totalLag(committed.map(consumerLag)).lag,
    percentageCovered: percentOf(all.filter(each => each?.member).length, partitionCount),
    partitionOffsets: all.map(each => each?.offset ?? -1),
    partitionLatestOffsets: all.map(
      (each, partition) =>
        each?.end ?? endOffsets?.get(toPartitionName({ topic, partition })) ?? -1,
    ),
    owners: all.map(each => (each?.member ? `${each.member.memberId}:${each.member.host}` : '')),
  }
}

async function buildSummaries(
  group: GroupWithOffsets,
  snapshot: GroupSnapshot,
  names: readonly string[],
) {
  const topics = snapshot.topics.filter(({ name }) => names.includes(name ?? ''))
  const endOffsets = await fetchOffsetBounds(
    snapshot.round,
    [...partitionsWithLeaders(topics).values()],
    'end',
  )
  return new Map(
    topics.map(({ name, partitions }) => [
      name ?? '',
      topicSummary(group, name ?? '', partitions.length, endOffsets),
    ]),
  )
}

const partitionsWhere = async (
  client: ClusterClient,
  topic: string,
  predicate: (partition: PartitionPlacement) => boolean,
) => toPartitionNumbers(listPartitionPlacements([await client.topic(topic)]).filter(predicate))

export const cmakRoutes = {
  '/api/status/clusters': get({
    input: {},
    async handle({ client }) {
      const { clusterId } = await client.metadata([])
      return { clusters: { active: [{ name: clusterId ?? 'kafka', enabled: true }], pending: [] } }
    },
  }),
  '/api/status/:cluster/brokers': get({
    input: clusterFields,
    handle: async ({ client }) => ({ brokers: nodeIdsOf(await client.metadata([])) }),
  }),
  '/api/status/:cluster/brokers/extended': get({
    input: clusterFields,
    async handle({ client }) {
      const { brokers } = await client.metadata([])
      return {
        brokers: brokers
          .toSorted((a, b) => a.nodeId - b.nodeId)
          .map(({ nodeId, host, port }) => ({ id: nodeId, host, port, jmxPort: -1 })),
      }
    },
  }),
  '/api/status/:cluster/topics': get({
    input: clusterFields,
    async handle({ client }) {
      const { topics } = await client.metadata(null)
      return { topics: topics.map(({ name }) => name ?? '').toSorted() }
    },
  }),
  '/api/status/:cluster/topicIdentities': get({
    input: clusterFields,
    handle: async ({ client }) => ({ topicIdentities: await topicIdentities(client) }),
  }),
  '/api/status/:cluster/:topic/underReplicatedPartitions': get({
    input: topicFields,
    permissions: ({ topic }) => [['describe', 'topic', topic]],
    handle: async ({ client }, { topic }) => ({
      topic,
      underReplicatedPartitions: await partitionsWhere(client, topic, isUnderReplicated),
    }),
  }),
  '/api/status/:cluster/:topic/unavailablePartitions': get({
    input: topicFields,
    permissions: ({ topic }) => [['describe', 'topic', topic]],
    handle: async ({ client }, { topic }) => ({
      topic,
      unavailablePartitions: await partitionsWhere(client, topic, each => each.leader < 0),
    }),
  }),
  '/api/status/:cluster/:group/:topic/:type/topicSummary': get({
    input: { ...groupFields, ...topicFields },
    async handle(context, { group, topic }) {
      const summary = (await buildSummaries(...(await requireGroup(context, group)), [topic])).get(
        topic,
      )
      if (summary !== undefined) return summary
      throw new HttpError(
        404,
        `There is no topic ${topic}, or you are not authorized to describe it.`,
      )
    },
  }),
  '/api/status/:cluster/:group/:type/groupSummary': get({
    input: groupFields,
    async handle(context, input) {
      const [group, groupSnapshot] = await requireGroup(context, input.group)
      return Object.fromEntries(await buildSummaries(group, groupSnapshot, topicsOf(group)))
    },
  }),
  '/api/status/:cluster/consumersSummary': get({
    input: clusterFields,
    async handle(context) {
      const { groups, round, loading } = await context
        .shared(startGroupMonitor)
        .snapshotAll(context.client)
      const consumers = groups.map(group => {
        const topics = topicsOf(group)
        const lags = topics.map(topic => [topic, topicSummary(group, topic, 0).totalLag] as const)
        return { name: group.groupId, type: 'KF', topics, lags: Object.fromEntries(lags) }
      })
      return {
        consumers: consumers.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
        silent: [...round.unresponsive, ...loading],
      }
    },
  }),
}
