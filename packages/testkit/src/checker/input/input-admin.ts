/** What operators and upstream producers do to an input topic, beyond the test cluster's API. */
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { createPartitions } from '@trimaran/admin/topics'
import { ClusterClient, commitOffsets, RetriableError } from '@trimaran/client'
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
  await withClient(cluster, async client => {
    const offsets = new Map(indexes.map(partition => [partition, endOffset]))
    const results = await deleteRecordsBefore(client, topic, offsets)
    rejectErrors(`advance the log start offset of ${topic}`, [...results.values()])
  })
}

export const addPartitions = ({ cluster, topic }: Target, count: number): Promise<void> =>
  withRetries(cluster, async client => {
    const results = await createPartitions(client, [{ name: topic, count, assignments: null }])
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
    const { partitions } = await client.topic(topic)
    const offsets = partitions.map(each => ({ topic, partition: each.partitionIndex, offset: 0 }))
    await commitOffsets(client, groupId, offsets, { memberId: '', generationId: -1 })
  })
