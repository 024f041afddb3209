/** Reads what the plan needs to know about the source. No request here changes anything. */
import { ResponseError } from '@trimaran/admin/client'
import { describeAllGroups, type GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import {
  fetchOffsetBounds,
  fetchOneBatch,
  partitionsWithLeaders,
  queryLeaders,
} from '@trimaran/admin/leader-queries'
import { describeLogDirs } from '@trimaran/admin/log-dirs'
import { RequestRound, splitIntoChunks } from '@trimaran/admin/request-round'
import type { ClusterClient, KafkaConnection, TopicMetadata } from '@trimaran/client'
import { partitionName, toPartitionName } from '@trimaran/client/partition-name'
import { aclOperations, apis, errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { type Configs, readConfigs } from './mirrored-configs.ts'

/** `unknown` if the leader did not return the first batch. */
type FirstBatch = 'supported' | 'oldFormat' | 'denied' | 'unknown'

export interface SourceTopic {
  readonly name: string
  readonly topicId: string
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly hasLeaderEpochs: boolean
  /** Null if the user may not describe them. */
  readonly configs: Configs | null
  readonly mayAlterConfigs: boolean
  readonly firstBatches: readonly FirstBatch[]
  /** The leaders' local bytes. Null if the source does not report them. */
  readonly sizeBytes: number | null
  readonly offsetCount: number | null
}

export interface SourceFacts {
  readonly topics: readonly SourceTopic[]
  readonly groups: readonly GroupWithOffsets[]
  /** Without DESCRIBE on the cluster, ListGroups omits groups that the user may not describe. */
  readonly mayDescribeCluster: boolean
  readonly unavailableBrokers: readonly number[]
}

/** Allows for the TLS and SASL handshakes with a distant cluster. */
const brokerTimeoutMs = 10_000
/** The position of the format version, which is the same in all message formats. */
const magicOffset = 16
/** Each response holds a whole batch, usually of at most 1 MB. */
const concurrentFetchesMax = 8

/** A negative bit field means that the broker does not report permissions. */
const allows = (operations: number, operation: number): boolean =>
  operations < 0 || (operations & (1 << operation)) !== 0

/** Lists all topics, because naming one could create it on a source with auto-creation. */
export async function listTopics(client: ClusterClient, { withPermissions = false } = {}) {
  // This waits for a broker that has loaded the metadata.
  await client.metadata([])
  const { clusterId, topics } = await client.request(apis.metadata, {
    topics: null,
    includeTopicAuthorizedOperations: withPermissions,
  })
  return {
    clusterId: clusterId ?? '',
    topics: new Map(topics.map(each => [each.name ?? '', { ...each, name: each.name ?? '' }])),
  }
}

export async function readSource(
  context: MirrorContext,
  selected: readonly (TopicMetadata & { readonly name: string })[],
): Promise<SourceFacts> {
  const { source } = context
  const configs = await source.retry(() =>
    readConfigs(
      source,
      selected.map(({ name }) => name),
    ),
  )
  const round = new RequestRound(source, brokerTimeoutMs)
  const { groups, loading } = await describeAllGroups(round)
  const logs = await probeLogs(context, round, selected)
  const sizes = await readSizes(round)
  const topics = selected.map(({ name, topicId, partitions, topicAuthorizedOperations }) => {
    const probed = partitions.map(each => logs.get(partitionName(name, each.partitionIndex)))
    return {
      name,
      topicId,
      partitionCount: partitions.length,
      // A reassignment adds replicas temporarily.
      replicationFactor: Math.min(...partitions.map(each => each.replicaNodes.length)),
      hasLeaderEpochs: partitions.every(each => each.leaderEpoch >= 0 || each.leaderId < 0),
      configs: configs.get(name) ?? null,
      mayAlterConfigs: allows(topicAuthorizedOperations, aclOperations.alterConfigs),
      firstBatches: probed.map(each => each?.firstBatch ?? 'unknown'),
      sizeBytes: sum(
        partitions.map(each =>
          sizes.get(`${each.leaderId} ${partitionName(name, each.partitionIndex)}`),
        ),
      ),
      offsetCount: sum(probed.map(each => each?.offsetCount)),
    }
  })
  const unavailableBrokers = [...new Set([...round.unresponsive, ...loading])]
  return {
    topics,
    groups,
    mayDescribeCluster: await mayDescribeCluster(source),
    unavailableBrokers,
  }
}

const sum = (values: readonly (number | undefined)[]): number | null =>
  values.every(each => each !== undefined) ? values.reduce((a, b) => a + b, 0) : null

/** Formats are only upgraded, so the first batch has the oldest. The copier checks the rest. */
async function probeLogs(
  { signal, onEvent }: MirrorContext,
  round: RequestRound,
  topics: readonly TopicMetadata[],
) {
  const partitions = [...partitionsWithLeaders([...topics]).values()]
  const starts = await fetchOffsetBounds(round, partitions, 'start')
  const logs = new Map<string, { firstBatch: FirstBatch; offsetCount?: number }>()
  const probe = async (partition: (typeof partitions)[number]): Promise<void> => {
    const name = toPartitionName(partition)
    const start = starts.get(name)
    if (start === undefined) return
    const fetched = await fetchOneBatch(round, partition, start)
    if (fetched?.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED)
      logs.set(name, { firstBatch: 'denied' })
    if (fetched?.errorCode !== errorCodes.NONE) return
    const offsetCount = fetched.highWatermark - start
    const magic = offsetCount === 0 ? 2 : fetched.records?.[magicOffset]
    const firstBatch = magic === undefined ? 'unknown' : magic < 2 ? 'oldFormat' : 'supported'
    logs.set(name, { firstBatch, offsetCount })
  }
  await queryLeaders(partitions, async (_, led) => {
    for (const chunk of splitIntoChunks(led, concurrentFetchesMax)) {
      signal.throwIfAborted()
      await Promise.all(chunk.map(probe))
      onEvent({
        kind: 'progress',
        message: `Checked ${logs.size} of ${partitions.length} partitions.`,
      })
    }
  })
  return logs
}

/** Returns sizes by `broker topic-partition`. Many managed services deny this request. */
async function readSizes(round: RequestRound): Promise<Map<string, number>> {
  const sizes = new Map<string, number>()
  const describe = async (broker: KafkaConnection) =>
    broker.versionOf(apis.describeLogDirs) === null ? [] : describeLogDirs(broker, null)
  try {
    for (const { nodeId } of (await round.client.metadata([])).brokers)
      for (const { replicas } of (await round.request(nodeId, describe)) ?? [])
        for (const replica of replicas.filter(each => !each.isFuture))
          sizes.set(`${nodeId} ${toPartitionName(replica)}`, replica.sizeBytes)
  } catch (error) {
    if (!(error instanceof ResponseError)) throw error
  }
  return sizes
}

async function mayDescribeCluster(source: ClusterClient): Promise<boolean> {
  const request = { topics: [], includeClusterAuthorizedOperations: true }
  // Later versions of Metadata lack the field, and not every service has DescribeCluster.
  const response = await source.retry(async () =>
    (await source.anyBroker()).requestUpTo(apis.metadata, 10, request),
  )
  return allows(response.clusterAuthorizedOperations, aclOperations.describe)
}
