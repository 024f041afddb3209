/**
 * Queries the brokers to explain why partitions are offline, for `topics describe`, `elect` and
 * `cluster status`.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import {
  type ClusterSelector,
  explainCorruptLeader,
  explainLeaderless,
  type ReportedReplica,
  type LeaderlessReport,
} from '@trimaran/diagnostics/leaderless'
import {
  ConnectionError,
  partitionName,
  type ClusterClient,
  type TopicMetadata,
  type KafkaConnection,
} from '@trimaran/client'
import { isMigrating } from '@trimaran/metadata/mirror'
import { CliError } from '@trimaran/common/tool'
import { describeLogDirs } from '@trimaran/admin/log-dirs'
import { awaitNode } from '@trimaran/admin/node-request'
import { describeNode } from '@trimaran/admin/nodes'
import { describePartitions } from '@trimaran/admin/partitions'

type ElectionBlocker = NonNullable<ReportedReplica['electionBlocker']>

/**
 * The timeout of each request made here. Explanations only supplement a command's main output, so
 * they must not delay it for long.
 */
const timeoutMs = 3000

/**
 * Explains why partitions have no leader, in less detail if the cluster supports only Metadata
 * requests.
 */
export async function findLeaderless(
  client: ClusterClient,
  topics: readonly TopicMetadata[],
  selector: ClusterSelector,
): Promise<LeaderlessReport[]> {
  const leaderless = topics.flatMap(({ name, partitions }) =>
    partitions
      // LISTENER_NOT_FOUND means that a leader exists but does not have this client's listener.
      .filter(each => each.leaderId < 0 && each.errorCode !== errorCodes.LISTENER_NOT_FOUND)
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(each => ({
        topic: name ?? '',
        partition: each.partitionIndex,
        replicas: each.replicaNodes,
        isr: each.isrNodes,
        liveBrokers: each.replicaNodes.filter(id => !each.offlineReplicas.includes(id)),
      })),
  )
  if (leaderless.length === 0) return []
  const names = [...new Set(leaderless.map(({ topic }) => topic))]
  const brokerIds = [...new Set(leaderless.flatMap(({ liveBrokers }) => liveBrokers))]
  const [migrating, metadata, described, ...storedReplicas] = await Promise.all([
    findMigrating(() => client.anyBroker(), names),
    nullIfUnavailable(async () =>
      (await client.anyBroker()).request(
        apis.metadata,
        { topics: [], allowAutoTopicCreation: false },
        timeoutMs,
      ),
    ),
    nullIfUnavailable(async () => describePartitions(await client.anyBroker(), names, timeoutMs)),
    ...brokerIds.map(id =>
      nullIfUnavailable(async () =>
        fetchReplicasWithBlockers(await client.broker(id), id, leaderless),
      ),
    ),
  ])
  return leaderless.map(each => {
    const key = partitionName(each.topic, each.partition)
    const replicaDetails = storedReplicas.flatMap(onBroker => onBroker?.get(key) ?? [])
    const details = described?.get(key)
    const eligible = details && {
      elr: details.eligibleLeaderReplicas ?? [],
      lastKnownElr: details.lastKnownElr ?? [],
    }
    // A replica that is offline on a live broker is in an offline log directory.
    const offlineReplicas = each.replicas.filter(
      id => !each.liveBrokers.includes(id) && metadata?.brokers.some(({ nodeId }) => nodeId === id),
    )
    return explainLeaderless(
      {
        ...each,
        ...eligible,
        offlineReplicas,
        replicaReports: replicaDetails,
        isMigrating: migrating.has(each.topic),
      },
      selector,
    )
  })
}

/**
 * Finds partitions whose leader has a corrupt log. Such a leader reports the missing records as its
 * own offset lag in DescribeLogDirs.
 */
export async function findCorruptLeaders(
  client: ClusterClient,
  topics: readonly TopicMetadata[],
  selector: ClusterSelector,
  { includesReplicated = true, waitMs = timeoutMs } = {},
): Promise<LeaderlessReport[]> {
  const candidates = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(
        ({ leaderId, isrNodes }) => leaderId >= 0 && (includesReplicated || isrNodes.length === 1),
      )
      .map(each => ({
        topic: name ?? '',
        partition: each.partitionIndex,
        leader: each.leaderId,
        isr: each.isrNodes,
      })),
  )
  const reports = await Promise.all(
    [...Map.groupBy(candidates, ({ leader }) => leader)].map(async ([leader, ledPartitions]) => {
      const response = nullIfUnavailable(async () =>
        fetchReplicas(await client.broker(leader), leader, ledPartitions),
      )
      const result = await awaitNode(client, leader, response, waitMs)
      const storedReplicas = result.kind === 'response' ? result.value : null
      const corrupt = ledPartitions.filter(
        each =>
          (storedReplicas?.get(partitionName(each.topic, each.partition))?.missingCount ?? 0) > 0,
      )
      if (corrupt.length === 0) return []
      const names = corrupt.map(({ topic }) => topic)
      const migrating = await findMigrating(() => client.broker(leader), names)
      return corrupt.map(each =>
        explainCorruptLeader({ ...each, isMigrating: migrating.has(each.topic) }, selector),
      )
    }),
  )
  return reports.flat()
}

/** Returns the topics that `trimaran mirror` is moving. */
export async function findMigrating(
  connect: () => Promise<KafkaConnection>,
  topics: readonly string[],
): Promise<Set<string>> {
  const query = { topics, range: { first: 0, count: 1 } }
  const node = await nullIfUnavailable(async () => describeNode(await connect(), query))
  return new Set(node?.topics.filter(isMigrating).map(({ name }) => name))
}

/** Returns null if the broker is unreachable or does not support the request. */
async function nullIfUnavailable<T>(request: () => Promise<T>): Promise<T | null> {
  try {
    return await request()
  } catch (error) {
    if (error instanceof ConnectionError || error instanceof CliError) return null
    throw error
  }
}

/**
 * Like `fetchReplicas`, but adds each replica's election blocker: the reason, if its broker reports
 * one, why it cannot become leader.
 */
async function fetchReplicasWithBlockers(
  broker: KafkaConnection,
  nodeId: number,
  leaderless: readonly { readonly topic: string; readonly partition: number }[],
): Promise<Map<string, ReportedReplica>> {
  const storedReplicas = await fetchReplicas(broker, nodeId, leaderless)
  const topics = [...new Set(leaderless.map(({ topic }) => topic))]
  const node = await nullIfUnavailable(() =>
    describeNode(broker, { topics, includeReplicas: true }),
  )
  for (const { name, electionBlockers, replicas } of node?.topics ?? []) {
    for (const { partition, tier, logEndOffset } of replicas) {
      const key = partitionName(name, partition)
      const replica = storedReplicas.get(key)
      if (replica && tier)
        storedReplicas.set(key, { ...replica, logEndOffset, tieredEndOffset: tier.tieredEndOffset })
    }
    for (const { partition, ...blocker } of electionBlockers) {
      const key = partitionName(name, partition)
      const replica = storedReplicas.get(key)
      if (replica)
        storedReplicas.set(key, { ...replica, electionBlocker: blocker as ElectionBlocker })
    }
  }
  return storedReplicas
}

async function fetchReplicas(
  broker: KafkaConnection,
  nodeId: number,
  leaderless: readonly { readonly topic: string; readonly partition: number }[],
): Promise<Map<string, ReportedReplica>> {
  const directories = await describeLogDirs(broker, leaderless, timeoutMs)
  return new Map(
    directories
      .flatMap(({ replicas }) => replicas.filter(({ isFuture }) => !isFuture))
      .map(({ topic, partition, sizeBytes, offsetLag }) => [
        partitionName(topic, partition),
        { nodeId, sizeBytes, missingCount: offsetLag },
      ]),
  )
}
