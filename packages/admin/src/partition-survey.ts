/** Looks at many partitions at once, with one request to each leader and without waiting for any leader. */
import { earliest, latest, type AssignedPartition, type Metadata } from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { nameOf, partitionName } from '@trimaran/client/partition-name'
import { apis, decodeBatch, errorCodes, forEachBatch, type BatchHeader } from '@trimaran/protocol'
import { chunksOf, type NodeRound } from './node-round.ts'

export interface LedPartition extends AssignedPartition {
  /** The id is −1 if the partition has no leader. */
  readonly leaderId: number
}

const partitionsPerRequest = 2000

/** Returns the partitions of topics by `topic-partition`. */
export const ledPartitionsOf = (topics: Metadata['topics']): Map<string, LedPartition> =>
  new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex: partition, leaderId }) => {
        const topic = name ?? ''
        return [partitionName(topic, partition), { topic, partition, leaderId }] as const
      }),
    ),
  )

/** Calls `ask` for the partitions of each leader: the leaders side by side, and the parts of a long list in turn. */
export async function askLeaders<P extends LedPartition>(
  partitions: readonly P[],
  ask: (leaderId: number, partitions: P[]) => Promise<void>,
): Promise<void> {
  const led = partitions.filter(({ leaderId }) => leaderId >= 0)
  await Promise.all(
    Array.from(
      Map.groupBy(led, each => each.leaderId),
      async ([leaderId, own]) => {
        for (const chunk of chunksOf(own, partitionsPerRequest)) await ask(leaderId, chunk)
      },
    ),
  )
}

const bounds = {
  start: { timestamp: earliest, readCommitted: false },
  end: { timestamp: latest, readCommitted: false },
  stable: { timestamp: latest, readCommitted: true },
}

/** Returns log start offsets, high watermarks or last stable offsets by `topic-partition`, as far as leaders tell them. */
export async function logBounds(
  round: NodeRound,
  partitions: readonly LedPartition[],
  bound: keyof typeof bounds,
): Promise<Map<string, number>> {
  const { timestamp, readCommitted } = bounds[bound]
  const found = new Map<string, number>()
  await askLeaders(partitions, async (leaderId, own) => {
    const results = await round.ask(leaderId, node =>
      requestOffsets(node, own, timestamp, { readCommitted, timeoutMs: 1000 }),
    )
    for (const each of results ?? [])
      if (each.errorCode === errorCodes.NONE) found.set(nameOf(each), each.offset)
  })
  return found
}

/** The time of a record; `none` if only transaction markers follow the offset, `denied` without READ. */
export type RecordTime = number | 'none' | 'denied' | 'unknown'

/** Later versions of Fetch name topics by their ids. */
const fetchByNameVersion = 12
/** Each transaction that ends leaves one marker, and each costs a fetch here. */
const markersMax = 4
/** A larger batch is not unpacked, and the time of its first record stands for all. */
const unpackedBytesMax = 2 * 1024 * 1024

/** Fetches the one batch that holds the first record at or after an offset. */
export async function firstRecordTime(
  round: NodeRound,
  place: LedPartition,
  offset: number,
): Promise<{ readonly time: RecordTime; readonly bytes: number }> {
  let bytes = 0
  for (let fetchOffset = offset, fetches = 0; fetches <= markersMax; fetches++) {
    const told = await fetchOneBatch(round, place, fetchOffset)
    if (told?.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) return { time: 'denied', bytes }
    if (told?.errorCode !== errorCodes.NONE) break
    const records = told.records ?? new Uint8Array()
    bytes += records.length
    const batches: [BatchHeader, number][] = []
    forEachBatch(records, (header, at) => void batches.push([header, at]))
    const data = batches.find(([header]) => !header.isControl && header.lastOffset >= offset)
    if (data !== undefined) return { time: timeIn(records, ...data, offset), bytes }
    fetchOffset = Math.max(fetchOffset, (batches.at(-1)?.[0].lastOffset ?? -1) + 1)
    if (fetchOffset >= told.highWatermark) return { time: 'none', bytes }
    if (batches.length === 0) break
  }
  return { time: 'unknown', bytes }
}

async function fetchOneBatch(round: NodeRound, place: LedPartition, fetchOffset: number) {
  // A leader sends its first batch whole, however low the limit is.
  const limitBytes = 1024
  const partitions = [{ partition: place.partition, fetchOffset, partitionMaxBytes: limitBytes }]
  const response = await round.ask(place.leaderId, node =>
    node.requestUpTo(apis.fetch, fetchByNameVersion, {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: limitBytes,
      isolationLevel: 0,
      topics: [{ topic: place.topic, partitions }],
    }),
  )
  return response?.responses[0]?.partitions[0]
}

function timeIn(records: Uint8Array, header: BatchHeader, at: number, offset: number): RecordTime {
  const known = (timeMs: number): RecordTime => (timeMs < 0 ? 'unknown' : timeMs)
  if (header.timestampType === 'logAppendTime') return known(header.maxTimestampMs)
  const firstMs = header.hasDeleteHorizon ? header.maxTimestampMs : header.baseTimestampMs
  if (offset <= header.baseOffset || header.sizeBytes > unpackedBytesMax) return known(firstMs)
  try {
    const batch = decodeBatch(records, at, { maxDecompressedBytes: unpackedBytesMax })
    return known(batch.records.find(each => each.offset >= offset)?.timestampMs ?? firstMs)
  } catch {
    // The batch unpacks to too much, or its producer has damaged it.
    return known(firstMs)
  }
}

export const distinct = <P extends AssignedPartition>(partitions: Iterable<P>): P[] => [
  ...new Map(Array.from(partitions, each => [nameOf(each), each])).values(),
]
