/** Reads the planner's input: brokers with racks and free space, and partitions with sizes. */
import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { nameOf, partitionName } from '@trimaran/client/partition-name'
import { permittedTopics } from '../client.ts'
import { registeredBrokers } from '../every-node.ts'
import { describeLogDirs, type LogDir } from '../log-dirs.ts'
import { listReassignments, originalReplicas, targetReplicas } from '../reassignments.ts'
import { addedBy, type PlanInput, type PlannedMove, type Target } from './planner.ts'

export interface BrokerLayout extends Target {
  readonly isUp: boolean
  readonly isCordoned: boolean
}

/** During a reassignment, `replicas` is the target assignment. Otherwise it equals `from`. */
export interface PartitionLayout extends PlannedMove {
  /** All current replicas, including those being added or removed. */
  readonly holders: readonly number[]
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
const keptFreeBytesMax = 512 * 1024 * 1024

export async function readLayout(client: ClusterClient): Promise<Layout> {
  const { registered, directories } = await client.retry(async () => {
    const brokers = await registeredBrokers(client)
    const live = brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId)
    return { registered: brokers, directories: await logDirsOf(client, live, null) }
  })
  const stored = [...directories.values()].flat().flatMap(({ replicas }) => replicas)
  const sizes = new Map<string, number>()
  for (const each of stored)
    sizes.set(nameOf(each), Math.max(each.sizeBytes, sizes.get(nameOf(each)) ?? 0))
  const partitions = await readPartitions(client, null, sizes)
  // Metadata omits topics that the user may not describe, so a node that hosts only such topics
  // would appear empty.
  const seen = new Set(partitions.map(({ topic }) => topic))
  const unseen = new Set(stored.map(({ topic }) => topic).filter(topic => !seen.has(topic)))
  if (unseen.size > 0) await permittedTopics(client, [...unseen])
  const racks = new Map(registered.map(({ nodeId, rack }) => [nodeId, rack]))
  const ids = new Set([...racks.keys(), ...partitions.flatMap(({ holders }) => holders)])
  const brokers = [...ids]
    .toSorted((a, b) => a - b)
    .map(id => ({
      id,
      rack: racks.get(id) ?? null,
      isUp: directories.has(id),
      isCordoned: isCordoned(directories.get(id) ?? []),
      roomBytes: availableBytesOf(directories.get(id) ?? []),
    }))
  return { brokers, partitions }
}

export const isCordoned = (directories: readonly LogDir[]): boolean =>
  directories.length > 0 && directories.every(each => each.isCordoned)

function availableBytesOf(directories: readonly LogDir[]): number {
  const rooms = directories.map(({ freeBytes, totalBytes }) =>
    freeBytes === null ? Infinity : freeBytes - Math.min(keptFreeBytesMax, (totalBytes ?? 0) / 8),
  )
  return rooms.reduce((sum, room) => sum + room, 0)
}

export async function logDirsOf(
  client: ClusterClient,
  ids: readonly number[],
  wanted: readonly AssignedPartition[] | null,
  timeoutMs?: number,
): Promise<ReadonlyMap<number, LogDir[]>> {
  const ask = async (id: number) =>
    [id, await describeLogDirs(await client.broker(id), wanted, timeoutMs)] as const
  return new Map(await Promise.all(ids.map(ask)))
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
  const moving = await listReassignments(client, null)
  return (await permittedTopics(client, names)).flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition, replicaNodes, leaderId }) => {
      const topic = name ?? ''
      const key = partitionName(topic, partition)
      const move = moving.get(key)
      const holders = move?.replicas ?? replicaNodes
      return {
        topic,
        partition,
        holders,
        from: move === undefined ? holders : originalReplicas(move),
        replicas: move === undefined ? holders : targetReplicas(move),
        sizeBytes: sizes.get(key) ?? 0,
        leader: leaderId,
        isMoving: move !== undefined,
      }
    }),
  )
}

export function planInputOf({ brokers, partitions }: Layout): PlanInput {
  const coming = new Map<number, number>()
  for (const each of partitions)
    for (const id of addedBy(each)) coming.set(id, (coming.get(id) ?? 0) + each.sizeBytes)
  return {
    partitions,
    targets: brokers
      .filter(broker => broker.isUp && !broker.isCordoned)
      .map(({ id, rack, roomBytes }) => ({
        id,
        rack,
        roomBytes: roomBytes - (coming.get(id) ?? 0),
      })),
    otherRacks: new Map(brokers.map(({ id, rack }) => [id, rack])),
  }
}

/**
 * Merges a plan with the reassignments in progress, which an earlier run may have started. The
 * reassignments in progress come first.
 */
export function withMovesUnderWay(
  { partitions }: Layout,
  planned: readonly PlannedMove[],
): PlannedMove[] {
  const moves = new Map<string, PlannedMove>()
  for (const { topic, partition, sizeBytes, from, replicas, isMoving } of partitions) {
    if (isMoving)
      moves.set(partitionName(topic, partition), { topic, partition, sizeBytes, from, replicas })
  }
  for (const move of planned)
    moves.set(nameOf(move), { ...move, from: moves.get(nameOf(move))?.from ?? move.from })
  return [...moves.values()]
}
