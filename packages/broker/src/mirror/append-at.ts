/** Serves AppendAt. Leadership, the minimum ISR, disks and acknowledgement work as for Produce. */
import { emptyBytes, freeBuffer, inSlices, type Steps } from '@trimaran/common'
import { padLogTo } from '@trimaran/log'
import {
  assignOffsetAndEpoch,
  type BatchHeader,
  errorCodes,
  type privateApis,
  type RequestOf,
  type ResponseOf,
} from '@trimaran/protocol'
import type { AppendResult, MirrorAppend } from '@trimaran/replication'
import { startEach } from '../dispatch/concurrent-items.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { isResigning } from '../metadata/stale-reads.ts'
import { topicMetricsOf } from '../metrics/topic-metrics.ts'
import { partitionOf } from '../metadata/topics.ts'
import { readMirrorBatches } from './mirror-batches.ts'

type Request = RequestOf<typeof privateApis.appendAt>
type Part = Request['partitions'][number]
type Result = ResponseOf<typeof privateApis.appendAt>['partitions'][number]
type Outcome = Pick<AppendResult, 'errorCode' | 'errorMessage'>

const timeoutMaxMs = 5 * 60_000
/** A request for fewer partitions is appended in one step. */
const partitionsPerStep = 16

const outcome = (error: keyof typeof errorCodes, errorMessage: string | null = null): Outcome => ({
  errorCode: errorCodes[error],
  errorMessage,
})

export const failedAppend = (errorCode: number, errorMessage: string | null = null): Result => ({
  errorCode,
  errorMessage,
  logStartOffset: -1,
  logEndOffset: -1,
  highWatermark: -1,
  lastStableOffset: -1,
  revision: -1,
  isFullyReplicated: false,
})

function leaderReplica(part: Part, context: HandlerContext) {
  const hosted = context.replicas.partition(part.topicId, part.partition)
  return hosted?.role === 'leader' && !isResigning(part, context) ? hosted : null
}

function withOffsets(
  { errorCode, errorMessage }: Outcome,
  part: Part,
  context: HandlerContext,
): Result {
  const leader = leaderReplica(part, context)
  if (leader === null) return failedAppend(errorCodes.NOT_LEADER_OR_FOLLOWER)
  const { logStartOffset, logEndOffset, highWatermark, lastStableOffset, isr, followers } = leader
  return {
    errorCode,
    errorMessage,
    logStartOffset,
    logEndOffset,
    highWatermark,
    lastStableOffset,
    revision: context.image().topicsById.get(part.topicId)?.mirror?.revision ?? 0,
    // Until a replica has fetched in this epoch, it may have more records from an earlier leader.
    // Below the minimum ISR, replicas outside the ISR can be elected too.
    isFullyReplicated:
      highWatermark === logEndOffset &&
      isr.length >= leader.effectiveMinIsr &&
      followers.every(each => each.logEndOffset === logEndOffset || !isr.includes(each.brokerId)),
  }
}

function toMirrorAppend(part: Part, headers: readonly BatchHeader[]): MirrorAppend {
  const batch = part.records ?? emptyBytes
  const recordCount = headers.reduce((sum, header) => sum + header.recordCount, 0)
  return {
    topicId: part.topicId,
    partition: part.partition,
    batch,
    header: { recordCount, isControl: false },
    write: (log, leaderEpoch) => {
      const baseOffset = log.logEndOffset
      let position = 0
      for (const header of headers) {
        assignOffsetAndEpoch(batch, position, header.baseOffset, leaderEpoch)
        position += header.sizeBytes
      }
      if (batch.length > 0) log.appendAsFollower(batch)
      padLogTo(log, part.padToOffset, leaderEpoch)
      return { kind: 'appended', baseOffset, lastOffset: log.logEndOffset - 1, logAppendTimeMs: -1 }
    },
  }
}

/** Returns what to append in this turn of the event loop, or else the partition's outcome. */
function check(part: Part, context: HandlerContext): MirrorAppend | Outcome {
  const { expectedEndOffset, padToOffset, logStartOffset } = part
  const records = part.records ?? emptyBytes
  const leader = leaderReplica(part, context)
  if (leader === null) return outcome('NOT_LEADER_OR_FOLLOWER')
  if (expectedEndOffset === -1 && records.length === 0 && Math.max(padToOffset, logStartOffset) < 0)
    return outcome('NONE')
  const state = context.image().topicsById.get(part.topicId)?.mirror?.state ?? 'none'
  // The caller may have seen the next state before this broker.
  if (state === 'preparing') return outcome('LEADER_NOT_AVAILABLE', 'The mirror has not started.')
  if (state !== 'mirroring')
    return outcome('POLICY_VIOLATION', `The mirror state of ${leader.topicName} is ${state}.`)
  if (expectedEndOffset !== leader.logEndOffset)
    return outcome('OUT_OF_ORDER_SEQUENCE_NUMBER', `The log end offset is ${leader.logEndOffset}.`)
  if (!Number.isSafeInteger(padToOffset))
    return outcome('INVALID_REQUEST', 'The offset is too large.')
  const headers = readMirrorBatches(records, expectedEndOffset)
  if (typeof headers === 'string') return outcome('INVALID_RECORD', headers)
  const endOffset = Math.max(expectedEndOffset, (headers.at(-1)?.lastOffset ?? -1) + 1, padToOffset)
  if (logStartOffset > endOffset)
    return outcome('OFFSET_OUT_OF_RANGE', `The log cannot start beyond its end, ${endOffset}.`)
  return toMirrorAppend(part, headers)
}

async function advanceLogStart(
  part: Part,
  deadlineMs: number,
  context: HandlerContext,
): Promise<Outcome> {
  if (part.logStartOffset <= 0) return outcome('NONE')
  const leader = leaderReplica(part, context)
  const state = context.image().topicsById.get(part.topicId)?.mirror?.state
  if (leader === null || state !== 'mirroring') return outcome('NOT_LEADER_OR_FOLLOWER')
  const { errorCode } = await context.replicas.recordDeletions.delete({
    topicId: part.topicId,
    partition: part.partition,
    offset: Math.min(part.logStartOffset, leader.highWatermark),
    timeoutMs: Math.max(0, deadlineMs - context.clock.monotonicMs()),
  })
  return { errorCode, errorMessage: null }
}

/** A part without records, such as a query for the offsets, is not a rejected batch. */
function recordRejected(part: Part, partition: number | null, context: HandlerContext): void {
  const bytes = part.records?.length ?? 0
  if (bytes > 0) context.clientRates.recordProduce(context, part.topicId, partition, bytes, 0)
}

async function appendPartition(
  part: Part,
  timeoutMs: number,
  context: HandlerContext,
): Promise<Result> {
  const topic = context.image().topicsById.get(part.topicId)
  if (topic === undefined) return failedAppend(errorCodes.UNKNOWN_TOPIC_ID)
  if (partitionOf(topic, part.partition) === undefined) {
    recordRejected(part, null, context)
    return failedAppend(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  }
  const checked = check(part, context)
  if ('errorCode' in checked) {
    recordRejected(part, part.partition, context)
    return withOffsets(checked, part, context)
  }
  const deadlineMs = context.clock.monotonicMs() + timeoutMs
  const sizeBytes = checked.batch.length
  const request = { acks: -1, timeoutMs, partitions: [checked], holdsRequestMemory: true } as const
  const appended = (await context.replicas.produces.append(request))[0] as AppendResult
  // The start advances even after a rejected append, because nothing else frees a full disk.
  const started = await advanceLogStart(part, deadlineMs, context)
  const recordCount = appended.errorCode === errorCodes.NONE ? checked.header.recordCount : 0
  context.clientRates.recordProduce(context, topic.id, part.partition, sizeBytes, recordCount)
  if (appended.errorCode !== errorCodes.NONE) return withOffsets(appended, part, context)
  for (const metrics of topicMetricsOf(topic.name, context)) {
    metrics.messagesIn.add(checked.header.recordCount)
    metrics.bytesIn.add(sizeBytes)
  }
  return withOffsets(started, part, context)
}

/** Each partition is checked and appended in the same step. */
export function* appendToMirrors(
  request: Request,
  context: HandlerContext,
): Steps<Promise<{ partitions: Result[] }>> {
  const { clock } = context
  const startMs = clock.monotonicMs()
  const timeoutMs = Math.min(request.timeoutMs, timeoutMaxMs)
  const appends = startEach(request.partitions, part => {
    const elapsedMs = Math.floor(clock.monotonicMs() - startMs)
    return appendPartition(part, Math.max(timeoutMs - elapsedMs, 0), context)
  })
  const results = yield* inSlices(appends, partitionsPerStep)
  // The appends were synchronous, and the log retains the records that it still needs.
  for (const { records } of request.partitions) if (records !== null) freeBuffer(records)
  return results.then(partitions => ({ partitions }))
}
