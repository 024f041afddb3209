import {
  groupInSteps,
  type Steps,
  type VolumeSize,
  ClusterError,
  must,
  partitionKey,
  waitAtMost,
} from '@trimaran/common'
import type { LogDirectory, LogDirs } from '@trimaran/log'
import { isLogDirCordoned, supportsMultipleLogDirs } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import { directoriesOf } from './log-dirs.ts'
import type { Partition } from '../partition.ts'
import type { IncompleteReplica, LogDirDescription } from '../types.ts'

type Context = Services<'brokerId' | 'clock' | 'jbod' | 'logEvent' | 'storageErrors' | 'table'>

/**
 * The timeout for reading a volume's size, so that a hung one does not delay the whole response.
 */
const volumeTimeoutMs = 2_000

type Replica = LogDirDescription['replicas'][number]

/** Implements DescribeLogDirs and AlterReplicaLogDirs. */
export class LogDirRequests {
  readonly #context: Context
  readonly #logs: LogDirectory | LogDirs
  readonly #incompleteReplicas: () => IncompleteReplica[]

  constructor(
    context: Context,
    logs: LogDirectory | LogDirs,
    incompleteReplicas: () => IncompleteReplica[],
  ) {
    this.#context = context
    this.#logs = logs
    this.#incompleteReplicas = incompleteReplicas
  }

  /** Resolves when the sizes of the volumes are known. */
  async describeInSteps(): Promise<Steps<LogDirDescription[]>> {
    const { clock } = this.#context
    const volumes = await Promise.all(
      directoriesOf(this.#logs).map(async ({ logs }) =>
        logs === null ? null : waitAtMost(clock, volumeTimeoutMs, logs.volume()),
      ),
    )
    return this.#describe(volumes)
  }

  *#describe(volumes: readonly (VolumeSize | null | undefined)[]): Steps<LogDirDescription[]> {
    const { jbod, table, brokerId } = this.#context
    const keyOf = ({ topicId, partition }: Replica): string => partitionKey(topicId, partition)
    const directoryOf = ({ topicId, partition }: Replica): number =>
      jbod?.moves.committedDirOf(topicId, partition)?.index ?? 0
    // A move can complete between steps, so both of its ends are read in this one.
    const futureReplicas = volumes.map((_, index) => this.#futureReplicas(index))
    const sources = new Map(futureReplicas.flat().map(each => [keyOf(each), directoryOf(each)]))
    const byDirectory = yield* groupInSteps(yield* this.#currentReplicas(), each =>
      sources.size === 0 ? directoryOf(each) : (sources.get(keyOf(each)) ?? directoryOf(each)),
    )
    return directoriesOf(this.#logs).map(({ path, logs }, index) => ({
      path,
      errorCode: this.#errorCodeOf(index),
      // A hung directory lists its replicas, so that tools can find and cancel its moves.
      replicas: logs ? [...(byDirectory.get(index) ?? []), ...(futureReplicas[index] ?? [])] : [],
      volume: volumes[index] ?? null,
      isCordoned: isLogDirCordoned(table.image, brokerId, path),
    }))
  }

  /**
   * Always false for the first directory, because if that one hangs, the whole broker is fenced.
   */
  #isHung(index: number): boolean {
    return index > 0 && this.#context.jbod?.dirs[index]?.isHung() === true
  }

  #errorCodeOf(index: number): number {
    const { path, failure } = must(directoriesOf(this.#logs)[index], 'no such log directory')
    if (failure === null && !this.#isHung(index)) return errorCodes.NONE
    const error = failure ?? new ClusterError('DISK_FAILED', `${path} does not respond`)
    return this.#context.storageErrors.codeForFailedDirectory(error)
  }

  /**
   * Lists this broker's replicas. For one that has lost records, the offset lag is their number.
   */
  *#currentReplicas(): Steps<Iterable<Replica>> {
    const byKey = new Map<string, Replica>()
    const add = (replica: Partition | IncompleteReplica, offsetLag: number): void => {
      const { topicId, topicName, partition, sizeBytes } = replica
      const described = { topicId, topicName, partition, sizeBytes, offsetLag, isFuture: false }
      byKey.set(partitionKey(topicId, partition), described)
    }
    for (const replica of this.#context.table) {
      add(replica, replica.lag)
      yield
    }
    for (const replica of this.#incompleteReplicas()) add(replica, replica.missingCount)
    return byKey.values()
  }

  /** A move copies bytes, so its offset lag is an estimate. */
  #futureReplicas(index: number): Replica[] {
    const moves = this.#context.jbod?.moves.progress() ?? []
    return moves.flatMap(({ log, target, copiedBytes: sizeBytes }) => {
      if (target.index !== index) return []
      const { topicId, topicName, partition, logStartOffset, logEndOffset } = log
      const remainingFraction = 1 - sizeBytes / Math.max(1, log.sizeBytes)
      const offsetLag = Math.ceil((logEndOffset - logStartOffset) * remainingFraction)
      return { topicId, topicName, partition, sizeBytes, offsetLag, isFuture: true }
    })
  }

  /** Returns an error code. */
  requestMove(topicName: string, partition: number, path: string): number {
    const { jbod, table, brokerId } = this.#context
    const index = directoriesOf(this.#logs).findIndex(each => each.path === path)
    if (index < 0) return errorCodes.LOG_DIR_NOT_FOUND
    const topic = table.image.topicsByName.get(topicName)
    const isInTargetDir =
      topic !== undefined && table.get(topic.id, partition)?.log.logDirectory === path
    // Unlike in Kafka, a move out of a hung or cordoned directory can be cancelled.
    const mayCancel = isInTargetDir && !jbod?.dirs[index]?.failure
    const errorCode = mayCancel ? errorCodes.NONE : this.#errorCodeOf(index)
    if (errorCode !== errorCodes.NONE) return errorCode
    if (topic?.partitions[partition] === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    if (!isInTargetDir && isLogDirCordoned(table.image, brokerId, path))
      return errorCodes.INVALID_REPLICA_ASSIGNMENT
    if (index > 0 && !isInTargetDir && !supportsMultipleLogDirs(table.image))
      return errorCodes.UNSUPPORTED_VERSION
    const target = jbod?.dirs[index]
    if (!jbod || !target) return isInTargetDir ? errorCodes.NONE : errorCodes.REPLICA_NOT_AVAILABLE
    const outcome = jbod.requestMove({ topicId: topic.id, partition }, target)
    if (outcome === 'accepted') return errorCodes.NONE
    if (outcome === 'notHosted') return errorCodes.REPLICA_NOT_AVAILABLE
    const fields = { topic: topicName, partition, to: path, reason: outcome }
    this.#context.logEvent('warn', 'replica move rejected', fields)
    return this.#context.storageErrors.codeForFullDisk()
  }

  async saveRequests(): Promise<void> {
    await this.#context.jbod?.saveRequests()
  }
}
