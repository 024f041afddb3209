/**
 * ListOffsets v1–11: looks up offsets by timestamp on the partition leader.
 *
 * - −1: latest (the high watermark, or from v2 the last stable offset for read_committed).
 * - −2: earliest.
 * - −3 (v7+): the record with the largest timestamp (KIP-734).
 * - −4 (v8+): earliest on local disk (KIP-405).
 * - −5 (v9+): latest in tiered storage (KIP-1005).
 * - −6 (v11+): earliest pending upload (KIP-1023).
 * - Any other timestamp: the first record at or after it, or offset −1 without an error.
 *
 * A special timestamp in too old a version is UNSUPPORTED_VERSION. A duplicate partition is
 * INVALID_REQUEST. v4+ checks leader epochs (KIP-320). A new leader returns OFFSET_NOT_AVAILABLE
 * for the latest offset until its high watermark reaches the start of its epoch (KIP-207).
 *
 * −5 and −6 return offset −1 before the first upload. A search in tiered storage returns
 * KAFKA_STORAGE_ERROR if it fails, and REQUEST_TIMED_OUT after the request's timeout (KIP-1075).
 */
import { Semaphore, type Steps, type Task } from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import {
  type ListOffsetRequest,
  type ListOffsetResult,
  searchTimestamp,
} from '@trimaran/replication'
import { authorizeEachTopic } from '../access/rules.ts'
import { partitionOf } from '../metadata/topics.ts'
import { mapInRounds } from '../dispatch/concurrent-items.ts'
import { type HandlerContext, withFixedImage } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { tryRenewLeaderLease } from '../metadata/stale-reads.ts'

type Request = RequestOf<typeof apis.listOffsets>
type PartitionRequest = Request['topics'][number]['partitions'][number]
type Response = ResponseOf<typeof apis.listOffsets>
type PartitionResponse = Response['topics'][number]['partitions'][number]

/** The first request version that supports each special timestamp. */
const sinceVersion: ReadonlyMap<number, number> = new Map([
  [-1, 1],
  [-2, 1],
  [-3, 7],
  [-4, 8],
  [-5, 9],
  [-6, 11],
])
/**
 * Maximum concurrent searches by timestamp per request. A local one takes up to three event loop
 * iterations, and half of a disk's read slots stay free for others. With tiered storage, a search
 * can take four round trips to the object store.
 */
const searchesMax = { local: 32, tiered: 8 }

export const listOffsets = handler({
  api: apis.listOffsets,
  versions: { min: 1, max: 11 },
  access: (request, context) => authorizeEachTopic('describe', request, context),
  handle: (request, context) => {
    const list = () => listAll(request, withFixedImage(context))
    // Without a valid lease, this broker may have been replaced as leader without noticing.
    return context.leaderLease.isValid() ? list() : tryRenewLeaderLease(context).then(list)
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => failed(partitionIndex, errorCode)),
    })),
  }),
})

function* listAll(request: Request, context: HandlerContext): Task<Response | Promise<Response>> {
  const { reads, tiering } = context.replicas
  const deadlineMs = tiering?.lookups.deadlineMs(request.timeoutMs)
  const counts = yield* countPartitions(request)
  const searches: (() => Promise<void>)[] = []
  const topics: Response['topics'][number][] = []
  for (const { name, partitions: requested } of request.topics) {
    const partitions: PartitionResponse[] = []
    topics.push({ name, partitions })
    for (const [at, partition] of requested.entries()) {
      const isDuplicate = counts.get(name)?.get(partition.partitionIndex) !== 1
      const lookup = isDuplicate
        ? errorCodes.INVALID_REQUEST
        : toLookup(name, partition, request, context)
      if (typeof lookup === 'number') partitions[at] = failed(partition.partitionIndex, lookup)
      else if (searchTimestamp(lookup) === null)
        partitions[at] = toResponse(lookup, reads.listOffset(lookup))
      else {
        searches.push(async () => {
          partitions[at] = toResponse(lookup, await reads.listOffsetAsync(lookup, deadlineMs))
        })
      }
      yield
    }
    yield
  }
  if (searches.length === 0) return { topics }
  const slots = new Semaphore(tiering ? searchesMax.tiered : searchesMax.local)
  return (yield* mapInRounds(searches, search => slots.run(search))).then(() => ({ topics }))
}

/** Returns how often the request names each partition of each topic. */
function* countPartitions({ topics }: Request): Steps<Map<string, Map<number, number>>> {
  const byTopic = new Map<string, Map<number, number>>()
  for (const { name, partitions } of topics) {
    const counts = byTopic.get(name) ?? new Map<number, number>()
    byTopic.set(name, counts)
    for (const { partitionIndex } of partitions) {
      counts.set(partitionIndex, (counts.get(partitionIndex) ?? 0) + 1)
      if (counts.size % 64 === 0) yield
    }
    yield
  }
  return byTopic
}

/** Returns an error code if the partition cannot be looked up. */
function toLookup(
  topicName: string,
  { partitionIndex, timestamp, currentLeaderEpoch }: PartitionRequest,
  request: Request,
  context: HandlerContext,
): ListOffsetRequest | number {
  const topic = context.image().topicsByName.get(topicName)
  if (topic === undefined || partitionOf(topic, partitionIndex) === undefined) {
    return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  }
  if (
    timestamp < 0 &&
    context.header.apiVersion < (sinceVersion.get(timestamp) ?? Number.POSITIVE_INFINITY)
  ) {
    return errorCodes.UNSUPPORTED_VERSION
  }
  return {
    topicId: topic.id,
    partition: partitionIndex,
    timestamp,
    isolation: request.isolationLevel === 1 ? 'readCommitted' : 'readUncommitted',
    currentLeaderEpoch,
  }
}

const toResponse = (lookup: ListOffsetRequest, found: ListOffsetResult): PartitionResponse => ({
  partitionIndex: lookup.partition,
  errorCode: found.errorCode,
  timestamp: found.timestampMs,
  offset: found.offset,
  leaderEpoch: found.leaderEpoch,
})

const failed = (partitionIndex: number, errorCode: number): PartitionResponse => ({
  partitionIndex,
  errorCode,
  timestamp: -1,
  offset: -1,
  leaderEpoch: -1,
})
