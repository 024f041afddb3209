/** Plans replica moves between the log directories of one node, without I/O. */
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import { formatSize } from '@trimaran/diagnostics/format'
import { locateReplicas, type LogDirMove } from '../reassignments/log-dir-moves.ts'
import { acceptsReplicas, type LogDir } from '../log-dirs.ts'
import { availableBytesOf, type BrokerLayout } from './layout.ts'
import { addedReplicas, type PlannedMove } from './planner.ts'

type Node = Pick<BrokerLayout, 'id' | 'logDirs'>

/** Added to each replica's size, so that small replicas are spread by count. */
const replicaWeightBytes = 1024 * 1024
/** Sizes fluctuate with retention, so a smaller relative difference is not worth a copy. */
const tolerance = 0.1

interface LogDirModel {
  readonly path: string
  readonly isUsable: boolean
  readonly capacity: number
  readonly replicas: Set<LogDirMove>
  weight: number
  availableBytes: number
}

const weightOf = ({ sizeBytes }: LogDirMove): number => sizeBytes + replicaWeightBytes
const loadOf = (disk: LogDirModel, added = 0): number => (disk.weight + added) / disk.capacity

/** Moves run concurrently, so the space that one frees is not available to another. */
const bytesNeeded = ({ path }: LogDirModel, { from, sizeBytes }: LogDirMove): number =>
  from === path ? 0 : sizeBytes
const fits = (disk: LogDirModel, replica: LogDirMove): boolean =>
  bytesNeeded(disk, replica) <= disk.availableBytes

function transfer(replica: LogDirMove, source: LogDirModel, target: LogDirModel): void {
  source.replicas.delete(replica)
  source.weight -= weightOf(replica)
  source.availableBytes += bytesNeeded(source, replica)
  target.replicas.add(replica)
  target.weight += weightOf(replica)
  target.availableBytes -= bytesNeeded(target, replica)
}

/**
 * Builds the planner's model of each log directory. A replica that is being moved counts toward its
 * destination.
 */
function toLogDirModels({ id, logDirs }: Node): LogDirModel[] {
  const byPath = Map.groupBy(locateReplicas(new Map([[id, logDirs]])).values(), ({ to }) => to)
  const hasCapacities = logDirs.filter(acceptsReplicas).every(({ totalBytes }) => totalBytes)
  return logDirs.map(directory => {
    const replicas = byPath.get(directory.path) ?? []
    const incomingBytes = replicas.reduce((sum, each) => sum + each.sizeBytes - each.copiedBytes, 0)
    return {
      path: directory.path,
      isUsable: acceptsReplicas(directory),
      capacity: (hasCapacities && directory.totalBytes) || 1,
      replicas: new Set(replicas),
      weight: replicas.reduce((sum, each) => sum + weightOf(each), 0),
      availableBytes: availableBytesOf(directory) - incomingBytes,
    }
  })
}

/**
 * Returns the moves that put each replica in its planned directory, including the moves already in
 * progress. A move whose `to` equals its `from` cancels one in progress.
 */
const toMoves = (disks: readonly LogDirModel[]): LogDirMove[] =>
  disks.flatMap(({ path, replicas }) =>
    [...replicas].flatMap(({ topic, partition, nodeId, from, to, sizeBytes }) =>
      from === path && to === path ? [] : { topic, partition, nodeId, from, to: path, sizeBytes },
    ),
  )

/** Fills the online, uncordoned directories in proportion to the sizes of their volumes. */
export function planLogDirBalance(node: Node): LogDirMove[] {
  const disks = toLogDirModels(node)
  const usable = disks.filter(({ isUsable }) => isUsable)
  // Each step lowers the variance of the loads, so the loop terminates.
  for (let step = nextStep(usable); step !== null; step = nextStep(usable)) transfer(...step)
  return toMoves(disks)
}

function nextStep(disks: readonly LogDirModel[]): Parameters<typeof transfer> | null {
  const ascending = disks.toSorted((a, b) => loadOf(a) - loadOf(b))
  for (const source of ascending.toReversed()) {
    for (const target of ascending) {
      const gap = loadOf(source) - loadOf(target)
      if (gap <= tolerance * loadOf(source)) break
      const idealWeight = gap / (1 / source.capacity + 1 / target.capacity)
      let [best, bestError]: [LogDirMove | null, number] = [null, Infinity]
      for (const replica of source.replicas) {
        const excess = weightOf(replica) - idealWeight
        // A larger replica would mostly reverse the imbalance.
        if (excess > idealWeight / 2 || !fits(target, replica)) continue
        if (Math.abs(excess) < bestError) [best, bestError] = [replica, Math.abs(excess)]
      }
      if (best !== null) return [best, source, target]
    }
  }
  return null
}

/** Empties one directory into the node's others. Throws if they cannot take its replicas. */
export function planLogDirDrain(node: Node, path: string): LogDirMove[] {
  const disks = toLogDirModels(node)
  const source = disks.find(each => each.path === path)
  const targets = disks.filter(each => each.isUsable && each !== source)
  if (source === undefined || targets.length === 0) {
    throw new CliError(
      `Node ${node.id} has no online, uncordoned log directory other than ${path}. Add one, or drain the node: trimaran cluster remove ${node.id} --drain-only`,
    )
  }
  const affected = new Set([...source.replicas].map(toPartitionName))
  for (const replica of [...source.replicas].toSorted((a, b) => b.sizeBytes - a.sizeBytes)) {
    const [target] = targets
      .filter(each => fits(each, replica))
      .toSorted((a, b) => loadOf(a, weightOf(replica)) - loadOf(b, weightOf(replica)))
    if (target === undefined) {
      throw new CliError(
        `${path} cannot be drained: no other log directory of node ${node.id} has space left for ${toPartitionName(replica)} (${formatSize(replica.sizeBytes)}). Free some space, add a directory, or reassign partitions to other nodes.`,
      )
    }
    transfer(replica, source, target)
  }
  return toMoves(disks).filter(move => move.from === path || affected.has(toPartitionName(move)))
}

/**
 * Predicts a node's log directories after the reassignments in `moves`. A broker puts each new
 * replica in the directory with the fewest replicas.
 */
export function logDirsAfter({ id, logDirs }: Node, moves: readonly PlannedMove[]): LogDir[] {
  const leaving = new Set(moves.filter(each => !each.replicas.includes(id)).map(toPartitionName))
  const hosted = new Set(logDirs.flatMap(({ replicas }) => replicas.map(toPartitionName)))
  const after = logDirs.map(each => ({
    ...each,
    replicas: each.replicas.filter(replica => !leaving.has(toPartitionName(replica))),
  }))
  const usable = after.filter(acceptsReplicas)
  for (const move of moves) {
    if (!addedReplicas(move).includes(id) || hosted.has(toPartitionName(move))) continue
    const { topic, partition, sizeBytes } = move
    const [target] = usable.toSorted((a, b) => a.replicas.length - b.replicas.length)
    if (target === undefined) break
    target.replicas.push({ topic, partition, sizeBytes, offsetLag: 0, isFuture: false })
    if (target.freeBytes !== null) target.freeBytes -= sizeBytes
  }
  return after
}
