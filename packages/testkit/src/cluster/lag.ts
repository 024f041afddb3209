/**
 * Computes group lag directly from the logs and the coordinators' state, without client requests.
 */
import type { Broker } from '@trimaran/broker'
import { countSkippedOffsets } from '@trimaran/client/fetched-records'
import { consumerLag } from '@trimaran/protocol/consumer-lag'
import {
  deliveryStates,
  isArchivingState,
  type SharePartitionKey,
  type ShareProgress,
} from '@trimaran/coordinator'
import { resolveGroupSettings, type TopicImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { NodeHandles } from './node-handles.ts'

/** The special ListOffsets timestamps for the end and the start of a partition. */
const latestTimestamp = -1
const earliestTimestamp = -2
/** The chunk size for scanning a log for transaction markers. */
const chunkBytes = 1024 * 1024
/**
 * Empty broker properties for `resolveGroupSettings`. The two configs that this file reads exist
 * only at group level.
 */
const noProperties: ReadonlyMap<string, string> = new Map()

type TopicPartitionId = Omit<SharePartitionKey, 'groupId'>

/** A partition's log on its leader. */
interface Log extends TopicPartitionId {
  readonly broker: Broker
  readonly start: number
  readonly end: number
}

/**
 * Returns the number of records after the committed offsets, or Infinity if a leader is
 * unavailable.
 */
export const committedLag = (
  nodes: NodeHandles,
  topic: TopicImage,
  committed: ReadonlyMap<number, number>,
): number =>
  sumOver(nodes, topic, log => countRecordsFrom(log, committed.get(log.partition) ?? -1, true))

/**
 * Returns the number of records that a share group has neither acknowledged nor archived, or
 * Infinity if unknown.
 */
export function shareGroupLag(nodes: NodeHandles, groupId: string, topic: TopicImage): number {
  const { image } = nodes
  if (!image) return Infinity
  const { autoOffsetReset, isolationLevel } = resolveGroupSettings(
    image,
    noProperties,
    groupId,
  ).share
  return sumOver(nodes, topic, log => {
    const { topicId, partition } = log
    const progress = progressOf(nodes, { groupId, topicId, partition })
    // With a reset policy other than `earliest`, the start offset is unknown until the first fetch.
    if (progress === null || (progress.startOffset < 0 && autoOffsetReset.kind !== 'earliest'))
      return Infinity
    // After a log truncation, the stored state is rewound only on the next fetch, so account for it
    // here.
    const partitions = [{ topicId, partition, checkpoint: progress.checkpoint ?? null }]
    const [compared] = log.broker.shareState.endOffsets({ partitions }).logs
    const validEnd = compared?.truncation?.offset ?? Infinity
    const from = (offset: number): number =>
      countRecordsFrom(log, Math.min(offset, validEnd), isolationLevel === 'read_committed')
    return progress.stateBatches
      .filter(({ deliveryState }) => deliveryState !== deliveryStates.available)
      .filter(({ deliveryState }) => !isArchivingState(deliveryState))
      .reduce(
        (remaining, done) => remaining - (from(done.firstOffset) - from(done.lastOffset + 1)),
        from(progress.startOffset),
      )
  })
}

/** Returns false only if the share group has definitely received nothing from the topic. */
export const mayHaveConsumed = (nodes: NodeHandles, groupId: string, topic: TopicImage): boolean =>
  topic.partitions.some(
    ({ partition }) =>
      progressOf(nodes, { groupId, topicId: topic.id, partition })?.startOffset !== -1,
  )

/** Returns null while the share partition's coordinator is unavailable. */
function progressOf(nodes: NodeHandles, key: SharePartitionKey): ShareProgress | null {
  const nodeId = nodes.live[0]?.broker?.shareState.coordinatorOf(key)
  if (nodeId === null) return { startOffset: -1, stateBatches: [] }
  return nodes.liveNode(nodeId ?? -1)?.broker?.shareState.progressOf(key) ?? null
}

const sumOver = (nodes: NodeHandles, topic: TopicImage, lagOf: (log: Log) => number): number =>
  topic.partitions.reduce((sum, { partition, leader }) => {
    const broker = nodes.liveNode(leader)?.broker
    if (!broker) return Infinity
    const topicPartition = { topicId: topic.id, partition }
    const [start, end] = [
      listOffset(broker, topicPartition, earliestTimestamp),
      listOffset(broker, topicPartition, latestTimestamp),
    ]
    return start === null || end === null
      ? Infinity
      : sum + lagOf({ ...topicPartition, broker, start, end })
  }, 0)

/** Returns a partition's high watermark, or null if its leader is unavailable. */
export function endOffsetOf(nodes: NodeHandles, name: string, partition: number): number | null {
  const topic = nodes.image?.topicsByName.get(name)
  const broker = nodes.liveNode(topic?.partitions[partition]?.leader ?? -1)?.broker
  return topic && broker
    ? listOffset(broker, { topicId: topic.id, partition }, latestTimestamp)
    : null
}

/** Returns null if the leader cannot currently serve the request. */
function listOffset(
  broker: Broker,
  topicPartition: TopicPartitionId,
  timestamp: number,
): number | null {
  const isolation = 'readUncommitted'
  const found = broker.replicas.reads.listOffset({
    ...topicPartition,
    timestamp,
    isolation,
    currentLeaderEpoch: -1,
  })
  return found.errorCode === errorCodes.NONE ? found.offset : null
}

/**
 * Counts the records from `offset` to the end of the log. Tests wait for the lag to reach 0, so
 * transaction markers are excluded, as are aborted records with `skipsAborted`.
 */
function countRecordsFrom(log: Log, offset: number, skipsAborted: boolean): number {
  const unread = consumerLag({ ...log, offset }).unread ?? 0
  return Math.max(0, unread - countSkippedFrom(log, log.end - unread, skipsAborted))
}

/**
 * Counts transaction markers and aborted records. Consumers never receive them, so most do not
 * commit past trailing ones. The count stops at remote records that are not downloaded yet, so the
 * lag is an upper bound until a later call.
 */
function countSkippedFrom(
  { broker, topicId, partition }: Log,
  from: number,
  skipsAborted: boolean,
): number {
  const { reads } = broker.replicas
  const { producers } = reads.producers(topicId, partition)
  const hasMarkers = [...producers].some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)
  if (!hasMarkers) return 0
  const fetchPartition = {
    topicId,
    partition,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    maxBytes: chunkBytes,
  }
  for (let fetchOffset = from, total = 0; ;) {
    const [read] = reads.peek({
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: chunkBytes,
      isolation: skipsAborted ? 'readCommitted' : 'readUncommitted',
      allowFollower: false,
      partitions: [{ ...fetchPartition, fetchOffset }],
    })
    const skipped = read && countSkippedOffsets(read.records, fetchOffset, read.abortedTransactions)
    if (skipped === undefined || skipped.nextOffset <= fetchOffset) return total
    total += skipped.count
    fetchOffset = skipped.nextOffset
  }
}
