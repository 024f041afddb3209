/** What operators and upstream producers do to an input topic, beyond the test cluster's API. */
import { byLeader, ClusterClient, RetriableError } from '@trimaran/client'
import { forTrimaranClient } from '@trimaran/local-cluster/secure/credentials'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { testkitClientId } from '../../cluster/client-id.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { writeRecords } from './input-scenario.ts'

export interface Target {
  readonly cluster: TestCluster
  readonly topic: string
}

/** In DeleteRecords, it stands for the high watermark. */
const endOffset = -1

export async function withClient(
  cluster: TestCluster,
  use: (client: ClusterClient) => Promise<void>,
): Promise<void> {
  const client = new ClusterClient({
    bootstrapServers: cluster.brokers.join(),
    clientId: testkitClientId,
    security: forTrimaranClient(cluster.credentials()),
    retryTimeoutMs: cluster.waitMs,
  })
  await use(client).finally(() => client.close())
}

/** Repeats an idempotent operation, including its lookups, after a leader or coordinator change. */
const withRetries: typeof withClient = (cluster, use) =>
  withClient(cluster, client => client.retry(() => use(client)))

function rejectErrors(action: string, results: readonly { readonly errorCode: number }[]): void {
  for (const { errorCode } of results)
    if (errorCode !== errorCodes.NONE)
      throw new RetriableError(
        `Cannot ${action}: ${errorInfo(errorCode).name}`,
        errorInfo(errorCode).retriable,
      )
}

/** Appends records to the partitions, and then deletes all their records, as retention does. */
export async function advanceLogStart(
  { cluster, topic }: Target,
  indexes: number[],
): Promise<void> {
  // Start offsets are far apart, which exposes a position that is shared between partitions.
  const expired = indexes.flatMap(partition =>
    Array.from({ length: 100 * (3 - (partition % 3)) }, () => ({ partition, value: '' })),
  )
  await writeRecords(cluster, topic, expired)
  await withRetries(cluster, async client => {
    const leaders = byLeader(await client.topic(topic), indexes)
    if ([...leaders.values()].flat().length < new Set(indexes).size)
      throw new RetriableError(`a partition of ${topic} has no leader`, true)
    for (const [leaderId, led] of leaders) {
      const partitions = led.map(partitionIndex => ({ partitionIndex, offset: endOffset }))
      const leader = await client.broker(leaderId)
      const request = { topics: [{ name: topic, partitions }], timeoutMs: cluster.waitMs }
      const { topics } = await leader.request(apis.deleteRecords, request, cluster.waitMs)
      rejectErrors(
        `advance the log start offset of ${topic}`,
        topics.flatMap(each => each.partitions),
      )
    }
  })
}

export const addPartitions = ({ cluster, topic }: Target, count: number): Promise<void> =>
  withRetries(cluster, async client => {
    const { results } = await client.administer(
      apis.createPartitions,
      {
        topics: [{ name: topic, count, assignments: null }],
        timeoutMs: cluster.waitMs,
        validateOnly: false,
      },
      response => response.results.map(({ errorCode }) => errorCode),
    )
    // An earlier attempt may have succeeded. The partition count is verified below.
    rejectErrors(
      `add partitions to ${topic}`,
      results.filter(({ errorCode }) => errorCode !== errorCodes.INVALID_PARTITIONS),
    )
    // A consumer that starts with stale metadata would not look again for minutes.
    await client.retry(async () => {
      for (const { nodeId } of (await client.metadata([])).brokers) {
        const broker = await client.broker(nodeId)
        const { topics } = await broker.request(apis.metadata, { topics: null })
        if (topics.find(({ name }) => name === topic)?.partitions.length !== count)
          throw new RetriableError(`node ${nodeId} lacks the new partitions of ${topic}`, true)
      }
    })
  })

/** The group must have no members. */
export const rewindGroup = ({ cluster, topic }: Target, groupId: string): Promise<void> =>
  withRetries(cluster, async client => {
    const { topicId, partitions } = await client.topic(topic)
    const coordinator = await client.coordinator(groupId)
    const offsets = partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      committedOffset: 0,
      committedMetadata: '',
    }))
    const { topics } = await coordinator.request(apis.offsetCommit, {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ name: topic, topicId, partitions: offsets }],
    })
    rejectErrors(
      `rewind group ${groupId}`,
      topics.flatMap(each => each.partitions),
    )
  })
