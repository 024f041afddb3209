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
import { Semaphore } from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEachTopic } from '../access/rules.ts'
import { partitionOf } from '../topics.ts'
import { findDuplicates } from './duplicates.ts'
import type { HandlerContext } from './context.ts'
import { handler } from './handler.ts'
import { tryRenewLeaderLease } from './stale-reads.ts'

type Request = RequestOf<typeof apis.listOffsets>
type PartitionRequest = Request['topics'][number]['partitions'][number]
type PartitionResponse = ResponseOf<typeof apis.listOffsets>['topics'][number]['partitions'][number]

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
 * Maximum concurrent partition lookups per request with tiered storage, where each takes up to four
 * round trips to the object store.
 */
const tieredLookupsMax = 8

export const listOffsets = handler({
  api: apis.listOffsets,
  versions: { min: 1, max: 11 },
  access: (request, context) => authorizeEachTopic('describe', request, context),
  handle: async (request, context) => {
    // Without a valid lease, this broker may have been replaced as leader without noticing.
    if (!context.leaderLease.isValid()) await tryRenewLeaderLease(context)
    const duplicates = findDuplicates(
      request.topics.flatMap(({ name, partitions }) =>
        partitions.map(p => `${name}-${p.partitionIndex}`),
      ),
    )
    const deadlineMs = context.replicas.tiering?.lookups.deadlineMs(request.timeoutMs)
    const respond = (name: string, partition: PartitionRequest): Promise<PartitionResponse> =>
      duplicates.has(`${name}-${partition.partitionIndex}`)
        ? Promise.resolve(failed(partition.partitionIndex, errorCodes.INVALID_REQUEST))
        : lookUp(name, partition, request, context, deadlineMs)
    if (deadlineMs !== undefined) {
      const slots = new Semaphore(tieredLookupsMax)
      const pending = request.topics.map(async ({ name, partitions }) => ({
        name,
        partitions: await Promise.all(partitions.map(each => slots.run(() => respond(name, each)))),
      }))
      return { topics: await Promise.all(pending) }
    }
    const topics = []
    // Look up sequentially, so that a request for many partitions reads one file at a time.
    for (const { name, partitions } of request.topics) {
      const responses: PartitionResponse[] = []
      for (const partition of partitions) responses.push(await respond(name, partition))
      topics.push({ name, partitions: responses })
    }
    return { topics }
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => failed(partitionIndex, errorCode)),
    })),
  }),
})

async function lookUp(
  topicName: string,
  { partitionIndex, timestamp, currentLeaderEpoch }: PartitionRequest,
  request: Request,
  context: HandlerContext,
  deadlineMs: number | undefined,
): Promise<PartitionResponse> {
  const topic = context.image().topicsByName.get(topicName)
  if (topic === undefined || partitionOf(topic, partitionIndex) === undefined) {
    return failed(partitionIndex, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  }
  if (
    timestamp < 0 &&
    context.header.apiVersion < (sinceVersion.get(timestamp) ?? Number.POSITIVE_INFINITY)
  ) {
    return failed(partitionIndex, errorCodes.UNSUPPORTED_VERSION)
  }
  const found = await context.replicas.reads.listOffsetAsync(
    {
      topicId: topic.id,
      partition: partitionIndex,
      timestamp,
      isolation: request.isolationLevel === 1 ? 'readCommitted' : 'readUncommitted',
      currentLeaderEpoch,
    },
    deadlineMs,
  )
  return {
    partitionIndex,
    errorCode: found.errorCode,
    timestamp: found.timestampMs,
    offset: found.offset,
    leaderEpoch: found.leaderEpoch,
  }
}

const failed = (partitionIndex: number, errorCode: number): PartitionResponse => ({
  partitionIndex,
  errorCode,
  timestamp: -1,
  offset: -1,
  leaderEpoch: -1,
})
