/**
 * Queries many partitions with batched requests to their leaders, without waiting for elections. A
 * `RequestRound` sends the requests of one snapshot, and skips nodes that do not respond.
 */
import { earliest, latest, type AssignedPartition, type Metadata } from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { toPartitionName, partitionName } from '@trimaran/client/partition-name'
import {
  apis,
  decodeBatch,
  errorCodes,
  forEachBatch,
  type BatchHeader,
  verifyBatchCrc,
} from '@trimaran/protocol'
import { splitIntoChunks, type RequestRound } from './request-round.ts'

export interface PartitionWithLeader extends AssignedPartition {
  /** The id is −1 if the partition has no leader. */
  readonly leaderId: number
}

const partitionsPerRequest = 2000
/** Shorter than a listing's timeout, because a node with a hung disk still responds to probes. */
const recordTimeoutMs = 10_000

/** Returns the partitions of topics by `topic-partition`. */
export const partitionsWithLeaders = (
  topics: Metadata['topics'],
): Map<string, PartitionWithLeader> =>
  new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex: partition, leaderId }) => {
        const topic = name ?? ''
        return [partitionName(topic, partition), { topic, partition, leaderId }] as const
      }),
    ),
  )

/**
 * Calls `query` with each leader's partitions. Leaders are queried in parallel, and the chunks for
 * one leader sequentially.
 */
export async function queryLeaders<P extends PartitionWithLeader>(
  partitions: readonly P[],
  query: (leaderId: number, partitions: P[]) => Promise<void>,
): Promise<void> {
  const online = partitions.filter(({ leaderId }) => leaderId >= 0)
  await Promise.all(
    Array.from(
      Map.groupBy(online, each => each.leaderId),
      async ([leaderId, leaderPartitions]) => {
        for (const chunk of splitIntoChunks(leaderPartitions, partitionsPerRequest))
          await query(leaderId, chunk)
      },
    ),
  )
}

const listOffsetsQueries = {
  start: { timestamp: earliest, readCommitted: false },
  end: { timestamp: latest, readCommitted: false },
  stable: { timestamp: latest, readCommitted: true },
}

/**
 * Returns log start offsets, high watermarks or last stable offsets, keyed by `topic-partition`.
 * Partitions whose leader does not report one are omitted.
 */
export async function fetchOffsetBounds(
  round: RequestRound,
  partitions: readonly PartitionWithLeader[],
  bound: keyof typeof listOffsetsQueries,
): Promise<Map<string, number>> {
  const { timestamp, readCommitted } = listOffsetsQueries[bound]
  const found = new Map<string, number>()
  await queryLeaders(partitions, async (leaderId, leaderPartitions) => {
    const results = await round.request(leaderId, node =>
      requestOffsets(node, leaderPartitions, timestamp, { readCommitted, timeoutMs: 1000 }),
    )
    for (const each of results ?? [])
      if (each.errorCode === errorCodes.NONE) found.set(toPartitionName(each), each.offset)
  })
  return found
}

/**
 * A record's timestamp. `none` if only transaction markers follow the offset, `denied` without READ
 * permission.
 */
export type RecordTime = number | 'none' | 'denied' | 'unknown'

/** The last version of Fetch that identifies topics by name instead of by id. */
const fetchByNameVersion = 12
/** How many transaction markers to skip when looking for a record. Each one costs a fetch. */
const markersMax = 4
/** Larger batches are not decompressed. The timestamp of their first record is used instead. */
const decompressedBytesMax = 2 * 1024 * 1024

/**
 * Returns the timestamp of the first record at or after `offset`, and the number of bytes fetched
 * to find it.
 */
export async function firstRecordTime(
  round: RequestRound,
  target: PartitionWithLeader,
  offset: number,
): Promise<{ readonly time: RecordTime; readonly bytes: number }> {
  let bytes = 0
  for (let fetchOffset = offset, fetches = 0; fetches <= markersMax; fetches++) {
    const fetched = await fetchOneBatch(round, target, fetchOffset, recordTimeoutMs)
    if (fetched?.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED)
      return { time: 'denied', bytes }
    if (fetched?.errorCode !== errorCodes.NONE) break
    const records = fetched.records ?? new Uint8Array()
    bytes += records.length
    const batches: [BatchHeader, number][] = []
    forEachBatch(records, (header, byteOffset) => void batches.push([header, byteOffset]))
    const data = batches.find(([header]) => !header.isControl && header.lastOffset >= offset)
    if (data !== undefined) return { time: recordTimestamp(records, ...data, offset), bytes }
    fetchOffset = Math.max(fetchOffset, (batches.at(-1)?.[0].lastOffset ?? -1) + 1)
    if (fetchOffset >= fetched.highWatermark) return { time: 'none', bytes }
    if (batches.length === 0) break
  }
  return { time: 'unknown', bytes }
}

export async function fetchOneBatch(
  round: RequestRound,
  target: PartitionWithLeader,
  fetchOffset: number,
  timeoutMs?: number,
) {
  // A leader always returns the complete first batch, however low the limit is.
  const limitBytes = 1024
  const partitions = [{ partition: target.partition, fetchOffset, partitionMaxBytes: limitBytes }]
  const topics = [{ topic: target.topic, partitions }]
  const request = { maxWaitMs: 0, minBytes: 0, maxBytes: limitBytes, isolationLevel: 0, topics }
  const response = await round.request(target.leaderId, node =>
    node.requestUpTo(apis.fetch, fetchByNameVersion, request, timeoutMs),
  )
  return response?.responses[0]?.partitions[0]
}

function recordTimestamp(
  records: Uint8Array,
  header: BatchHeader,
  byteOffset: number,
  offset: number,
): RecordTime {
  const orUnknown = (timeMs: number): RecordTime => (timeMs < 0 ? 'unknown' : timeMs)
  // Brokers rely on Trimaran's client to verify a zero-copy fetch.
  if (!verifyBatchCrc(records, byteOffset, header.sizeBytes)) return 'unknown'
  if (header.timestampType === 'logAppendTime') return orUnknown(header.maxTimestampMs)
  const firstMs = header.hasDeleteHorizon ? header.maxTimestampMs : header.baseTimestampMs
  if (offset <= header.baseOffset || header.sizeBytes > decompressedBytesMax)
    return orUnknown(firstMs)
  try {
    const batch = decodeBatch(records, byteOffset, { maxDecompressedBytes: decompressedBytesMax })
    return orUnknown(batch.records.find(each => each.offset >= offset)?.timestampMs ?? firstMs)
  } catch {
    // The batch is too large when decompressed, or its producer wrote invalid data.
    return orUnknown(firstMs)
  }
}
