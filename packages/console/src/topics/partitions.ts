/** A topic's partition table, and the live replica diagram of one partition. */
import { setTimeout as sleep } from 'node:timers/promises'
import { nodeTimeoutMs } from '@trimaran/admin/query-all-nodes'
import type { TopicMetadata } from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import { startGroupMonitor } from '../groups/group-monitor.ts'
import type { Page } from '../input.ts'
import { getAuthorizedQuorum, type QuorumSummary } from '../nodes/quorum.ts'
import { buildNodeRows, type NodeHealth } from '../nodes/rows.ts'
import { HttpError } from '../http-error.ts'
import type { RequestContext } from '../route.ts'
import { loadAuthorizedView, type AuthorizedView } from '../authorized-view.ts'
import { ReplicaPoller, type ReplicaState } from './replica-poller.ts'
import {
  derivePartitionHealth,
  partitionStates,
  type Health,
  type PartitionMetadata,
  type HealthLabel,
} from './states.ts'

/** An offset is null if the leader does not report it. */
export interface PartitionRow {
  readonly partition: number
  readonly leaderId: NodeId | null
  readonly leaderEpoch: number
  /** The preferred leader comes first. */
  readonly replicas: readonly NodeId[]
  readonly isr: readonly NodeId[]
  readonly state: HealthLabel & { readonly health: Health }
  readonly logStartOffset: number | null
  readonly highWatermark: number | null
  /** The leader's records above the high watermark. */
  readonly uncommitted: number | null
  readonly sizeBytes: number | null
  /** The lag of each replica outside the ISR, in committed records. */
  readonly lacks: readonly { readonly nodeId: NodeId; readonly records: number | null }[]
}

export interface PartitionSnapshot extends PartitionRow {
  readonly minInSyncReplicas: number | null
  /** The state of each replica. */
  readonly copies: readonly (ReplicaState & { readonly health: NodeHealth })[]
  readonly quorum: QuorumSummary | null
}

/** The interval between updates of the replica diagram. */
const frameMs = 250
/** The number of consumer groups whose offsets the diagram marks. */
const readersMax = 3

function buildPartitionRows(
  view: AuthorizedView,
  topic: TopicMetadata,
  poller: ReplicaPoller,
): (PartitionRow & { readonly copies: ReplicaState[] })[] {
  const stats = view.statsOf(topic)
  const buildPartitionRow = (partition: PartitionMetadata) => {
    const { partitionIndex, leaderId, leaderEpoch, replicaNodes, isrNodes } = partition
    const copies = poller.replicasOf(partition)
    const ends = poller.logBoundsOf(partition)
    const leaderReplica = copies.find(each => each.nodeId === leaderId)?.replica
    const health = derivePartitionHealth(partition, stats, view.downNodes)
    const computeReplicaLag = ({ nodeId, logEndOffset, divergesAt }: ReplicaState) => ({
      nodeId,
      records:
        ends === null || logEndOffset === null
          ? null
          : Math.max(
              0,
              ends.highWatermark - Math.max(divergesAt ?? logEndOffset, ends.logStartOffset),
            ),
    })
    return {
      partition: partitionIndex,
      leaderId: leaderId < 0 ? null : leaderId,
      leaderEpoch,
      replicas: replicaNodes,
      isr: isrNodes,
      state: { health, ...partitionStates[health] },
      logStartOffset: ends?.logStartOffset ?? null,
      highWatermark: ends?.highWatermark ?? null,
      uncommitted: leaderReplica ? leaderReplica.logEndOffset - leaderReplica.highWatermark : null,
      sizeBytes: leaderReplica && leaderReplica.sizeBytes >= 0 ? leaderReplica.sizeBytes : null,
      lacks: copies.filter(each => !isrNodes.includes(each.nodeId)).map(computeReplicaLag),
      copies,
    }
  }
  return poller.partitionsOf(topic).map(buildPartitionRow)
}

export async function partitionRows(
  context: RequestContext,
  {
    topic: name,
    offset,
    limit,
  }: { readonly topic: string; readonly offset: number; readonly limit: number },
): Promise<Page<PartitionRow> & { readonly silent: readonly NodeId[] }> {
  const view = await loadAuthorizedView(context, [name])
  const topic = view.topic(name)
  const poller = new ReplicaPoller(context.client, offset, limit)
  await poller.poll(topic, view.brokers, view.unresponsiveNodes, nodeTimeoutMs)
  const rows = buildPartitionRows(view, topic, poller).map(({ copies: _copies, ...row }) => row)
  return { rows, offset, total: topic.partitions.length, silent: view.unresponsiveNodes }
}

/**
 * Returns the groups to mark in the diagram: active ones first, then by highest committed offset.
 */
export async function fetchPartitionGroupOffsets(
  context: RequestContext,
  { topic, partition }: { readonly topic: string; readonly partition: number },
) {
  const { groups } = await context.shared(startGroupMonitor).snapshotAll(context.client, topic)
  const readers = groups.flatMap(({ groupId: group, partitions }) => {
    const position = partitions?.find(each => each.topic === topic && each.partition === partition)
    return position === undefined || position.offset === null
      ? []
      : [{ group, offset: position.offset, hasMember: position.member !== null }]
  })
  readers.sort((a, b) => Number(b.hasMember) - Number(a.hasMember) || b.offset - a.offset)
  return { rows: readers.slice(0, readersMax), total: readers.length }
}

/**
 * Yields four snapshots per second. Nodes are queried separately, so their offsets are from
 * slightly different times.
 */
export async function* streamPartitionSnapshots(
  context: RequestContext,
  name: string,
  partition: number,
): AsyncIterable<PartitionSnapshot> {
  const poller = new ReplicaPoller(context.client, partition, 1)
  let view = await loadAuthorizedView(context, [name])
  let viewLoadedMs = performance.now()
  for (let timeoutMs = nodeTimeoutMs; !context.signal.aborted; timeoutMs = frameMs) {
    const frameDelay = sleep(frameMs)
    const topic = view.topic(name)
    await poller.poll(topic, view.brokers, view.unresponsiveNodes, timeoutMs)
    const [row] = buildPartitionRows(view, topic, poller)
    if (row === undefined)
      throw new HttpError(
        404,
        `Topic ${name} has no partition ${partition}: it has ${topic.partitions.length}.`,
      )
    const healths = new Map(buildNodeRows(view).map(node => [node.nodeId, node.state.health]))
    yield {
      ...row,
      minInSyncReplicas: view.statsOf(topic).minInSyncReplicas,
      copies: row.copies.map(replicaState => ({
        ...replicaState,
        health: healths.get(replicaState.nodeId) ?? 'down',
      })),
      quorum: getAuthorizedQuorum(view),
    }
    await frameDelay
    // Metadata is large for a topic with thousands of partitions, so refresh it less often, unless
    // a replica reports a newer leader epoch.
    const isOutdated = row.copies.some(
      ({ replica, isSilent }) =>
        !isSilent && replica !== null && replica.leaderEpoch > row.leaderEpoch,
    )
    if (!isOutdated && performance.now() - viewLoadedMs < nodeTimeoutMs - frameMs / 2) continue
    view = await loadAuthorizedView(context, [name])
    viewLoadedMs = performance.now()
  }
}
