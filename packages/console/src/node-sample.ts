/**
 * Samples one broker's statistics for the console. `sampleNode` uses DescribeNode, a Trimaran
 * extension that reports everything in one request. `sampleBroker` is the fallback for brokers
 * without it, such as Apache Kafka, and gets a subset through standard Kafka requests.
 */
import { ResponseError } from '@trimaran/admin/client'
import { describeLogDirs, type LogDir } from '@trimaran/admin/log-dirs'
import {
  requestNodePages,
  type NodeDescription,
  type NodeInfo,
  type NodeTopic,
  type Traffic,
} from '@trimaran/admin/nodes'
import type { KafkaConnection, TopicMetadata } from '@trimaran/client'
import { busyTimeoutMs } from '@trimaran/client/busy-broker'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { apis, errorCodes } from '@trimaran/protocol'

/** Values that the broker does not report are −1. */
export interface TopicSample extends Pick<
  NodeTopic,
  | 'topicId'
  | 'minInSyncReplicas'
  | 'underMinIsr'
  | 'addingReplicas'
  | 'sizeBytes'
  | 'leaderBytes'
  | 'leaderRecords'
  | 'remoteBytes'
  | 'mirror'
  | 'traffic'
> {
  /**
   * Without DescribeNode, traffic is estimated from the growth of the high watermarks of the
   * partitions that the broker leads.
   */
  readonly highWatermarks?: ReadonlyMap<number, number>
}

export interface NodeSample {
  readonly timeMs: number
  /** The node's own status, such as its uptime and quorum role. Only DescribeNode reports it. */
  readonly facts: NodeInfo | null
  readonly disk: { readonly totalBytes: number; readonly usableBytes: number } | null
  readonly traffic: Traffic | null
  readonly topics: ReadonlyMap<string, TopicSample>
  readonly deletions: NodeDescription['deletions']
}

const timeoutMs = 5000
/** The special ListOffsets timestamps. */
const latest = -1
const earliest = -2

/**
 * Samples a Trimaran node with one DescribeNode request. Returns null if the broker does not
 * support that request, in which case the caller uses `sampleBroker`.
 */
export async function sampleNode(connection: KafkaConnection): Promise<NodeSample | null> {
  const reported = await requestNodePages(connection, { topics: null, includeRates: true })
  if (reported === null) return null
  const { node: facts, traffic, deletions } = reported
  return {
    timeMs: Date.now(),
    // Drop the topic-specific fields. All users share the sample, including those who may not
    // describe the affected topics.
    facts: facts && { ...facts, replicaProblems: [], tier: null },
    disk: facts === null || facts.disk.totalBytes < 0 ? null : facts.disk,
    traffic,
    topics: new Map(reported.topics.map(topic => [topic.name, topic])),
    deletions,
  }
}

/**
 * Samples any Kafka broker with DescribeLogDirs and ListOffsets. Unlike `sampleNode`, it reports
 * only sizes, record counts and high watermarks: no traffic counters, min ISR or node status.
 */
export async function sampleBroker(
  connection: KafkaConnection,
  nodeId: number,
  topics: readonly TopicMetadata[],
): Promise<NodeSample> {
  const ledPartitions = topics.map(({ name, partitions }) => ({
    name: name ?? '',
    partitions: partitions
      .filter(each => each.leaderId === nodeId)
      .map(each => each.partitionIndex),
  }))
  const [directories, starts, ends] = await Promise.all([
    logDirsIfPermitted(connection),
    listOffsetsFromLeader(connection, ledPartitions, earliest),
    listOffsetsFromLeader(connection, ledPartitions, latest),
  ])
  const stored = Map.groupBy(currentReplicas(directories ?? []), each => each.topic)
  const buildTopicSample = ({ name: given, topicId }: TopicMetadata): [string, TopicSample] => {
    const name = given ?? ''
    const highWatermarks = ends.get(name) ?? new Map<number, number>()
    const replicas = stored.get(name) ?? []
    const sumSizeBytes = (subset: typeof replicas): number =>
      directories === null ? -1 : sum(subset.map(each => each.sizeBytes))
    const counts = [...highWatermarks].map(
      ([partition, end]) => end - (starts.get(name)?.get(partition) ?? end),
    )
    return [
      name,
      {
        topicId,
        minInSyncReplicas: -1,
        underMinIsr: [],
        addingReplicas: [],
        sizeBytes: sumSizeBytes(replicas),
        leaderBytes: sumSizeBytes(replicas.filter(each => highWatermarks.has(each.partition))),
        leaderRecords: sum(counts),
        remoteBytes: -1,
        mirror: null,
        traffic: null,
        highWatermarks,
      },
    ]
  }
  return {
    timeMs: Date.now(),
    facts: null,
    disk: summarizeDiskUsage(directories ?? []),
    traffic: null,
    topics: new Map(topics.map(buildTopicSample)),
    deletions: [],
  }
}

export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

/** Omits the incomplete copies of replicas that are moving between directories. */
export const currentReplicas = (directories: readonly LogDir[]): LogDir['replicas'] =>
  directories.flatMap(({ replicas }) => replicas.filter(({ isFuture }) => !isFuture))

function summarizeDiskUsage(directories: readonly LogDir[]): NodeSample['disk'] {
  const totalBytes = sum(directories.map(each => each.totalBytes ?? 0))
  return totalBytes === 0
    ? null
    : { totalBytes, usableBytes: sum(directories.map(each => each.freeBytes ?? 0)) }
}

async function logDirsIfPermitted(connection: KafkaConnection): Promise<LogDir[] | null> {
  if (connection.versionOf(apis.describeLogDirs) === null) return null
  try {
    return await describeLogDirs(connection, null, busyTimeoutMs)
  } catch (error) {
    if (error instanceof ResponseError) return null
    throw error
  }
}

/** Requests offsets from one leader, by topic and partition. Partitions with errors are omitted. */
export async function listOffsetsFromLeader(
  leader: KafkaConnection,
  requested: readonly { readonly name: string; readonly partitions: readonly number[] }[],
  timestamp: number,
): Promise<Map<string, Map<number, number>>> {
  const partitions = requested.flatMap(each =>
    each.partitions.map(partition => ({ topic: each.name, partition })),
  )
  if (partitions.length === 0) return new Map()
  const options = { timeoutMs, responseTimeoutMs: busyTimeoutMs }
  const results = await requestOffsets(leader, partitions, timestamp, options)
  return new Map(
    [...Map.groupBy(results, each => each.topic)].map(([topic, group]) => [
      topic,
      new Map(
        group
          .filter(each => each.errorCode === errorCodes.NONE)
          .map(each => [each.partition, each.offset]),
      ),
    ]),
  )
}
