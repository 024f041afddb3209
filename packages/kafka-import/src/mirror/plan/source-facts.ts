/** Reads what the plan needs to know about the source. No request here changes anything. */
import { configSources, describeConfigs, groupResource } from '@trimaran/admin/configs'
import { describeAllGroups, type GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import {
  fetchOffsetBounds,
  fetchOneBatch,
  partitionsWithLeaders,
  queryLeaders,
} from '@trimaran/admin/leader-queries'
import { RequestRound, splitIntoChunks } from '@trimaran/admin/request-round'
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { partitionName, toPartitionName } from '@trimaran/client/partition-name'
import { errorCodes, MAGIC, MAGIC_OFFSET } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { namesOf } from '../refusal.ts'
import { isDenied, mayDescribeCluster } from '../requests.ts'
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
}

export interface SourceFacts {
  readonly topics: readonly SourceTopic[]
  readonly groups: readonly GroupWithOffsets[]
  /** Overrides as `key=value`, by group ID. Null if the source did not return them. */
  readonly groupConfigs: ReadonlyMap<string, readonly string[] | null>
  /** Without DESCRIBE on the cluster, ListGroups omits groups that the user may not describe. */
  readonly mayDescribeCluster: boolean
  readonly unavailableBrokers: readonly number[]
}

/** Allows for the TLS and SASL handshakes with a distant cluster. */
const brokerTimeoutMs = 10_000
/** Each response holds a whole batch, usually of at most 1 MB. */
const concurrentFetchesMax = 8

export async function readSource(
  context: MirrorContext,
  selected: readonly (TopicMetadata & { readonly name: string })[],
): Promise<SourceFacts> {
  const { source } = context
  const names = namesOf(selected)
  const configs = await source.retry(() => readConfigs(source, names))
  const round = new RequestRound(source, brokerTimeoutMs)
  const { groups, loading } = await describeAllGroups(round)
  const logs = await probeLogs(context, round, selected)
  const topics = selected.map(({ name, topicId, partitions, topicAuthorizedOperations }) => ({
    name,
    topicId,
    partitionCount: partitions.length,
    // A reassignment adds replicas temporarily.
    replicationFactor: Math.min(...partitions.map(each => each.replicaNodes.length)),
    hasLeaderEpochs: partitions.every(each => each.leaderEpoch >= 0 || each.leaderId < 0),
    configs: configs.get(name) ?? null,
    mayAlterConfigs: !isDenied(topicAuthorizedOperations, 'alterConfigs'),
    firstBatches: partitions.map((_, index) => logs.get(partitionName(name, index)) ?? 'unknown'),
  }))
  return {
    topics,
    groups,
    groupConfigs: await readGroupConfigs(source, groups),
    mayDescribeCluster: await mayDescribeCluster(source),
    unavailableBrokers: [...new Set([...round.unresponsive, ...loading])],
  }
}

/** Formats are only upgraded, so the first batch has the oldest. The copier checks the rest. */
async function probeLogs(
  { signal, onEvent }: MirrorContext,
  round: RequestRound,
  topics: readonly TopicMetadata[],
) {
  const partitions = [...partitionsWithLeaders([...topics]).values()]
  const starts = await fetchOffsetBounds(round, partitions, 'start')
  const logs = new Map<string, FirstBatch>()
  const probe = async (partition: (typeof partitions)[number]): Promise<void> => {
    const name = toPartitionName(partition)
    const start = starts.get(name)
    if (start === undefined) return
    const fetched = await fetchOneBatch(round, partition, start)
    if (fetched?.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) logs.set(name, 'denied')
    if (fetched?.errorCode !== errorCodes.NONE) return
    const magic = fetched.highWatermark === start ? MAGIC : fetched.records?.[MAGIC_OFFSET]
    if (magic !== undefined) logs.set(name, magic < MAGIC ? 'oldFormat' : 'supported')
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

/** Classic groups have no configs, and Kafka before 4.0 rejects this resource type. */
async function readGroupConfigs(source: ClusterClient, groups: readonly GroupWithOffsets[]) {
  const ids = groups.filter(({ type }) => type !== 'classic').map(each => each.groupId)
  const results = ids.length === 0 ? [] : await describeConfigs(source, ids.map(groupResource))
  return new Map(
    results.map(({ resourceName, errorCode, configs }) => {
      const overrides = configs.filter(each => each.configSource === configSources.group)
      const settings = overrides.map(({ name, value }) => `${name}=${value}`)
      return [resourceName, errorCode === errorCodes.NONE ? settings : null]
    }),
  )
}
