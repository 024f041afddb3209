/**
 * Produces the records written since the promotion to the source.
 *
 * Produce cannot choose offsets. Instead, every command uses the producer ID stored with the topic,
 * and a record's sequence number is its distance from the promotion's end offset. The source then
 * rejects repeats, and its last batch shows whether anyone else has written in between.
 */
import { adminTimeoutMs, responseTimeoutMs } from '@trimaran/admin/client'
import { groupByTopic } from '@trimaran/admin/partitions'
import { type AssignedPartition, ClientError, RetriableError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { formatNumber } from '@trimaran/common/tool'
import {
  apis,
  assignOffsetAndEpoch,
  decodeBatch,
  encodeBatch,
  errorCodes,
  readBatchHeader,
  sequenceAfter,
  setInt16,
  setInt32,
  setInt64,
  updateCrc,
  verifyBatchCrc,
} from '@trimaran/protocol'
import type { BoundsByName, ClusterLogs } from '../cluster-logs.ts'
import { rejectIfAny, Rejection } from '../rejection.ts'
import { byNameVersions, type LogBounds } from '../requests.ts'
import { concurrentPartitionsMax, type Cutover } from './cutover.ts'
import type { CutoverTopic } from './details.ts'
import { hasOnlyReplayedRecords, promotionEnd } from './later-writes.ts'

/** The offsets of a partition that the source still lacks. */
export interface Tail extends AssignedPartition {
  readonly from: number
  readonly to: number
}

interface TailBatch extends AssignedPartition {
  readonly offset: number
  readonly recordCount: number
  readonly records: Uint8Array
}

export const mirrorMakerAdvice =
  'To return with different offsets, use MirrorMaker: see "Return to Apache Kafka" in docs/deploy/migration.md.'

const headerPositions = { producerId: 43, producerEpoch: 51, baseSequence: 53 }
/** Far below Kafka's default `socket.request.max.bytes` of 100 MiB. */
const requestBytesMax = 8 * 1024 * 1024

/** Throws if the source has moved, or if the target has deleted records that the source lacks. */
export async function findTails(cutover: Cutover, bounds: BoundsByName): Promise<Tail[]> {
  const topics = new Map(cutover.topics.map(each => [each.name, each]))
  const sourceBounds = await cutover.source.bounds()
  const findMove = async ([name, each]: [string, LogBounds]): Promise<string[]> => {
    const topic = topics.get(each.topic)!
    const end = bounds.get(name)?.end
    if (end === undefined) return [`The source has moved: ${name} was added there.`]
    if (each.end > end && each.end === promotionEnd(topic, each.partition))
      return [`${name} ends at offset ${end} on the target, before its end at the promotion.`]
    if (await hasOnlyReplayedRecords(cutover.source, topic, each)) return []
    if (topic.producer !== undefined && each.start === each.end)
      return [`The source has deleted all records of ${name}, so the replay cannot be verified.`]
    return [
      `The source has moved: ${name} ended at offset ${promotionEnd(topic, each.partition)} at the promotion, and now ends at ${each.end}.`,
    ]
  }
  const problems = await cutover.flatMap('Checking the source', sourceBounds, findMove)
  const tails = Array.from(bounds, ([name, { topic, partition, start, end }]) => {
    const from = sourceBounds.get(name)?.end ?? promotionEnd(topics.get(topic)!, partition)
    if (start > from)
      problems.push(`${name} has a gap: the target has deleted offsets ${from} to ${start - 1}.`)
    return { topic, partition, from, to: end }
  })
  rejectIfAny(problems, mirrorMakerAdvice)
  const absent = [...bounds.keys()].filter(name => !sourceBounds.has(name))
  const reasons = absent.map(name => `The partition ${name} does not exist on the source.`)
  rejectIfAny(reasons, 'Add the partitions there with "trimaran topics alter TOPIC --partitions".')
  return tails.filter(({ from, to }) => from < to)
}

/** Returns a copy of the batch in the form that a producer sends. */
function toProduced(batch: Uint8Array): Uint8Array {
  const { timestampType, hasDeleteHorizon, compression } = readBatchHeader(batch, 0)
  // Only brokers may set these attributes, and both change the meaning of the timestamp fields.
  if ((timestampType === 'logAppendTime' || hasDeleteHorizon) && compression !== 'unknown')
    return encodeBatch({ records: decodeBatch(batch).records, compression })
  const copy = new Uint8Array(batch)
  assignOffsetAndEpoch(copy, 0, 0, -1)
  return copy
}

/** Throws at the first offset that does not hold an ordinary record. */
export async function* readTail(target: ClusterLogs, tail: Tail): AsyncGenerator<TailBatch, void> {
  const { topic, partition } = tail
  const name = toPartitionName(tail)
  const gap = (text: string) => new Rejection(`${name} has a gap: ${text}.`, mirrorMakerAdvice)
  let offset = tail.from
  for await (const batch of target.batches(tail, tail.from, tail.to)) {
    if (!verifyBatchCrc(batch, 0, batch.length))
      throw new ClientError(
        `${name} is corrupt at offset ${offset} on the target. Run "trimaran verify".`,
      )
    const { baseOffset, lastOffset, recordCount, isTransactional } = readBatchHeader(batch, 0)
    if (isTransactional)
      throw gap(`the marker of the transaction at offset ${baseOffset} cannot be replayed`)
    if (baseOffset !== offset || lastOffset !== offset + recordCount - 1) break
    yield { topic, partition, offset, recordCount, records: toProduced(batch) }
    offset += recordCount
  }
  if (offset !== tail.to)
    throw gap(`records from offset ${offset} on were removed, as by compaction`)
}

function setProducer({ records, offset, partition }: TailBatch, topic: CutoverTopic): void {
  setInt64(records, headerPositions.producerId, topic.producer!.producerId)
  setInt16(records, headerPositions.producerEpoch, topic.producer!.producerEpoch)
  const sequence = sequenceAfter(0, offset - promotionEnd(topic, partition))
  setInt32(records, headerPositions.baseSequence, sequence)
  updateCrc(records, 0, records.length)
}

const sequenceErrors: readonly number[] = [
  errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCodes.DUPLICATE_SEQUENCE_NUMBER,
]

/** Returns false if the source expects other sequence numbers, as after a concurrent replay. */
async function produce(source: ClusterLogs, batches: readonly TailBatch[]): Promise<boolean> {
  const results = await source.requestLeaders(batches, async (leader, led) => {
    const topicData = groupByTopic(led, ({ partition, records }) => ({
      index: partition,
      records,
    })).map(({ name, partitions }) => ({ name, partitionData: partitions }))
    const request = { transactionalId: null, acks: -1, timeoutMs: adminTimeoutMs, topicData }
    const { responses } = await leader.requestUpTo(
      apis.produce,
      byNameVersions.produce,
      request,
      responseTimeoutMs,
    )
    return responses.flatMap(({ name: topic, partitionResponses }) =>
      partitionResponses.map(each => {
        // A broker reports a config shortly before its logs use it, so the fence may still apply.
        if (each.errorCode === errorCodes.MESSAGE_TOO_LARGE)
          throw new RetriableError(
            `The source rejects a batch of "${topic}" as too large. Check its max.message.bytes.`,
            true,
          )
        const isInSequence = !sequenceErrors.includes(each.errorCode)
        const errorCode = isInSequence ? each.errorCode : errorCodes.NONE
        return { ...each, topic, partition: each.index, isInSequence, errorCode }
      }),
    )
  })
  const displaced = results.flatMap((result, index) => {
    const { offset } = batches[index]!
    if (!result.isInSequence || result.baseOffset === offset) return []
    return `The source has moved during the replay: it stored offset ${offset} of ${toPartitionName(result)} at ${result.baseOffset}.`
  })
  rejectIfAny(displaced, mirrorMakerAdvice)
  return results.every(each => each.isInSequence)
}

const recordCountOf = (tails: readonly Tail[]): number =>
  tails.reduce((sum, { from, to }) => sum + to - from, 0)

/** One batch per partition is in flight, so a foreign write can displace at most that batch. */
async function replayTails(cutover: Cutover, tails: readonly Tail[]): Promise<void> {
  const topics = new Map(cutover.topics.map(each => [each.name, each]))
  const readers = tails.map(tail => readTail(cutover.target, tail))
  let remaining = recordCountOf(tails)
  while (readers.length > 0) {
    cutover.progress(`Replaying records: ${formatNumber(remaining)} left`)
    const batches: TailBatch[] = []
    for (
      let bytes = 0;
      bytes < requestBytesMax && batches.length < Math.min(readers.length, concurrentPartitionsMax);
    ) {
      const { value: batch } = await readers[batches.length]!.next()
      if (batch === undefined) {
        readers.splice(batches.length, 1)
        continue
      }
      setProducer(batch, topics.get(batch.topic)!)
      batches.push(batch)
      bytes += batch.records.length
      remaining -= batch.recordCount
    }
    if (!(await produce(cutover.source, batches))) return
  }
}

export async function replay(cutover: Cutover, bounds: BoundsByName): Promise<void> {
  for (let remaining = Infinity; ;) {
    const tails = await findTails(cutover, bounds)
    if (tails.length === 0) return
    if (recordCountOf(tails) >= remaining)
      throw new Rejection(
        'The source rejects the sequence numbers of the replay.',
        mirrorMakerAdvice,
      )
    remaining = recordCountOf(tails)
    await cutover.requireOwnership()
    await replayTails(cutover, tails)
  }
}
