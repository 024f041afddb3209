/** Starts and cancels reassignments, and reports their progress. */
import type { AssignedPartition, ClusterClient, TopicMetadata } from '@trimaran/client'
import { toPartitionName, partitionName } from '@trimaran/client/partition-name'
import { errorCodes } from '@trimaran/protocol'
import {
  distinctNodes,
  logDirMoveProblem,
  logDirMoveStatus,
  logDirTargets,
  prepareLogDirMoves,
  startLogDirMoves,
} from './log-dir-moves.ts'
import type { PartitionOutcome } from '../partitions.ts'
import type { PartitionAssignment } from './reassign-plan.ts'
import {
  alterReassignments,
  listReassignments,
  originalReplicas,
  type ActiveReassignment,
} from './reassignments.ts'
import { setLogDirThrottle, setThrottles, distinctTopics } from './replication-throttles.ts'

export interface StartOptions {
  /** Bytes per second for each broker. The caller removes the throttle with `releaseThrottle`. */
  readonly throttle?: number | undefined
  /** The same for moves between log directories, removed with `releaseLogDirThrottle`. */
  readonly logDirThrottle?: number | undefined
  /** How long to wait for a new replica to exist, so that its log directory can be set. */
  readonly logDirTimeoutMs?: number | undefined
  readonly disallowReplicationFactorChange?: boolean
  readonly onThrottled?: () => void
  /** Called before the moves between log directories start. */
  readonly onReassigned?: (rejected: readonly PartitionOutcome[]) => void
}

/**
 * Starts the reassignments of a plan and its moves between log directories. Returns the
 * reassignments that the controller rejected.
 */
export async function startReassignments(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
  options: StartOptions = {},
): Promise<PartitionOutcome[]> {
  const targets = logDirTargets(plan)
  await prepareLogDirMoves(client, targets)
  // The throttle comes first, so that no replica starts to copy at full speed.
  if (options.throttle !== undefined) await setThrottles(client, plan, options.throttle)
  if (options.logDirThrottle !== undefined)
    await setLogDirThrottle(client, distinctNodes(targets), options.logDirThrottle)
  options.onThrottled?.()
  const outcomes = await alterReassignments(client, plan, options)
  const rejected = outcomes.filter(({ errorCode }) => errorCode !== errorCodes.NONE)
  options.onReassigned?.(rejected)
  const rejectedNames = new Set(rejected.map(toPartitionName))
  const accepted = targets.filter(each => !rejectedNames.has(toPartitionName(each)))
  await startLogDirMoves(client, accepted, options.logDirTimeoutMs)
  return rejected
}

/** Cancels reassignments. One that has already completed is not an error and has no outcome. */
async function cancelReassignments(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
): Promise<PartitionOutcome[]> {
  const outcomes = await alterReassignments(
    client,
    partitions.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
  )
  return outcomes.filter(({ errorCode }) => errorCode !== errorCodes.NO_REASSIGNMENT_IN_PROGRESS)
}

/** A reassignment to cancel, and the replicas that its partition has afterwards. */
export interface Cancellation extends ActiveReassignment {
  readonly restored: readonly number[]
}

/**
 * As in Kafka, a reassignment lists its target replicas first and does not record the original
 * order. Cancelling a move from 1,2 to 2,3 therefore leaves 2,1, and leadership would then move to
 * node 2. If the leader was moved back in this way, it becomes the preferred leader again. A leader
 * that is among the target replicas may only be standing in after a failover, so it stays in place.
 */
export function planCancellations(
  reassignments: readonly ActiveReassignment[],
  topics: readonly TopicMetadata[],
): Cancellation[] {
  const leaders = new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(each => [partitionName(name ?? '', each.partitionIndex), each.leaderId]),
    ),
  )
  return reassignments.map(move => {
    const original = originalReplicas(move)
    const leader = leaders.get(toPartitionName(move)) ?? -1
    const isOrderKept = original.every(id => move.removing.includes(id))
    if (isOrderKept || !move.removing.includes(leader)) return { ...move, restored: original }
    const leaderFirst = original.toSorted((a, b) => Number(b === leader) - Number(a === leader))
    return { ...move, restored: leaderFirst }
  })
}

/** Returns the successful cancellations whose planned order differs from the controller's. */
function reorderingsOf(
  cancellations: readonly Cancellation[],
  outcomes: readonly PartitionOutcome[],
): Cancellation[] {
  const cancelled = new Set(
    outcomes.filter(({ errorCode }) => errorCode === errorCodes.NONE).map(toPartitionName),
  )
  return cancellations.filter(
    each => cancelled.has(toPartitionName(each)) && each.restored[0] !== originalReplicas(each)[0],
  )
}

/** Like `cancelReassignments`, but also puts the replicas in the planned order. */
export async function applyCancellations(
  client: ClusterClient,
  cancellations: readonly Cancellation[],
): Promise<PartitionOutcome[]> {
  const outcomes = await cancelReassignments(client, cancellations)
  const reorderings = reorderingsOf(cancellations, outcomes).map(
    ({ topic, partition, restored }) => ({ topic, partition, replicas: restored }),
  )
  if (reorderings.length === 0) return outcomes
  const failures = new Map(
    (await alterReassignments(client, reorderings))
      .filter(({ errorCode }) => errorCode !== errorCodes.NONE)
      .map(each => {
        const errorMessage = `The reassignment of ${toPartitionName(each)} was cancelled, but its preferred leader was not restored. ${each.errorMessage ?? ''}`
        return [toPartitionName(each), { ...each, errorMessage: errorMessage.trim() }]
      }),
  )
  return outcomes.map(each => failures.get(toPartitionName(each)) ?? each)
}

/**
 * Cancels reassignments, and restores preferred leaders as `planCancellations` describes.
 * `reordered` lists the partitions whose leader was put first.
 */
export async function cancelKeepingLeaders(
  client: ClusterClient,
  reassignments: readonly ActiveReassignment[],
): Promise<{ readonly outcomes: PartitionOutcome[]; readonly reordered: Cancellation[] }> {
  const { topics } = await client.metadata(distinctTopics(reassignments))
  const cancellations = planCancellations(reassignments, topics)
  const outcomes = await applyCancellations(client, cancellations)
  return { outcomes, reordered: reorderingsOf(cancellations, outcomes) }
}

/** `elsewhere`: no reassignment is in progress, but the replicas differ from the target. */
export type ReassignmentState = 'done' | 'moving' | 'elsewhere'

/** The order of the replicas matters, because the first one is the preferred leader. */
export function reassignmentState(
  target: readonly number[],
  current: readonly number[],
  isInProgress: boolean,
): ReassignmentState {
  if (isInProgress) return 'moving'
  return current.join() === target.join() ? 'done' : 'elsewhere'
}

export interface ReassignmentProgress extends PartitionAssignment {
  readonly state: ReassignmentState | 'failed'
  readonly current: readonly number[]
  /** Target replicas that are not in the ISR, or not yet in their log directory. */
  readonly missing: readonly number[]
  /** Those of `missing` that are offline. */
  readonly down: readonly number[]
  readonly error: string | null
}

/** Compares a plan with the cluster. Throws if one of its topics does not exist. */
export async function reassignmentProgress(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
): Promise<ReassignmentProgress[]> {
  // List the reassignments before reading the metadata. In the other order, one that completes
  // between the two requests would appear to have kept its old replicas.
  const inProgress = await listReassignments(client, plan)
  const topics = await Promise.all(distinctTopics(plan).map(name => client.topic(name)))
  const partitionsByName = new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(each => [partitionName(name ?? '', each.partitionIndex), each]),
    ),
  )
  const unfinishedMoves = Map.groupBy(
    (await logDirMoveStatus(client, logDirTargets(plan))).filter(({ state }) => state !== 'done'),
    ({ target }) => toPartitionName(target),
  )
  return plan.map(move => {
    const partition = partitionsByName.get(toPartitionName(move))
    if (partition === undefined) {
      const error = `There is no partition ${toPartitionName(move)}.`
      return { ...move, state: 'failed', current: [], missing: [], down: [], error }
    }
    const current = partition.replicaNodes
    const unfinished = unfinishedMoves.get(toPartitionName(move)) ?? []
    const missing = move.replicas.filter(
      id =>
        !partition.isrNodes.includes(id) || unfinished.some(({ target }) => target.nodeId === id),
    )
    const down = missing.filter(id => partition.offlineReplicas.includes(id))
    const state = reassignmentState(move.replicas, current, inProgress.has(toPartitionName(move)))
    if (state === 'done' && unfinished.length > 0) {
      const error = unfinished.map(logDirMoveProblem).find(each => each !== null) ?? null
      return {
        ...move,
        state: error === null ? 'moving' : 'elsewhere',
        current,
        missing,
        down,
        error,
      }
    }
    const error =
      state === 'elsewhere'
        ? `Its replicas are ${current.join(',')}, and no reassignment is in progress.`
        : null
    return { ...move, state, current, missing, down, error }
  })
}

/** Sums the progress of a partition's new replicas, given the size of the source and of each. */
export function copyProgress(
  sourceBytes: number,
  replicaBytes: readonly number[],
): { readonly copiedBytes: number; readonly totalBytes: number } {
  return {
    // The sizes are sampled at different times, so a new replica can appear larger than its source.
    copiedBytes: replicaBytes.reduce((sum, bytes) => sum + Math.min(sourceBytes, bytes), 0),
    totalBytes: sourceBytes * replicaBytes.length,
  }
}
