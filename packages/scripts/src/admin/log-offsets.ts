import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { partitionName, type ClusterClient, type AssignedPartition } from '@trimaran/client'
import { nameOf } from '@trimaran/client/partition-name'
import { checkOutcome } from './groups.ts'
import { byTopic } from '@trimaran/admin/partitions'

const requestTimeoutMs = 10_000

/**
 * Looks up the offsets for a time, by `topic-partition`; −1 where no record is that young. Partitions without a leader
 * are missing: only leaders tell offsets.
 */
export async function logOffsets(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
  timestamp: number,
): Promise<ReadonlyMap<string, number>> {
  const found = new Map<string, number>()
  await client.retry(async () => {
    const open = partitions.filter(each => !found.has(nameOf(each)))
    const { topics } = await client.metadata([...new Set(open.map(({ topic }) => topic))])
    const leaders = new Map(
      topics.flatMap(topic =>
        topic.partitions.map(each => [
          partitionName(topic.name ?? '', each.partitionIndex),
          each.leaderId,
        ]),
      ),
    )
    const groups = Map.groupBy(open, each => leaders.get(nameOf(each)) ?? -1)
    groups.delete(-1)
    await Promise.all(
      [...groups].map(([leaderId, group]) =>
        askLeader(client, { leaderId, group, timestamp }, found),
      ),
    )
  })
  return found
}

/** Works like `logOffsets`, but throws if a partition has no leader. */
export async function everyLogOffset(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
  timestamp: number,
): Promise<ReadonlyMap<string, number>> {
  const found = await logOffsets(client, partitions, timestamp)
  const missing = partitions.map(nameOf).filter(name => !found.has(name))
  if (missing.length === 0) return found
  throw new Error(`Error getting offsets of ${missing.join(', ')}: there is no leader`)
}

interface Question {
  readonly leaderId: number
  readonly group: readonly AssignedPartition[]
  readonly timestamp: number
}

async function askLeader(
  client: ClusterClient,
  { leaderId, group, timestamp }: Question,
  found: Map<string, number>,
): Promise<void> {
  const leader = await client.broker(leaderId)
  const response = await leader.request(apis.listOffsets, {
    replicaId: -1,
    isolationLevel: 0,
    topics: byTopic(group, ({ partition }) => ({ partitionIndex: partition, timestamp })),
    timeoutMs: requestTimeoutMs,
  })
  const refused = response.topics.flatMap(({ name, partitions }) =>
    partitions.filter(({ partitionIndex, errorCode, offset }) => {
      if (errorCode === errorCodes.NONE) found.set(partitionName(name, partitionIndex), offset)
      return errorCode !== errorCodes.NONE
    }),
  )
  const [first] = refused.toSorted(
    (a, b) => Number(errorInfo(a.errorCode).retriable) - Number(errorInfo(b.errorCode).retriable),
  )
  if (first !== undefined) checkOutcome(first)
}
