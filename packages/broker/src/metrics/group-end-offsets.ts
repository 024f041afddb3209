/** Finds the end offsets of the partitions that this broker's groups consume. */
import { awaited, type Clock, scanInSteps, type Steps, type Task } from '@trimaran/common'
import type { BrokerId, TopicId } from '@trimaran/common'
import type { HostedPartition } from '@trimaran/replication'
import type { Broker } from '../broker.ts'
import type { EndOffsetOf } from './group-series.ts'

/** The high watermarks that other leaders have reported, by topic and partition. */
export type RemoteEndOffsets = ReadonlyMap<TopicId, readonly number[]>

/** Scrapers commonly time out after 5 or 10 s, and must get the other series by then. */
const timeoutMs = 3_000
/** A leader serves a call in one step, and this many partitions take about a millisecond. */
const partitionsPerCall = 256
/** With a round trip of 50 ms, this covers 60,000 partitions per leader within the timeout. */
const concurrentCallsPerLeader = 4

interface Query {
  readonly topicId: TopicId
  readonly partition: number
  readonly checkpoint: null
}

/** The high watermark of an out-of-sync follower can be far too low, and so would the lag. */
function inSyncReplica(broker: Broker, topicId: TopicId, index: number): HostedPartition | null {
  const hosted = broker.replicas.partition(topicId, index)
  if (hosted === undefined || hosted.role === 'offline') return null
  return hosted.role === 'leader' || hosted.isr.includes(broker.nodeId) ? hosted : null
}

/** Returns the partitions without an in-sync replica here, by leader and then by call. */
function* planCalls(broker: Broker): Steps<Map<BrokerId, Query[][]>> {
  const names = new Set<string>()
  for (const { offsets } of broker.groups.committed()) {
    yield* scanInSteps(offsets.keys(), name => names.add(name))
    yield
  }
  const byLeader = new Map<BrokerId, Query[][]>()
  for (const name of names) {
    yield
    const topic = broker.image.topicsByName.get(name)
    if (topic === undefined) continue
    yield* scanInSteps(topic.partitions, ({ partition, leader }) => {
      if (leader < 0 || inSyncReplica(broker, topic.id, partition) !== null) return
      const calls = byLeader.get(leader) ?? []
      if (calls.length === 0) byLeader.set(leader, calls)
      if ((calls.at(-1)?.length ?? partitionsPerCall) === partitionsPerCall) calls.push([])
      calls.at(-1)?.push({ topicId: topic.id, partition, checkpoint: null })
    })
  }
  return byLeader
}

/**
 * Queries the leaders of the partitions that have no in-sync replica on this broker. Returns null
 * unless the quorum confirms that this broker still coordinates its groups, because their new
 * coordinator would report them a second time. `clock` must keep running if the node halts.
 */
export function* fetchGroupEndOffsets(broker: Broker, clock: Clock): Task<RemoteEndOffsets | null> {
  const ends = new Map<TopicId, number[]>()
  if (broker.groups.committed().next().done === true) return ends
  const byLeader = yield* planCalls(broker)
  let isOver = false
  const sendAll = async (calls: Query[][]): Promise<void> => {
    for (let queries = calls.pop(); queries !== undefined; queries = calls.pop()) {
      const logEnds = await broker.shareState.fetchLogEnds(queries)
      if (isOver) return
      for (const [index, { topicId, partition }] of queries.entries()) {
        const offsets = ends.get(topicId) ?? []
        offsets[partition] = logEnds[index]?.offset ?? -1
        ends.set(topicId, offsets)
      }
    }
  }
  let isConfirmed = false
  const pending = [...byLeader.values()].flatMap(calls =>
    Array.from({ length: concurrentCallsPerLeader }, () => sendAll(calls)),
  )
  pending.push(broker.leaderLease.whenValid(timeoutMs).then(valid => void (isConfirmed = valid)))
  const timeout = Promise.withResolvers<void>()
  const cancel = clock.wakeAt(clock.monotonicMs() + timeoutMs, timeout.resolve)
  try {
    yield* awaited(Promise.race([Promise.all(pending), timeout.promise]))
  } finally {
    isOver = true
    cancel()
  }
  return isConfirmed ? ends : null
}

interface TopicEnds {
  name: string
  readonly id: TopicId | undefined
  readonly partitionCount: number
  readonly remote: readonly number[] | undefined
  /** The replicas that were looked up, by partition; null if none is in sync here. */
  readonly hosted: (HostedPartition | null)[]
}

/** Many groups consume the same partitions, so the returned function looks up each replica once. */
export function endOffsetReader(broker: Broker, remoteEnds: RemoteEndOffsets): EndOffsetOf {
  const { image } = broker
  const topics = new Map<string, TopicEnds>()
  const addTopic = (name: string): TopicEnds => {
    const { id, partitions = [] } = image.topicsByName.get(name) ?? {}
    const remote = id === undefined ? undefined : remoteEnds.get(id)
    const added = { name, id, partitionCount: partitions.length, remote, hosted: [] }
    topics.set(name, added)
    return added
  }
  let topic: TopicEnds | undefined
  return (name, partition, committedTopicId) => {
    if (topic?.name !== name) topic = topics.get(name) ?? addTopic(name)
    // Comparing a string with itself is faster than comparing it with an equal one.
    topic.name = name
    // An offset committed for a deleted topic does not apply to a new topic with the same name.
    if (topic.id === undefined || (committedTopicId ?? topic.id) !== topic.id) return null
    if (partition >= topic.partitionCount) return null
    const remote = topic.remote?.[partition] ?? -1
    if (remote >= 0) return remote
    if (topic.hosted[partition] === undefined)
      topic.hosted[partition] = inSyncReplica(broker, topic.id, partition)
    const hosted = topic.hosted[partition]
    return hosted === null || hosted.role === 'offline' ? Number.NaN : hosted.highWatermark
  }
}
