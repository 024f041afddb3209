/**
 * Executes a plan in batches of reassignments. All state is in the cluster: after an interruption,
 * a new plan includes the reassignments in progress.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { ConnectionError, formatKafkaError, type ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import { errorCodes } from '@trimaran/protocol'
import { electLeaders, type PartitionOutcome } from '../partitions.ts'
import {
  cancelKeepingLeaders,
  copyProgress,
  type ReassignmentState,
  reassignmentState,
  startReassignments,
} from '../reassignments/reassignment-control.ts'
import { listReassignments } from '../reassignments/reassignments.ts'
import {
  releaseThrottle,
  setThrottleRates,
  setThrottledReplicas,
  distinctTopics,
} from '../reassignments/replication-throttles.ts'
import { describeBrokerLogDirs, readPartitions, type PartitionLayout } from './layout.ts'
import { addedReplicas, bytesToCopy, type PlannedMove } from './planner.ts'

export interface MoveProgress {
  readonly doneCount: number
  readonly totalCount: number
  readonly copiedBytes: number
  /** Grows while producers write to the partitions being reassigned. */
  readonly totalBytes: number
  /** Brokers that are down but needed by a reassignment in progress. */
  readonly down: readonly number[]
}

export interface MoveOptions {
  /**
   * The replication throttle per broker and direction, in bytes per second. Null means no limit.
   */
  readonly throttle: number | null
  /** Skips a partition whose replication factor has started to change since the plan. */
  readonly keepsReplicationFactor?: boolean | undefined
  readonly onProgress: (progress: MoveProgress) => void
}

/**
 * Limits concurrent reassignments, because each one needs an extra replica and continues if the
 * command is interrupted.
 */
const movesMax = 1000
const newReplicasPerBrokerMax = 100
/** A broker is assigned another replica only while it has less than this left to fetch. */
const bytesPerBrokerMax = 1024 ** 3
const pollIntervalMsMin = 50
const pollIntervalMsMax = 1000
const sizesTimeoutMs = 3000
/**
 * The queried broker may lag behind the controller, so a reassignment must be missing for this long
 * before it counts as cancelled.
 */
const missingMsMax = 5000

/**
 * Resolves when all reassignments are complete and preferred leaders are elected where possible.
 */
export async function executePlan(
  client: ClusterClient,
  moves: readonly PlannedMove[],
  options: MoveOptions,
): Promise<void> {
  if (options.throttle === null) await setThrottleRates(client, null)
  try {
    await new PlanExecutor(client, moves, options).run()
  } catch (error) {
    // If the cluster is unreachable, the original error reports that, and the next run removes the
    // throttle.
    await removeThrottleIfIdle(client).catch(() => {})
    throw error
  }
  await removeThrottleIfIdle(client)
}

/**
 * Removes the throttle, including one left by a killed run, unless a reassignment is in progress.
 */
async function removeThrottleIfIdle(client: ClusterClient): Promise<void> {
  const { topics } = await client.metadata(null)
  await releaseThrottle(
    client,
    topics.map(({ name }) => name ?? ''),
  )
}

/**
 * Cancels the reassignments that remove a replica from one of these brokers, or from any if `ids`
 * is null. Returns the number cancelled. Those that only add replicas continue: the controller may
 * have started them, and would take their cancellation as a choice of the lower factor.
 */
export async function cancelMoves(
  client: ClusterClient,
  ids: readonly number[] | null,
): Promise<number> {
  const moves = [...(await listReassignments(client, null)).values()].filter(({ removing }) =>
    removing.some(id => ids?.includes(id) ?? true),
  )
  if (moves.length > 0) {
    const { outcomes } = await cancelKeepingLeaders(client, moves)
    requireAccepted(outcomes, 'restored to its original replicas')
  }
  await removeThrottleIfIdle(client)
  return moves.length
}

/**
 * Elects preferred leaders, and returns how many were elected. An out-of-sync preferred leader is
 * left to the controller's automatic leader rebalancing.
 */
export async function electPreferredLeaders(
  client: ClusterClient,
  partitions: readonly PartitionLayout[],
): Promise<number> {
  const needingElection = partitions.filter(({ leader, replicas }) => leader !== replicas[0])
  let elected = 0
  for (let index = 0; index < needingElection.length; index += movesMax) {
    const { outcomes } = await electLeaders(
      client,
      false,
      needingElection.slice(index, index + movesMax),
    )
    elected += outcomes.filter(({ errorCode }) => errorCode === errorCodes.NONE).length
  }
  return elected
}

/** An unknown topic is not an error, because a topic may be deleted at any time. */
const ignoredErrorCodes: readonly number[] = [
  errorCodes.NONE,
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
]

function requireAccepted(outcomes: readonly PartitionOutcome[], verb: string): void {
  const rejected = outcomes.find(({ errorCode }) => !ignoredErrorCodes.includes(errorCode))
  if (rejected === undefined) return
  const reason = formatKafkaError(rejected.errorCode, rejected.errorMessage)
  throw new CliError(`${toPartitionName(rejected)} cannot be ${verb}: ${reason}`)
}

class PlanExecutor {
  readonly #client: ClusterClient
  readonly #options: MoveOptions
  readonly #totalCount: number
  #waiting: readonly PlannedMove[]
  /** The reassignments in progress, each with the time it was last seen in the cluster. */
  readonly #running = new Map<PlannedMove, number>()
  #doneBytes = 0
  #hasSetRates = false

  constructor(client: ClusterClient, moves: readonly PlannedMove[], options: MoveOptions) {
    this.#client = client
    this.#options = options
    this.#totalCount = moves.length
    this.#waiting = moves
  }

  async run(): Promise<void> {
    let pollIntervalMs = pollIntervalMsMin
    while (this.#waiting.length + this.#running.size > 0) {
      await this.#start(this.#nextMoves())
      await sleep(pollIntervalMs)
      pollIntervalMs = (await this.#collectCompleted())
        ? pollIntervalMsMin
        : Math.min(pollIntervalMsMax, 2 * pollIntervalMs)
      this.#options.onProgress(await this.#progress())
    }
  }

  #nextMoves(): PlannedMove[] {
    const fetching = new Map<number, { count: number; bytes: number }>()
    const addFetchLoad = (move: PlannedMove): void => {
      for (const id of addedReplicas(move)) {
        const { count = 0, bytes = 0 } = fetching.get(id) ?? {}
        fetching.set(id, { count: count + 1, bytes: bytes + move.sizeBytes })
      }
    }
    const hasCapacity = (id: number): boolean => {
      const { count = 0, bytes = 0 } = fetching.get(id) ?? {}
      return count < newReplicasPerBrokerMax && bytes < bytesPerBrokerMax
    }
    for (const move of this.#running.keys()) addFetchLoad(move)
    const next: PlannedMove[] = []
    this.#waiting = this.#waiting.filter(move => {
      if (this.#running.size + next.length >= movesMax || !addedReplicas(move).every(hasCapacity))
        return true
      addFetchLoad(move)
      next.push(move)
      return false
    })
    return next
  }

  async #start(planned: readonly PlannedMove[]): Promise<void> {
    if (planned.length === 0) return
    const current = await this.#readPartitions(planned)
    const { throttle, keepsReplicationFactor = false } = this.#options
    // Skip a partition that has changed since planning: its topic may have been recreated, or the
    // controller may have started to add default replicas.
    const moves = planned.filter(move => {
      const { from = [], replicas = [] } = current.get(toPartitionName(move)) ?? {}
      if (keepsReplicationFactor && replicas.length !== move.replicas.length) return false
      return isSameSet(from, move.from)
    })
    if (throttle !== null && bytesToCopy(moves) > 0) {
      await setThrottledReplicas(this.#client, moves)
      // Set the rates only once, so that `reassign --throttle` can change them during the run.
      if (!this.#hasSetRates) await setThrottleRates(this.#client, throttle)
      this.#hasSetRates = true
    }
    if (moves.length > 0)
      requireAccepted(await startReassignments(this.#client, moves), 'reassigned')
    for (const move of moves) this.#running.set(move, performance.now())
  }

  async #readPartitions(
    moves: readonly PlannedMove[],
  ): Promise<ReadonlyMap<string, PartitionLayout>> {
    const partitions = await readPartitions(this.#client, distinctTopics(moves))
    return new Map(partitions.map(each => [toPartitionName(each), each]))
  }

  /** Returns true if a reassignment has completed. */
  async #collectCompleted(): Promise<boolean> {
    const moves = [...this.#running.keys()]
    const current = await this.#readPartitions(moves)
    const completed: PartitionLayout[] = []
    for (const [move, seenMs] of this.#running) {
      const partition = current.get(toPartitionName(move))
      // The reassignment of a deleted partition counts as complete.
      const state = partition === undefined ? 'done' : moveState(move, partition)
      if (state === 'moving') this.#running.set(move, performance.now())
      else if (state === 'done') {
        this.#running.delete(move)
        this.#doneBytes += bytesToCopy([move])
        if (partition !== undefined) completed.push(partition)
      } else if (performance.now() - seenMs > missingMsMax) {
        throw new CliError(
          `The reassignment of ${toPartitionName(move)} was cancelled or changed by another client, so no further reassignments were started. Run the command again to continue.`,
        )
      }
    }
    await electPreferredLeaders(this.#client, completed)
    return this.#running.size < moves.length
  }

  async #progress(): Promise<MoveProgress> {
    const moves = [...this.#running.keys()]
    const live = new Set((await this.#client.metadata([])).brokers.map(({ nodeId }) => nodeId))
    const needed = new Set(moves.flatMap(({ replicas }) => replicas))
    const involved = new Set([...needed, ...moves.flatMap(({ from }) => from)])
    const sizes = await this.#fetchReplicaSizes(
      [...involved].filter(id => live.has(id)),
      moves,
    )
    let copiedBytes = this.#doneBytes
    let totalBytes = this.#doneBytes + bytesToCopy(this.#waiting)
    for (const move of moves) {
      const sizeOn = (id: number): number => sizes.get(`${id} ${toPartitionName(move)}`) ?? 0
      const sourceBytes = Math.max(...move.from.map(sizeOn)) || move.sizeBytes
      const copy = copyProgress(sourceBytes, addedReplicas(move).map(sizeOn))
      copiedBytes += copy.copiedBytes
      totalBytes += copy.totalBytes
    }
    return {
      doneCount: this.#totalCount - this.#waiting.length - moves.length,
      totalCount: this.#totalCount,
      copiedBytes,
      totalBytes,
      down: [...needed].filter(id => !live.has(id)).toSorted((a, b) => a - b),
    }
  }

  /**
   * Returns sizes keyed by `broker topic-partition`. They are only used to show progress, so
   * connection errors are ignored.
   */
  async #fetchReplicaSizes(
    ids: number[],
    moves: PlannedMove[],
  ): Promise<ReadonlyMap<string, number>> {
    const sizes = new Map<string, number>()
    try {
      for (const [id, directories] of await describeBrokerLogDirs(
        this.#client,
        ids,
        moves,
        sizesTimeoutMs,
      ))
        for (const each of directories.flatMap(({ replicas }) => replicas))
          if (!each.isFuture) sizes.set(`${id} ${toPartitionName(each)}`, each.sizeBytes)
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
    }
    return sizes
  }
}

const isSameSet = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every(id => b.includes(id))

/**
 * Once a partition has left a cordoned broker, the controller may at once add default replicas
 * after the planned ones. The move is then done, unless it was cancelled.
 */
export function moveState(
  move: Pick<PlannedMove, 'from' | 'replicas'>,
  { replicas, isMoving }: Pick<PartitionLayout, 'replicas' | 'isMoving'>,
): ReassignmentState {
  const planned = isSameSet(replicas, move.from)
    ? replicas
    : replicas.slice(0, move.replicas.length)
  return reassignmentState(move.replicas, planned, isMoving)
}
