/** Starts, tracks and cancels moves between the log directories of a broker (KIP-113). */
import { setTimeout as sleep } from 'node:timers/promises'
import { type AssignedPartition, type ClusterClient, formatKafkaError } from '@trimaran/client'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import { partitionName, toPartitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import { apis, errorCodes } from '@trimaran/protocol'
import { ResponseError } from '../client.ts'
import { isOnline, type LogDirsByNode, queryLogDirs } from '../log-dirs.ts'
import { comparePartitions, groupByTopic } from '../partitions.ts'
import { anyLogDir, type PartitionAssignment } from './reassign-plan.ts'

interface Replica extends AssignedPartition {
  readonly nodeId: number
}

export interface LogDirTarget extends Replica {
  readonly to: string
}

export interface LogDirMove extends LogDirTarget {
  readonly from: string
  readonly sizeBytes: number
}

/** `to` equals `from` unless the replica is being moved. */
export interface ReplicaLocation extends LogDirMove {
  readonly copiedBytes: number
}

/** How long to wait for moves to start: the default `--timeout` of kafka-reassign-partitions. */
const startTimeoutMs = 10_000
const retryIntervalMs = 100

/** Kafka's notation: `topic-partition-broker`. */
export const replicaName = (replica: Replica): string =>
  `${toPartitionName(replica)}-${replica.nodeId}`

export const distinctNodes = (replicas: readonly Replica[]): number[] => [
  ...new Set(replicas.map(({ nodeId }) => nodeId)),
]

/** Returns the replicas for which a plan names a directory, sorted by broker and partition. */
export const logDirTargets = (plan: readonly PartitionAssignment[]): LogDirTarget[] =>
  plan
    .flatMap(({ topic, partition, replicas, logDirs }) =>
      replicas.map((nodeId, index) => ({
        topic,
        partition,
        nodeId,
        to: logDirs?.[index] ?? anyLogDir,
      })),
    )
    .filter(({ to }) => to !== anyLogDir)
    .toSorted((a, b) => a.nodeId - b.nodeId || comparePartitions(a, b))

/** Warns and returns null if DescribeLogDirs is denied, or unsupported as on a controller. */
export async function tryLogDirQuery<T>(
  client: ClusterClient,
  query: () => Promise<T>,
  warn: (message: string) => void,
): Promise<T | null> {
  if ((await client.anyBroker()).versionOf(apis.describeLogDirs) === null) {
    warn('Ignoring log directories, because this endpoint does not support DescribeLogDirs.')
    return null
  }
  try {
    return await query()
  } catch (error) {
    if (!(error instanceof ResponseError && isAuthorizationErrorCode(error.status.errorCode)))
      throw error
    warn(`Ignoring log directories, because they cannot be described: ${error.message}`)
    return null
  }
}

/** Pairs each current replica with its future replica. The keys are from `replicaName`. */
export function locateReplicas(nodes: LogDirsByNode): ReadonlyMap<string, ReplicaLocation> {
  const stored = [...nodes].flatMap(([nodeId, directories]) =>
    directories.flatMap(({ path, replicas }) => replicas.map(each => ({ ...each, nodeId, path }))),
  )
  const locations = new Map<string, ReplicaLocation>()
  for (const [name, copies] of Map.groupBy(stored, replicaName)) {
    const current = copies.find(({ isFuture }) => !isFuture)
    if (current === undefined) continue
    const future = copies.find(({ isFuture }) => isFuture) ?? current
    const { topic, partition, nodeId, path: from, sizeBytes } = current
    const copiedBytes = Math.min(sizeBytes, future.sizeBytes)
    locations.set(name, { topic, partition, nodeId, from, to: future.path, sizeBytes, copiedBytes })
  }
  return locations
}

export const activeLogDirMoves = (nodes: LogDirsByNode): ReplicaLocation[] =>
  [...locateReplicas(nodes).values()].filter(({ from, to }) => from !== to)

/** Adds the current directories to assignments. A replica that is offline gets `any`. */
export async function withCurrentLogDirs(
  client: ClusterClient,
  assignments: readonly PartitionAssignment[],
): Promise<PartitionAssignment[]> {
  const ids = assignments.flatMap(({ replicas }) => replicas)
  const locations = locateReplicas((await queryLogDirs(client, ids, assignments)).responses)
  return assignments.map(each => ({
    ...each,
    logDirs: each.replicas.map(
      nodeId => locations.get(replicaName({ ...each, nodeId }))?.from ?? anyLogDir,
    ),
  }))
}

export interface LogDirMoveStatus<Target> {
  readonly target: Target
  /**
   * `elsewhere`: the replica is in, or moving to, another directory. `offline`: it is not found,
   * and its broker has an offline directory. `absent`: its broker does not host it.
   */
  readonly state: 'done' | 'moving' | 'elsewhere' | 'offline' | 'absent' | 'unreachable'
  readonly location: ReplicaLocation | undefined
}

export async function logDirMoveStatus<Target extends LogDirTarget>(
  client: ClusterClient,
  targets: readonly Target[],
): Promise<LogDirMoveStatus<Target>[]> {
  const { responses } = await queryLogDirs(client, distinctNodes(targets), targets)
  const locations = locateReplicas(responses)
  const stateOf = ({ nodeId, to }: Target, location: ReplicaLocation | undefined) => {
    const directories = responses.get(nodeId)
    if (directories === undefined) return 'unreachable'
    if (location === undefined) return directories.every(isOnline) ? 'absent' : 'offline'
    if (location.to !== to) return 'elsewhere'
    return location.from === to ? 'done' : 'moving'
  }
  return targets.map(target => {
    const location = locations.get(replicaName(target))
    return { target, location, state: stateOf(target, location) }
  })
}

/** Explains why a move stopped before it completed. Returns null for any other move. */
export function logDirMoveProblem(status: LogDirMoveStatus<LogDirTarget>): string | null {
  const { target, state, location } = status
  const replica = `The replica on node ${target.nodeId}`
  if (state === 'offline')
    return `${replica} is not in an online log directory. See: trimaran log-dirs`
  if (state !== 'elsewhere' || location === undefined) return null
  return location.from === location.to
    ? `${replica} is in ${location.from} and is not moving to ${target.to}. If the move failed, the node's log has the reason.`
    : `${replica} is moving to ${location.to} instead of ${target.to}.`
}

const moveError = (target: LogDirTarget, reason: string): CliError =>
  new CliError(`Failed to alter dir for ${replicaName(target)}: ${reason}`)

/**
 * Call this before a plan's reassignments start. It rejects unusable directories, and tells brokers
 * where to create their new replicas, which saves copying them twice.
 */
export async function prepareLogDirMoves(
  client: ClusterClient,
  targets: readonly LogDirTarget[],
): Promise<void> {
  const { responses } = await queryLogDirs(client, distinctNodes(targets), targets)
  const locations = locateReplicas(responses)
  for (const target of targets) {
    const { nodeId, to } = target
    const directories = responses.get(nodeId)
    if (directories === undefined)
      throw moveError(target, `node ${nodeId} is not available. Start it, or use "any".`)
    const directory = directories.find(({ path }) => path === to)
    if (directory === undefined) {
      const paths = directories.map(({ path }) => path).join(', ')
      throw moveError(target, `${to} is not a log directory of node ${nodeId}, which has ${paths}.`)
    }
    if (!isOnline(directory)) throw moveError(target, `${to} is offline. Use another directory.`)
    if (directory.isCordoned && locations.get(replicaName(target))?.from !== to)
      throw moveError(target, `${to} is cordoned. Remove it from cordoned.log.dirs first.`)
  }
  await requestLogDirMoves(
    client,
    targets.filter(target => !locations.has(replicaName(target))),
  )
}

/** Retries until a reassignment has created each replica on its broker. */
export async function startLogDirMoves(
  client: ClusterClient,
  targets: readonly LogDirTarget[],
  timeoutMs = startTimeoutMs,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs
  let pending = await requestLogDirMoves(client, targets)
  while (pending.length > 0) {
    if (performance.now() >= deadlineMs) {
      throw new CliError(
        `Timed out before log directory move${pending.length === 1 ? '' : 's'} could be started for: ${pending.map(replicaName).join(',')}`,
      )
    }
    await sleep(retryIntervalMs)
    pending = await requestLogDirMoves(client, pending)
  }
}

/** A request for a replica's current directory cancels its move. */
export const toCancellation = (move: LogDirMove): LogDirTarget => ({ ...move, to: move.from })

const notHostedCodes: readonly number[] = [
  errorCodes.REPLICA_NOT_AVAILABLE,
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
]

/** Returns the targets whose broker does not host the replica, and throws for other errors. */
export async function requestLogDirMoves(
  client: ClusterClient,
  targets: readonly LogDirTarget[],
): Promise<LogDirTarget[]> {
  const notHosted: LogDirTarget[] = []
  for (const [nodeId, onNode] of Map.groupBy(targets, each => each.nodeId)) {
    const codes = await client.retry(() => alterReplicaLogDirs(client, nodeId, onNode))
    for (const target of onNode) {
      const code = codes.get(toPartitionName(target)) ?? errorCodes.UNKNOWN_SERVER_ERROR
      if (notHostedCodes.includes(code)) notHosted.push(target)
      else if (code === errorCodes.KAFKA_STORAGE_ERROR) {
        throw moveError(
          target,
          `${target.to} has too little free space, or a directory is offline. See: trimaran log-dirs`,
        )
      } else if (code !== errorCodes.NONE) throw moveError(target, formatKafkaError(code))
    }
  }
  return notHosted
}

/** Returns the error code of each partition. */
async function alterReplicaLogDirs(
  client: ClusterClient,
  nodeId: number,
  targets: readonly LogDirTarget[],
): Promise<ReadonlyMap<string, number>> {
  const broker = await client.broker(nodeId)
  const dirs = [...Map.groupBy(targets, ({ to }) => to)].map(([path, replicas]) => ({
    path,
    topics: groupByTopic(replicas, ({ partition }) => partition),
  }))
  const { results } = await broker.request(apis.alterReplicaLogDirs, { dirs })
  return new Map(
    results.flatMap(({ topicName, partitions }) =>
      partitions.map(each => [partitionName(topicName, each.partitionIndex), each.errorCode]),
    ),
  )
}
