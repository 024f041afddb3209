import { apis } from '@trimaran/protocol'
import type { AssignedPartition, KafkaConnection } from '@trimaran/client'
import { requireSuccess } from './client.ts'
import { byPartition, byTopic } from './partitions.ts'

export interface StoredReplica extends AssignedPartition {
  readonly sizeBytes: number
  readonly offsetLag: number
  /** The replica is being copied from another directory of its broker. */
  readonly isFuture: boolean
}

export interface LogDir {
  readonly path: string
  readonly errorCode: number
  /** These two are null if the broker does not report them. */
  readonly freeBytes: number | null
  readonly totalBytes: number | null
  /** The directory gets no new partitions (KIP-1066). */
  readonly isCordoned: boolean
  readonly replicas: readonly StoredReplica[]
}

const nullIfNegative = (bytes: number): number | null => (bytes < 0 ? null : bytes)

/** Returns a broker's log directories with the `wanted` replicas, or with all if that is null. */
export async function describeLogDirs(
  broker: KafkaConnection,
  wanted: readonly AssignedPartition[] | null,
  timeoutMs?: number,
): Promise<LogDir[]> {
  const requested = wanted === null ? null : byTopic(wanted, ({ partition }) => partition)
  const topics = requested?.map(({ name, partitions }) => ({ topic: name, partitions })) ?? null
  const response = await broker.request(apis.describeLogDirs, { topics }, timeoutMs)
  requireSuccess(response)
  return response.results.map(directory => ({
    path: directory.logDir,
    errorCode: directory.errorCode,
    freeBytes: nullIfNegative(directory.usableBytes),
    totalBytes: nullIfNegative(directory.totalBytes),
    isCordoned: directory.isCordoned,
    replicas: directory.topics
      .flatMap(({ name, partitions }) =>
        partitions.map(each => ({
          topic: name,
          partition: each.partitionIndex,
          sizeBytes: each.partitionSize,
          offsetLag: each.offsetLag,
          isFuture: each.isFutureKey,
        })),
      )
      .toSorted(byPartition),
  }))
}
