/** Reads the planner's input: brokers with racks and free space, and partitions with sizes. */
import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { toPartitionName, partitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import { fetchAuthorizedTopics } from '../client.ts'
import { registeredBrokers } from '../query-all-nodes.ts'
import { acceptsReplicas, describeLogDirs, isOnline, type LogDir } from '../log-dirs.ts'
import {
  listReassignments,
  originalReplicas,
  targetReplicas,
} from '../reassignments/reassignments.ts'
import { addedReplicas, type PlanInput, type PlannedMove, type TargetBroker } from './planner.ts'

export interface BrokerLayout extends TargetBroker {
  readonly isUp: boolean
  readonly isCordoned: boolean
  /** Empty if the broker is down. */
  readonly logDirs: readonly LogDir[]
}

/** During a reassignment, `replicas` is the target assignment. Otherwise it equals `from`. */
export interface PartitionLayout extends PlannedMove {
  /** All current replicas, including those being added or removed. */
  readonly currentReplicas: readonly number[]
  /** Replicas on a broker that is down, or in an offline log directory. */
  readonly offlineReplicas: readonly number[]
  readonly leader: number
  readonly isMoving: boolean
}

export interface Layout {
  /** The registered brokers, plus unregistered ones that still appear in an assignment. */
  readonly brokers: readonly BrokerLayout[]
  readonly partitions: readonly PartitionLayout[]
}

/**
 * A plan leaves an eighth of each volume free, up to this limit. A node's default disk reserve is
 * never larger.
 */
const reservedBytesMax = 512 * 1024 * 1024

export async function readLayout(client: ClusterClient): Promise<Layout> {
  const { registered, directories } = await client.retry(async () => {
    const brokers = await registeredBrokers(client)
    const live = brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId)
    return { registered: brokers, directories: await describeBrokerLogDirs(client, live, null) }
  })
  const storedReplicas = [...directories.values()]
    .flat()
    .flatMap(({ replicas }) => replicas.filter(({ isFuture }) => !isFuture))
  const sizes = new Map<string, number>()
  for (const each of storedReplicas)
    sizes.set(
      toPartitionName(each),
      Math.max(each.sizeBytes, sizes.get(toPartitionName(each)) ?? 0),
    )
  const partitions = await readPartitions(client, null, sizes)
  // Metadata omits topics that the user may not describe, so a node that hosts only such topics
  // would appear empty. Requesting them by name throws an authorization error instead.
  const visibleTopics = new Set(partitions.map(({ topic }) => topic))
  const hiddenTopics = new Set(
    storedReplicas.map(({ topic }) => topic).filter(topic => !visibleTopics.has(topic)),
  )
  if (hiddenTopics.size > 0) await fetchAuthorizedTopics(client, [...hiddenTopics])
  const racks = new Map(registered.map(({ nodeId, rack }) => [nodeId, rack]))
  const ids = new Set([
    ...racks.keys(),
    ...partitions.flatMap(({ currentReplicas }) => currentReplicas),
  ])
  const brokers = [...ids]
    .toSorted((a, b) => a - b)
    .map(id => ({
      id,
      rack: racks.get(id) ?? null,
      isUp: directories.has(id),
      isCordoned: isCordoned(directories.get(id) ?? []),
      logDirs: directories.get(id) ?? [],
      availableBytes: computeAvailableBytes(directories.get(id) ?? []),
    }))
  return { brokers, partitions }
}

/** True if a cordon leaves the broker no directory for new replicas. */
export const isCordoned = (directories: readonly LogDir[]): boolean =>
  directories.some(each => each.isCordoned) && !directories.some(acceptsReplicas)

export const availableBytesOf = ({ freeBytes, totalBytes }: LogDir): number =>
  freeBytes === null ? Infinity : freeBytes - Math.min(reservedBytesMax, (totalBytes ?? 0) / 8)

/**
 * Sums the space available for new replicas. The result is negative only if every directory that
 * accepts replicas is full.
 */
function computeAvailableBytes(directories: readonly LogDir[]): number {
  const all = directories.filter(acceptsReplicas).map(availableBytesOf)
  const withSpace = all.filter(bytes => bytes >= 0)
  return (withSpace.length > 0 ? withSpace : all).reduce((sum, bytes) => sum + bytes, 0)
}

/** Throws if a reassignment would wait for a replica in an offline directory to join the ISR. */
export function requireOnlineReplicas(
  { brokers, partitions }: Layout,
  moves: readonly PlannedMove[],
): void {
  const degraded = new Set(
    brokers.filter(({ logDirs }) => !logDirs.every(isOnline)).map(({ id }) => id),
  )
  const offline = new Map(partitions.map(each => [toPartitionName(each), each.offlineReplicas]))
  for (const move of moves) {
    const name = toPartitionName(move)
    const offlineIds = offline.get(name) ?? []
    const hasSource = move.from.some(id => !offlineIds.includes(id))
    const id = offlineIds.find(
      each => degraded.has(each) && (!hasSource || move.replicas.includes(each)),
    )
    if (id === undefined) continue
    throw new CliError(
      `${name} cannot be reassigned while its replica on node ${id} is in an offline log directory. Repair or replace that disk first. To find it: trimaran log-dirs`,
    )
  }
}

export async function describeBrokerLogDirs(
  client: ClusterClient,
  ids: readonly number[],
  partitions: readonly AssignedPartition[] | null,
  timeoutMs?: number,
): Promise<ReadonlyMap<number, LogDir[]>> {
  const describe = async (id: number) =>
    [id, await describeLogDirs(await client.broker(id), partitions, timeoutMs)] as const
  return new Map(await Promise.all(ids.map(describe)))
}

/**
 * Reads the partitions of the given topics, or of all topics if `names` is null. A partition that
 * is missing from `sizes` counts as empty.
 */
export async function readPartitions(
  client: ClusterClient,
  names: readonly string[] | null,
  sizes: ReadonlyMap<string, number> = new Map(),
): Promise<PartitionLayout[]> {
  // List reassignments before fetching metadata. In the other order, a reassignment that completes
  // between the two responses would appear to have kept its old replicas.
  const reassignments = await listReassignments(client, null)
  return (await fetchAuthorizedTopics(client, names)).flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition, replicaNodes, offlineReplicas, leaderId }) => {
      const topic = name ?? ''
      const key = partitionName(topic, partition)
      const move = reassignments.get(key)
      const currentReplicas = move?.replicas ?? replicaNodes
      return {
        topic,
        partition,
        currentReplicas,
        from: move === undefined ? currentReplicas : originalReplicas(move),
        replicas: move === undefined ? currentReplicas : targetReplicas(move),
        sizeBytes: sizes.get(key) ?? 0,
        offlineReplicas,
        leader: leaderId,
        isMoving: move !== undefined,
      }
    }),
  )
}

export function toPlanInput({ brokers, partitions }: Layout): PlanInput {
  const incomingBytes = new Map<number, number>()
  for (const each of partitions)
    for (const id of addedReplicas(each))
      incomingBytes.set(id, (incomingBytes.get(id) ?? 0) + each.sizeBytes)
  return {
    partitions,
    targets: brokers
      .filter(broker => broker.isUp && !broker.isCordoned)
      .map(({ id, rack, availableBytes }) => ({
        id,
        rack,
        availableBytes: availableBytes - (incomingBytes.get(id) ?? 0),
      })),
    otherRacks: new Map(brokers.map(({ id, rack }) => [id, rack])),
  }
}

/**
 * Merges a plan with the reassignments in progress, which an earlier run may have started. The
 * reassignments in progress come first.
 */
export function withActiveReassignments(
  { partitions }: Layout,
  planned: readonly PlannedMove[],
): PlannedMove[] {
  const moves = new Map<string, PlannedMove>()
  for (const { topic, partition, sizeBytes, from, replicas, isMoving } of partitions) {
    if (isMoving)
      moves.set(partitionName(topic, partition), { topic, partition, sizeBytes, from, replicas })
  }
  for (const move of planned)
    moves.set(toPartitionName(move), {
      ...move,
      from: moves.get(toPartitionName(move))?.from ?? move.from,
    })
  return [...moves.values()]
}
