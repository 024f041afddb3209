/** Fetches from a source leader, and reduces each partition's response to its committed batches. */
import { partitionName } from '@trimaran/client/partition-name'
import { ClusterError, freeBuffer, noEpoch, runToCompletion, zeroUuid } from '@trimaran/common'
import {
  apis,
  batchBaseOffset,
  forEachBatch,
  type IncomingResponseOf,
  MAGIC,
  MAGIC_OFFSET,
  ProtocolError,
} from '@trimaran/protocol'
import { committedBatches } from '@trimaran/protocol/committed-batches'
import type { MirrorContext } from '../context.ts'
import type { SourceOffsets } from './positions.ts'
import { responseProblem, withLeader } from './requests.ts'
import type { Route } from './routes.ts'
import { type Stop, stops } from './stops.ts'

interface Batches {
  /** The committed batches, without producer fields. */
  readonly records: Uint8Array
  /** The offset range of `records`, or null if it is empty. */
  readonly range: readonly [start: number, end: number] | null
  /** The end and the leader epoch of the last batch that was read, even if it was dropped. */
  readonly endOffset: number
  readonly epoch: number
  /** Whether compaction has removed any record between the fetch offset and `endOffset`. */
  readonly isCompacted: boolean
  readonly stop: Stop | null
}

/** One partition's part of a Fetch response. */
export interface Chunk extends Batches {
  readonly source: SourceOffsets
  readonly fetchedBytes: number
  readonly requestedAtMs: number
  readonly receivedAtMs: number
}

type PartitionResponse = IncomingResponseOf<
  typeof apis.fetch
>['responses'][number]['partitions'][number]

export function filterBatches(
  route: Route,
  fetchOffset: number,
  {
    records: fetched,
    abortedTransactions,
  }: Pick<PartitionResponse, 'records' | 'abortedTransactions'>,
): Batches {
  const read = { endOffset: fetchOffset, epoch: noEpoch, isCompacted: false }
  const nothing = { ...read, records: new Uint8Array(), range: null, stop: null }
  if (fetched === null || fetched.length === 0) return nothing
  let length = 0
  // A message in an old format can be shorter than a batch header, so it may look truncated.
  const checkFormat = (): Stop | null =>
    (fetched[length + MAGIC_OFFSET] ?? MAGIC) < MAGIC
      ? stops.oldFormat(route, read.endOffset)
      : null
  try {
    forEachBatch(
      fetched,
      ({ baseOffset, lastOffset, recordCount, partitionLeaderEpoch, sizeBytes }) => {
        // The checksum does not cover the base offset.
        if ((length === 0 ? lastOffset : baseOffset) < read.endOffset)
          throw new ProtocolError(`the batch at offset ${baseOffset} is out of order`)
        read.isCompacted ||= recordCount <= lastOffset - Math.min(baseOffset, read.endOffset)
        read.endOffset = lastOffset + 1
        read.epoch = partitionLeaderEpoch
        length += sizeBytes
      },
    )
    if (length === 0) return { ...nothing, stop: checkFormat() }
    const complete = { records: fetched.subarray(0, length), abortedTransactions }
    const records = runToCompletion(committedBatches(complete, route.name))
    let end = 0
    forEachBatch(records, header => void (end = header.lastOffset + 1))
    return {
      ...read,
      records,
      range: end === 0 ? null : [batchBaseOffset(records, 0), end],
      stop: null,
    }
  } catch (error) {
    if (!(error instanceof ProtocolError || error instanceof ClusterError)) throw error
    return { ...nothing, stop: checkFormat() ?? stops.corrupt(route, fetchOffset, error.message) }
  }
}

interface PartitionFetch {
  readonly route: Route
  readonly fetchOffset: number
}

interface FetchLimits {
  readonly maxWaitMs: number
  readonly maxBytes: number
  readonly partitionMaxBytes: number
}

/** The broker fills its response in request order, so only adjacent partitions are grouped. */
function toRequestTopics(fetches: readonly PartitionFetch[], partitionMaxBytes: number) {
  type Entry = Record<
    'partition' | 'currentLeaderEpoch' | 'fetchOffset' | 'partitionMaxBytes',
    number
  >
  const topics: { topic: string; topicId: string; partitions: Entry[] }[] = []
  for (const { route, fetchOffset } of fetches) {
    const { topic, partition, mirror, sourceEpoch: currentLeaderEpoch } = route
    const entry = { partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes }
    if (topics.at(-1)?.topic === topic) topics.at(-1)?.partitions.push(entry)
    else topics.push({ topic, topicId: mirror.sourceTopicId, partitions: [entry] })
  }
  return topics
}

const fetchByNameVersion = 12

/**
 * Returns a chunk or an error message for each partition, or null if the response omits it, as it
 * does when a quota is exceeded. The connection delays the next request by the throttle time.
 */
export async function fetchChunks(
  context: MirrorContext,
  leaderId: number,
  fetches: readonly PartitionFetch[],
  limits: FetchLimits,
): Promise<(Chunk | string | null)[]> {
  const topics = toRequestTopics(fetches, limits.partitionMaxBytes)
  const names = new Map(topics.map(each => [each.topicId, each.topic]))
  const versionMax = names.has(zeroUuid) ? fetchByNameVersion : Infinity
  const requestedAtMs = context.clock.wallMs()
  const response = await withLeader(context, ['source', leaderId, 'fetch'], leader =>
    leader.requestUpTo(apis.fetch, versionMax, {
      ...limits,
      minBytes: 1,
      isolationLevel: 1,
      topics,
    }),
  )
  const times = { requestedAtMs, receivedAtMs: context.clock.wallMs() }
  const results = new Map<string, PartitionResponse>()
  for (const { topic, topicId, partitions } of response.responses)
    for (const each of partitions)
      results.set(partitionName(topic || (names.get(topicId) ?? ''), each.partitionIndex), each)
  const chunks = fetches.map(({ route, fetchOffset }) => {
    const result = results.get(route.name)
    const problem = responseProblem('source', result ?? response)
    if (result === undefined || problem !== null) return problem
    const { logStartOffset, lastStableOffset, highWatermark, records } = result
    const source = { logStartOffset, lastStableOffset, highWatermark }
    return {
      ...filterBatches(route, fetchOffset, result),
      ...times,
      source,
      fetchedBytes: records?.length ?? 0,
    }
  })
  for (const { records } of results.values()) if (records !== null) freeBuffer(records)
  return chunks
}
