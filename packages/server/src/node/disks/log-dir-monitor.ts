import {
  type ClusterError,
  type DiskState,
  diskStates,
  type EmitEvent,
  type NodeId,
  type Steps,
  scanInSteps,
} from '@trimaran/common'
import type { TopicId } from '@trimaran/common'
import { formatCount } from '@trimaran/common/tool'
import { diskRemedy } from '@trimaran/journal/log-lines'
import type { LogDirs } from '@trimaran/log'
import { type Image, isLogDirCordoned } from '@trimaran/metadata'
import type { DiskSpace } from './disk-space.ts'
import type { DiskStack } from './disk-stack.ts'

type LogDir = LogDirs['dirs'][number]

/** One log directory of a node that has several. */
export interface LogDirStatus {
  readonly path: string
  /** The value for `replaced.log.dir.ids`. */
  readonly id: string
  /** `full` rejects produce requests, and `exhausted` also rejects offset commits. */
  readonly state: 'online' | 'full' | 'exhausted' | 'hung' | 'offline'
  readonly isCordoned: boolean
  readonly replicaCount: number
  /** The size of the replicas, without incomplete moves. A size is −1 if it is unknown. */
  readonly sizeBytes: number
  readonly totalBytes: number
  readonly usableBytes: number
  readonly reserveBytes: number
  /** The age of the oldest pending disk operation. */
  readonly waitMs: number
  /** The counts include moves that have not started. */
  readonly incomingMoveCount: number
  readonly outgoingMoveCount: number
  readonly incomingBytesRemaining: number
}

/** The same device means the same file system, and the same ZFS pool the same free space. */
export interface VolumeRef {
  readonly device: number | string
  readonly pool: string | null
}

interface Options {
  readonly nodeId: NodeId
  readonly logDirs: LogDirs
  readonly diskOf: (path: string) => DiskStack
  /** By path. */
  readonly volumes: ReadonlyMap<string, VolumeRef>
  readonly image: () => Image
  readonly emit: EmitEvent
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

const bytesRemaining = (moves: ReturnType<LogDirs['moves']['progress']>): number =>
  sum(moves.map(({ log, copiedBytes }) => Math.max(0, log.sizeBytes - copiedBytes)))

/** Each dataset reports its own usage plus the pool's free space, or less if it has a quota. */
function sizesOfPool(datasets: readonly DiskSpace['sizes'][]): DiskSpace['sizes'] {
  const usableBytes = Math.max(...datasets.map(each => each.usableBytes))
  return {
    totalBytes: usableBytes + sum(datasets.map(each => each.totalBytes - each.usableBytes)),
    usableBytes,
    reserveBytes: Math.max(...datasets.map(each => each.reserveBytes)),
  }
}

const unknownSizes = { totalBytes: -1, usableBytes: -1, reserveBytes: -1 }

export interface StartupFailure {
  readonly id: string
  readonly path: string
  readonly failure: ClusterError
}

/** Reports on the directories of a node that has several. It reads only memory. */
export class LogDirMonitor {
  /** The directories that have been offline since startup. */
  readonly startupFailures: readonly StartupFailure[]
  readonly #options: Options

  constructor(options: Options) {
    this.#options = options
    this.startupFailures = options.logDirs.dirs.flatMap(({ id, path, failure }) =>
      failure === null ? [] : { id, path, failure },
    )
  }

  /**
   * Starts emitting events about failed directories and replica moves. Call it after the
   * `node.started` event, because health checks treat conditions reported before that event as
   * over.
   */
  start(): void {
    const { logDirs, nodeId, emit } = this.#options
    const nodes = [nodeId]
    // The error's message stays in the log, because it can name a topic that ACLs hide.
    const emitIfFailed = ({ index, path, id, failure }: LogDir): void => {
      if (index === 0 || failure === null) return
      const facts = { logDirectory: path, directoryId: id, code: failure.code }
      emit({ kind: 'disk.failed', about: { nodes }, facts })
    }
    for (const dir of logDirs.dirs) emitIfFailed(dir)
    logDirs.onFailure(emitIfFailed)
    logDirs.moves.onEnd = ({ log, source, target }, error) => {
      const { topicName: name, partition, sizeBytes: bytes } = log
      const about = { nodes, topics: [{ name, partitions: [[partition, partition] as const] }] }
      const paths = { sourceDirectory: source.path, logDirectory: target.path }
      if (error === null) emit({ kind: 'replica.moved', about, facts: { ...paths, bytes } })
      else emit({ kind: 'replica.moveFailed', about, facts: { ...paths, code: error.code } })
    }
  }

  get #spaces(): DiskSpace[] {
    const { logDirs, diskOf } = this.#options
    return logDirs.dirs.filter(({ failure }) => failure === null).map(dir => diskOf(dir.path).space)
  }

  /** The node as a whole is full only if all of its directories are. `hasRoom` means not full. */
  get state(): DiskState {
    return diskStates.find(state => this.#spaces.some(each => each.state === state)) ?? 'hasRoom'
  }

  get sizes(): DiskSpace['sizes'] {
    const { logDirs, diskOf, volumes } = this.#options
    const byVolume = new Map<string, DiskSpace['sizes'] & { readonly pool: string }>()
    for (const { path, failure } of logDirs.dirs) {
      const { sizes } = diskOf(path).space
      if (failure !== null || sizes.totalBytes < 0) continue
      const { device, pool } = volumes.get(path) ?? { device: path, pool: null }
      // Directories with their own quotas share a device, but report different sizes. The size of a
      // ZFS dataset changes between two checks.
      const key = pool === null ? `${device} ${sizes.totalBytes}` : `${device}`
      byVolume.set(key, { ...sizes, pool: pool === null ? key : `pool ${pool}` })
    }
    const byPool = Map.groupBy(byVolume.values(), ({ pool }) => pool)
    const measured = Array.from(byPool.values(), sizesOfPool)
    if (measured.length === 0) return unknownSizes
    // Elastic file systems report 8 EiB each, and the sum would overflow an int64.
    const total = (key: keyof typeof unknownSizes): number =>
      Math.min(sum(measured.map(each => each[key])), Number.MAX_SAFE_INTEGER)
    return {
      totalBytes: total('totalBytes'),
      usableBytes: total('usableBytes'),
      reserveBytes: total('reserveBytes'),
    }
  }

  get moveCount(): number {
    return this.#options.logDirs.moves.progress().length
  }

  get moveBytesRemaining(): number {
    return bytesRemaining(this.#options.logDirs.moves.progress())
  }

  /**
   * The secondary directories that are offline or hung. The first directory is never listed,
   * because a hang there affects the whole node.
   */
  get offlinePaths(): string[] {
    const { dirs } = this.#options.logDirs
    return dirs.filter(dir => dir.index > 0 && !dir.isAvailable).map(({ path }) => path)
  }

  pathOf(topicId: TopicId, partition: number): string | undefined {
    return this.#options.logDirs.dirOf(topicId, partition)?.path
  }

  /** Stops after `countMax` replicas. */
  replicasInFullDirs(
    countMax = Infinity,
  ): { readonly topic: string; readonly partition: number }[] {
    const replicas = []
    for (const { logs } of this.#options.logDirs.dirs) {
      if (logs === null || logs.diskCapacity.state === 'hasRoom') continue
      for (const { topicName, partition } of logs.logs()) {
        if (replicas.length >= countMax) return replicas
        replicas.push({ topic: topicName, partition })
      }
    }
    return replicas
  }

  /** Returns the bytes of the logs in each directory, by path. */
  *measure(): Steps<ReadonlyMap<string, number>> {
    const sizes = new Map<string, number>()
    for (const { path, logs } of this.#options.logDirs.dirs) {
      let sizeBytes = 0
      yield* scanInSteps(logs?.logs() ?? [], log => (sizeBytes += log.sizeBytes))
      sizes.set(path, sizeBytes)
    }
    return sizes
  }

  describeWith(sizes: ReadonlyMap<string, number>): LogDirStatus[] {
    const { logDirs, diskOf, image, nodeId } = this.#options
    const moves = logDirs.moves.progress()
    return logDirs.dirs.map(dir => {
      const { path, id, logs, replicaCount } = dir
      const disk = logs && diskOf(path)
      const incoming = moves.filter(({ target }) => target === dir)
      return {
        path,
        id,
        state: stateOf(dir),
        isCordoned: isLogDirCordoned(image(), nodeId, path),
        replicaCount,
        sizeBytes: logs === null ? -1 : (sizes.get(path) ?? -1),
        ...(disk?.space.sizes ?? unknownSizes),
        waitMs: Math.round(disk?.waitMs() ?? 0),
        incomingMoveCount: incoming.length,
        outgoingMoveCount: moves.filter(({ log }) => log.logDirectory === path).length,
        incomingBytesRemaining: bytesRemaining(incoming),
      }
    })
  }

  /**
   * One warning per directory that is offline, hung or full. The health rules report these problems
   * themselves, and filter these warnings out by their prefix `Log directory `. Another warning
   * reports blocked moves.
   */
  get warnings(): string[] {
    const { logDirs, nodeId } = this.#options
    const problems = logDirs.dirs.flatMap(dir => {
      const problem = problemText(dir)
      return problem === null ? [] : `Log directory ${dir.path} of node ${nodeId} is ${problem}`
    })
    const waitingCount = logDirs.moves.awaitingRepair().length
    if (waitingCount === 0) return problems
    return [
      ...problems,
      `Node ${nodeId} cannot move ${formatCount(waitingCount, 'damaged replica')} between log ` +
        'directories before the repair completes. Run trimaran why to see what the repair needs.',
    ]
  }
}

function stateOf({ logs, isHung }: LogDir): LogDirStatus['state'] {
  if (logs === null) return 'offline'
  if (isHung()) return 'hung'
  return logs.diskCapacity.state === 'hasRoom' ? 'online' : logs.diskCapacity.state
}

function problemText(dir: LogDir): string | null {
  const state = stateOf(dir)
  if (state === 'online') return null
  const replicas = formatCount(dir.replicaCount, 'replica')
  if (dir.failure?.code === 'WRONG_DIRECTORY')
    return `offline, with ${replicas}. ${dir.failure.message}`
  if (state === 'offline')
    return (
      `offline, with ${replicas}. Repair or mount its volume and restart the node. If its data ` +
      `is lost, restart with replaced.log.dir.ids=${dir.id}`
    )
  if (state === 'hung')
    return dir.index === 0
      ? 'hung, which affects the whole node. Stop the node and check the volume.'
      : `hung, which takes ${replicas} offline until I/O resumes. Check its volume.`
  const rejected = state === 'full' ? 'produce requests' : 'all writes, including offset commits,'
  return (
    `full. It rejects ${rejected} for ${replicas}. To free space, move replicas to another ` +
    `directory, ${diskRemedy}.`
  )
}
