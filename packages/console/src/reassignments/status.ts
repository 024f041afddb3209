/** Builds the response for the Reassignments screen: progress, throttles and leader balance. */
import { brokerResource, describeConfigs } from '@trimaran/admin/configs'
import { RequestRound } from '@trimaran/admin/request-round'
import { comparePartitions } from '@trimaran/admin/partitions'
import { copyProgress } from '@trimaran/admin/reassignment-control'
import {
  listReassignments,
  originalReplicas,
  targetReplicas,
  type ActiveReassignment,
} from '@trimaran/admin/reassignments'
import { throttleRateKeys } from '@trimaran/admin/replication-throttles'
import type { Metadata } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { loadAuthorizedView } from '../authorized-view.ts'
import { buildNodeRows, downState } from '../nodes/rows.ts'
import { paginate, type Input, type paging } from '../input.ts'
import type { RequestContext } from '../route.ts'
import { largestReplicaBytes, fetchReplicaSizes, type Sizes } from './sizes.ts'

const autoRebalanceKey = 'auto.leader.rebalance.enable'
const intervalKey = 'leader.imbalance.check.interval.seconds'
const unpreferredShownMax = 20

export const listPartitionPlacements = (topics: Metadata['topics']) =>
  topics
    .flatMap(({ name, partitions }) =>
      partitions.map(each => ({
        topic: name ?? '',
        partition: each.partitionIndex,
        leader: each.leaderId,
        replicas: each.replicaNodes,
        isr: each.isrNodes,
      })),
    )
    .toSorted(comparePartitions)

export type PartitionPlacement = ReturnType<typeof listPartitionPlacements>[number]

/**
 * Returns the partitions that are not led by their preferred leader. `isElectable` is true if the
 * preferred leader is in the ISR, which an election requires.
 */
export const withNonPreferredLeader = (partitions: readonly PartitionPlacement[]) =>
  partitions
    .filter(({ leader, replicas }) => leader !== replicas[0])
    .map(each => ({ ...each, isElectable: each.isr.includes(each.replicas[0] ?? -1) }))

export const nodeIdsOf = ({ brokers }: Metadata): number[] =>
  brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)

/** Returns an empty map if the node is unresponsive or denies the user DescribeConfigs. */
async function fetchBrokerConfigs(round: RequestRound, nodeId: number) {
  const keys = [...throttleRateKeys, autoRebalanceKey, intervalKey]
  const results = await round.request(nodeId, node =>
    describeConfigs(node, [brokerResource(String(nodeId))], { keys }),
  )
  return new Map(results?.[0]?.configs.map(({ name, value }) => [name, value]))
}

/**
 * Returns the lower of a broker's leader and follower throttle rates, or null if it has no
 * throttle. Kafka represents no throttle as the largest 64-bit integer.
 */
function readThrottleRate(settings: ReadonlyMap<string, string | null>): number | null {
  const lowest = Math.min(...throttleRateKeys.map(key => Number(settings.get(key) ?? Infinity)))
  return lowest <= Number.MAX_SAFE_INTEGER ? lowest : null
}

function reassignmentProgress(
  move: ActiveReassignment,
  placement: PartitionPlacement | undefined,
  live: readonly number[],
  sizes: Sizes,
) {
  const from = originalReplicas(move)
  const to = targetReplicas(move)
  // DESCRIBE on the cluster reveals a reassignment, but not the ISR of a topic that the user cannot
  // describe.
  const isr = placement?.isr ?? from
  const bytes = largestReplicaBytes(sizes, move, from)
  const replicaBytes = move.adding.map(
    id => (isr.includes(id) ? bytes : largestReplicaBytes(sizes, move, [id])) ?? 0,
  )
  const progress = bytes === null ? null : copyProgress(bytes, replicaBytes)
  const waitsFor = to.filter(id => !isr.includes(id))
  return {
    topic: move.topic,
    partition: move.partition,
    from,
    to,
    /** The target replicas that are not in sync yet. */
    waitsFor,
    down: waitsFor.filter(id => !live.includes(id)),
    /** True if there is no running leader to copy from. */
    lacksLeader: placement !== undefined && !live.includes(placement.leader),
    totalBytes: progress?.totalBytes ?? null,
    copiedBytes: progress?.copiedBytes ?? null,
  }
}

export async function reassignmentStatus(context: RequestContext, page: Input<typeof paging>) {
  const { client } = context
  const round = new RequestRound(client)
  const metadata = await round.metadata(null)
  // Without a quorum, a dead node is never fenced, and so it remains in the metadata.
  const view = await loadAuthorizedView(context, [])
  const live = nodeIdsOf(metadata).filter(id => !view.downNodes.includes(id))
  const states = new Map(buildNodeRows(view).map(row => [row.nodeId, row.state]))
  const reassignments = [...(await listReassignments(client, null)).values()].toSorted(
    comparePartitions,
  )
  const [sizes, settings] = await Promise.all([
    fetchReplicaSizes(round, reassignments.length === 0 ? [] : live, reassignments),
    Promise.all(live.map(nodeId => fetchBrokerConfigs(round, nodeId))),
  ])
  const partitions = listPartitionPlacements(metadata.topics)
  const placements = new Map(partitions.map(each => [toPartitionName(each), each]))
  const rows = reassignments.map(move =>
    reassignmentProgress(move, placements.get(toPartitionName(move)), live, sizes),
  )
  const reassigningNames = new Set(reassignments.map(toPartitionName))
  const unpreferred = withNonPreferredLeader(
    partitions.filter(each => !reassigningNames.has(toPartitionName(each))),
  ).map(each => {
    // The last member of an ISR stays in it while its node is down.
    const isDown = !live.includes(each.replicas[0] ?? -1)
    return { ...each, isDown, isElectable: each.isElectable && !isDown }
  })
  // The active controller's config determines the schedule of automatic preferred leader elections.
  // Only brokers report configs, so fall back to any broker.
  const schedule = [settings[live.indexOf(metadata.controllerId)], ...settings].find(each =>
    each?.has(intervalKey),
  )
  const countPartitions = (predicate: (partition: PartitionPlacement) => boolean): number =>
    partitions.reduce((sum, each) => sum + Number(predicate(each)), 0)
  const ids = [...new Set([...nodeIdsOf(metadata), ...partitions.flatMap(each => each.replicas)])]
  return {
    ...paginate(rows, page),
    /** False if the sums of bytes omit a partition whose size is unknown. */
    areSizesKnown: rows.every(each => each.totalBytes !== null),
    totalBytes: rows.reduce((sum, each) => sum + (each.totalBytes ?? 0), 0),
    copiedBytes: rows.reduce((sum, each) => sum + (each.copiedBytes ?? 0), 0),
    nodes: ids
      .toSorted((a, b) => a - b)
      .map(id => ({
        id,
        isLive: live.includes(id),
        /** As on the Nodes screen. */
        state: states.get(id) ?? downState,
        rack: metadata.brokers.find(({ nodeId }) => nodeId === id)?.rack ?? null,
        replicas: countPartitions(each => each.replicas.includes(id)),
        leaders: countPartitions(each => each.leader === id),
        preferred: countPartitions(each => each.replicas[0] === id),
        throttle: readThrottleRate(settings[live.indexOf(id)] ?? new Map()),
      })),
    leaders: {
      partitionCount: partitions.length,
      unpreferredCount: unpreferred.length,
      electableCount: unpreferred.filter(each => each.isElectable).length,
      rows: unpreferred.slice(0, unpreferredShownMax),
    },
    schedule:
      schedule === undefined
        ? null
        : {
            isOn: schedule.get(autoRebalanceKey) === 'true',
            intervalMs: Number(schedule.get(intervalKey)) * 1000,
          },
    /** The reason why the user may not make changes, or null. */
    whyNot: await context.denialReason([['alter', 'cluster']]),
    /** The unresponsive nodes. */
    silent: [...new Set([...round.unresponsive, ...view.downNodes])].toSorted((a, b) => a - b),
    atMs: Date.now(),
  }
}
